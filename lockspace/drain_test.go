package lockspace_test

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/forecast"
	"mainstay/lockspace"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

const (
	primitives = "primitive dlm ocf:pacemaker:controld\nprimitive fs Filesystem params fstype=gfs2\n"
	storage    = primitives + "group g dlm fs\nclone c g meta interleave=true\n"
)

// start returns two nodes that have started a configuration, and have not reacted to a later change.
func start(t *testing.T, config, later string) *cib.Elem {
	t.Helper()
	load := func(root *cib.Elem, text string) *cib.Elem {
		root, _, problems := crm.Load(text, root, crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
	root := load(cib.Empty(), "node 1: n1\nnode 2: n2\nprimitive power stonith:fence_x\n"+config).With("have-quorum", "1").With("dc-uuid", "1")
	return load(forecast.Settle(sched.Input{CIB: insight.Return(insight.Return(root, "n1"), "n2"), Now: time.Now()}).CIB, later)
}

func expect(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestCheckDrain(t *testing.T) {
	for _, c := range []struct{ config, later, lockspaces, want string }{
		{storage, "", "data", ""},
		{storage, "node 1: n1 attributes standby=off", "data", ""},
		{primitives + "primitive lvm lvmlockd\ngroup g dlm lvm fs\nclone c g", "", "data lvm_global lvm_vg", ""},
		{storage, "property maintenance-mode=true", "data", "cluster is in maintenance"},
		{storage, "node 1: n1 attributes maintenance=on", "data", "node is in maintenance"},
		{storage, "clone c g meta is-managed=false", "data", "dlm is unmanaged"},
		{storage + "primitive app Dummy\nlocation l app inf: n1\norder o c app\ncolocation with inf: app c", "primitive app Dummy meta is-managed=false", "data", "app is unmanaged"},
		{"", "", "", "dlm_controld was not started by the cluster"},
		{storage, "", "data manual", "not every lockspace (data, manual)"},
		{storage, "", "lvm_global", "lvmlockd that was not started"},
		{storage + "location l c -inf: n2", "", "data", "no other node"},
		{primitives + "clone a dlm\nclone b fs\nprimitive target Dummy\nlocation l target 100: n1\norder o target b", "", "data", "fs would also stop on n2"},
	} {
		members := []ops.GroupMember{{Group: "dlm:controld"}}
		for name := range strings.FieldsSeq(c.lockspaces) {
			members = append(members, ops.GroupMember{Group: "dlm:ls:" + name})
		}
		expect(t, lockspace.CheckDrain(start(t, c.config, c.later), time.Now(), "n1", members), c.want)
	}
	expect(t, lockspace.CheckDrain(start(t, storage, "").With("have-quorum", "0"), time.Now(), "n1", nil), "no quorum")
}

func TestCheckStop(t *testing.T) {
	const maintenance, watchdog = "property maintenance-mode=true", "property stonith-watchdog-timeout=20"
	for _, c := range []struct {
		onRing                          bool
		config, later, lockspaces, want string
	}{
		{true, storage, "", "data", ""},
		{true, storage, "node 2: n2 attributes maintenance=on", "data", ""},
		{true, storage, "node 1: n1 attributes maintenance=on", "data", "dlm is unmanaged"},
		{true, storage, maintenance, "", "dlm is unmanaged"},
		{true, storage, "", "data manual", "not every lockspace"},
		{true, "", "", "", "not started by the cluster"},
		{false, storage, maintenance, "data", ""},
		{false, storage + watchdog, maintenance, "data", "dlm is unmanaged"},
		{false, watchdog, "", "data", "not started by the cluster"},
		{false, watchdog, "", "", ""},
	} {
		nodes := []lockspace.Node{{Name: "n1", RunsDLM: true, Lockspaces: strings.Fields(c.lockspaces)}}
		expect(t, lockspace.CheckStop(start(t, c.config, c.later), time.Now(), c.onRing, nodes), c.want)
	}
	expect(t, lockspace.CheckStop(start(t, "", maintenance), time.Now(), true, []lockspace.Node{{Name: "n1"}}), "")
}
