package provision

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/api/failure"
	"mainstay/internal/workflow"
)

// A caller without a terminal gets the progress as events, and the remedy as a field.
func TestInitWithoutTerminal(t *testing.T) {
	var events []workflow.Event
	in := New(workflow.Env{Now: time.Now, Progress: func(e workflow.Event) { events = append(events, e) }})
	dir := t.TempDir()
	o := Options{Name: "node1", Cluster: "shop", Engine: "ring", Tolerance: "30s", Addrs: []string{"127.0.0.1"},
		Etc: dir, State: filepath.Join(dir, "state"), Valid: time.Hour}
	if err := in.Init(t.Context(), &o); err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(events, func(e workflow.Event) bool { return strings.Contains(e.Text, "mainstay join ") }) {
		t.Errorf("no invitation in %+v", events)
	}
	err := in.Init(t.Context(), &o)
	if err == nil {
		t.Fatal("the configuration was overwritten")
	}
	if f := failure.From(err); f.Kind != failure.Exists || !strings.Contains(f.Remedy, "--force") {
		t.Errorf("got %+v", *f)
	}
}
