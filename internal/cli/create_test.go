package cli

import (
	"strings"
	"testing"

	"mainstay/internal/face"
)

func TestCreateDRBDNamesTheCloneLimit(t *testing.T) {
	const create = "mainstay resource create r ocf:linbit:drbd drbd_resource=r0 --promotable --missing-agents "
	for flags, want := range map[string]bool{"": true, "--meta clone-max=2": false, "--meta clone-max=3": false} {
		_, env := serveRunning(t, guardedCluster)
		var out strings.Builder
		env.Stdout, env.Stderr = &out, &out
		code := Run(t.Context(), env, strings.Fields(create+flags))
		if code != face.OK || strings.Contains(out.String(), "resource set r-clone --meta clone-max=2") != want {
			t.Errorf("%q: exit code %d, want a warning: %v, got %s", flags, code, want, &out)
		}
		expectLine(t, env, "resource set r-clone --meta clone-max=2", face.OK)
	}
}
