package handover

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// newHost returns a host on which Pacemaker, Corosync and sbd are installed and enabled.
func newHost(t *testing.T) (h *Host, commands *[]string) {
	t.Helper()
	commands = new([]string)
	h = &Host{Root: t.TempDir(), Program: "/usr/sbin/mainstay", Run: func(_ context.Context, argv ...string) (string, error) {
		*commands = append(*commands, strings.Join(argv, " "))
		if argv[1] == "show" {
			return "inactive\n", nil
		}
		return "", nil
	}}
	for path, text := range map[string]string{
		"/lib/systemd/system/pacemaker.service": "p", "/lib/systemd/system/corosync.service": "c", "/lib/systemd/system/sbd.service": "s",
		"/lib/systemd/system/mainstay.service": "m", "/usr/bin/deb-systemd-invoke": "", "/run/systemd/system/x": "",
		"/usr/sbin/crm_mon": "theirs", "/usr/sbin/corosync-cfgtool": "theirs", policyFile: "the administrator's",
		adminDir + "/corosync.service":                          "the administrator's",
		adminDir + "/pacemaker.service.d/exec.conf":             "[Service]\nExecStartPre=/bin/x\n",
		adminDir + "/pacemaker.service.d/order.conf":            "[Unit]\nAfter=iscsi.service\n",
		adminDir + "/multi-user.target.wants/pacemaker.service": "-> /lib/systemd/system/pacemaker.service",
		adminDir + "/multi-user.target.wants/corosync.service":  "-> /lib/systemd/system/corosync.service",
		adminDir + "/corosync.service.requires/sbd.service":     "-> /lib/systemd/system/sbd.service",
	} {
		putFile(t, h, path, text)
	}
	return h, commands
}

