package rehearse

import (
	"strings"
	"testing"
)

const witness = `quorum {
 provider: corosync_votequorum
 device {
  model: net
  net {
   host: 192.0.2.9
  }
 }
}
`

// Two nodes with a witness lose nothing for good when one of them is lost, and nothing
// at all when the witness is.
func TestWitness(t *testing.T) {
	text := strings.Replace(string(assumed("n1", "n2")), string(assumedQuorum([]string{"n1", "n2"})), witness, 1)
	s := subject(t, "primitive power stonith:fence_ipmilan params pcmk_host_list=\"n1 n2\"\n"+
		"primitive db ocf:heartbeat:Dummy op monitor interval=10s\nprimitive ip ocf:heartbeat:Dummy op monitor interval=10s\n", Machines{Conf: []byte(text)})
	rep, err := Run(t.Context(), s, Options{Seed: 1, Phases: []Phase{Idle, Recovery}, Workers: 2})
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	for _, r := range rep.Rows {
		switch {
		case strings.HasPrefix(r.ID, "fence:"):
		case r.Level == Red:
			t.Errorf("%s is red: %v", r.ID, r.Findings)
		case r.ID == "witness:192.0.2.9@idle" && r.Level == Green, strings.HasPrefix(r.ID, "isolate:") && r.Level == Yellow:
			seen++
		}
	}
	if seen != 5 {
		t.Errorf("%d of the rows came out as they should, want 5:\n%s", seen, levels(rep))
	}
}
