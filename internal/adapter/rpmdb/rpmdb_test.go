package rpmdb

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"mainstay/internal/check/need"
	"mainstay/migration/removal"
)

func TestRPMAcceptsStandIn(t *testing.T) {
	need.Programs(t, "rpm")
	dir := t.TempDir()
	d := Database{Run: func(ctx context.Context, argv ...string) (string, error) {
		out, err := exec.CommandContext(ctx, argv[0], append(argv[1:], "--dbpath", dir)...).CombinedOutput()
		if err != nil {
			err = fmt.Errorf("%w: %s", err, out)
		}
		return string(out), err
	}}
	for _, provides := range [][]string{nil, {"corosync", "pacemaker", "pacemaker-remote"}, {"sbd"}} {
		s := StandIn{Provides: provides, Recommends: []string{"psmisc"}, Triggers: []Trigger{{"sbd", AfterErase, "print(1)"}}}
		if err := d.InstallStandIn(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		packages, err := d.List(t.Context(), nil)
		if got := packages[removal.StandIn].Provides; err != nil || !slices.Equal(got, provides) {
			t.Errorf("it provides %q, %v; want %q", got, err, provides)
		}
	}
	out, err := d.Run(t.Context(), "rpm", "-q", "--triggers", removal.StandIn)
	if err != nil || strings.Count(out, "triggerpostun scriptlet (using <lua>) -- sbd\nprint(1)") != 1 {
		t.Errorf("triggers: %s, %v", out, err)
	}
	if err := d.RemoveStandIn(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestListResolvesCapabilities(t *testing.T) {
	d := Database{Run: func(context.Context, ...string) (string, error) {
		return "pcs\tpcmk-cluster-manager\v(corosync >= 2.99 if x)\v/usr/bin/fuser\vconfig(pcs)\v\t\tconfig(pcs)\v\t\n" +
			"psmisc\t\t\tpsmisc\v\t/usr/bin/fuser\v/usr/share/a b\v\n", nil
	}}
	packages, err := d.List(t.Context(), removal.Patterns())
	want := []string{"corosync", "pacemaker", "pacemaker-remote", "psmisc"}
	if err != nil || !slices.Equal(packages["pcs"].Depends, want) || len(packages["psmisc"].Files) != 1 {
		t.Errorf("got %v, %v", packages, err)
	}
}
