package attributes

import (
	"errors"
	"testing"

	"mainstay/attr"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/ops"
	"mainstay/replica"
)

func score(value string) ops.SetAttribute {
	return ops.SetAttribute{Name: "score", Value: value, Sync: true, Agent: true}
}

func TestAgentGetsOneResponse(t *testing.T) {
	for _, stalled := range []bool{false, true} {
		m, f := alone()
		out := m.Request(f, 7, "root", score("1"))
		if stalled {
			f.Now = m.Wake()
		}
		early := clustertest.Find[effect.Reply](append(out, m.Step(f, attr.Tick{})...))
		out, _ = m.Confirmed(7, replica.Answered{Err: errors.New("quorum was lost")})
		late := clustertest.Find[effect.Reply](out)
		if (early != nil) != stalled || (late != nil) == stalled || m.Wake() != 0 || m.Unconfirmed() != nil {
			t.Errorf("stalled %v: %+v before the confirmation, %+v after", stalled, early, late)
		}
	}
}

func TestDroppedWriteIsRepeatedWithTheLatestValue(t *testing.T) {
	m, f := alone()
	m.Request(f, 7, "root", score("1"))
	m.Request(f, 8, "root", ops.SetAttribute{Name: "score", Value: "2"})
	out, _ := m.Confirmed(7, replica.Answered{Dropped: true})
	want := effect.WriteAttribute{Attribute: replica.Attribute{Node: "n1", Name: "score", Value: "2"}}
	if len(out) != 2 || out[0] != want || out[1] != (effect.SyncAttributes{ID: 7}) {
		t.Errorf("%+v", out)
	}
}
