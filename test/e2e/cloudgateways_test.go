//go:build e2e && openstack

package e2e

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/procedure"
)

//go:embed testdata/gateways.sh
var gatewaysScript string

// TestDrainGateways moves the gateways of a real OVN, and the routers of keepalived, without Neutron.
func TestDrainGateways(t *testing.T) {
	if *cloudRoot == "" {
		t.Fatal("this test needs -cloud-root, a root file system with OVN")
	}
	g := &rig{Room: openIn(t, *dir+"-gateways", playground.Options{Nodes: 1, Root: *cloudRoot}), ctx: t.Context()}
	if out, err := g.ExecInput(g.ctx, "node1", []byte(gatewaysScript), "sh", "-c", "cat >/run/gateways.sh; sh /run/gateways.sh >/run/gateways.log 2>&1 || { cat /run/gateways.log; exit 1; }"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	perform := func(kind procedure.TaskKind, name string, inService bool) (r procedure.Result) {
		t.Helper()
		task, _ := json.Marshal(procedure.Task{Kind: kind, Work: &procedure.Work{Name: name, Nodes: []string{"gw1"}, InService: inService}})
		g.eventually(t, 2*time.Minute, "the task", func() bool {
			out, err := g.ExecInput(g.ctx, "node1", task, "mainstay", "openstack", "drain")
			if r = (procedure.Result{}); err != nil || json.Unmarshal(out, &r) != nil || r.Error != "" {
				t.Fatalf("%s %s: %v: %s", kind, name, err, out)
			}
			return r.Waiting == ""
		})
		return r
	}
	const (
		places = `for p in port group alone; do ovn-sbctl get Chassis "$(ovn-sbctl --bare --columns=chassis find Port_Binding logical_port=cr-lrp-$p)" name 2>&1; done | xargs`
		rows   = `for t in Gateway_Chassis HA_Chassis; do ovn-nbctl --bare --columns=priority find $t chassis_name=chassis1; done | grep . | sort | xargs`
		saved  = `for t in Logical_Router_Port HA_Chassis_Group; do ovn-nbctl --bare --columns=external_ids list $t; done | xargs echo saved:`
		bfd    = `for n in 1 2 3; do ovs-vsctl --db=unix:/run/gateways/gw$n/db.sock --bare --columns=name \
  find Interface bfd_status:state=up; done | grep -c . || true`
		home = "chassis1 chassis1 chassis1"
	)
	// A chassis ignores the ranks of those that BFD has not reached yet.
	g.says(t, 2*time.Minute, "node1", "6", bfd)
	g.says(t, 2*time.Minute, "node1", home, places)
	if got := fmt.Sprint(perform(procedure.Assess, "gateways", true).Warnings); !strings.Contains(got, "no other chassis can take over lrp-alone from gw1") {
		t.Errorf("warnings: %s", got)
	}
	for range 2 {
		notes := perform(procedure.Prepare, "gateways", true).Notes
		if got := g.sh(t, "node1", places); got != "chassis2 chassis2 chassis1" || !strings.Contains(fmt.Sprint(notes), "lrp-alone") {
			t.Errorf("the gateways are on %s; notes: %q", got, notes)
		}
	}
	perform(procedure.Restore, "gateways", false)
	g.says(t, time.Second, "node1", "1 1 32765", rows)
	g.says(t, time.Second, "node1", "saved: mainstay:rank:gw1=1 mainstay:rank:gw1=1", saved)
	perform(procedure.Restore, "gateways", true)
	g.says(t, time.Minute, "node1", home, places)
	g.says(t, time.Second, "node1", "1 3 32767", rows)

	perform(procedure.Prepare, "gateways", true)
	// What Neutron does when ovn-controller stops, and when it starts again.
	g.sh(t, "node1", "ovn-nbctl lrp-del-gateway-chassis lrp-port chassis1 -- ha-chassis-group-remove-chassis group chassis1")
	task, _ := json.Marshal(procedure.Task{Kind: procedure.Restore, Work: &procedure.Work{Name: "gateways", Nodes: []string{"gw1"}, InService: true, Since: time.Now().Add(time.Hour)}})
	if out, err := g.ExecInput(g.ctx, "node1", task, "mainstay", "openstack", "drain"); err != nil || !strings.Contains(string(out), `"Waiting":"Neutron has not added`) {
		t.Errorf("the restoration does not wait for Neutron: %v: %s", err, out)
	}
	g.sh(t, "node1", "ovn-nbctl lrp-set-gateway-chassis lrp-port chassis1 1 -- ha-chassis-group-add-chassis group chassis1 32765")
	perform(procedure.Restore, "gateways", true)
	g.says(t, time.Second, "node1", "1 3 32767", rows)
	g.says(t, time.Second, "node1", "saved:", saved)
	g.says(t, time.Minute, "node1", home, places)

	const states = "cat /run/gateways/qrouter-1/state /run/gateways/backup/state 2>&1 | xargs"
	g.says(t, time.Minute, "node1", "primary backup", states)
	perform(procedure.Prepare, "routers", true)
	g.says(t, time.Minute, "node1", "backup primary", states)
}
