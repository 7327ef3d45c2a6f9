package sim

import (
	"testing"
	"time"

	"mainstay/cib"
)

// keepCrashing kills a machine's daemon now and whenever a condition holds, and restarts it as
// systemd does. The condition is given the age of the daemon.
func (c loopCluster) keepCrashing(m *Machine, when func(age time.Duration) bool) {
	crash := func() {
		m.KillDaemon()
		m.after(150*time.Millisecond, m.StartDaemon)
	}
	var started time.Duration
	var poll func()
	poll = func() {
		if m.daemon == nil {
			started = c.Now
		} else if when(c.Now - started) {
			crash()
		}
		c.after(time.Millisecond, poll)
	}
	crash()
	poll()
}

func (c loopCluster) crashInOperations(m *Machine, while func() bool) {
	c.keepCrashing(m, func(time.Duration) bool { return len(m.running) > 0 && while() })
}

func TestCrashLoopIsFenced(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
		c.crashInOperations(bad, func() bool { return bad.boots == 1 })
		c.Agents.Crash(c.World, "db", c.Agents.Owners("db")[0])
		c.wait(35 * time.Second)
		c.require(len(c.Agents.Owners("db")) == 1, "db is still down")
		c.wait(2 * time.Minute)
		c.requireBoots(bad, 2, true)
		c.requireBoots(good, 1, true)
		c.requireHealthy()
	})
}

// The daemon dies in the handshake, while the membership forms, or with a varying amount of work done.
func TestCrashLoopAtAnyAge(t *testing.T) {
	for _, ms := range []time.Duration{1, 3, 5, 300} {
		life := ms * time.Millisecond
		t.Run(life.String(), func(t *testing.T) {
			eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
				c.wait(35 * time.Second) // the other daemons become stable
				c.Agents.Models["db"] = Model{Took: map[string]time.Duration{"": 400 * time.Millisecond}}
				c.keepCrashing(bad, func(age time.Duration) bool { return age >= life && bad.boots == 1 })
				c.Agents.Crash(c.World, "db", c.Agents.Owners("db")[0])
				c.wait(45 * time.Second)
				c.require(len(c.Agents.Owners("db")) == 1, "db is still down")
				c.requireBoots(good, 1, true)
			})
		})
	}
}

func TestCrashLoopOutlastsFencingDelay(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, _ *Machine) {
		c.configure(edit(cib.OpModify, "resources", pairs("instance_attributes", "switch-p", "pcmk_delay_base", "5s")))
		c.keepCrashing(bad, func(age time.Duration) bool { return age > 30*time.Millisecond && bad.boots == 1 })
		c.wait(2 * time.Minute)
		c.requireBoots(bad, 2, true)
		c.requireHealthy()
	})
}

func TestCrashLoopAfterRebootEndsWithPowerOff(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
		c.crashInOperations(bad, func() bool { return bad.boots < 3 })
		c.wait(2 * time.Minute)
		c.requireBoots(bad, 2, false)
		c.requireAlarm(good, "fenced 2 times because its daemon kept crashing")
		bad.PowerOn()
		c.wait(time.Minute)
		c.requireHealthy()
	})
}

func TestCrashLoopOfSeveralDaemonsFencesNone(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	for name, crashes := range map[string]func(c loopCluster, m *Machine, age time.Duration) bool{
		"in operations": func(_ loopCluster, m *Machine, _ time.Duration) bool { return len(m.running) > 0 },
		"as the DC": func(c loopCluster, m *Machine, age time.Duration) bool {
			return age > 5*time.Millisecond && c.State(m.Name).Control == "transition"
		},
		"at different rates": func(_ loopCluster, m *Machine, age time.Duration) bool {
			return m.Name == "n1" && len(m.running) > 0 || age > 25*time.Second
		},
		"all but n3": func(_ loopCluster, m *Machine, _ time.Duration) bool { return m.Name != "n3" && len(m.running) > 0 },
	} {
		t.Run(name, func(t *testing.T) {
			for nodes := 2; nodes <= 3; nodes++ {
				c := startLoopCluster(t, 1, Options{Nodes: nodes})
				since := c.Now
				for _, m := range c.Machines {
					c.keepCrashing(m, func(age time.Duration) bool { return c.Now < since+80*time.Second && crashes(c, m, age) })
				}
				c.wait(4 * time.Minute)
				c.require(len(c.Fencings(since)) == 0, "fenced: %v", c.Fencings(since))
				c.requireHealthy()
			}
		})
	}
}

func TestCrashLoopThatMovesFencesOneNode(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, first, second *Machine) {
		c.crashInOperations(first, func() bool { return first.boots == 1 })
		c.wait(time.Minute)
		c.crashInOperations(second, func() bool { return true })
		c.wait(40 * time.Second)
		c.requireBoots(second, 1, true)
		c.requireAlarm(first, "the node is not fenced")
	})
}

func TestCrashLoopIsNotConfusedWithReplacements(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, replaced, busy *Machine) {
		c.Agents.Break("slow", "start", "", OpFault{Times: 1, Slow: 40 * time.Second})
		c.configure(edit(cib.OpCreate, "resources", `<primitive id="slow" class="ocf" provider="sim" type="Dummy">
			<operations><op id="slow-s" name="start" interval="0" timeout="90s"/></operations></primitive>`),
			edit(cib.OpCreate, "constraints", `<rsc_location id="l" rsc="slow" score="900" node="`+busy.Name+`"/>`))
		c.keepCrashing(replaced, func(age time.Duration) bool { return age > time.Second && len(replaced.running) == 0 })
		c.wait(80 * time.Second)
		c.requireBoots(replaced, 1, true)
	})
}

func TestCrashLoopWithoutFencingRaisesAlarm(t *testing.T) {
	c := startLoopCluster(t, 1, Options{Nodes: 3})
	c.configure(edit(cib.OpModify, "crm_config", `<nvpair id="o-fencing-enabled" value="false"/>`),
		edit(cib.OpModify, "crm_config", `<nvpair id="o-stonith-enabled" value="false"/>`))
	end := c.Now + 30*time.Second
	c.crashInOperations(c.Machines[1], func() bool { return c.Now < end })
	c.wait(29 * time.Second)
	c.requireAlarm(c.Machines[0], "fencing is disabled")
	c.wait(2 * time.Minute)
	c.requireHealthy()
}

func TestCrashLoopWithOlderMembersIsNotFenced(t *testing.T) {
	c := startLoopCluster(t, 1, Options{Nodes: 2, Features: 12})
	c.crashInOperations(c.Machines[1], func() bool { return true })
	c.wait(25 * time.Second)
	c.requireBoots(c.Machines[1], 1, true)
}

func TestCrashLoopIsFencedByWatchdog(t *testing.T) {
	c := startLoopCluster(t, 1, Options{Nodes: 3})
	c.configure(propertyEdit("stonith-watchdog-timeout", "30s"),
		edit(cib.OpDelete, "resources", `<primitive id="switch"/>`))
	bad := c.Machines[1]
	c.crashInOperations(bad, func() bool { return bad.boots == 1 })
	c.wait(90 * time.Second)
	c.requireBoots(bad, 2, true)
	c.requireBoots(c.Machines[0], 1, true)
	c.requireHealthy()
}
