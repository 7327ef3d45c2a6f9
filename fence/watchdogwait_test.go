package fence

import (
	"testing"
	"time"

	"mainstay/member"
)

func TestWatchdogWaitCountsFromTheLastChanceToFeed(t *testing.T) {
	fed, undecided := Feeding{Reason: "no quorum"}, Feeding{Undecided: true}
	for _, tc := range []struct {
		name        string
		feeding     Feeding
		from, until time.Duration // in seconds after the request
		ends        time.Duration
		ok          bool
	}{
		{"never fed", Feeding{}, 0, 0, 10, true},
		{"fed at first", fed, 0, 2, 12, true},
		{"fed in between", fed, 1, 3, 13, true},
		{"fed at the end", fed, 8, 60, 10, false},
		{"undecided at first", undecided, 0, 2, 12, true},
		{"undecided in between", undecided, 1, 3, 10, true},
		{"undecided at the end", undecided, 8, 13, 13, true},
	} {
		var now time.Duration
		m := New(Config{Self: 1, Feeding: func(string) Feeding {
			if now >= tc.from*time.Second && now < tc.until*time.Second {
				return tc.feeding
			}
			return Feeding{}
		}})
		m.Step(now, Setup{Enabled: true, Watchdog: 10 * time.Second,
			Nodes: []Node{{ID: 1, Name: "n1"}, {ID: 2, Name: "n2"}}})
		m.Step(now, Request{ID: "a", Target: "n2", Action: "reboot", Origin: 1, Members: []member.NodeID{1}})
		var result Attempted
		for result.ID == "" && now < time.Minute {
			now += time.Second
			for _, e := range m.Step(now, Tick{}) {
				if a, ok := e.(Announce); ok && result.ID == "" {
					result, _ = a.Message.(Attempted)
				}
			}
		}
		if now != tc.ends*time.Second || result.OK != tc.ok {
			t.Errorf("%s: after %v: %+v", tc.name, now, result)
		}
	}
}
