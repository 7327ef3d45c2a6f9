package handover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"testing"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func switchRPMHost(t *testing.T) (*Host, Options) {
	t.Helper()
	h, _ := newHost(t)
	putFile(t, h, "/usr/bin/rpm", "")
	o := Options{Tools: []string{"crm_mon", "cibadmin", "corosync-cfgtool"}}
	check(t, h.ToMainstay(t.Context(), o))
	return h, o
}

func TestRollbackRestoresNewestTools(t *testing.T) {
	for name, repair := range map[string]func(*Host, Options) error{
		"trigger": func(h *Host, o Options) error { return h.RunTrigger(t.Context(), stepAfter, o.Tools) },
		"switch":  func(h *Host, o Options) error { return h.ToMainstay(t.Context(), o) },
		"none":    func(*Host, Options) error { return nil },
	} {
		h, o := switchRPMHost(t)
		tools := []string{"/usr/sbin/crm_mon", "/usr/sbin/cibadmin"} // one is updated, and one is new
		for _, path := range tools {
			check(t, os.Remove(h.Root+path))
			putFile(t, h, path, "newer")
		}
		check(t, repair(h, o))
		if name != "none" && !h.LinksTo(tools[0], h.Program) {
			t.Errorf("%s: the tool is not Mainstay's", name)
		}
		check(t, h.ToPacemaker(t.Context(), true))
		for _, path := range tools {
			if got := listFiles(t, h)[path]; got != "newer" || h.exists(path+asideSuffix) {
				t.Errorf("%s: %s is %q, or an old copy remains", name, path, got)
			}
		}
	}
}

func TestErasedToolDoesNotReturn(t *testing.T) {
	h, o := switchRPMHost(t)
	const path = "/usr/sbin/corosync-cfgtool"
	check(t, os.Remove(h.Root+path), h.RunTrigger(t.Context(), stepAfter, o.Tools))
	if !h.LinksTo(path, h.Program) {
		t.Error("the tool is missing")
	}
	if check(t, h.ToPacemaker(t.Context(), true)); h.exists(path) {
		t.Error("the rollback restored a tool of an erased package")
	}
}

func TestInterruptedErasureIsRepaired(t *testing.T) {
	h, o := switchRPMHost(t)
	const enabled = adminDir + "/multi-user.target.wants/mainstay.service"
	putFile(t, h, enabled, "-> /lib/systemd/system/mainstay.service")
	before := listFiles(t, h)
	check(t, h.RunTrigger(t.Context(), stepBeforeErase, nil), os.Remove(h.Root+enabled))
	if !h.exists(fmt.Sprintf(stopGuard, corosyncUnit)) {
		t.Error("a stop of corosync.service would propagate to Mainstay")
	}
	check(t, h.ToMainstay(t.Context(), o))
	if after := listFiles(t, h); !maps.Equal(after, before) {
		t.Errorf("got %q, want %q", after, before)
	}
}

func TestRollbackWithUnitsThatSystemdCannotRead(t *testing.T) {
	h, _ := newHost(t)
	before, run := listFiles(t, h), h.Run
	check(t, h.ToMainstay(t.Context(), Options{}))
	putFile(t, h, adminDir+"/multi-user.target.wants/mainstay.service", "-> /lib/systemd/system/mainstay.service")
	h.Run = func(ctx context.Context, argv ...string) (string, error) {
		if argv[1] == "disable" || argv[1] == "stop" {
			return "", errors.New("access denied")
		}
		return run(ctx, argv...)
	}
	check(t, h.ToPacemaker(t.Context(), true))
	if after := listFiles(t, h); !maps.Equal(after, before) {
		t.Errorf("got %q, want %q", after, before)
	}
}

func TestRepeatedTransactionKeepsEnablementAndStartsNothing(t *testing.T) {
	h, o := switchRPMHost(t)
	const enabled = adminDir + "/multi-user.target.wants/mainstay.service"
	putFile(t, h, enabled, "-> /lib/systemd/system/mainstay.service")
	before := listFiles(t, h)
	for range 2 {
		check(t, h.RunTrigger(t.Context(), stepBeforeErase, nil), removeFile(h.Root+enabled))
	}
	putFile(t, h, remoteRestartMarker, "")
	check(t, h.RunTrigger(t.Context(), stepAfter, o.Tools))
	if after := listFiles(t, h); !maps.Equal(after, before) {
		t.Errorf("got %q, want %q", after, before)
	}
}

func TestRollbackAndTarballSetupNeedNoRPM(t *testing.T) {
	h, _ := switchRPMHost(t)
	run := h.Run
	h.Run = func(ctx context.Context, argv ...string) (string, error) {
		if argv[0] == "rpm" {
			return "", errors.New("the database is damaged")
		}
		return run(ctx, argv...)
	}
	check(t, h.ToPacemaker(t.Context(), true), h.ToMainstay(t.Context(), Options{}))
}
