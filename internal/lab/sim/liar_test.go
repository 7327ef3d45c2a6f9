package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/fence"
)

func TestFalseOffDoesNotEndTheTolerance(t *testing.T) {
	for name, root := range map[string]*cib.Elem{"hypervisor": withHypervisors(Sample(3)), "foreign": withForeignDevice(Sample(3), "n1", "n2", "n3")} {
		c := tolerant(t, 1, 3, root)
		for _, m := range c.Machines {
			pause, ring := Fault{Kind: Freeze, Node: m.Name}, c.state["n1"].View.Ring
			c.Inject(pause)
			c.Run(c.Now + 3*time.Second)
			c.Repair(pause)
			awaitQuiet(t, c)
			if len(c.Fencings(0)) > 0 || c.state["n1"].View.Ring != ring {
				t.Fatalf("%s: a pause of %s led to %v\n%s", name, m.Name, c.Fencings(0), c.Timeline())
			}
		}
	}
}

func TestEvidenceComesFromTheRightDevice(t *testing.T) {
	optedIn := parse(strings.Replace(string(withHypervisors(Sample(3)).AppendXML(nil, false)), `<instance_attributes id="switch-p">`,
		pairs("meta_attributes", "switch-m", "trust-power-state", "true")+`<instance_attributes id="switch-p">`, 1))
	for name, root := range map[string]*cib.Elem{"opted in": optedIn, "beside a foreign device": withForeignDevice(Sample(3), "n1", "n2", "n3")} {
		c := tolerant(t, 1, 3, root)
		for _, m := range slices.Concat(c.Machines, c.Machines) {
			if took := timeToFence(c, Fault{Kind: PowerLoss, Node: m.Name}); took > time.Second {
				t.Fatalf("%s: %s was fenced after %v\n%s", name, m.Name, took, c.Timeline())
			}
			c.Run(c.Now + 2*rebootTime)
			awaitQuiet(t, c)
		}
	}
}

// Each daemon learns what the devices said, also after the one that asked them was replaced.
func TestPowerStatesSurviveDaemonRestarts(t *testing.T) {
	c := tolerant(t, 1, 3, Sample(3))
	for _, m := range c.Machines {
		restart := Fault{Kind: DaemonKill, Node: m.Name}
		c.Inject(restart)
		c.Repair(restart)
		c.Run(c.Now + 3*time.Second)
		for _, o := range c.Machines {
			if states := c.state[o.Name].Power; len(states) != 3 || slices.ContainsFunc(states, func(p fence.PowerState) bool { return !p.On }) {
				t.Fatalf("after the restart of %s, %s knows %+v", m.Name, o.Name, states)
			}
		}
	}
}

// Neither side of a split may check the devices until the fencing is done.
func TestDevicesAreReservedDuringASplit(t *testing.T) {
	for _, nodes := range []int{2, 3} {
		c := tolerant(t, 1, nodes, Sample(nodes))
		c.Inject(Fault{Kind: DeviceSlow, By: 5 * time.Second})
		c.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
		c.Run(c.Now + testTolerance + 3*time.Second)
		if !c.state["n1"].Reserved || !c.state["n2"].Reserved {
			t.Errorf("%d nodes: reserved on n1 %t, on n2 %t", nodes, c.state["n1"].Reserved, c.state["n2"].Reserved)
		}
		if c.Run(c.Now + 10*time.Second); c.state["n1"].Reserved {
			t.Errorf("%d nodes: still reserved after %v", nodes, c.Fencings(0))
		}
	}
}
