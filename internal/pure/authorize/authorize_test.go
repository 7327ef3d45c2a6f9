package authorize

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/view"
)

const healthy = `<status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
  <lrm_resource id="db" class="ocf" provider="heartbeat" type="Dummy">
    <lrm_rsc_op id="db_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/>
  </lrm_resource>
</lrm_resources></lrm></node_state>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
</status>`

// grantWith returns the permissions that some rules give in a cluster that runs db on n1.
func grantWith(t *testing.T, rules string) Grant {
	t.Helper()
	root, _, problems := crm.Load("node 1: n1\nnode 2: n2\nprimitive db Dummy\nprimitive web Dummy meta target-role=Stopped\n"+
		"group g db web\nproperty enable-acl=true\nacl_target ann r\nrole r "+rules, cib.Empty(), crm.Update)
	state, err := cib.Parse([]byte(healthy))
	if root == nil || err != nil {
		t.Fatal(problems, err)
	}
	return For(root.Put(state).With("have-quorum", "1").With("dc-uuid", "1"), Caller{Account: cib.Account{Name: "ann"}})
}

func TestOperationsNeedWriteAccess(t *testing.T) {
	setRoot := func(name, value string) ops.Edit {
		return ops.Edit{Edits: []cib.Edit{{Op: cib.OpModify, Elem: cib.New("cib").With(name, value)}}}
	}
	requests := map[string]ops.Request{
		"db": ops.Cleanup{Resource: "db"}, "db@n1": ops.Refresh{Resource: "db", Node: "n1"},
		"group": ops.Cleanup{Resource: "g"}, "all": ops.Refresh{},
		"x@n1":    ops.SetAttribute{Node: "n1", Name: "x", Delete: true},
		"y@n2":    ops.SetAttribute{Node: "n2", Name: "y", Value: "1", Set: "db"},
		"private": ops.SetAttribute{Node: "n1", Name: "x", Private: true}, "flush": ops.FlushAttributes{},
		"fence": ops.Fence{Node: "n2"}, "stop": ops.Stop{}, "unknown": struct{}{},
		"quorum": setRoot("have-quorum", "0"), "epoch": setRoot("admin_epoch", "9"),
	}
	for rules, allowed := range map[string]string{
		"read xpath:/cib":                         "",
		"write xpath:/cib/configuration":          "",
		"write xpath:/cib":                        "db db@n1 group all x@n1 y@n2 private flush fence quorum epoch",
		"write xpath:/cib deny ref:db":            "x@n1 private quorum epoch",
		"write xpath://status":                    "db db@n1 group all x@n1 y@n2 private flush",
		"write ref:db":                            "db db@n1",
		`write xpath:"//node_state[@uname='n1']"`: "db@n1 x@n1",
		`write xpath:"//nvpair[@name='x']"`:       "x@n1 private",
	} {
		g := grantWith(t, rules)
		for name, request := range requests {
			if err := g.Check(request); (err == nil) != strings.Contains(" "+allowed+" ", " "+name+" ") {
				t.Errorf("%s: %s: %v", rules, name, err)
			}
		}
	}
}

func TestHiddenStateIsNoFailure(t *testing.T) {
	now := time.Unix(1000, 0)
	for rules, want := range map[string]string{
		"read ref:db read xpath://nodes":            "Node n1: state hidden",
		"read ref:g read ref:db read xpath://nodes": "Started n1",
		"read ref:db":                            "Dummy):\t state hidden",
		"read xpath://configuration":             "Dummy):\t state hidden",
		"read xpath:/cib deny xpath://lrm":       "Dummy):\t state hidden",
		"read xpath:/cib deny xpath://resources": "Dummy):\t state hidden",
		"read xpath:/cib deny xpath://acls":      "Online: [ n1 n2 ]",
	} {
		g := grantWith(t, rules)
		state := g.FilterState(&ops.State{Coordinator: "n1", Quorum: ops.Quorum{Quorate: true}}, now)
		if (state.Hidden == nil) != strings.HasSuffix(rules, "acls") {
			t.Errorf("%s: hidden: %v", rules, state.Hidden)
		}
		c := MarkHidden(sched.Unpack(sched.Input{CIB: g.readable(), Now: now}), state)
		options := view.Options{Inactive: true, Sections: view.DefaultSections()}
		options.Sections[view.Notes] = true
		text := view.Text(&view.Frame{Cluster: c, CIB: g.readable(), Now: now}, options)
		wrong := !strings.Contains(text, want)
		for _, word := range []string{"UNCLEAN", "OFFLINE", "FAILED", "ORPHANED", "should run", "WITHOUT", "NONE"} {
			wrong = wrong || strings.Contains(text, word)
		}
		if wrong {
			t.Errorf("%s: want %q and no failure in:\n%s", rules, want, text)
		}
	}
}
