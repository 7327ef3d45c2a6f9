package evidence

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/member"
)

// history builds the <lrm_resource> of db from records "ID-SUFFIX OPERATION INTERVAL CALL STATUS RC".
func history(records string) *cib.Elem {
	h := cib.New("lrm_resource").With("id", "db").With("class", "ocf")
	for record := range strings.SplitSeq(records, ",") {
		op, values := cib.New("lrm_rsc_op"), strings.Fields("db_"+strings.TrimSpace(record))
		for i, name := range []string{"id", "operation", "interval", "call-id", "op-status", "rc-code"} {
			op = op.With(name, values[i])
		}
		h = h.Append(op)
	}
	return h
}

func TestReduce(t *testing.T) {
	for name, c := range map[string]struct {
		records string
		want    State // Verified: nothing is left
	}{
		"stopped":          {"last_0 stop 0 3 0 0, monitor_10 monitor 10 2 0 0", Verified},
		"found dead":       {"last_0 start 0 1 0 0, last_failure_0 monitor 10 2 0 7", Verified},
		"not installed":    {"last_0 monitor 0 1 0 5", Verified},
		"recovered":        {"last_0 start 0 4 0 0, last_failure_0 monitor 10 2 0 7", Started},
		"monitor begins":   {"last_0 promote 0 4 0 0, monitor_10 monitor 10 -1 -1 193", Promoted},
		"reloaded":         {"last_0 start 0 4 0 0, monitor_10 monitor 10 5 0 8", Promoted},
		"demoted":          {"last_0 demote 0 6 0 0, monitor_10 monitor 10 5 0 8", Started},
		"failed stop":      {"last_0 stop 0 3 0 1, last_failure_0 stop 0 3 0 1", Possible},
		"stop in progress": {"last_0 stop 0 -1 -1 193, monitor_10 monitor 10 2 0 0", Possible},
		"migrating":        {"last_0 start 0 1 0 0, migrate_to_0 migrate_to 0 2 0 0", Possible},
		"healed by itself": {"last_failure_0 monitor 10 2 0 1, monitor_10 monitor 10 2 0 0", Started},
		"healed, in a CIB": {"monitor_10 monitor 10 2 0 0, last_failure_0 monitor 10 2 0 7", Started},
	} {
		got := Reduce(history(c.records))
		if StateOf(got) != c.want || MayBeActive(got) != (c.want != Verified) {
			t.Errorf("%s: want %q, got %s", name, c.want, got.AppendXML(nil, false))
		}
		if Reduce(got) != got {
			t.Errorf("%s: a second cleanup changes the record", name)
		}
	}
}

// cluster returns a CIB with the member n1, the entry of n2, and further states.
func cluster(t *testing.T, disabled, states string) *cib.Elem {
	t.Helper()
	root, err := cib.ParseString(fmt.Sprintf(`<cib><configuration><crm_config><cluster_property_set id="o">
		<nvpair id="p" name="%s" value="false"/></cluster_property_set></crm_config>
		<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes></configuration>
		<status><node_state id="1" uname="n1" in_ccm="true" expected="member"/>%s</status></cib>`, disabled, states))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

const (
	lost     = `<node_state id="2" uname="n2" in_ccm="false" expected="member"/>`
	down     = `<node_state id="2" uname="n2" in_ccm="false" expected="down"/>`
	database = `<lrm><lrm_resources><lrm_resource id="db"><lrm_rsc_op id="db_last_0" operation="start" call-id="1"
		op-status="0" rc-code="0"/></lrm_resource></lrm_resources></lrm></node_state>`
	leftRunning  = `<node_state id="2" uname="n2" in_ccm="false" expected="down">` + database
	disconnected = `<node_state id="far" uname="far" remote_node="true" in_ccm="true">` + database
)

func TestCheckRemoval(t *testing.T) {
	for _, c := range []struct{ node, disabled, states, want string }{
		{"n2", "", down, "<nil>"},
		{"n2", "", `<node_state id="2" in_ccm="false" expected="down"/>`, "<nil>"},
		{"n2", "", lost, "has not been fenced"},
		{"n2", "stonith-enabled", lost, "<nil>"},
		{"n2", "", leftRunning, "active there: db"},
		{"n2", "", "", "has not been seen"},
		{"n2", "startup-fencing", "", "<nil>"},
		{"far", "", disconnected, "active there: db"},
		{"never-joined", "", "", "<nil>"},
	} {
		if err := CheckRemoval(cluster(t, c.disabled, c.states), c.node); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestCheckEdit(t *testing.T) {
	for states, wantRefusal := range map[string]bool{down: false, lost: true, leftRunning: true} {
		before := cluster(t, "", states)
		nodes := before.Path("configuration", "nodes").Drop(func(n *cib.Elem) bool { return n.ID() == "2" })
		if err := CheckEdit(before, before.Put(before.Child("configuration").Put(nodes))); (err != nil) != wantRefusal {
			t.Errorf("%s: got %v", states, err)
		}
		if err := CheckEdit(before, before); err != nil {
			t.Errorf("%s: an edit that keeps the node is refused: %v", states, err)
		}
	}
}

func TestAbsencesAreRestored(t *testing.T) {
	root := cluster(t, "", leftRunning+disconnected)
	restored := Absences{States: ListAbsent(root, nil)}.Restore(cib.New("cib"))
	for node, want := range map[string]int{"n1": 0, "n2": 1, "far": 1} {
		if got := Active(cib.NodeState(restored, node)); len(got) != want {
			t.Errorf("active on %s: %v", node, got)
		}
	}
	if states := ListAbsent(cluster(t, "", down), []member.NodeID{1, 2}); states != nil {
		t.Error("a node that is joining still counts as down")
	}
}

func TestInherit(t *testing.T) {
	for _, c := range []struct {
		exitedAt, now time.Duration
		quorum, want  bool
	}{
		{0, time.Hour, false, true},
		{time.Hour, time.Hour + time.Second, true, true},
		{time.Hour, time.Hour + time.Second, false, false},
		{time.Hour, 2 * time.Hour, true, false},
	} {
		saved := Absences{States: ListAbsent(cluster(t, "", down), nil), ExitedAt: c.exitedAt}
		if got := saved.Inherit(c.now, c.quorum); (got.States != nil) != c.want || got.ExitedAt != 0 {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestRemoteNodeNeedsEstablishedConnection(t *testing.T) {
	for records, wantAbsent := range map[string]bool{
		"last_0 start 0 1 0 0":                                  false,
		"last_0 start 0 -1 -1 193":                              true,
		"last_0 start 0 1 0 0, last_failure_0 asyncmon 0 2 0 1": true,
	} {
		connection := history(records).With("id", "far").AppendXML(nil, false)
		root := cluster(t, "", disconnected+`<node_state id="2" in_ccm="true"><lrm><lrm_resources>`+
			string(connection)+`</lrm_resources></lrm></node_state>`)
		if err := CheckRemoval(root, "far"); (err != nil) != wantAbsent || IsInUse(root, "far") == wantAbsent {
			t.Errorf("%s: in use: %t; %v", records, IsInUse(root, "far"), err)
		}
	}
}
