package wire

import (
	"strings"
	"testing"
	"time"
)

const bootTolerance = 4 * time.Second

// newBootLab makes two connected nodes. Without a boot, node 2 is like an older release.
func newBootLab(t *testing.T, boot string) *lab {
	l := newLab(t, 91, 2, 2, func(c *Config) {
		c.Tolerance, c.Margin, c.Boot = bootTolerance, 300*time.Millisecond, "first"
		if c.Self == 2 {
			c.Boot = boot
		}
	})
	l.run(5 * time.Second)
	return l
}

func TestOnlyAnotherBootWaits(t *testing.T) {
	for name, c := range map[string]struct {
		before, after string
		restarted     bool
		end           func(*lab)
		waits         bool
	}{
		"restart":                   {"a", "a", true, func(*lab) {}, false},
		"upgrade":                   {"", "a", true, func(*lab) {}, false},
		"downgrade":                 {"a", "", true, func(*lab) {}, false},
		"reboot after a goodbye":    {"a", "b", false, func(l *lab) { l.nodes[2].step(Leave{}) }, false},
		"reboot after fencing":      {"a", "b", false, func(l *lab) { l.nodes[1].step(Fenced{2}) }, false},
		"heard after fencing":       {"a", "b", false, func(l *lab) { l.nodes[1].step(Fenced{2}); l.run(time.Second) }, true},
		"reset":                     {"a", "b", false, func(*lab) {}, true},
		"reset, then a restart":     {"a", "b", true, func(*lab) {}, true},
		"reset of an older release": {"", "b", false, func(*lab) {}, true},
	} {
		t.Run(name, func(t *testing.T) {
			l := newBootLab(t, c.before)
			n := l.nodes[2]
			c.end(l)
			n.kill(false)
			n.cfg.Boot, n.cfg.Restarted = c.after, c.restarted
			n.start()
			l.run(5 * time.Millisecond)
			if c.waits {
				l.run(bootTolerance - 5*time.Millisecond)
				l.want(1, "heard 2", 1)
				l.run(VerdictMargin + 5*time.Millisecond)
			}
			l.want(1, "heard 2", 2)
			l.want(2, "heard 1", 2)
			l.want(1, "silence", 0)
			l.want(1, "alarm", 0)
		})
	}
}

// The duplicate is refused without a storm of hellos, and admitted long after the original has gone.
func TestDuplicateWaitsForTheOriginalToGo(t *testing.T) {
	l := newBootLab(t, "a")
	original := l.nodes[2]
	duplicate := &labNode{lab: l, id: 2, cfg: original.cfg}
	duplicate.cfg.Boot = "b"
	l.nodes[2] = duplicate // it gets all traffic
	duplicate.start()
	l.run(10 * time.Second)
	l.nodes[1].kill(false) // a peer that knows neither machine
	l.nodes[1].start()
	before := l.carried
	l.run(2 * duplicateHold)
	if perSecond := (l.carried - before) / int(2*duplicateHold/time.Second); perSecond > 60 {
		t.Errorf("%d packets a second", perSecond)
	}
	if !duplicate.mux.exclusion.isKnownDuplicate() || duplicate.count("alarm duplicate-node-id") == 0 {
		t.Errorf("the duplicate does not know what it is:\n%s", strings.Join(duplicate.log, "\n"))
	}
	original.kill(false)
	l.run(duplicateHold)
	l.want(2, "heard 1", 0)
	l.run(bootTolerance + time.Second)
	l.want(2, "heard 1", 1)
	if duplicate.mux.exclusion.active {
		t.Error("the machine is still excluded after it was admitted")
	}
}

func TestRebootedNodeStopsWaitingForADeadPeer(t *testing.T) {
	l := newBootLab(t, "a")
	n := l.nodes[2]
	n.cfg.Boot = "b"
	n.start()
	l.run(time.Second)
	if !n.mux.exclusion.active {
		t.Fatal("the node is not excluded while it is refused")
	}
	l.nodes[1].kill(false)
	if l.run(greetingLasts + time.Second); n.mux.exclusion.active {
		t.Error("the node is still excluded")
	}
}
