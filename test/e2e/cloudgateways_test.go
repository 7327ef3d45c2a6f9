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
		rows   = `for t in Gateway_Chassis HA_Chassis; do ovn-nbctl --bare --columns=priority,external_ids find $t chassis_name=chassis1; done | grep . | sort | xargs`
		home   = "chassis1 chassis1 chassis1"
	)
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
	g.says(t, time.Second, "node1", "0 0 1 mainstay:priority=3 mainstay:priority=32767", rows)
	perform(procedure.Restore, "gateways", true)
	g.says(t, time.Minute, "node1", home, places)
	g.says(t, time.Second, "node1", "1 3 32767", rows)

	perform(procedure.Prepare, "gateways", true)
	g.sh(t, "node1", "ovn-nbctl lrp-set-gateway-chassis lrp-port chassis2 3 -- lrp-set-gateway-chassis lrp-port chassis3 2 -- lrp-set-gateway-chassis lrp-port chassis1 1") // as Neutron reschedules
	perform(procedure.Restore, "gateways", true)
	g.says(t, time.Second, "node1", "1 1 32767", rows)

	const states = "cat /run/gateways/qrouter-1/state /run/gateways/backup/state 2>&1 | xargs"
	g.says(t, time.Minute, "node1", "primary backup", states)
	perform(procedure.Prepare, "routers", true)
	g.says(t, time.Minute, "node1", "backup primary", states)
}
