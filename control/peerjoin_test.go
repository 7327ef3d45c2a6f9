package control

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/replica"
)

const (
	slowApp = `<primitive id="app" class="ocf" provider="sim" type="Dummy"><operations>
		<op id="am" name="monitor" interval="10s"/><op id="as" name="start" interval="0" timeout="1800s"/>
		</operations></primitive>`
	proxy = `<primitive id="proxy" class="ocf" provider="sim" type="Dummy"/>`
)

func cloneWith(id, option, value, body string) string {
	return `<clone id="` + id + `"><meta_attributes id="` + id + `m"><nvpair id="` + id + `o" name="` + option +
		`" value="` + value + `"/></meta_attributes>` + body + `</clone>`
}

// newTriple is a stage with a third node.
func newTriple(t *testing.T) *stage {
	t.Helper()
	s := newStage(t, "", "")
	state, err := cib.ParseString(`<node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member"
		expected="member"><lrm id="3"><lrm_resources/></lrm></node_state>`)
	if err != nil {
		t.Fatal(err)
	}
	s.root = s.root.Put(s.root.Child("status").Append(state))
	s.edit(cib.OpCreate, "nodes", `<node id="3" uname="n3"/>`)
	s.sync(false, 1, 2, 3)
	s.obey(nil)
	return s
}

func isJoiner(o Order) bool { return o.Node == "n2" && o.Action.Rsc != nil && o.Action.Rsc.ID == "app" }

// beginJoin runs the clone c on the other nodes, and then lets its member app begin to start on n2.
func (s *stage) beginJoin(clone string) (start Order) {
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="ban" rsc="c" score="-INFINITY" node="n2"/>`)
	s.edit(cib.OpCreate, "resources", clone)
	s.obey(nil)
	s.edit(cib.OpDelete, "constraints", `<rsc_location id="ban"/>`)
	s.obey(func(o Order) bool {
		if isJoiner(o) {
			start = o
		}
		return isJoiner(o)
	})
	s.answer(start, agent.Pending, agent.Unknown)
	s.wait(2 * time.Second)
	return start
}

func (s *stage) setOn(node, name, value string) {
	s.update(replica.Update{Attributes: []replica.Attribute{{Node: node, Name: name, Value: value}}})
}

func (s *stage) requestShutdown(node string) {
	s.setOn(node, "shutdown", strconv.FormatInt(s.at().Wall.Unix(), 10))
}

// stopsDonor answers all orders except those of the joiner, and reports whether app was stopped on n1.
func (s *stage) stopsDonor() (stopped bool) {
	for range 3 {
		s.wait(overtime)
		done := s.obey(func(o Order) bool { return o.Action.Rsc == nil || isJoiner(o) })
		stopped = stopped || slices.Contains(done, "app_stop_0 n1")
	}
	return stopped
}

func TestStopWaitsInEveryKindOfClone(t *testing.T) {
	clones := map[string]string{
		"plain":   cloneWith("c", "notify", "false", slowApp),
		"notify":  cloneWith("c", "notify", "true", slowApp),
		"ordered": cloneWith("c", "ordered", "true", slowApp),
		"first":   cloneWith("c", "notify", "false", `<group id="g">`+slowApp+proxy+`</group>`),
		"last":    cloneWith("c", "notify", "false", `<group id="g">`+proxy+slowApp+`</group>`),
	}
	causes := map[string]func(*stage){
		"standby":  func(s *stage) { s.setOn("n1", "standby", "on") },
		"shutdown": func(s *stage) { s.requestShutdown("n1") },
	}
	changes := map[string]func(*stage){
		"same DC":        func(*stage) {},
		"new membership": func(s *stage) { s.sync(false, 1, 2) },
		"new DC":         (*stage).replaceDC,
	}
	for kind, clone := range clones {
		for causeName, cause := range causes {
			for changeName, change := range changes {
				s := newStage(t, "", "")
				s.sync(false, 1, 2)
				s.beginJoin(clone)
				cause(s)
				change(s)
				if s.stopsDonor() {
					t.Errorf("%s, %s, %s: stopped during the join", kind, causeName, changeName)
				}
			}
		}
	}
}

func TestThirdInstanceDoesNotReleaseStop(t *testing.T) {
	for name, event := range map[string]func(*stage){
		"fails":  func(s *stage) { s.fail("n3", "app") },
		"starts": func(s *stage) { s.setOn("n3", "standby", "off") },
	} {
		s := newTriple(t)
		s.setOn("n3", "standby", strconv.FormatBool(name == "starts"))
		s.beginJoin(cloneWith("c", "notify", "false", slowApp))
		s.requestShutdown("n1")
		before := s.stopsDonor()
		event(s)
		if before || s.stopsDonor() {
			t.Errorf("the third instance %s: stopped during the join", name)
		}
	}
}

func TestPromotionReleasesStop(t *testing.T) {
	s := newTriple(t)
	s.setOn("n1", "master-app", "100")
	s.setOn("n3", "master-app", "10")
	s.beginJoin(cloneWith("c", "promotable", "true", slowApp))
	s.setOn("n1", "standby", "on")
	if !s.stopsDonor() {
		t.Error("the promotion on n3 waits for the start on n2")
	}
}

// A node that has not drained after 20 minutes leaves uncleanly, and is fenced.
func TestShutdownWaitsForLimitedTime(t *testing.T) {
	for _, newMembership := range []bool{false, true} {
		s := newStage(t, "", "")
		for _, id := range []string{"db", "switch"} { // the shutdown has nothing else to do
			s.edit(cib.OpCreate, "constraints", `<rsc_location id="x`+id+`" rsc="`+id+`" node="n2" score="100"/>`)
		}
		s.sync(false, 1, 2)
		s.beginJoin(cloneWith("c", "notify", "false", slowApp))
		s.wait(10 * time.Minute)
		s.requestShutdown("n1")
		minutes := 0
		for ; minutes < 20 && !s.stopsDonor(); minutes++ {
			s.wait(time.Minute)
			if newMembership {
				s.requestShutdown("n1")
				s.sync(false, 1, 2)
			}
		}
		if minutes != 5 {
			t.Errorf("new membership %v: stopped after %d minutes, want 5", newMembership, minutes)
		}
	}
}
