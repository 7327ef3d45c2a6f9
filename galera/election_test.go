package galera

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// TestElection plays what each stopped member decides. Input: a line "NODE WORD" for
// each member, where WORD is a number of changes of history "a", "b:7" for another
// history, "fresh", "silent", "founding 7" or "serving". Arguments: seconds waited, "approved" and "unfenced".
func TestElection(t *testing.T) {
	datadriven.RunTest(t, "testdata/election", func(t *testing.T, d *datadriven.TestData) string {
		var waited int
		if d.HasArg("waited") {
			d.ScanArgs(t, "waited", &waited)
		}
		var members []string
		said := map[string]string{}
		for line := range strings.Lines(d.Input) {
			node, word, _ := strings.Cut(strings.TrimSpace(line), " ")
			members = append(members, node)
			switch {
			case word == "silent":
			case word == "fresh":
				said[node] = NoData + ":-1"
			case strings.HasPrefix(word, Founding):
				said[node] = Founding + "a:" + strings.TrimPrefix(word, Founding)
			case word == Serving || word == Undetermined || strings.HasPrefix(word, incompletePrefix) || strings.Contains(word, ":"):
				said[node] = word
			default:
				said[node] = "a:" + word
			}
		}
		e := Election{Survey: Ask(members, said), Approved: d.HasArg("approved"), Waited: time.Duration(waited) * time.Second, Window: 5 * time.Minute}
		if d.HasArg("unfenced") {
			e.Unfenced = e.Missing
		}
		var out strings.Builder
		for _, e.Me = range members {
			if said[e.Me] == "" || said[e.Me] == Serving {
				continue // it does not decide anything
			}
			do, why := e.Decide()
			fmt.Fprintf(&out, "%s: %s (%s)\n", e.Me, do, why)
		}
		return out.String()
	})
}
