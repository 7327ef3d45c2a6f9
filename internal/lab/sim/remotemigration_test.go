package sim

import (
	"strings"
	"testing"
	"time"
)

// emptyGuardedRemote has a migratable service on n2, which prefers the remote node far next.
// That node runs nothing, and only its watchdog can fence it.
func emptyGuardedRemote(t *testing.T, constraints ...string) farm {
	t.Helper()
	root := parse(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "o", "stonith-watchdog-timeout", "10s") + `</crm_config><nodes/><resources>` +
		primitive("app", 5, pairs("meta_attributes", "app-m", "allow-migrate", "true")) +
		remoteNode("far", "reconnect_interval", "600s") +
		`<primitive id="dog" class="stonith" type="fence_watchdog">` + pairs("instance_attributes", "dog-p", "pcmk_host_list", "n1 n2 n3 far") + `</primitive>` +
		`</resources><constraints><rsc_location id="home" rsc="app" node="n2" score="100"/><rsc_location id="next" rsc="app" node="far" score="50"/>` +
		`<rsc_location id="holder" rsc="far" node="n1" score="100"/>` + strings.Join(constraints, "") + `</constraints></configuration><status/></cib>`)
	f := farm{bootQuiet(t, 1, Options{Nodes: 3, Remotes: []string{"far"}, Tolerance: testTolerance, CIB: root}), t}
	f.wantAt("n2")
	return f
}

// silenceRemote cuts far off from the cluster's daemons. Migrations still reach it.
func (f farm) silenceRemote() {
	f.outpostNamed["far"].silent = true
	f.Machine("far").troubled()
}

func TestRemoteWatchdogCoversLiveMigration(t *testing.T) {
	drain := Wish{Kind: Standby, By: "n3", Node: "n2"}
	beginSlowMigration := func(f farm) {
		f.Agents.Break("app", "migrate_to", "", OpFault{Times: 1, Slow: 15 * time.Second})
		f.wish(drain)
		f.until("n2", "migrate_to")
	}
	for name, loseTarget := range map[string]func(farm){
		"before": func(f farm) {
			f.silenceRemote()
			f.wish(drain)
		},
		"during": func(f farm) {
			beginSlowMigration(f)
			f.silenceRemote()
		},
		"during, after a restart of its daemon": func(f farm) {
			beginSlowMigration(f)
			kill := Fault{Kind: DaemonKill, Node: "far"}
			f.Inject(kill)
			f.Repair(kill)
			f.wait(3 * time.Second)
			f.silenceRemote()
		},
		"during, after a new connection": func(f farm) {
			beginSlowMigration(f)
			f.wish(Wish{Kind: Upgrade, By: "n1", Node: "n1"})
			f.wait(12 * time.Second)
			f.silenceRemote()
		},
		"during, after a cleanup": func(f farm) {
			beginSlowMigration(f)
			f.wish(Wish{Kind: Cleanup, By: "n3", Resource: "app"})
			f.wait(time.Second)
			f.silenceRemote()
		},
		"after, with a lost journal": func(f farm) {
			f.wish(drain)
			f.wait(time.Minute)
			f.silenceRemote()
			loss := Fault{Kind: JournalLost, Node: "far"}
			f.Inject(loss)
			f.Repair(loss)
		},
		"after": func(f farm) {
			f.wish(drain)
			f.wait(time.Minute)
			f.wantUndisturbed()
			f.silenceRemote()
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := emptyGuardedRemote(t)
			loseTarget(f)
			f.wait(5 * time.Minute)
			f.wantAt("n1", "n3")
		})
	}
}

func TestRemoteNodeIsLostDuringCleanup(t *testing.T) {
	for delay := time.Duration(0); delay < 5*time.Millisecond; delay += 500 * time.Microsecond {
		f := farm{guardedRemote(t, testTolerance), t}
		f.wish(Wish{Kind: Cleanup, By: "n3", Resource: "app"})
		f.wait(delay)
		f.silenceRemote()
		f.wait(2 * time.Minute)
		f.wantAt("n1", "n2", "n3")
	}
}

