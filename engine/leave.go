package engine

import (
	"slices"
	"strconv"
	"time"

	"mainstay/engine/internal/message"
	"mainstay/journal"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
)

// leaving is how far a node is on its way out.
type leaving struct {
	asked    bool
	fullStop bool          // the whole cluster is being stopped
	said     bool          // goodbye was multicast
	clean    bool          // and said that nothing runs here any more
	wake     time.Duration // when to give up waiting
	deadline time.Duration
	heard    map[member.NodeID]bool // members that know of the goodbye; nil before it
	// unwritten are the QuorumFiles on their way to the disk: by the last one this node
	// knows, when it comes back, whether it left others behind.
	unwritten int
	stale     bool // the last one could not be written
}

// escalation is how long a node waits for its resources to stop before it leaves
// all the same (shutdown-escalation of Pacemaker).
const escalation = 20 * time.Minute

// grace is how long the goodbye may take to be agreed.
const grace = 2 * time.Second

// shutdown asks the coordinator to take everything away from this node.
func (e *Engine) shutdown() {
	if e.beginLeaving() {
		e.leaveSynced()
	}
}

// beginLeaving starts the time that resources have to stop. It is false if that was done before.
func (e *Engine) beginLeaving() bool {
	if e.leaving.asked {
		return false
	}
	e.leaving.asked = true
	e.leaving.deadline = e.now.Mono + escalation
	e.leaving.wake = e.leaving.deadline
	e.note(Info, "shutdown requested; stopping or moving this node's resources first")
	return true
}

// leaveSynced tells the present view of the wish to leave.
func (e *Engine) leaveSynced() {
	switch {
	case !e.leaving.asked || e.leaving.said || !e.replica.Synced():
	case e.control.AwaitsAdmission(): // no plan will order the shutdown
		e.sayGoodbye(true)
	default:
		e.submit(replica.Update{Attributes: []replica.Attribute{
			{Node: e.name, Name: "shutdown", Value: strconv.FormatInt(e.wall(), 10)}}})
	}
}

// leave follows the coordinator's do_shutdown: nothing runs here any more.
func (e *Engine) leave(key string) {
	e.batch.Completes = append(e.batch.Completes, key)
	e.flushBatch()
	e.disown()
	e.sayGoodbye(true)
}

func (e *Engine) sayGoodbye(clean bool) {
	if e.leaving.said {
		return
	}
	e.leaving.asked, e.leaving.said, e.leaving.clean = true, true, clean
	e.dirty = true
	// If a member has just died, nobody hears the goodbye before the next view.
	e.leaving.wake = e.now.Mono + e.StallTolerance() + e.facts().FormationTime() + grace
	e.quorumIn(quorum.Leave{})
	e.multicast(message.Message{Goodbye: &message.Goodbye{Node: e.name, Clean: clean}})
}

// leaveAgain repeats the goodbye in a new view: who is a member of it counts as one
// that stays, whatever it said before.
func (e *Engine) leaveAgain() {
	if e.leaving.said {
		e.leaving.heard = nil
		e.multicast(message.Message{Goodbye: &message.Goodbye{Node: e.name, Clean: e.leaving.clean}})
	}
}

// goodbye notes that a node runs nothing. Every other member says farewell, so
// that the node knows that it was heard before it cuts its links: who is merely
// gone would be fenced.
func (e *Engine) goodbye(from member.NodeID, g message.Goodbye) {
	e.event("goodbye", g.Node+" is leaving the cluster", "node", g.Node)
	if g.Clean {
		e.replicaIn(replica.Agreed{Update: replica.Update{Left: []string{g.Node}}})
	}
	if from != e.cfg.Self {
		e.multicast(message.Message{Farewell: &g})
		return
	}
	e.leaving.heard = map[member.NodeID]bool{e.cfg.Self: true}
	e.leaveWhenHeard()
}

// farewell takes a member's word that it knows of a goodbye.
func (e *Engine) farewell(from member.NodeID, g message.Goodbye) {
	if g.Node == e.name && e.leaving.heard != nil {
		e.leaving.heard[from] = true
		e.leaveWhenHeard()
	}
}

// leaveWhenHeard ends this node's membership once all other members know, and it is
// on disk.
func (e *Engine) leaveWhenHeard() {
	if e.leaving.heard == nil || e.leaving.unwritten > 0 {
		return
	}
	for _, m := range e.view.Members {
		if !e.leaving.heard[m] {
			return
		}
	}
	e.leaving.heard = nil
	e.ringIn(ring.Leave{})
}

func (e *Engine) leaveTick() {
	if e.leaving.wake == 0 || e.now.Mono < e.leaving.wake {
		return
	}
	if e.leaving.said {
		e.ringIn(ring.Leave{})
		e.exit("left the cluster without acknowledgement from the other nodes")
		e.leaving.wake = e.now.Mono + grace
		return
	}
	e.note(Error, "resources did not stop in time; leaving the cluster anyway")
	e.sayGoodbye(false)
}

// exit ends the daemon of a node that has left. If its QuorumFile still says that it has seen
// all nodes in this boot, the next daemon would have quorum alone, with a configuration that
// the others have changed since.
func (e *Engine) exit(why string) {
	if e.takeovers.machine.Busy() { // a claimed address would stay behind
		e.takeovers.exit = why
		return
	}
	l := e.leaving
	holds := slices.ContainsFunc(e.lrm.History().Child("lrm_resources").Kids(), replica.Holds)
	if l.clean {
		e.emit(WriteJournal(e.journal.Leave(journal.Config{CIB: e.replica.Root(), Node: e.name, Now: e.now.Wall})))
	}
	e.emit(Exit{Reason: why, Clean: l.clean, Holds: holds, Afresh: l.clean && (l.stale || l.unwritten > 0)})
}
