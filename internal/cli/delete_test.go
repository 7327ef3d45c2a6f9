package cli

import (
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
	"mainstay/internal/workflow/resources"
)

func TestDeletionWaitsForTheStop(t *testing.T) {
	for _, line := range []string{"resource delete web", "plan --apply --yes -- resource delete web"} {
		c, env := serveRunning(t, guardedCluster)
		settle := c.Settle
		c.Settle = func(root *cib.Elem) *cib.Elem {
			active := resources.ListActive(root, []string{"fs", "app"}, facetest.Now())
			if intent.Resource(root, "web") == nil && len(active) > 0 {
				t.Errorf("%s: deleted while %v are active", line, active)
			}
			return settle(root)
		}
		if expectLine(t, env, line, face.OK); slices.Contains(intent.Resources(c.CIB()), "fs") {
			t.Errorf("%s: fs remains", line)
		}

		c, env = serveRunning(t, guardedCluster)
		c.Settle = func(root *cib.Elem) *cib.Elem { // the stop never happens
			after, err := cib.Apply(root, intent.SetOption(root, intent.Options, "maintenance-mode", "true").Edits)
			if err != nil {
				t.Error(err)
			}
			return after
		}
		if expectLine(t, env, line, face.Error, "did not stop"); intent.Resource(c.CIB(), "fs") == nil {
			t.Errorf("%s: deleted a running resource", line)
		}
	}
}

func TestDeletionTimesOut(t *testing.T) {
	c, env := serveRunning(t, guardedCluster)
	c.Settle = nil
	expectLine(t, env, "resource delete web --timeout 50ms", face.Timeout, "nothing was deleted")
}

func TestDefinitionsAskOnceOnATerminal(t *testing.T) {
	for _, line := range []string{"mainstay resource delete fs", "mainstay resource set fs state=/run/other"} {
		for answer, want := range map[string]bool{"yes\n": true, "no\n": false} {
			_, _, stderr, changed := runGuarded(t, line, answer, true)
			if changed != want || strings.Count(stderr, "[yes/no]") != 1 || !strings.Contains(stderr, "app, fs") {
				t.Errorf("%s, answer %q: changed %t:\n%s", line, answer, changed, stderr)
			}
		}
	}
}

func TestDeniedDeletionStopsNothing(t *testing.T) {
	c, env := serveRunning(t, guardedCluster+`property enable-acl=true
role operator read xpath:/cib write xpath://meta_attributes
role blind write xpath:/cib/configuration
acl_target ann operator
acl_target bob blind
`)
	before := c.CIB()
	for _, env.User = range []string{"ann", "bob"} {
		code := Run(t.Context(), env, strings.Fields("mainstay resource delete web"))
		if code == face.OK || !c.CIB().Equal(before) {
			t.Fatalf("%s: exit code %d, or a change:\n%s", env.User, code, env.Stderr)
		}
	}
	env.User = "ann"
	expectLine(t, env, "resource set web --meta target-role=Stopped", face.OK)
}

func TestServicesKeepTheirFileSystem(t *testing.T) {
	_, env := serveRunning(t, guardedCluster+`primitive data ocf:heartbeat:Filesystem params directory=/srv/data
order data-first Mandatory: data free
order free-first Mandatory: free web
`)
	expectLine(t, env, "resource delete free", face.Unsafe, "without the data in data")
	expectLine(t, env, "resource set data directory=/proc", face.BadData, "already mounted on /proc")
}
