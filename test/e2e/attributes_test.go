//go:build e2e

package e2e

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// TestAttrdUpdater replays a session that was recorded with Pacemaker.
func TestAttrdUpdater(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/attrd_updater.txt")
	if err != nil {
		t.Fatal(err)
	}
	steps := regexp.MustCompile(`(?m)^(node\d)\$ (.*)\n((?:(?:name=|[^n#\n]).*\n)*)`).FindAllStringSubmatch(string(text), -1)
	if len(steps) != strings.Count(string(text), "$ ") {
		t.Fatalf("only %d commands were recognized", len(steps))
	}
	g := site{limit: time.Minute, ready: allOnline}.open(t)
	// The last line is a barrier: the next command may run on another node.
	const script = `cib() { cibadmin -Q -o status | grep "name=\"$1\"" | grep -o 'id=.*"' | sort; }
{ %s; } 2>&1 || echo "exit $?"
attrd_updater -n barrier -U 1 --wait=cluster`
	for _, step := range steps {
		node, command, want := step[1], step[2], strings.TrimSpace(step[3])
		if want != "" { // a query; dampened values arrive later
			g.says(t, time.Minute, node, want, script, command)
		} else if got := g.sh(t, node, script, command); got != "" {
			t.Fatalf("%s$ %s\n%s", node, command, got)
		}
	}
}
