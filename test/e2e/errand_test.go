//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// slow takes its time, so that there is a middle of what is done with it.
const slow = `
primitive power stonith:fence_playground params pcmk_host_list="node1 node2 node3"
primitive slow ocf:heartbeat:Delay params startdelay=2 stopdelay=2 mondelay=0 op start interval=0 timeout=30s op stop interval=0 timeout=30s meta target-role=Started
rsc_defaults resource-stickiness=1
`

// TestErrands ends the terminal of those who restart and move a service, and then also
// cuts the power of the node that sees to it. Both end all the same, and nothing of them
// is left.
func TestErrands(t *testing.T) {
	r := open(t, playground.Options{Token: time.Second, Plain: true, Text: []byte(slow)})
	g := &rig{Room: r, ctx: t.Context()}
	rested := func(s *ops.Status) bool {
		return s.Cluster.Quorate && !s.Node.Transition.Busy && !slices.ContainsFunc(s.Cluster.Nodes, func(n statusNode) bool { return n.Unclean })
	}
	before := g.mainstay(t, "configure", "show")
	for _, cut := range []bool{false, true} {
		for _, args := range [][]string{{"resource", "restart", "slow"}, {"resource", "move", "slow"}, {"crm", "resource", "restart", "slow"}, {"pcs", "resource", "move", "slow"}} {
			what := strings.Join(args, " ")
			dc, home := g.coordinator(t), g.at(t, "slow")
			by := g.others(dc, home)[0]
			out, err := g.Exec(t.Context(), by, append([]string{"timeout", "--preserve-status", "-s", "INT", "1", "mainstay"}, args...)...)
			if err == nil || !strings.Contains(err.Error(), "130") && !strings.Contains(err.Error(), "interrupt") {
				t.Fatalf("%s was not interrupted: %v\n%s", what, err, out)
			}
			if text := g.run(t, by, "mainstay", "status"); !strings.Contains(text, "slow: it is being ") {
				t.Errorf("%s: the status does not tell of it:\n%s", what, text)
			}
			if cut {
				if err := g.PowerOff(dc); err != nil {
					t.Fatal(err)
				}
			}
			g.cluster(t, time.Minute, what+" to end", func(s *ops.Status) bool {
				on := place(s, "slow")
				return on != "" && rested(s) && (strings.Contains(what, "restart") || cut || on != home)
			})
			if cut {
				if err := g.PowerOn(dc); err != nil {
					t.Fatal(err)
				}
				g.members(t, g.Nodes()...)
			}
			if after := g.mainstay(t, "configure", "show"); after != before {
				t.Errorf("%s left something behind:\n%s\nbefore:\n%s", what, after, before)
			}
		}
	}
}
