package sim

import (
	"slices"
	"testing"
	"time"
)

// The plan for the loss of a member is ready when the view is agreed, also if it was the coordinator.
func TestLossIsForeseen(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, lost := range []string{"n1", "n2", "n3"} {
			c := measuring(t, seed)
			before := len(c.entries)
			c.Inject(Fault{Kind: PowerLoss, Node: lost})
			c.Run(c.Now + 5*time.Second)
			since := c.entries[before:]
			first := slices.IndexFunc(since, func(e Entry) bool { return e.Kind == "planned" })
			if first < 0 {
				t.Fatalf("seed %d: nothing is planned without %s", seed, lost)
			}
			if args := since[first].Args; args[slices.Index(args, "foreseen")+1] != true {
				t.Errorf("seed %d: the plan without %s was made after the view: %v", seed, lost, args)
			}
			if !c.Settle(time.Minute) || len(c.Broken()) > 0 {
				t.Errorf("seed %d: broken %v", seed, c.Broken())
			}
		}
	})
}
