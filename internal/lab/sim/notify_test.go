package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// notifyTrial is five nodes with a promotable clone whose post-notifications are recorded.
type notifyTrial struct {
	farm
	dc, a, b string              // a has the promoted instance
	heard    map[string][]string // by node: "stop n2 n3", ...
}

// newNotifyTrial returns an idle cluster. "user" runs on b, and must stop before b's instance.
func newNotifyTrial(t *testing.T, seed uint64) *notifyTrial {
	root := adding(many(5, 0), "resources", `<clone id="peers">`+pairs("meta_attributes", "peers-m", "notify", "true", "promotable", "true", "interleave", "true")+
		primitive("peer", 10, "")+`</clone><clone id="users">`+pairs("meta_attributes", "users-m", "interleave", "true")+primitive("user", 10, "")+`</clone>`)
	root = adding(root, "constraints", `<rsc_order id="o" first="peers" then="users"/>`)
	o := Options{Nodes: 5, Token: time.Second, CIB: root, Log: *logs, PlanTime: time.Duration(seed%3) * 20 * time.Millisecond}
	x := &notifyTrial{farm: farm{newTest(t, seed, o), t}, heard: map[string][]string{}}
	x.Agents.scripted = map[string]func(*Machine, *process, call){"peer": func(m *Machine, p *process, c call) {
		const meta = "OCF_RESKEY_CRM_meta_notify_"
		if task := environment(p.cmd, meta+"operation"); c.op == "notify" && environment(p.cmd, meta+"type") == "post" {
			nodes := slices.Sorted(strings.FieldsSeq(environment(p.cmd, meta+task+"_uname")))
			x.heard[m.Name] = append(x.heard[m.Name], task+" "+strings.Join(nodes, " "))
			for _, node := range nodes {
				if role := x.Agents.Role("peer", node); task == "stop" && role != Stopped && x.Machine(node).Powered() {
					t.Errorf("%s is told that %s has stopped, but it is %s", m.Name, node, role)
				}
			}
		}
		x.Agents.beginResource(m, p, c)
	}}
	x.Boot()
	x.Settle(quietLimit)
	x.dc = x.byID(x.State("n1").Coordinator).Name
	others := slices.DeleteFunc([]string{"n1", "n2", "n3", "n4", "n5"}, func(n string) bool { return n == x.dc })
	x.a, x.b = others[seed%4], others[(seed+1)%4]
	x.Edit(x.dc, func(error) {}, x.create("constraints", `<rsc_location id="lead" rsc="peers" role="Promoted" node="`+x.a+`" score="INFINITY"/>`))
	x.wait(10 * time.Second)
	if role := x.Agents.Role("peer", x.a); role != Promoted {
		t.Fatalf("%s is %s", x.a, role)
	}
	clear(x.heard)
	return x
}

func (x *notifyTrial) create(section, xml string) cib.Edit {
	elem, err := cib.Parse([]byte(xml))
	if err != nil {
		x.t.Fatal(err)
	}
	return cib.Edit{Op: cib.OpCreate, Scope: section, Elem: elem}
}

func (x *notifyTrial) slowStop(rsc, node string) {
	x.Inject(Fault{Kind: OpSlow, Resource: rsc, Op: "stop", Node: node, Times: 1, By: 3 * time.Second})
}

func (x *notifyTrial) leave(nodes ...string) {
	if err := (&stopTrial{Cluster: x.Cluster, t: x.t}).request(x.dc, ops.Stop{Nodes: nodes}); err != nil {
		x.t.Fatal(err)
	}
}

// wantAnnounced checks that the other nodes have heard of a's demotion, and then of some stops.
func (x *notifyTrial) wantAnnounced(together bool, stopped ...string) {
	x.t.Helper()
	x.wait(time.Minute)
	for _, m := range x.Machines {
		heard := x.heard[m.Name]
		if slices.Contains(stopped, m.Name) {
			continue
		}
		last := func(task, node string) int {
			for i, h := range slices.Backward(heard) {
				if strings.HasPrefix(h, task) && strings.Contains(h, node) {
					return i
				}
			}
			return -1
		}
		if demoted := last("demote", x.a); demoted < 0 || demoted > last("stop", x.a) || slices.ContainsFunc(stopped, func(n string) bool { return last("stop", n) < 0 }) ||
			together && !slices.Contains(heard, "stop "+strings.Join(slices.Sorted(slices.Values(stopped)), " ")) {
			x.t.Errorf("%s heard %q; %s was demoted and %v stopped", m.Name, heard, x.a, stopped)
		}
	}
	if broken := x.Broken(); len(broken) > 0 {
		x.t.Error(broken)
	}
}

func TestPostNotificationsSurviveDepartures(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	for _, c := range []struct {
		name string
		play func(*notifyTrial)
	}{
		{"two leave at once", func(x *notifyTrial) {
			x.leave(x.a, x.b)
			x.wantAnnounced(false, x.a, x.b)
		}},
		{"one stop is slow", func(x *notifyTrial) {
			x.slowStop("peer", x.b)
			x.leave(x.a, x.b)
			x.wantAnnounced(true, x.a, x.b)
		}},
		{"one stop has not begun", func(x *notifyTrial) {
			x.slowStop("user", x.b)
			x.leave(x.a, x.b)
			x.wantAnnounced(true, x.a, x.b)
		}},
		{"the DC leaves last", func(x *notifyTrial) {
			x.slowStop("peer", x.dc)
			x.leave(x.a, x.dc)
			x.wantAnnounced(true, x.a, x.dc)
		}},
		{"the DC is ready first", func(x *notifyTrial) {
			x.slowStop("peer", x.a)
			x.wish(Wish{Kind: Standby, By: x.dc, Node: x.a})
			x.until(x.a, "demote")
			x.leave(x.dc)
			x.wantAnnounced(false, x.a, x.dc)
		}},
		{"a member is fenced", func(x *notifyTrial) {
			x.Machine(x.a).ordered = true
			x.Ask(x.dc, ops.SetAttribute{Node: x.a, Name: "terminate", Value: "true"}, func(engine.Reply) {})
			x.wantAnnounced(false, x.a)
		}},
		{"a second node is lost during fencing", func(x *notifyTrial) {
			x.Inject(Fault{Kind: DeviceSlow, Times: 1, By: 3 * time.Second})
			x.Inject(Fault{Kind: Dead, Node: x.a})
			x.wait(time.Duration(1500+x.rng.IntN(3000)) * time.Millisecond)
			x.Inject(Fault{Kind: Dead, Node: x.b})
			x.wantAnnounced(false, x.a, x.b)
		}},
		{"a node is lost during another's stop", func(x *notifyTrial) {
			x.slowStop("peer", x.a)
			x.leave(x.a)
			x.wait(time.Second)
			x.Inject(Fault{Kind: Dead, Node: x.b})
			x.wantAnnounced(false, x.a, x.b)
		}},
	} {
		for seed := uint64(1); seed <= 4; seed++ {
			t.Run(fmt.Sprintf("%s/%d", c.name, seed), func(t *testing.T) { c.play(newNotifyTrial(t, seed)) })
		}
	}
}
