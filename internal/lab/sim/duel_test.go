package sim

import (
	"strings"
	"testing"
	"time"
)

// TestSimDuel: of two nodes that lost each other, the one with the database shoots, and
// the other one does not, whichever coordinated: priority-fencing-delay.
func TestSimDuel(t *testing.T) {
	doc := string(Sample(2).AppendXML(nil, false))
	doc = strings.Replace(doc, `<primitive id="db" class="ocf" provider="sim" type="Dummy">`,
		`<primitive id="db" class="ocf" provider="sim" type="Dummy"><meta_attributes id="db-m"><nvpair id="db-m-p" name="priority" value="10"/></meta_attributes>`, 1)
	doc = strings.Replace(doc, `<cluster_property_set id="cib-bootstrap-options">`,
		`<cluster_property_set id="cib-bootstrap-options"><nvpair id="x1" name="priority-fencing-delay" value="5s"/><nvpair id="x2" name="no-quorum-policy" value="ignore"/>`, 1)
	for seed := range uint64(8) {
		c := newTest(t, seed+1, Options{Nodes: 2, Token: time.Second, CIB: parse(doc), Log: *logs, GoOn: true})
		c.Boot()
		if !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not come up: %v", c.Broken())
		}
		winner, loser := "n1", "n2"
		if c.Agents.Role("db", "n2") == Started {
			winner, loser = loser, winner
		}
		c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
		since := c.Now
		c.Run(c.Now + 8*time.Second) // later the other one is back, and still alone
		var shot []string
		for _, f := range c.Fencings(since) {
			shot = append(shot, f.Target)
		}
		if len(shot) == 0 || shot[0] != loser || strings.Contains(strings.Join(shot, " "), winner) {
			t.Errorf("seed %d: %s has the database, shot are %v", seed+1, winner, shot)
		}
	}
}
