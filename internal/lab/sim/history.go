package sim

import (
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// exchange is one change of the configuration that a client asked for, and what
// became of it.
type exchange struct {
	client   string
	asked    time.Duration
	answered time.Duration // 0: never
	base     *cib.Version  // the change holds for this version only
	before   cib.Version   // on the node that was asked
	got      cib.Version
	err      error
	promised bool // it is to stay
}

// ticket is a version number as a register's value.
func ticket(v cib.Version) int { return v.AdminEpoch<<32 | v.Epoch }

// register is the configuration's version as porcupine sees it: every accepted
// change makes a higher one (or none, if it says what is so already), and one that was made against a version is accepted
// only if nothing came between. Herlihy and Wing, "Linearizability", TOPLAS 1990.
func register() porcupine.Model {
	type in = *exchange
	return porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, _ any) (bool, any) {
			have, x := state.(int), input.(in)
			switch {
			case x.answered == 0 || !x.promised: // it may have happened, or happen yet
				return true, have
			case x.err != nil:
				return true, have
			case x.base != nil && have > ticket(*x.base):
				return false, have
			}
			return ticket(x.got) >= have, ticket(x.got)
		},
		Equal: func(a, b any) bool { return a == b },
	}
}

// linear tells whether the changes that clients asked for can have happened one
// after the other, each between its question and its answer.
func (c *Cluster) linear() bool {
	var calls []porcupine.Operation
	for i, x := range c.operator.log {
		if c.witness != nil && x.got.SameConfiguration(x.before) {
			continue // it changed nothing, in a partition that may have booted with an outdated configuration
		}
		repeats := func(o *exchange) bool {
			return o.client != x.client && o.err == nil && o.answered != 0 && o.got == x.got
		}
		if c.witness != nil && slices.ContainsFunc(c.operator.log[:i], repeats) {
			continue // such a partition made the same change again; forked notices if the results differ
		}
		end := int64(x.answered)
		if x.answered == 0 {
			end = int64(c.Now) + 1
		}
		calls = append(calls, porcupine.Operation{ClientId: i, Input: x, Call: int64(x.asked), Output: nil, Return: end})
	}
	result, _ := porcupine.CheckOperationsVerbose(register(), calls, time.Minute)
	return result != porcupine.Illegal
}

// apart tells whether a machine has quorum without another that has it too: with
// two_node both do while they do not see each other, until one is fenced
// (votequorum(5)). A daemon that was killed has it again when it is back, and one that
// is cut off may not have noticed yet. The other may have lost power meanwhile.
func (c *Cluster) apart(m *Machine, s *engine.State) bool {
	if !s.Quorum.Quorate || !s.Quorum.Flags.TwoNode || len(s.View.Members) > 1 {
		return false
	}
	return slices.ContainsFunc(c.Machines, func(o *Machine) bool {
		os := c.state[o.Name]
		return o != m && (o.powered || m.sawAll) && os != nil && os.Quorum.Quorate && (len(os.View.Members) == 1 || o.daemon != nil && !c.reaches(m, o))
	})
}

// unwitnessed tells whether a quorum hangs on a node whose configuration was damaged: it may be
// the only member that knew what the last quorum did.
func (c *Cluster) unwitnessed(s *engine.State) bool {
	n := len(s.View.Members)
	return s.Quorum.Quorate && n < len(c.Machines) && 2*(n-1) <= len(c.Machines) &&
		slices.ContainsFunc(s.Alarms, func(a ops.Alarm) bool { return a.Kind == engine.DamagedAlarm })
}

// rivals tells whether clients may have been answered by more than one part of the
// cluster, of which only one goes on: two halves with quorum, or a part without it, as
// older members do, or a node whose disk then destroyed the only copy. (Where both parts
// were asked for the same, nothing is lost.)
func (c *Cluster) rivals() bool {
	return c.operator.apart || c.setBack || c.beganBefore(sinceQuorumRule) && c.lostAny()
}

// lostAny tells whether a merge had a configuration give way to another.
func (c *Cluster) lostAny() bool {
	for _, m := range c.Machines {
		if names, err := m.List("lost"); err == nil && len(names) > 0 {
			return true
		}
	}
	return false
}
