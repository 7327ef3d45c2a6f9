package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/doctor/inspection"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
)

const inspectedDocument = `<cib epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
<resources><group id="site">
<primitive id="files" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="a"><nvpair id="b" name="directory" value="/srv/site/"/></instance_attributes></primitive>
<primitive id="web" class="systemd" type="nginx"/></group></resources>
<constraints><rsc_location id="l" rsc="files" node="n3" score="-INFINITY"/></constraints></configuration><status/></cib>`

func TestInspectionCoversNodesThatMayTakeOver(t *testing.T) {
	root, err := cib.ParseString(inspectedDocument)
	if err != nil {
		t.Fatal(err)
	}
	r := PlanInspection(root, time.Time{}, "n2", nil)
	if len(r.Subjects) != 2 || fmt.Sprint(r.Storage, r.Subjects[1].Prerequisites) != "[{/srv/site false}] [{ocf:heartbeat:Filesystem false }]" {
		t.Errorf("n2 examines %+v", r)
	}
	if r := PlanInspection(root, time.Time{}, "n3", nil); len(r.Subjects) != 0 {
		t.Errorf("n3 cannot mount the files, but examines %+v", r.Subjects)
	}
}

func TestNodesAreComparedWithTheActiveOne(t *testing.T) {
	root, err := cib.ParseString(inspectedDocument)
	if err != nil {
		t.Fatal(err)
	}
	current := Require(root, time.Time{}).Digest
	report := func(node, requirements, uid string, role inspection.Role) Report {
		return Report{Facts: ops.NodeFacts{Node: node}, Requirements: current, Inspected: &Inspected{Requirements: requirements,
			Results: map[string]inspection.Result{"web": {Role: role, Fingerprint: "f", Traits: []inspection.Trait{{Kind: inspection.User, Name: "www", Value: uid}}}}}}
	}
	all := Reports{1: report("n1", current, "34", inspection.Inactive), 2: report("n2", current, "33", inspection.Active), 3: report("n3", "earlier", "35", inspection.Active)}
	facts := Combine(&ops.State{CIB: root, View: member.View{Members: []member.NodeID{1, 2, 3}}}, time.Time{}, all, func(string) fence.Arming { return fence.Arming{} })
	for node, want := range map[string]string{
		"n1": "[{drift web compared with n2, where web runs: user www has ID 34 instead of 33, which matters on shared storage [web] }] true",
		"n2": "[] true",
		"n3": "[] false",
	} {
		if f := facts.Node(node); fmt.Sprint(f.Resources, f.Inspections["web"].Complete) != want {
			t.Errorf("%s: %v %v, want %s", node, f.Resources, f.Inspections, want)
		}
	}
}

func TestRemoteNodeIsInspectedByTheHolderOfItsConnection(t *testing.T) {
	const online = `in_ccm="true" crmd="online" join="member" expected="member"`
	root, err := cib.ParseString(strings.NewReplacer(
		"</nodes>", `<node id="far" uname="far" type="remote"/></nodes>`,
		"</resources>", `<primitive id="far" class="ocf" provider="pacemaker" type="remote"/></resources>`,
		"<status/>", `<status><node_state id="1" uname="n1" `+online+`><lrm id="1"><lrm_resources>
<lrm_resource id="far" class="ocf" provider="pacemaker" type="remote"><lrm_rsc_op id="far_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0"/></lrm_resource>
</lrm_resources></lrm></node_state><node_state id="2" uname="n2" `+online+`/><node_state id="far" uname="far" remote_node="true" `+online+`/></status>`).Replace(inspectedDocument))
	if err != nil {
		t.Fatal(err)
	}
	r := Require(root, time.Time{})
	if plans := r.PlanRemoteInspections(root, time.Time{}, "n2", nil); len(plans) != 0 {
		t.Errorf("n2 has no connection, but asks %+v", plans)
	}
	if plans := r.PlanRemoteInspections(root, time.Time{}, "n1", nil); len(plans) != 1 || len(plans[0].Inspection.Subjects) != 2 || len(plans[0].Needs) != 2 || len(plans[0].Inspection.Claims) != 1 {
		t.Errorf("n1 asks %+v", plans)
	}
	inspected := func(version string, role inspection.Role) Inspected {
		return Inspected{Requirements: r.Digest, Results: map[string]inspection.Result{"web": {Role: role, Traits: []inspection.Trait{{Kind: inspection.Program, Name: "nginx", Value: version}}}}}
	}
	active := inspected("1", inspection.Active)
	all := Reports{1: {Facts: ops.NodeFacts{Node: "n1"}, Requirements: r.Digest, Inspected: &active,
		Remotes: []RemoteReport{{Node: "far", Inspected: inspected("2", inspection.Inactive)}, {Node: "gone", Inspected: active}}}}
	facts := Combine(&ops.State{CIB: root, View: member.View{Members: []member.NodeID{1, 2}}}, time.Time{}, all, func(string) fence.Arming { return fence.Arming{} })
	if len(facts.Remotes) != 1 || !strings.Contains(fmt.Sprint(facts.Node("far").Resources), "compared with n1, where web runs: nginx is a different version") {
		t.Errorf("got %+v", facts.Remotes)
	}
}
