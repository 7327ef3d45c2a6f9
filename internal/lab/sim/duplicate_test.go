package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const duplicateTolerance = 4 * time.Second

// duplicateRig is a running cluster, and a copy of a member that has resources.
type duplicateRig struct {
	*Cluster
	t              *testing.T
	original, copy *Machine
	peers          []*Machine
	began          time.Duration
	split          bool // the original has lost its only peer, and either of the two may win
}

func newDuplicateRig(t *testing.T, seed uint64, o Options) *duplicateRig {
	t.Helper()
	o.Token, o.Tolerance, o.CIB, o.Log = time.Second, cmp.Or(o.Tolerance, duplicateTolerance), cmp.Or(o.CIB, Sample(o.Nodes)), *logs
	c := newTest(t, seed, o)
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("seed %d: the cluster does not come up: %v", seed, c.Broken())
	}
	c.Run(c.Now + 30*time.Second + time.Duration(c.rng.Int64N(int64(time.Second))))
	r := &duplicateRig{Cluster: c, t: t, began: c.Now}
	r.original = c.Machine(c.Agents.Owners(singles[c.rng.IntN(len(singles))])[0])
	r.copy = c.AddDuplicate(r.original.Name)
	r.peers = slices.DeleteFunc(slices.Clone(c.Machines), func(m *Machine) bool { return m == r.original })
	return r
}

// watch lets time pass, and fails if the copy gets quorum or a resource, or if another node than
// the original is fenced.
func (r *duplicateRig) watch(d time.Duration) {
	r.t.Helper()
	copyActs := func() bool {
		s := r.state[r.copy.Name]
		return s != nil && s.Quorum.Quorate || len(r.Agents.On(r.copy.Name)) > 0
	}
	if r.RunWhile(func() bool { return !copyActs() }, r.Now+d) && copyActs() {
		r.t.Errorf("seed %d: the copy has quorum or resources at %v", r.Seed, r.Now)
	}
	for _, f := range r.Fencings(r.began) {
		if f.Target != r.original.Name && f.Done && !r.split {
			r.t.Errorf("seed %d: the healthy node %s was fenced", r.Seed, f.Target)
		}
	}
	for _, b := range r.Broken() {
		r.t.Errorf("seed %d: %s", r.Seed, b)
	}
}

// removeCopy switches the copy off, and checks that the cluster recovers.
func (r *duplicateRig) removeCopy() {
	r.t.Helper()
	r.copy.PowerOff("the operator removes it")
	r.RouteTo(r.original, r.peers...)
	r.Run(r.Now + 70*time.Second)
	r.Mend()
	if !r.Settle(quietLimit) {
		r.t.Fatalf("seed %d: the cluster does not become quiet: %v", r.Seed, r.Broken())
	}
	for _, p := range r.Verify() {
		r.t.Errorf("seed %d: %s", r.Seed, p)
	}
}

// eachShape runs a test on clusters in which a duplicate vote would make a second quorum.
func eachShape(t *testing.T, test func(*duplicateRig)) {
	for _, o := range []Options{{Nodes: 3}, {Nodes: 5}, {Nodes: 2, QuorumDevice: true}} {
		t.Run(fmt.Sprint(o.Nodes, " nodes"), func(t *testing.T) {
			eachSeed(t, func(t *testing.T, seed uint64) { test(newDuplicateRig(t, seed, o)) })
		})
	}
}

// While the original gets its traffic most of the time, a copy changes nothing, even if the
// original stalls or daemons restart.
func TestSimDuplicateDisturbsNothing(t *testing.T) {
	eachShape(t, func(r *duplicateRig) {
		moves := r.Agents.moves
		r.copy.PowerOn()
		for range 8 {
			m := r.Machines[r.rng.IntN(len(r.Machines))]
			switch r.rng.IntN(4) {
			case 0:
				r.original.Freeze(false)
			case 1:
				r.copy.KillDaemon()
				r.copy.StartDaemon()
			case 2:
				m.KillDaemon()
				m.StartDaemon()
				r.watch(time.Second)
			}
			r.RouteTo(r.copy, r.peers[r.rng.IntN(len(r.peers)):]...)
			r.watch(time.Duration(r.rng.Int64N(int64(duplicateTolerance / 2))))
			r.original.Thaw()
			r.RouteTo(r.original, r.peers...)
			r.watch(5 * time.Second)
		}
		if !r.hasAlarm("duplicate-node-id") {
			r.t.Errorf("seed %d: there is no alarm", r.Seed)
		}
		r.removeCopy()
		if n := r.Agents.moves - moves; n != 0 || len(r.Fencings(r.began)) != 0 {
			r.t.Errorf("seed %d: %d resources were started or stopped; fencing: %v", r.Seed, n, r.Fencings(r.began))
		}
	})
}

