package daemon

import (
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/lrm"
)

func TestNotesAreReadPastDamage(t *testing.T) {
	n := noteFiles{filepath.Join(t.TempDir(), "running"), slog.New(slog.DiscardHandler)}
	want := engine.Running{Order: lrm.Order{Rsc: "ip:1", Params: []cib.Attr{{Name: "ip", Value: "192.0.2.1"}}}, Version: cib.Version{Epoch: 7}}
	n.Set(engine.Note{Rsc: "ip:1", Running: &want})
	for name, text := range map[string]string{"cut": `{"Order":`, "empty": "{}"} {
		if err := os.WriteFile(n.path(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got := n.All(); !reflect.DeepEqual(got, []engine.Running{want}) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if node.ClearNotes(n); n.All() != nil {
		t.Errorf("after clearing: %+v", n.All())
	}
}
