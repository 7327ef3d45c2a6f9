package sim

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Real agents work in steps, and a probe sees only some of them: a database is down before its
// volume is released, and has the volume before it is up. With Options.Stepwise, every resource
// has such a volume. Only a stop that succeeds, with the parameters of the start, releases it.

// volumeParameter is the resource parameter that selects the volume.
const volumeParameter = "volume"

// mount is a machine's hold on the volume of a service.
type mount struct {
	volume    string
	exclusive bool          // from the first step of a promotion to the last step of a demotion
	changed   time.Duration // when an agent last worked on it
}

// volumes tracks the side effects of agents that no probe reports.
type volumes struct {
	enabled bool
	mounts  map[string]map[string]*mount // service → machine → mount
	// repairedUntil is the end of the latest cleanup. With a cleanup, the operator asserts that
	// failed operations have left nothing behind.
	repairedUntil time.Duration
}

// cleanupTime bounds how long a cleanup takes to reach all nodes.
const cleanupTime = 20 * time.Second

// firstStepShare is the share of an operation's duration after which its first step is done.
const firstStepShare = 5

// firstStep is the part of an operation that takes effect even if the rest fails or is killed.
func (a *Agents) firstStep(m *Machine, c call) {
	w, held := m.world, a.volumes.mounts[c.service][m.Name]
	if held != nil && held.volume != c.volume {
		if c.op == "start" && !a.repaired(c.service, m.Name) {
			w.breakLaw("one owner", "%s starts %s on volume %s, but has not released volume %s", m.Name, c.service, c.volume, held.volume)
		}
		if c.op != "start" {
			return
		}
	}
	switch {
	case c.op == "start":
		a.checkVolume(m, c, false)
		a.mount(w, c, m.Name)
	case held == nil:
		return
	case c.op == "promote" && a.Role(c.service, m.Name) != Stopped:
		a.checkVolume(m, c, true)
		held.exclusive = true
	case c.op == "demote":
		a.set(w, c.service, m.Name, min(a.Role(c.service, m.Name), Started))
	case c.op == "stop":
		w.tell("%s: %s is down, and still has its volume", m.Name, c.service)
		a.set(w, c.service, m.Name, Stopped)
	default:
		return
	}
	a.volumes.mounts[c.service][m.Name].changed = w.Now
}

// lastStep completes an operation that has succeeded.
func (a *Agents) lastStep(m *Machine, c call) {
	held := a.volumes.mounts[c.service][m.Name]
	switch {
	case held == nil:
	case c.op == "stop":
		a.unmount(c.service, m.Name)
	case c.op == "demote":
		held.exclusive = false
	case c.op == "migrate_to":
		a.unmount(c.service, m.Name)
		a.mount(m.world, c, c.target)
	}
}

func (a *Agents) mount(w *World, c call, machine string) {
	if a.volumes.mounts[c.service] == nil {
		a.volumes.mounts[c.service] = map[string]*mount{}
	}
	if held := a.volumes.mounts[c.service][machine]; held == nil || held.volume != c.volume {
		a.volumes.mounts[c.service][machine] = &mount{volume: c.volume, changed: w.Now}
	}
}

func (a *Agents) unmount(service, machine string) { delete(a.volumes.mounts[service], machine) }

// otherInstance reports whether a call's parameters name another instance than the one that runs.
func (a *Agents) otherInstance(m *Machine, c call) bool {
	held := a.volumes.mounts[c.service][m.Name]
	return held != nil && held.volume != c.volume
}

// repaired reports whether an operator has vouched for what a failed operation left on a machine.
func (a *Agents) repaired(service, machine string) bool {
	held, role := a.volumes.mounts[service][machine], a.Role(service, machine)
	return held.changed < a.volumes.repairedUntil && (role == Stopped || held.exclusive && role != Promoted)
}

// checkVolume verifies that a machine may mount a volume, or take it exclusively.
func (a *Agents) checkVolume(m *Machine, c call, exclusive bool) {
	s, ok := a.services.find(c.service)
	if !ok || s.Stateless || m.world.laws.unfenced || !exclusive && s.Max != 1 && !s.Unique {
		return
	}
	mounts := a.volumes.mounts[c.service]
	holders := slices.DeleteFunc(slices.Sorted(maps.Keys(mounts)), func(other string) bool {
		return other == m.Name || exclusive && !mounts[other].exclusive || a.repaired(c.service, other)
	})
	if len(holders) >= cmp.Or(s.PromotedMax, 1) {
		m.world.breakLaw("one owner", "%s: %s of %s, whose volume %s has not released", m.Name, c.op, c.service, strings.Join(holders, " and "))
	}
}
