package lrm

import (
	"strings"
	"testing"

	"mainstay/agent"
)

func TestUrgency(t *testing.T) {
	// Runs are listed in order; "|" is the end of the oldest one.
	for limit, want := range map[int]string{
		0: "boot1 db1 vip | top | | | db2 | boot2 |",
		1: "boot1 | top | vip | db1 | db2 | boot2 |",
		9: "boot1 boot2 db1 db2 vip top | | | | | |",
	} {
		m := New(Config{NodeID: "1", NodeName: "n1", Parallel: 1})
		var log []string
		var tags []uint64
		step := func(in Input) {
			for _, e := range m.Step(1, in) {
				if r, ok := e.(Run); ok {
					log, tags = append(log, r.Call.Rsc), append(tags, r.Tag)
				}
			}
		}
		urgency := map[string]Urgency{"db1": {true, 0}, "db2": {true, 0}, "vip": {true, 10}, "top": {true, 20}}
		for _, rsc := range []string{"boot1", "boot2", "db1", "db2", "vip", "top"} {
			step(Order{Key: "1:1:0:u", Rsc: rsc, Agent: agent.Name{Class: "lsb", Type: "a"}, Op: "start", Urgency: urgency[rsc], ActionLimit: limit})
		}
		for i := 0; i < len(tags); i++ {
			log = append(log, "|")
			step(Done{Tag: tags[i]})
		}
		if got := strings.Join(log, " "); got != want {
			t.Errorf("node-action-limit=%d: %s, want %s", limit, got, want)
		}
	}
}
