package control

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/replica"
)

// notifyStage runs a promotable clone with notifications, and records what its agent is asked.
type notifyStage struct {
	*stage
	calls []string         // "post-start n1", "promote n1", ...
	held  map[string]Order // by node: the last order for the slow operation
	slow  string
}

// newNotifyStage runs the clone until the given operation is in progress.
func newNotifyStage(t *testing.T, slow string) *notifyStage {
	t.Helper()
	s := &notifyStage{stage: running(t, "", ""), held: map[string]Order{}, slow: slow}
	s.addClone("true")
	s.drain()
	if len(s.held) == 0 {
		t.Fatalf("%s was not ordered: %v", slow, s.calls)
	}
	s.calls = nil
	return s
}

func (s *notifyStage) addClone(notify string) {
	s.create("resources", `<clone id="mq-clone"><meta_attributes id="mq-m"><nvpair id="mq-n" name="notify" value="`+notify+`"/>`+
		`<nvpair id="mq-p" name="promotable" value="true"/></meta_attributes><primitive id="mq" class="ocf" provider="sim" type="Stateful"/></clone>`)
	s.update(replica.Update{Attributes: []replica.Attribute{{Node: "n1", Name: "master-mq", Value: "10"}}})
}

func (s *notifyStage) create(section, xml string) {
	elem, err := cib.Parse([]byte(xml))
	if err != nil {
		s.t.Fatal(err)
	}
	s.update(replica.Update{Origin: 2, Edits: replica.WireEdits([]cib.Edit{{Op: cib.OpCreate, Scope: section, Elem: elem}})})
}

// drain answers all orders, but leaves the clone's slow operation pending.
func (s *notifyStage) drain() {
	for len(s.out) > 0 {
		effect := s.out[0]
		s.out = s.out[1:]
		o, ok := effect.(Order)
		if !ok {
			continue
		}
		switch a := o.Action; {
		case a.Task == "notify":
			s.calls = append(s.calls, a.Attr("CRM_meta_notify_type")+"-"+a.Attr("CRM_meta_notify_operation")+" "+o.Node)
			s.update(replica.Update{Completes: []string{o.Key.String()}})
		case a.Rsc.ID == "mq" && a.Task == s.slow:
			s.held[o.Node] = o
			s.answer(o, agent.Pending, agent.Unknown)
		default:
			if a.Task != "monitor" {
				s.calls = append(s.calls, a.Rsc.ID+" "+a.Task)
			}
			s.answer(o, agent.Done, o.Key.Target)
		}
	}
}

// finish ends the slow operation on all nodes.
func (s *notifyStage) finish(rc agent.Code) {
	s.slow, s.calls = "", nil
	for _, node := range []string{"n1", "n2"} {
		if o, ok := s.held[node]; ok {
			s.answer(o, agent.Done, rc)
		}
	}
	s.drain()
}

func TestNotificationsSurviveAnAbandonedTransition(t *testing.T) {
	overtake := func(s *notifyStage) {
		s.add("web")
		s.wait(overtime)
		if s.drain(); !slices.Contains(s.calls, "web start") {
			s.t.Fatalf("the slow start delayed another resource: %v", s.calls)
		}
	}
	newMembership := func(s *notifyStage) {
		s.sync(false, 1, 2)
		s.drain()
	}
	const afterStart = "post-start n1, post-start n2, pre-promote n1, pre-promote n2, mq promote, post-promote n1, post-promote n2"
	for _, c := range []struct {
		name, slow string
		interrupt  func(*notifyStage)
		want       string
	}{
		{"undisturbed", "start", func(*notifyStage) {}, afterStart},
		{"start overtaken", "start", overtake, afterStart},
		{"membership changes during the start", "start", newMembership, afterStart},
		{"membership changes twice", "start", func(s *notifyStage) { newMembership(s); newMembership(s) }, afterStart},
		{"membership changes during the promotion", "promote", newMembership, "post-promote n1, post-promote n2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newNotifyStage(t, c.slow)
			c.interrupt(s)
			if early := slices.DeleteFunc(s.calls, func(call string) bool { return call == "web start" }); len(early) > 0 {
				t.Errorf("before the %s has finished: %v", c.slow, early)
			}
			s.finish(agent.OK)
			if got := strings.Join(s.calls, ", "); got != c.want || s.c.State() != Idle {
				t.Errorf("state %s after\n%s\nwant\n%s", s.c.State(), got, c.want)
			}
		})
	}
}

func TestFailedPromotionIsNotAnnounced(t *testing.T) {
	s := newNotifyStage(t, "promote")
	s.sync(false, 1, 2)
	s.drain()
	s.finish(agent.GenericError)
	if len(s.calls) == 0 || !strings.HasPrefix(s.calls[0], "pre-demote") {
		t.Errorf("after the failure: %v", s.calls)
	}
}

func TestStopIsAnnouncedOnce(t *testing.T) {
	s := newNotifyStage(t, "promote")
	s.finish(agent.OK)
	s.slow, s.held = "stop", map[string]Order{}
	s.create("constraints", `<rsc_location id="ban" rsc="mq-clone" node="n2" score="-INFINITY"/>`)
	s.drain()
	s.sync(false, 1, 2)
	s.drain()
	s.finish(agent.OK)
	if got := strings.Join(s.calls, ", "); got != "post-stop n1" {
		t.Errorf("after the stop: %s", got)
	}
}

// TestDependentWaitsAfterMembershipChange: a file system must not be mounted before DRBD is primary.
func TestDependentWaitsAfterMembershipChange(t *testing.T) {
	for _, c := range []struct{ slow, notify string }{{"promote", "true"}, {"promote", "false"}, {"start", "true"}, {"start", "false"}} {
		t.Run(c.slow+" notify="+c.notify, func(t *testing.T) {
			s := &notifyStage{stage: newStage(t, "", ""), held: map[string]Order{}, slow: c.slow}
			s.addClone(c.notify)
			s.add("fs")
			s.create("constraints", `<rsc_order id="o1" first="mq-clone" first-action="`+c.slow+`" then="fs" then-action="start"/>`)
			s.sync(false, 1, 2)
			s.drain()
			s.add("web")
			s.sync(false, 1, 2)
			if s.drain(); slices.Contains(s.calls, "fs start") || !slices.Contains(s.calls, "web start") || s.c.State() == Idle {
				t.Errorf("before the %s has finished: state %s after %v", c.slow, s.c.State(), s.calls)
			}
			if s.finish(agent.OK); !slices.Contains(s.calls, "fs start") || s.c.State() != Idle {
				t.Errorf("after the %s: state %s after %v", c.slow, s.c.State(), s.calls)
			}
		})
	}
}

// TestPromotionWithoutResult: a pending record that is never replaced does not block dependents forever.
func TestPromotionWithoutResult(t *testing.T) {
	s := newNotifyStage(t, "promote")
	s.sync(false, 1, 2)
	s.drain()
	if len(s.c.awaited) != 1 {
		t.Fatalf("awaited: %v", s.c.awaited)
	}
	s.wait(5 * time.Minute)
	if s.drain(); len(s.c.awaited) != 0 || s.c.State() != Idle {
		t.Errorf("state %s, awaited: %v", s.c.State(), s.c.awaited)
	}
}
