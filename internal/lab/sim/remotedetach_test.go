package sim

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// soleHolder is an emptyGuardedRemote to which only n1 may connect.
type soleHolder struct{ farm }

func newSoleHolder(t *testing.T) soleHolder {
	return soleHolder{emptyGuardedRemote(t,
		`<rsc_location id="ban2" rsc="far" node="n2" score="-INFINITY"/>`,
		`<rsc_location id="ban3" rsc="far" node="n3" score="-INFINITY"/>`)}
}

func (f soleHolder) setMaintenance(value string) {
	f.wish(Wish{Kind: Maintenance, By: "n3", Value: value})
}
func (f soleHolder) standby(node string) { f.wish(Wish{Kind: Standby, By: "n3", Node: node}) }
func (f soleHolder) cleanUp()            { f.wish(Wish{Kind: Cleanup, By: "n3", Resource: "app"}) }
func (f soleHolder) stopHolder()         { f.Inject(Fault{Kind: Leave, Node: "n1"}) }

func (f soleHolder) beginSlowMigration() {
	f.Agents.Break("app", "migrate_to", "", OpFault{Times: 1, Slow: 15 * time.Second})
	f.standby("n2")
	f.until("n2", "migrate_to")
}

func (f soleHolder) restartRemoteDaemon() {
	kill := Fault{Kind: DaemonKill, Node: "far"}
	f.Inject(kill)
	f.Repair(kill)
}

// recoverWithoutRemote follows stopHolder. The cluster finds far unreachable, and relies on its watchdog.
func (f soleHolder) recoverWithoutRemote() (wasReset bool) {
	f.wait(time.Second)
	f.silenceRemote()
	f.wait(time.Minute)
	f.Repair(Fault{Kind: Leave, Node: "n1"})
	f.wait(time.Minute)
	f.setMaintenance("false")
	f.wait(2 * time.Minute)
	if f.stopped() {
		f.t.Fatal(f.Broken())
	}
	return f.Machine("far").boots > 1 || !f.Machine("far").Powered()
}

// Maintenance mode withholds migrate_from, so the target has no record of the resource that it runs.
func TestHolderExitsAfterPartialMigration(t *testing.T) {
	f := newSoleHolder(t)
	f.beginSlowMigration()
	f.setMaintenance("true")
	f.wait(time.Minute)
	f.stopHolder()
	if !f.recoverWithoutRemote() {
		t.Error("the remote node was not reset")
	}
}

func TestHolderExitsDuringCleanup(t *testing.T) {
	for _, isEmpty := range []bool{false, true} {
		t.Run(fmt.Sprint("empty=", isEmpty), func(t *testing.T) {
			f := newSoleHolder(t)
			f.standby("n2")
			f.wait(time.Minute)
			if isEmpty {
				f.wish(Wish{Kind: Stop, By: "n3", Resource: "app"})
				f.wait(time.Minute)
			}
			f.setMaintenance("true")
			f.wait(time.Second)
			f.stopHolder()
			f.cleanUp()
			if wasReset := f.recoverWithoutRemote(); wasReset == isEmpty {
				t.Errorf("the remote node was reset: %t", wasReset)
			}
		})
	}
}

func TestSimHolderExitsAroundMigration(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		f, rng := newSoleHolder(t), rand.New(rand.NewPCG(seed, 0))
		events := []func(){
			func() { f.setMaintenance("true") },
			func() { f.wish(Wish{Kind: Stop, By: "n3", Resource: "app"}) },
			func() { f.wish(Wish{Kind: Stop, By: "n3", Resource: "far"}) },
			func() { f.Inject(Fault{Kind: []Kind{Leave, Dead}[rng.IntN(2)], Node: "n2"}) },
			f.cleanUp, f.cleanUp, f.restartRemoteDaemon,
		}
		pauses := []time.Duration{0, time.Millisecond, 5 * time.Millisecond, time.Second, 20 * time.Second}
		f.beginSlowMigration()
		if rng.IntN(2) == 0 {
			f.setMaintenance("true")
		}
		for _, i := range rng.Perm(len(events))[:1+rng.IntN(4)] {
			f.wait(pauses[rng.IntN(len(pauses))])
			events[i]()
		}
		f.wait(pauses[rng.IntN(len(pauses))])
		f.stopHolder()
		f.recoverWithoutRemote()
	})
}
