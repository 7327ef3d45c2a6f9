package promises

import (
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/view"
)

// told lists the names of all metrics.
func told(t *testing.T) []string {
	frame := &view.Frame{}
	fill(reflect.ValueOf(frame).Elem(), 0)
	w := httptest.NewRecorder()
	apiserver.New(apiserver.Config{Cluster: fake.New(cib.New("cib"), "node1")}).Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	out := []string{"mainstay_up"} // the relay adds it
	for line := range strings.Lines(view.Metrics(frame) + w.Body.String()) {
		if words := strings.Fields(line); len(words) > 3 && words[1] == "TYPE" {
			out = append(out, words[2])
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func read(t *testing.T, file string) string {
	text, err := os.ReadFile("../../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var metricName = regexp.MustCompile(`\b(mainstay|ha_cluster)_[a-z_]+`)

// TestMetricsPage fails for a metric that docs/monitoring.md does not explain, and for one
// that page, alert rules or dashboard ask for and no node tells.
func TestMetricsPage(t *testing.T) {
	names := told(t)
	page := read(t, "docs/monitoring.md")
	for _, name := range names {
		if !strings.Contains(page, "`"+name+"`") {
			t.Errorf("docs/monitoring.md does not explain %s", name)
		}
	}
	for _, file := range []string{"docs/monitoring.md", "packaging/monitoring/alerts.yml", "packaging/monitoring/dashboard.json"} {
		found := metricName.FindAllString(read(t, file), -1)
		if len(found) < 10 {
			t.Errorf("only %d metrics were found in %s", len(found), file)
		}
		for _, name := range found {
			base := strings.TrimSuffix(strings.TrimSuffix(name, "_sum"), "_count")
			if !slices.Contains(names, name) && !slices.Contains(names, base) && name != "ha_cluster_exporter" {
				t.Errorf("%s speaks of %s, which no node tells", file, name)
			}
		}
	}
}

// TestAlertsHaveSections fails for an alert without a section of docs/operations.md that
// helps, and for one that docs/monitoring.md does not name.
func TestAlertsHaveSections(t *testing.T) {
	var anchors []string
	for _, file := range []string{"docs/operations.md", "docs/doctor.md"} {
		for line := range strings.Lines(read(t, file)) {
			if title, ok := strings.CutPrefix(strings.TrimLeft(line, "#"), " "); ok && strings.HasPrefix(line, "#") {
				anchors = append(anchors, file+"#"+strings.ReplaceAll(strings.ToLower(strings.TrimSpace(title)), " ", "-"))
			}
		}
	}
	// The kind of an alarm is the title of its section, see TestRunbook.
	anchors = append(anchors, `'docs/operations.md#{{ reReplaceAll " " "-" $labels.kind }}'`)
	page := read(t, "docs/monitoring.md")
	rules := strings.Split(read(t, "packaging/monitoring/alerts.yml"), "- alert: ")[1:]
	if len(rules) < 10 {
		t.Fatalf("only %d alerts were found", len(rules))
	}
	for _, rule := range rules {
		name, _, _ := strings.Cut(rule, "\n")
		_, runbook, _ := strings.Cut(rule, "runbook: ")
		runbook, _, _ = strings.Cut(runbook, "\n")
		if !slices.Contains(anchors, runbook) {
			t.Errorf("%s: there is no section for %q", name, runbook)
		}
		if !strings.Contains(page, "`"+name+"`") {
			t.Errorf("docs/monitoring.md does not name %s", name)
		}
	}
}
