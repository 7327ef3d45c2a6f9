package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/face"
)

// withoutWait lists the commands that do not change the cluster. A name that ends in " *" also
// stands for all subcommands.
var withoutWait = []string{
	// These only read.
	"status *", "doctor", "availability", "explain", "history *", "survival", "wait", "simulate", "rehearse", "version", "backup", "config check",
	"resource list", "resource locate", "node list", "fence history", "site diff", "ticket", "ticket check", "ticket simulate",
	"configure show", "configure diff", "configure validate", "configure versions *", "openstack plan", "openstack check",
	"console ca", "console credentials", "console account list", "galera health", "witness status",
	// These change only local files, or work on a test cluster.
	"openstack export-compute", "openstack import-compute", "invite", "import", "install-tools", "install-agents", "manual", "console open", "playground *", "sim",
	"witness invite", "witness sign", "witness forget",
	// These wait for each of their steps.
	"migrate *", "replace-daemon",
	// These change no running cluster.
	"cluster enable", "cluster disable", "cluster receive",
	// These are daemons.
	"run", "remote", "metrics", "arbitrator", "witness", "nova-front", "console serve", "console hash", "openstack task", "openstack drain",
	// These have the options of the programs that they replace.
	"crm", "pcs", "sbd",
	// These only hold subcommands.
	"mainstay", "resource", "node", "configure", "config", "cluster", "site", "console", "console account", "openstack", "drbd", "galera",
}

func TestEveryChangingCommandAcceptsWait(t *testing.T) {
	var paths []string
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		path := strings.TrimPrefix(c.CommandPath(), face.Program+" ")
		paths = append(paths, path)
		exempt := !c.Runnable() || slices.ContainsFunc(withoutWait, func(name string) bool {
			family, all := strings.CutSuffix(name, " *")
			return path == family || all && strings.HasPrefix(path, family+" ")
		})
		if accepts := c.Flags().Lookup("wait") != nil; accepts == exempt {
			t.Errorf("%s: accepts --wait: %t, listed in withoutWait: %t; exactly one must be true", path, accepts, exempt)
		}
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	walk(newRoot(newSession(&face.Env{})))
	for _, name := range slices.Concat(alwaysWaiting, waitingAfterwards) {
		if !slices.Contains(paths, name) {
			t.Errorf("%s is listed, but is not a command", name)
		}
	}
}

func TestWaitFollowsTheChange(t *testing.T) {
	c, env, out := serve(t)
	// Without quorum the cluster never becomes idle.
	setCIB(c, cib.Empty().With("have-quorum", "0"))
	for line, want := range map[string]face.Code{
		"cluster reload": face.OK, "cluster reload --wait --timeout 50ms": face.Timeout, "witness leave --timeout 50ms": face.Timeout,
		"resource move db --wait=false": face.Usage, "resource move db --wait": face.NoSuch, "init --no-start --wait": face.Usage,
	} {
		if code := Run(t.Context(), env, strings.Fields("mainstay "+line)); code != want {
			t.Errorf("%s: exit code %d, want %d:\n%s", line, code, want, out)
		}
	}
	if asked := c.Asked(); len(asked) != 3 {
		t.Errorf("requests: %q", asked)
	}
}
