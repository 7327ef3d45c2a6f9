package sim

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

func TestRestartedDaemonKnowsThatPeerIsDown(t *testing.T) {
	ways := map[string]func(stack){
		"shut down": func(s stack) { s.Inject(Fault{Kind: Leave, Node: "n2"}) },
		"fenced":    func(s stack) { s.Inject(Fault{Kind: Dead, Node: "n2"}) },
		"confirmed": func(s stack) {
			s.Inject(Fault{Kind: DeviceFails})
			s.Inject(Fault{Kind: Dead, Node: "n2"})
			s.wait(10 * time.Second)
			s.request(ops.ConfirmOff{Node: "n2"})
		},
	}
	for name, takeDown := range ways {
		t.Run(name, func(t *testing.T) {
			s := newStack(t, 1, Options{Nodes: 2})
			takeDown(s)
			s.wait(time.Minute)
			since := s.Now
			for range 2 {
				restartDaemon(s.Cluster, "n1", DaemonKill)
				s.wantMonitored("n1")
				s.wantUndisturbed()
			}
			s.stopAndStart("n1", 5*time.Second)
			s.wantDatabaseOn("n1")
			if fenced := s.Fencings(since); len(fenced) > 0 {
				t.Errorf("needless fencing: %+v", fenced)
			}
		})
	}
}

func (s stack) stopAndStart(node string, after time.Duration) {
	s.Inject(Fault{Kind: Leave, Node: node})
	s.wait(after)
	s.Repair(Fault{Kind: Leave, Node: node})
	s.wait(time.Minute)
}

func TestRestartedDaemonKnowsWhatPeerLeftRunning(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 2})
	s.setMaintenance("true")
	s.Inject(Fault{Kind: Leave, Node: "n2"})
	s.wait(5 * time.Second)
	restartDaemon(s.Cluster, "n1", DaemonKill)
	s.wantUndisturbed()
	s.setMaintenance("false")
	s.wait(time.Minute)
	s.wantBoots("n2", 2)
}

// The daemon dies at some point of the peer's return, and its successor cannot reach the peer.
func TestRestartedDaemonKnowsThatPeerHasReturned(t *testing.T) {
	for delay := time.Duration(0); delay < 2*time.Second; delay = delay*3/2 + 100*time.Microsecond {
		s := newStack(t, 1, Options{Nodes: 2})
		s.Inject(Fault{Kind: Leave, Node: "n2"})
		s.wait(5 * time.Second)
		s.Edit("n1", func(error) {}, edit(cib.OpCreate, "constraints",
			`<rsc_location id="back" rsc="data" node="n2" score="1000"/>`))
		s.wait(time.Second)
		s.Repair(Fault{Kind: Leave, Node: "n2"})
		s.wait(delay)
		s.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
		restartDaemon(s.Cluster, "n1", DaemonKill)
		if s.wait(2 * time.Minute); len(s.Agents.Owners("db")) != 1 {
			t.Errorf("killed after %v: db runs on %v", delay, s.Agents.Owners("db"))
		}
	}
}

// The operator has started the other node alone in the meantime.
func TestKnowledgeDoesNotOutlastLongStop(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 2})
	for _, node := range []string{"n2", "n1"} {
		s.Inject(Fault{Kind: Leave, Node: node})
		s.wait(5 * time.Second)
	}
	s.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
	s.Repair(Fault{Kind: Leave, Node: "n2"})
	s.wait(5 * time.Second)
	s.account(s.Machine("n1")) // the operator has seen it stop
	s.Ask("n2", ops.ConfirmOff{Node: "n1"}, func(engine.Reply) {})
	s.Ask("n2", ops.ChangeVotes{Unblock: true}, func(engine.Reply) {})
	s.wait(time.Minute)
	s.wantDatabaseOn("n2")
	s.Repair(Fault{Kind: Leave, Node: "n1"})
	s.wait(time.Minute)
	s.wantBoots("n2", 2)
}

func TestRestartOfAllDaemonsKeepsRemoteNodeFenced(t *testing.T) {
	f := newFarm(t)
	f.Inject(Fault{Kind: Dead, Node: "far1"})
	f.wait(time.Minute)
	f.Inject(Fault{Kind: DeviceFails})
	for _, m := range f.Machines {
		m.KillDaemon()
	}
	for _, m := range f.Machines {
		m.StartDaemon()
	}
	f.wait(time.Minute)
	f.Inject(Fault{Kind: Crash, Resource: "app", Node: f.Agents.Owners("app")[0]})
	f.wait(2 * time.Minute)
	f.wantAt("n1", "n2", "n3", "far2")
}

// n3 and n1 leave in quick succession, and only n1 syncs the membership in between. When n1 returns
// with the later mandate, n2 must still be believed that n3 is down.
func TestLaterMandateDoesNotVoidWitnessedShutdown(t *testing.T) {
	play(t, 5580051, Profile{Nodes: 3, Items: 6, Steps: 10, Kinds: []Kind{OpFails, OpHangs, Crash},
		Ops: []string{"start", "promote", "stop"}, Wishes: []WishKind{Standby, Unstandby, Restart}})
}

func TestRestartedSurvivorWaitsForQuorumDevice(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 2, QuorumDevice: true})
	s.Inject(Fault{Kind: Leave, Node: "n2"})
	s.wait(time.Minute)
	restartDaemon(s.Cluster, "n1", DaemonKill)
	s.wantUndisturbed()
	restartDaemon(s.Cluster, "n1", DaemonKill)
	s.wantMonitored("n1")
	s.wantBoots("n2", 1)
}