func putFile(t *testing.T, h *Host, path, text string) {
	t.Helper()
	err := os.MkdirAll(filepath.Dir(h.Root+path), 0o755)
	if target, ok := strings.CutPrefix(text, "-> "); ok {
		err = errors.Join(err, os.Symlink(target, h.Root+path))
	} else {
		err = errors.Join(err, os.WriteFile(h.Root+path, []byte(text), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func listFiles(t *testing.T, h *Host) map[string]string {
	t.Helper()
	files := map[string]string{}
	if err := filepath.WalkDir(h.Root, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, _ := os.ReadFile(path)
		if target, err := os.Readlink(path); err == nil {
			text = []byte("-> " + target)
		}
		files[strings.TrimPrefix(path, h.Root)] = string(text)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return files
}

func TestSwitchAndRestore(t *testing.T) {
	for _, keep := range []bool{false, true} {
		h, commands := newHost(t)
		before := listFiles(t, h)
		for range 2 {
			if err := h.ToMainstay(t.Context(), Options{KeepCorosync: keep, Tools: []string{"crm_mon", "cibadmin", "corosync-cfgtool"}}); err != nil {
				t.Fatal(err)
			}
		}
		files := listFiles(t, h)
		for path, want := range map[string]string{
			localDir + "/pacemaker.service": "-> /lib/systemd/system/mainstay.service", "/usr/sbin/crm_mon": "-> /usr/sbin/mainstay",
			adminDir + "/multi-user.target.wants/pacemaker.service": "", adminDir + "/pacemaker.service.d/exec.conf": "",
			adminDir + "/pacemaker.service.d/order.conf": "[Unit]\nAfter=iscsi.service\n",
		} {
			if files[path] != want {
				t.Errorf("keep=%v: %s is %q, want %q", keep, path, files[path], want)
			}
		}
		for _, path := range []string{adminDir + "/corosync.service", adminDir + "/multi-user.target.wants/corosync.service", "/usr/sbin/corosync-cfgtool", localDir + "/corosync.service", dlmDropIn} {
			if unchanged := files[path] == before[path]; unchanged != keep {
				t.Errorf("keep=%v: %s is %q", keep, path, files[path])
			}
		}
		if !slices.Contains(*commands, "systemctl enable mainstay.service") {
			t.Errorf("Mainstay was not enabled: %q", *commands)
		}
		putFile(t, h, agentsFenceHelper, "-> /usr/sbin/mainstay")
		putFile(t, h, adminDir+"/pacemaker.service.requires/sbd.service", "-> "+localDir+"/sbd.service")
		if err := h.ToPacemaker(t.Context(), true); err != nil {
			t.Fatal(err)
		}
		if after := listFiles(t, h); !maps.Equal(after, before) {
			t.Errorf("keep=%v: restored %q, want %q", keep, after, before)
		}
	}
}

func TestInterruptedSwitchCanBeUndone(t *testing.T) {
	for limit, done := 0, false; !done; limit++ {
		h, commands := newHost(t)
		before, run := listFiles(t, h), h.Run
		h.Run = func(ctx context.Context, argv ...string) (string, error) {
			if len(*commands) == limit {
				return "", errors.New("interrupted")
			}
			return run(ctx, argv...)
		}
		done = h.ToMainstay(t.Context(), Options{Tools: []string{"crm_mon"}}) == nil
		if state, err := h.State(); err != nil || (state == Switched) != done {
			t.Errorf("after %d commands: state %v, %v", limit, state, err)
		}
		h.Run = run
		if err := h.ToPacemaker(t.Context(), true); err != nil {
			t.Fatal(err)
		}
		if after := listFiles(t, h); !maps.Equal(after, before) {
			t.Errorf("after %d commands: restored %q, want %q", limit, after, before)
		}
	}
}

func TestSwitchRefusesRunningPacemaker(t *testing.T) {
	h, _ := newHost(t)
	putFile(t, h, "/proc/self/ns/net", "-> net:[1]")
	putFile(t, h, "/proc/7/comm", "pacemakerd\n")
	putFile(t, h, "/proc/7/ns/net", "-> net:[2]")
	putFile(t, h, "/proc/7/cmdline", "pacemakerd\x00")
	putFile(t, h, "/proc/6/comm", "pacemakerd\n")
	putFile(t, h, "/proc/6/ns/net", "-> net:[1]")
	putFile(t, h, "/proc/6/cmdline", "pacemakerd\x00--features\x00")
	if err := h.checkOriginalsStopped(false); err != nil {
		t.Errorf("Pacemaker in a container, and an agent's query: %v", err)
	}
	putFile(t, h, "/proc/8/cmdline", "pacemaker-controld\x00")
	putFile(t, h, "/proc/8/comm", "pacemaker-contr\n")
	putFile(t, h, "/proc/8/ns/net", "-> net:[1]")
	before := listFiles(t, h)
	if err := h.ToMainstay(t.Context(), Options{}); err == nil || !strings.Contains(err.Error(), "pid 8") || !maps.Equal(listFiles(t, h), before) {
		t.Errorf("got %v, want a refusal without a change", err)
	}
}

func TestPolicyProtectsOnlyReplacedUnits(t *testing.T) {
	h, _ := newHost(t)
	if err := h.ToMainstay(t.Context(), Options{KeepCorosync: true}); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]int{"pacemaker.service stop": 101, "--quiet pacemaker restart 5": 101, "corosync.service restart": 0, "nginx start 5": 0, "nginx (start) 5": 101} {
		c := exec.Command("sh", append([]string{h.Root + policyFile}, strings.Fields(args)...)...)
		if err := c.Run(); c.ProcessState.ExitCode() != want {
			t.Errorf("%s: %v, want exit code %d", args, err, want)
		}
	}
}

func TestFindSBDWithoutPIDFile(t *testing.T) {
	for out, want := range map[string]int{"0\n\n0\n": 0, "412\n\n0\n": 412, "0\n\n77\n": 77} {
		h, _ := newHost(t)
		h.Run = func(context.Context, ...string) (string, error) { return out, nil }
		if pid, err := h.FindSBD(t.Context()); pid != want || err != nil {
			t.Errorf("systemctl prints %q: got %d, %v, want %d", out, pid, err, want)
		}
	}
}
