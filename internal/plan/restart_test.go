package plan_test

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/plan"
	"mainstay/internal/workflow/change"
	"mainstay/ops"
)

// The console's Restart button previews and runs the same command.
func TestRestartScope(t *testing.T) {
	const (
		base = "property stonith-enabled=false\nrsc_defaults resource-stickiness=100\n" +
			"primitive disk Dummy\nprimitive db Dummy\nprimitive web Dummy\n"
		group  = "group site disk db web meta target-role=Started\n"
		cloned = group + "clone sites site meta clone-max=2\n"
		clone  = "clone webs web meta priority=1\n"
		bundle = "bundle box podman image=x replicas=1 network control-port=3121 primitive web\n"
	)
	for _, c := range []struct{ config, resource, want string }{
		{group, "web", "web restarts on n1 (down for about 0.1 s); nothing else"},
		{group, "db", "db restarts on n1 (down for about 0.1 s); web restarts on n1"},
		{group, "site", "disk restarts on n1"},
		{cloned, "web", "web:0 restarts on n1; web:1 restarts on n2; nothing else"},
		{cloned, "site", "6 restart;"},
		{clone, "web", "web:0 restarts on n1; web:1 restarts on n2; web:2 restarts on n3"},
		{bundle, "web", "box-podman-0 restarts"},
	} {
		request := ops.MakePlan{Command: words("mainstay resource restart " + c.resource)}
		p, err := maker(true).Make(t.Context(), plan.Now{CIB: cluster(t, base+c.config)}, request)
		if err != nil {
			t.Errorf("%s in %q: %v", c.resource, c.config, err)
		} else if !strings.HasPrefix(p.Sentence, c.want) {
			t.Errorf("%s in %q: got %q, want %q", c.resource, c.config, p.Sentence, c.want)
		}
	}
}

func TestRestartIsRefusedBehindUnmanagedDependent(t *testing.T) {
	root := cluster(t, "property stonith-enabled=false\nprimitive db Dummy\nprimitive web Dummy\ngroup site db web\n")
	unmanage, err := cib.ParseString(`<primitive id="web"><meta_attributes id="m">` +
		`<nvpair id="m-managed" name="is-managed" value="false"/></meta_attributes></primitive>`)
	if err == nil {
		root, err = cib.Apply(root, []cib.Edit{{Op: cib.OpModify, Scope: "resources", Elem: unmanage}})
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := change.CheckRestart(root, time.Now(), "db"); err == nil || !strings.Contains(err.Error(), "cannot stop db") {
		t.Errorf("got %v", err)
	}
}
