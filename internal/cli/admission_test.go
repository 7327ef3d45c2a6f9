package cli

import (
	"bytes"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/status"
)

func TestCommandsAskForAdmission(t *testing.T) {
	now := facetest.Now()
	after := func(root *cib.Elem, changes ...forecast.Change) *cib.Elem {
		outcome, err := forecast.After(root, now, changes...)
		if err != nil {
			t.Fatal(err)
		}
		return outcome.CIB
	}
	pair, _, _ := crm.Load("node 1: n1 attributes master-db=20\nnode 2: n2 attributes master-db=10\n"+
		"property stonith-enabled=false\nprimitive db ocf:heartbeat:redis\nclone dbs db meta promotable=true",
		cib.Empty(), crm.Update)
	pair = after(pair.With("have-quorum", "1").With("dc-uuid", "1"), forecast.NodeReturn("n1"), forecast.NodeReturn("n2"))
	drained, _, _ := crm.Load("node 2: n2 attributes master-db=10 standby=on", pair, crm.Update)
	lost := after(after(drained), forecast.NodeOff("n1"))
	barred, _, _ := crm.Load("location cli-ban-dbs-on-n2 dbs role=Promoted -inf: n2", pair, crm.Update)
	barred = after(barred, forecast.NodeOff("n1"))
	patch := procedure.Record{Procedure: ops.Procedure{Kind: ops.ProcedurePatch, Steps: []ops.ProcedureStep{{Node: "n2"}}}}
	patch.Cursor.Drained = true
	patching := after(drained, forecast.Edits(patch.Begin(drained, now)))
	const stale, missed = "the replica of dbs on n2 is not current", "on n2 may have missed writes"
	for _, x := range []struct {
		root       *cib.Elem
		line, want string
		code       face.Code
	}{
		{pair, "node standby n1", stale, face.Unsafe},
		{pair, "node standby n1 --yes", stale, face.OK},
		{pair, "node standby n2", "", face.OK},
		{pair, "resource move dbs n2 --promoted", stale, face.Unsafe},
		{pair, "resource ban dbs n1", stale, face.Unsafe},
		{pair, "resource restart --rolling dbs", stale, face.Unsafe},
		{lost, "node online n2 --yes", missed, face.Unsafe},
		{lost, "node online n2 --yes --force", missed, face.OK},
		{lost, "explain dbs n2", missed, face.OK},
		{barred, "explain dbs", `has caught up, run "mainstay resource clear dbs"`, face.OK},
		{patching, "explain dbs n2", "standby because rolling maintenance is in progress", face.OK},
		{patching, "node standby n2", "this standby will not be kept", face.OK},
		{patching, "node standby n1", "rolling maintenance is in progress", face.Unsafe},
		{patching, "node online n2", "fails if it returns now", face.Unsafe},
	} {
		c := fake.New(x.root, "n1", "n2")
		c.Unpack = func(root *cib.Elem) *status.Cluster { return sched.Unpack(sched.Input{CIB: root, Now: now}) }
		c.Change(func(s *ops.State) {
			s.Facts = &ops.Facts{Replicas: []ops.Replica{{Resource: "dbs", Node: "n2", State: ops.ReplicaBroken}}}
		})
		var out bytes.Buffer
		env := &face.Env{Stdin: strings.NewReader("no\n"), Stdout: &out, Stderr: &out, Now: facetest.Now,
			Socket: fake.Serve(t, c), Getenv: func(string) string { return "" }, Interactive: true}
		code := Run(t.Context(), env, strings.Fields("mainstay "+x.line))
		if text := out.String(); code != x.code || !strings.Contains(text, x.want) || strings.Contains(text, "node online") {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", x.line, code, x.code, x.want, text)
		}
	}
}
