package runner

import (
	"slices"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/internal/check/need"
)

// libraryAgent is built on the library of fence-agents. Its device has the state that the plug
// names, and it prints the library's timeouts.
const libraryAgent = `#!/usr/bin/python3
import sys
sys.path.append("/usr/share/fence")
from fencing import *
opts = ["no_login", "no_password", "port"]
options = check_input(opts, process_input(opts))
print("timeouts", *[options["--%s-timeout" % name] for name in ("power", "shell", "login")])
print("x" * 5000, file=sys.stderr)
sys.exit(fence_action(None, options, None, lambda _, o: o["--plug"]))
`

func TestFencingLibrary(t *testing.T) {
	need.Programs(t, "/usr/bin/python3", "/usr/sbin/fence_dummy")
	dir := t.TempDir()
	script(t, dir, "fence_library", libraryAgent)
	m := newMachine(t, Config{FenceDirs: []string{dir}})
	for _, x := range []struct {
		params []string
		rc     agent.Code
		output string
	}{
		{[]string{"pcmk_target", "on"}, agent.OK, "timeouts 0 0 0\nStatus: ON"},
		{[]string{"pcmk_target", "off"}, agent.NotRunning, "timeouts 0 0 0\nStatus: OFF"},
		{[]string{"pcmk_target", "on,off"}, agent.OK, "Status: ON"},
		{[]string{"pcmk_target", "on", "disable_timeout", "false"}, agent.OK, "timeouts 20 3 5"},
	} {
		res := m.call(agent.Call{Name: agent.Name{Class: "stonith", Type: "fence_library"}, Op: "status", Params: params(x.params...)})
		if res.RC != x.rc || !strings.Contains(res.Output, x.output) {
			t.Errorf("%v: %v, %.100q", x.params, res.RC, res.Output)
		}
	}
}

func TestInheritedEnvironment(t *testing.T) {
	r := New(Config{Exists: everything, Inherited: Inherited{
		Files:  map[string]string{"https_proxy": "http://file", "SBD_OPTS": "-C 60", "PCMK_service": "other", "PATH": "/nowhere"},
		Daemon: []string{"https_proxy=http://daemon", "NO_PROXY=bmc", "AWS_PROFILE=cluster", "NOTIFY_SOCKET=/run/notify"}}})
	for class, x := range map[string]struct{ has, lacks []string }{
		"stonith": {[]string{"PCMK_service=pacemaker-fenced", "https_proxy=http://file", "SBD_OPTS=-C 60", "NO_PROXY=bmc", "AWS_PROFILE=cluster"},
			[]string{"PCMK_service=pacemaker-execd", "PATH=/nowhere", "NOTIFY_SOCKET=/run/notify", "https_proxy=http://daemon"}},
		"ocf": {[]string{"PCMK_service=pacemaker-execd", "https_proxy=http://file"}, []string{"PATH=/nowhere", "NO_PROXY=bmc"}},
	} {
		cmd, err := r.Command(agent.Call{Name: agent.Name{Class: class, Type: "x"}, Op: "monitor"})
		has := func(v string) bool { return slices.Contains(cmd.Env, v) }
		if err != nil || slices.ContainsFunc(x.lacks, has) || len(slices.DeleteFunc(x.has, has)) > 0 {
			t.Errorf("%s: %v, %v", class, cmd.Env, err)
		}
	}
}

func TestFenceSBDGetsTheDisksOfTheSettings(t *testing.T) {
	r := New(Config{Exists: everything, Inherited: Inherited{SBDDevices: []string{"/dev/a", "/dev/b"}}})
	for want, given := range map[string][]string{"devices=/dev/a,/dev/b\n": nil, "devices=/dev/c\n": {"devices", "/dev/c"}} {
		cmd, err := r.Command(agent.Call{Name: agent.Name{Class: "stonith", Type: "fence_sbd"}, Op: "monitor", Params: params(given...)})
		if in := string(cmd.Stdin); err != nil || !strings.Contains(in, want) || strings.Count(in, "devices=") != 1 {
			t.Errorf("with %v: %q, %v", given, in, err)
		}
	}
}

// The library counts "delay" from the start of the process.
func TestDelayedFencingNeedsItsOwnProcess(t *testing.T) {
	r := New(Config{Exists: everything})
	for delay, want := range map[string]bool{"": false, "0": false, "5": true, "lrm://": true} {
		cmd, err := r.Command(agent.Call{Name: agent.Name{Class: "stonith", Type: "fence_x"}, Op: "reboot", Params: params("delay", delay)})
		if err != nil || cmd.Fresh != want {
			t.Errorf("delay=%s: fresh %t, %v", delay, cmd.Fresh, err)
		}
	}
}
