package shipped

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/internal/ra/nova/novatest"
)

func TestChangingUnitIsNotStopped(t *testing.T) {
	for state, want := range map[string]agent.Code{"activating": agent.GenericError, "deactivating": agent.GenericError, "": agent.GenericError, "failed": agent.NotRunning} {
		if got, said := run(t, daemonSpec{Units: []string{"api"}}.define(""), &systemd{units: map[string]string{"api": state}}, "monitor", nil); got != want {
			t.Errorf("%q: %v, want %v: %s", state, got, want, said)
		}
	}
}

func TestZombieWithThreadsIsAlive(t *testing.T) {
	for threads, want := range map[string]bool{"1": false, "2": true} {
		if _, alive := parseProcess("7 (a b) Z 1 7 7 0 -1 4 0 0 0 0 0 0 0 0 20 0 " + threads + " 0 99"); alive != want {
			t.Errorf("%s threads: alive is %t", threads, alive)
		}
	}
}

func TestUnusableToolOutput(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	for name, out := range map[string]string{"attrd_updater": `name="a" host="n1" value="serv`, "crm_node": "", "crm_mon": "<pacemaker-result/>"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\nprintf '"+out+"'"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	refused := func(got any, err error) {
		t.Helper()
		if err == nil {
			t.Errorf("got %q, want an error", got)
		}
	}
	refused(Tools{}.Said(t.Context(), "a"))
	refused(Tools{}.Members(t.Context()))
	refused(Tools{}.Node(t.Context()))
	refused(Tools{}.Unclean(t.Context()))
}

func TestEmptyHostListDecidesNothing(t *testing.T) {
	o := newOffice(t, novatest.New(0))
	o.board.notes["compute1"] = "2020-01-01T00:00:00Z"
	o.want("NovaEvacuate", "start", agent.OK)
	if o.want("NovaEvacuate", "monitor", agent.Degraded); len(o.board.notes) == 0 {
		t.Error("the evacuation was dropped")
	}
	o.board.notes, o.board.broken, o.env["OCF_RESKEY_CRM_meta_timeout"] = nil, os.ErrClosed, "300"
	o.want("nova-compute-wait", "start", agent.GenericError)
}

func TestFenceComputeReadsAllInput(t *testing.T) {
	o := newOffice(t, novatest.New(0))
	if err := o.fence("off", strings.Repeat("x", 1<<17), "action=monitor"); err == nil || len(o.board.notes) > 0 {
		t.Errorf("%v, %v", err, o.board.notes)
	}
}