// A copy that keeps the traffic of some or all peers cuts the original off. Only the original is
// fenced, and nothing moves before that, however long its fence device fails. Between two nodes
// it is a split like any other, after which the loser must not form a quorum with the copy.
func TestSimDuplicateTakesTheTraffic(t *testing.T) {
	eachShape(t, func(r *duplicateRig) {
		r.Inject(Fault{Kind: DeviceFails})
		r.RouteTo(r.copy, r.peers[r.rng.IntN(len(r.peers)):]...)
		r.original.troubled()
		r.split = len(r.peers) == 1
		r.copy.PowerOn()
		r.watch(time.Duration(r.rng.Int64N(int64(5 * duplicateTolerance))))
		if m := r.peers[len(r.peers)-1]; len(r.peers) > 1 && r.Now-r.began > time.Second && r.rng.IntN(2) == 0 {
			m.KillDaemon() // it forgets the original, and only the copy can answer it
			m.StartDaemon()
			r.watch(2 * duplicateTolerance)
		}
		r.Repair(Fault{Kind: DeviceFails})
		r.watch(3 * time.Minute)
		if r.original.boots == 1 && !r.split {
			r.t.Errorf("seed %d: the original is cut off, but was not fenced", r.Seed)
		}
		r.removeCopy()
	})
}

// An original that falls silent beside a known copy has not rebooted, so it is fenced.
func TestSimDuplicateIsNoProofOfDeath(t *testing.T) {
	eachShape(t, func(r *duplicateRig) {
		r.copy.PowerOn()
		r.watch(2 * time.Second)
		r.RouteTo(r.copy, r.peers...)
		r.watch(time.Second / 2)
		r.original.Freeze(true)
		r.Inject(Fault{Kind: DeviceFails})
		r.watch(5 * duplicateTolerance)
		r.Repair(Fault{Kind: DeviceFails})
		if !r.RunWhile(func() bool { return r.original.powered }, r.Now+time.Minute) {
			r.t.Errorf("seed %d: the original was not fenced", r.Seed)
		}
		r.watch(0)
	})
}

// A node that reboots within the stall tolerance is admitted when that expires, and is not fenced.
// One that was fenced is admitted at once, like a restarted daemon.
func TestSimRebootIsAdmittedPromptly(t *testing.T) {
	eachShape(t, func(r *duplicateRig) {
		m := r.original
		rejoin := func(what string, earliest, latest time.Duration) {
			began := r.Now
			r.RunWhile(func() bool {
				s := r.state[m.Name]
				return !m.awake() || m.view.ring.IsZero() || !s.Synced || len(s.View.Members) < len(r.Machines)
			}, began+time.Minute)
			if took := r.Now - began; took < earliest || took > latest {
				r.t.Errorf("seed %d: %s: the node rejoined after %v, want %v to %v", r.Seed, what, took, earliest, latest)
			}
			r.Settle(time.Minute)
			r.watch(15 * time.Second)
		}
		m.KillDaemon()
		m.StartDaemon()
		rejoin("restart", 0, 50*time.Millisecond)
		for range 2 {
			m.PowerOff("reset")
			m.PowerOn()
			rejoin("reset", duplicateTolerance, duplicateTolerance+time.Second/2)
		}
		if f := r.Fencings(r.began); len(f) != 0 {
			r.t.Errorf("seed %d: fencing: %v", r.Seed, f)
		}
		m.PowerOff("fault") // its device reports that, and switches it on again
		r.RunWhile(func() bool { return len(r.Fencings(r.began)) == 0 }, r.Now+time.Minute)
		r.Run(r.Now + 200*time.Millisecond)
		m.PowerOn()
		rejoin("fencing", 0, time.Second/2)
		r.removeCopy()
	})
}

// With no-quorum-policy=ignore, a node that boots fences the missing ones after dc-deadtime. A
// machine that the others refuse knows that they are alive, so it must keep waiting for them.
func TestSimRefusedMachineFencesNobody(t *testing.T) {
	const options = `<cluster_property_set id="cib-bootstrap-options">`
	for _, nodes := range []int{2, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			root := parse(strings.Replace(string(Sample(nodes).AppendXML(nil, false)), options,
				options+`<nvpair id="policy" name="no-quorum-policy" value="ignore"/>`, 1))
			eachSeed(t, func(t *testing.T, seed uint64) {
				r := newDuplicateRig(t, seed, Options{Nodes: nodes, CIB: root, Tolerance: 15 * time.Second})
				r.original.PowerOff("reset")
				r.original.PowerOn()
				r.watch(30 * time.Second)
				if f := r.Fencings(r.began); len(f) != 0 {
					t.Fatalf("seed %d: fencing after a reboot: %v", seed, f)
				}
				r.copy.PowerOn()
				for range 4 {
					r.RouteTo(r.copy, r.peers...)
					r.watch(2 * time.Second)
					r.RouteTo(r.original, r.peers...)
					r.watch(10 * time.Second)
				}
				r.copy.stop()
				if r.watch(10 * time.Second); r.copy.awake() {
					t.Errorf("seed %d: the copy's daemon does not stop", seed)
				}
				if f := r.Fencings(r.began); len(f) != 0 {
					t.Errorf("seed %d: fencing beside a copy: %v", seed, f)
				}
			})
		})
	}
}