// The node is lost after a cleanup by older members has erased its record, and before the probe arrives.
func TestRemoteWatchdogCoversCleanup(t *testing.T) {
	f := farm{guardedRemoteOfVersion(t, testTolerance, 12), t}
	f.wish(Wish{Kind: Cleanup, By: "n3", Resource: "app"})
	server := f.Machine("far").daemon.(interface{ Idle() bool })
	for end := f.Now + time.Second; !server.Idle(); f.wait(10 * time.Microsecond) {
		if f.Now >= end || f.stopped() {
			t.Fatal("the cleanup did not erase the record")
		}
	}
	f.silenceRemote()
	f.wait(2 * time.Minute)
	f.wantAt("n1", "n2", "n3")
}

func TestEmptyRemoteNodeIsNotReset(t *testing.T) {
	stop := Wish{Kind: Stop, By: "n3", Resource: "far"}
	kill := Fault{Kind: DaemonKill, Node: "far"}
	for name, act := range map[string]func(farm){
		"its connection stops":   func(f farm) { f.wish(stop) },
		"its connection moves":   func(f farm) { f.wish(Wish{Kind: Standby, By: "n3", Node: "n1"}) },
		"its holder fails":       func(f farm) { f.Inject(Fault{Kind: Dead, Node: "n1"}) },
		"its holder leaves":      func(f farm) { f.Inject(Fault{Kind: Leave, Node: "n1"}) },
		"its holder is upgraded": func(f farm) { f.wish(Wish{Kind: Upgrade, By: "n1", Node: "n1"}) },
		"the cluster stops":      func(f farm) { (&stopTrial{Cluster: f.Cluster, t: f.t}).stopAll("n3") },
		"it leaves":              func(f farm) { f.Inject(Fault{Kind: Leave, Node: "far"}) },
		"its daemon restarts before and after a stop": func(f farm) {
			for range 2 {
				f.Inject(kill)
				f.Repair(kill)
				f.wait(time.Minute)
				f.wish(stop)
				f.wait(time.Minute)
			}
		},
		"its holder leaves last": func(f farm) {
			for _, node := range []string{"n3", "n2", "n1"} {
				f.Inject(Fault{Kind: Leave, Node: node})
				f.wait(2 * time.Second)
			}
		},
		"all members leave": func(f farm) {
			for _, m := range f.Machines {
				f.Inject(Fault{Kind: Leave, Node: m.Name})
			}
		},
	} {
		for _, maintenance := range []string{"false", "true"} {
			t.Run(name+", maintenance-mode="+maintenance, func(t *testing.T) {
				f := emptyGuardedRemote(t)
				f.wish(Wish{Kind: Maintenance, By: "n1", Value: maintenance})
				f.wait(time.Second)
				act(f)
				f.wait(2 * time.Minute)
				if far := f.Machine("far"); far.boots != 1 || !far.Powered() || f.stopped() {
					t.Errorf("the remote node booted %d times, powered: %t; %v", far.boots, far.Powered(), f.Broken())
				}
			})
		}
	}
}

// A member without quorum cannot know whether the other partition has begun a migration.
func TestRemoteWatchdogOutlivesHolderWithoutQuorum(t *testing.T) {
	for _, maintenance := range []string{"false", "true"} {
		t.Run("maintenance-mode="+maintenance, func(t *testing.T) {
			f := emptyGuardedRemote(t)
			f.wish(Wish{Kind: Maintenance, By: "n1", Value: maintenance})
			f.wait(time.Second)
			f.Inject(Fault{Kind: Dead, Node: "n2"})
			f.Inject(Fault{Kind: Dead, Node: "n3"})
			f.Inject(Fault{Kind: Leave, Node: "n1"})
			f.wait(2 * time.Minute)
			if far := f.Machine("far"); far.boots == 1 && far.Powered() || f.stopped() {
				t.Errorf("the remote node was not reset; %v", f.Broken())
			}
		})
	}
}
