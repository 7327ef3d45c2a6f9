package dlmwatch

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// files maps paths to their content. "" omits a file, and "-> " begins the target of a link.
type files = map[string]string

const (
	tool    = "/usr/sbin/dlm_tool"
	helper  = "/usr/sbin/dlm_stonith"
	phases  = kernelDir + "/data/recover_status"
	dlmConf = "/etc/dlm/dlm.conf"
)

func write(t *testing.T, w *Watcher, all files) {
	t.Helper()
	for path, text := range all {
		if text == "" {
			continue
		}
		err := os.MkdirAll(filepath.Dir(w.root+path), 0o755)
		if target, ok := strings.CutPrefix(text, "-> "); ok {
			err = errors.Join(err, os.Symlink(target, w.root+path))
		} else {
			err = errors.Join(err, os.WriteFile(w.root+path, []byte(text), 0o755))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// newHost returns the watcher of a host with a healthy DLM, but for some changes.
func newHost(t *testing.T, changes files) *Watcher {
	w, now := New(), time.Unix(0, 0)
	w.root, w.interval, w.timeout = t.TempDir(), time.Millisecond, time.Minute
	w.now = func() time.Time { now = now.Add(time.Minute); return now }
	all := files{phases: "55", helper: "ours", "/run/systemd/system/x": "x",
		"/proc/self/ns/net": "-> net:[1]", "/proc/7/ns/net": "-> net:[1]", "/proc/7/comm": daemonName, "/proc/7/cmdline": daemonName,
		"/proc/7/environ":       "A=b\x00PATH=/run/tools:/usr/sbin\x00",
		configDir + "/protocol": "0\n", configDir + "/comms/1/addr_list": "AF_INET\t192.0.2.1\n",
		tool: "#!/bin/sh\ncat $0.$1", tool + ".ls": "name data\n", tool + ".status": "nodeid 2\n need_fencing=1\n", tool + ".dump_config": "enable_fencing=1\n"}
	maps.Copy(all, changes)
	write(t, w, all)
	return w
}

func TestDescribe(t *testing.T) {
	for _, c := range []struct {
		changes files
		want    string
	}{
		{nil, `{}`},
		{files{phases: ""}, `null`},
		{files{tool + ".ls": "name data\nnew status wait fencing\n"}, `{"blocked":[{"name":"data","cause":"fencing","nodes":[2]}]}`},
		{files{"/proc/7/cmdline": ""}, `{"blocked":[{"name":"data","cause":"abandoned"}]}`},
		{files{tool + ".ls": ""}, `{"unverified":"dlm_tool ls: exit status 1"}`},
		{files{tool: ""}, `{"unverified":"dlm_tool is not installed"}`},
		{files{tool + ".dump_config": "enable_fencing=0 (dlm.conf)\n"}, `{"fencing_disabled":true}`},
		{files{helper: "libstonithd.so.26"}, `{"helper_problem":"/usr/sbin/dlm_stonith needs Pacemaker's fencer"}`},
		{files{helper: "libstonithd.so.26", "/run/tools/dlm_stonith": "ours"}, `{}`},
		{files{helper: "libstonithd.so.26", dlmConf: "#fence_all x\ndevice a fence_x\n"}, `{}`},
		{files{dlmConf: "fence_all /opt/x arg\n"}, `{"helper_problem":"dlm_controld cannot find /opt/x"}`},
		{files{configDir + "/comms/2/addr_list": "AF_INET\t192.0.2.2\nAF_INET\t198.51.100.2\n"}, `{"needs_sctp":true}`},
		{files{"/etc/systemd/system/multi-user.target.wants/dlm.service": "x"}, `{"enabled_units":["dlm.service"]}`},
	} {
		w := newHost(t, c.changes)
		w.Describe()
		facts := w.Describe()
		if facts != nil {
			if strings.Join(facts.Lockspaces, " ") != "data" {
				t.Errorf("%q: lockspaces %q", c.changes, facts.Lockspaces)
			}
			facts.Lockspaces = nil
		}
		if got, _ := json.Marshal(facts); string(got) != c.want || (len(w.found) == 0) != (c.want == "null") {
			t.Errorf("%q: got %s, want %s; polling: %d", c.changes, got, c.want, len(w.found))
		}
	}
}

func TestHangingTool(t *testing.T) {
	w := newHost(t, files{tool: "#!/bin/sh\nwhile [ -e $0.ls ]; do sleep 0.1; done; touch $0.done"})
	w.timeout = 50 * time.Millisecond
	if got := w.Describe(); !strings.Contains(got.Unverified, "did not answer") {
		t.Errorf("got %+v", got)
	}
	if err := os.Remove(w.root + tool + ".ls"); err != nil {
		t.Fatal(err)
	}
	for tick := time.Tick(time.Millisecond); w.toolBusy.Load(); {
		<-tick
	}
	if _, err := os.Stat(w.root + tool + ".done"); err != nil {
		t.Errorf("dlm_tool was killed: %v", err)
	}
}

func TestBlockIsAnnounced(t *testing.T) {
	w := newHost(t, nil)
	w.Describe()
	write(t, w, files{phases: "0"})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if w.Run(ctx, cancel); !errors.Is(ctx.Err(), context.Canceled) || len(w.Describe().Blocked) != 1 {
		t.Errorf("%v: %+v", ctx.Err(), w.Describe())
	}
}
