package daemon

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/fence"
)

// stateOf describes n2 and n3 by a word each: member, leaving (after its goodbye), down, lost, or fenced.
func stateOf(t *testing.T, words string) *engine.State {
	s, xml := &engine.State{Synced: true}, ""
	for i, word := range strings.Fields(words) {
		name, expected := fmt.Sprintf("n%d", i+2), "down"
		if word == "member" || word == "lost" {
			expected = "member"
		}
		if word == "fenced" {
			s.Fencing = append(s.Fencing, fence.Event{Target: name, Action: "reboot", State: "success"})
		}
		xml += fmt.Sprintf(`<node_state id="%d" uname=%q in_ccm="%t" expected=%q/>`, i+2, name, word == "member" || word == "leaving", expected)
	}
	var err error
	if s.CIB, err = cib.Parse([]byte("<cib><status>" + xml + "</status></cib>")); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStopEndsWhenEveryNodeHasLeftOnce(t *testing.T) {
	for _, c := range []struct{ states, want string }{
		{"member member, leaving member, down leaving, down down", "fenced [] lost [] rejoined []"},
		{"leaving member, member member, member leaving, member down", "fenced [] lost [] rejoined [n2]"},
		{"leaving leaving, member member", "fenced [] lost [] rejoined [n2 n3]"},
		{"lost member, member member, member down, lost down", "fenced [] lost [n2] rejoined []"},
		{"down member, member member, member fenced", "fenced [n3] lost [] rejoined [n2]"},
	} {
		w := &stopWatch{nodes: []string{"n2", "n3"}, self: "n1", inView: func(s *engine.State, node string) bool {
			return cib.NodeState(s.CIB, node).Get("in_ccm") == "true"
		}}
		var watches stopWatches
		watches.all.Store(w, true)
		var s *engine.State
		for words := range strings.SplitSeq(c.states, ",") {
			if s != nil && w.finished(s) {
				t.Errorf("%s: finished before%s", c.states, words)
			}
			s = stateOf(t, words)
			watches.follow(s)
		}
		out := w.outcome(s)
		if got := fmt.Sprintf("fenced %v lost %v rejoined %v", out.Fenced, out.Lost, out.Rejoined); !w.finished(s) || got != c.want || len(out.Pending) > 0 {
			t.Errorf("%s: finished %v with %+v, want %s", c.states, w.finished(s), out, c.want)
		}
	}
}
