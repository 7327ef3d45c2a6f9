package cli

import (
	"strings"
	"testing"

	"mainstay/internal/face"
)

// The examples of redundancy do at a failure what their names promise.
func TestRedundancyModels(t *testing.T) {
	t.Chdir("../..")
	for _, x := range []struct {
		file, how, row string
		want           []string
	}{
		{"active-passive", "--only", "power:node1", []string{"shop → node2"}},
		{"n-plus-1", "--only", "power:node2", []string{"mail → node4"}},
		{"n-plus-1", "--explain", "isolate:node2", []string{"mail is running on node4", "all faults are repaired", "mail moved from node2 to node4"}},
		{"n-plus-m", "--only", "power:node1+power:node2", []string{"shop → node4, mail → node5"}},
		{"n-to-1", "--explain", "isolate:node1", []string{"shop is running on node4", "all faults are repaired", "move shop (node4 -> node1)", "shop is running on node1"}},
		{"n-to-n", "--only", "power:node1", []string{"mail → node3, wiki2 → node2"}},
	} {
		args := []string{"examples/redundancy-" + x.file + ".crm", x.how, x.row}
		if strings.Contains(x.row, "+") {
			args = append(args, "--pairs")
		}
		said, code := played(t, args...)
		rest := said
		for _, w := range x.want {
			_, after, ok := strings.Cut(rest, w)
			if !ok || code != face.OK {
				t.Errorf("%v: exit %d, nothing says %q in\n%s", args, code, w, said)
				break
			}
			rest = after
		}
		if x.file == "n-plus-1" && strings.Contains(said, "node4 -> ") {
			t.Errorf("the service goes back by itself:\n%s", said)
		}
	}
}
