package runner

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/host"
)

func everything(string) bool { return true }
func nothing(string) bool    { return false }

func TestFenceInput(t *testing.T) {
	name := agent.Name{Class: "stonith", Type: "fence_x"}
	for _, c := range []struct {
		what   string
		op     string
		params []cib.Attr
		meta   string
		want   string
	}{
		{"plain", "off", params("ip", "10.0.0.9", "pcmk_host_list", "a", "pcmk_target", "a"), "",
			"action=off\nip=10.0.0.9\nport=a\n"},
		{"another argument", "off", params("pcmk_host_argument", "uuid", "pcmk_target", "a"), "", "action=off\nuuid=a\n"},
		{"no argument", "off", params("pcmk_host_argument", "none", "pcmk_target", "a"), "", "action=off\n"},
		{"static port", "off", params("pcmk_target", "a", "port", "7"), "", "action=off\nport=7\n"},
		{"dynamic port", "off", params("pcmk_target", "a", "port", "dynamic"), "", "action=off\nport=a\n"},
		{"a static plug", "off", params("pcmk_target", "a", "plug", "7"), `<parameter name="plug"/><parameter name="port"/>`, "action=off\nplug=7\n"},
		{"static beside another argument", "off", params("pcmk_target", "a", "pcmk_host_argument", "uuid", "port", "7"), "", "action=off\nport=7\nuuid=a\n"},
		{"another action", "reboot", params("action", "ignored", "pcmk_reboot_action", "off"), "", "action=off\n"},
		{"off by the old way", "reboot", params("action", "off"), "", "action=off\n"},
		{"reboot by the old way", "off", params("action", "reboot"), "", "action=off\n"},
		{"an action that does nothing", "reboot", params("action", "monitor"), "", "action=reboot\n"},
		{"the old way is for fencing", "monitor", params("action", "diag"), "", "action=monitor\n"},
		{"monitor by status", "start", params("pcmk_monitor_action", "status"), "", "action=status\n"},
		{"cluster's own", "monitor", params("CRM_meta_timeout", "5", "crm_feature_set", "3.20", "a", "b\nc=d"), "", "action=monitor\na=b c=d\n"},
		{"plug", "off", params("pcmk_target", "a"), `<parameter name="plug"/>`, "action=off\nplug=a\n"},
		{"plug and port", "off", params("pcmk_target", "a"), `<parameter name="plug"/><parameter name="port"/>`, "action=off\nport=a\n"},
	} {
		t.Run(c.what, func(t *testing.T) {
			r := New(Config{Exists: everything})
			if c.meta != "" {
				r.Result(agent.Call{Name: name, Op: "meta-data"}, host.Exited{Stdout: []byte(
					`<resource-agent name="fence_x"><parameters>` + c.meta + `</parameters></resource-agent>`)})
			}
			cmd, err := r.Command(agent.Call{Name: name, Op: c.op, Params: c.params})
			if err != nil {
				t.Fatal(err)
			}
			if string(cmd.Stdin) != c.want {
				t.Errorf("standard input:\n%swant:\n%s", cmd.Stdin, c.want)
			}
		})
	}
}

func TestFenceReason(t *testing.T) {
	for said, want := range map[string]string{
		"2026-01-31 12:00:00,123 ERROR: Failed: Unable to connect/login to fencing device\n\n": "Failed: Unable to connect/login to fencing device",
		"ERROR:root:Failed: Unrecognised action\n\nERROR:root:Please use '-h' for usage\n":     "Failed: Unrecognised action",
		"first\n2026-01-31: a date": "2026-01-31: a date",
		"no route":                  "no route",
	} {
		if got := fenceReason(agent.GenericError, host.Exited{Code: 1, Stderr: []byte(said)}); got != want {
			t.Errorf("%q: %q, want %q", said, got, want)
		}
	}
}

func TestUnits(t *testing.T) {
	r := New(Config{Exists: nothing})
	for _, c := range []struct {
		name, op, unit, action string
	}{
		{"nginx", "start", "nginx.service", "start"},
		{"data.mount", "monitor", "data.mount", "status"},
		{"web@1", "stop", "web@1.service", "stop"},
		{"nginx", "reload-agent", "nginx.service", "reload"},
	} {
		for _, class := range []string{"systemd", "service"} {
			cmd, err := r.Command(agent.Call{Name: agent.Name{Class: class, Type: c.name}, Op: c.op, Timeout: time.Second})
			if err != nil || cmd.Unit != c.unit || cmd.UnitAction != c.action || cmd.Timeout != time.Second {
				t.Errorf("%s %s: %+v, %v", c.name, c.op, cmd, err)
			}
		}
	}
	for _, c := range []struct {
		op  string
		x   host.Exited
		rc  agent.Code
		why string
	}{
		{"monitor", host.Exited{Stdout: []byte("active\n")}, agent.OK, ""},
		{"monitor", host.Exited{Stdout: []byte("inactive\n"), Code: 3}, agent.NotRunning, ""},
		{"monitor", host.Exited{Stdout: []byte("failed\n"), Code: 3}, agent.NotRunning, ""},
		{"monitor", host.Exited{Stdout: []byte("activating\n"), Code: 3}, agent.GenericError, "the unit is activating"},
		{"monitor", host.Exited{Stdout: []byte("not-found"), Code: 4}, agent.NotInstalled, "unit not found: x.service"},
		// a systemd that cannot be asked has not said that the unit is down
		{"monitor", host.Exited{Code: 1, Stderr: []byte("no bus\n")}, agent.GenericError, "no bus"},
		{"start", host.Exited{Code: 1, Stderr: []byte("a\nJob failed\n")}, agent.GenericError, "Job failed"},
		{"start", host.Exited{Code: 1, Stderr: []byte("Unit x.service not found.\n")}, agent.NotInstalled, "unit not found: x.service"},
		{"stop", host.Exited{}, agent.OK, ""},
		{"stop", host.Exited{Code: 1, Stderr: []byte("Unit x.service not found.\n")}, agent.GenericError, "Unit x.service not found."},
		{"monitor", host.Exited{Code: 1, Stderr: []byte("bus not found")}, agent.GenericError, "bus not found"},
	} {
		res := r.Result(agent.Call{Name: agent.Name{Class: "systemd", Type: "x"}, Op: c.op}, c.x)
		if res.RC != c.rc || res.Reason != c.why || (res.Status == agent.Done) != (c.rc != agent.NotInstalled) {
			t.Errorf("%s %+v: %+v", c.op, c.x, res)
		}
	}
}

// TestUnitWatched: a unit is the cluster's once it is watched, not when it is looked for.
func TestUnitWatched(t *testing.T) {
	r := New(Config{Exists: nothing})
	for interval, want := range map[time.Duration]string{0: "status", time.Second: "monitor"} {
		cmd, err := r.Command(agent.Call{Name: agent.Name{Class: "systemd", Type: "x"}, Op: "monitor", Interval: interval})
		if err != nil || cmd.UnitAction != want {
			t.Errorf("every %v: %+v, %v", interval, cmd, err)
		}
	}
}

func TestCannotStart(t *testing.T) {
	r := New(Config{Exists: everything})
	c := agent.Call{Name: agent.Name{Class: "ocf", Provider: "x", Type: "y"}, Op: "start"}
	if res := r.Result(c, host.Exited{Code: -1, Err: errors.New("fork: permission denied")}); res.RC != agent.NoPermission {
		t.Errorf("%+v", res)
	}
	if res := r.Result(c, host.Exited{Code: -1, Err: errors.New("fork: no memory")}); res.Status != agent.ExecError || res.Reason != "fork: no memory" {
		t.Errorf("%+v", res)
	}
	if res := Failed(errors.New("odd")); res.Status != agent.ExecError {
		t.Errorf("%+v", res)
	}
}

// FuzzReason checks that whatever an agent writes makes a reason that is one
// short line of XML text.
func FuzzReason(f *testing.F) {
	f.Add([]byte("ocf-exit-reason:x\x00\x01\xff\n"))
	f.Add([]byte("a\nb\r\n"))
	f.Fuzz(func(t *testing.T, stderr []byte) {
		for _, s := range []string{exitReason(stderr), lastLine(stderr)} {
			if len(s) > 256 || strings.ContainsAny(s, "\n\r\t\x00\x01") {
				t.Errorf("%q", s)
			}
			doc := cib.New("x", cib.Attr{Name: "r", Value: s}).AppendXML(nil, false)
			back, err := cib.Parse(doc)
			if err != nil || back.Get("r") != s {
				t.Errorf("%q: %v, %q", s, err, back.Get("r"))
			}
		}
	})
}

func TestHeartbeatStatus(t *testing.T) {
	for _, c := range []struct {
		output string
		exit   int
		want   agent.Code
	}{
		{"INFO: Running OK", 0, agent.OK}, {"stopped (Secondary)", 3, agent.NotRunning}, {"", 3, agent.NotRunning},
		{"zookeeper is down", 1, agent.NotRunning}, {"not OK", 0, agent.GenericError}, {"", 0, agent.GenericError},
		{"checking", 2, agent.GenericError}, {"stopped", 127, agent.GenericError},
	} {
		if got := heartbeatCode("monitor", host.Exited{Stdout: []byte(c.output), Code: c.exit}); got != c.want {
			t.Errorf("%q, exit %d: %v, want %v", c.output, c.exit, got, c.want)
		}
	}
}

func TestFencingThatWouldNotActIsRefused(t *testing.T) {
	for _, p := range [][]cib.Attr{params("pcmk_off_action", "status"), params("action", "Monitor"), params("version", "1")} {
		_, err := New(Config{Exists: everything}).Command(agent.Call{Name: agent.Name{Class: "stonith", Type: "fence_x"}, Op: "off", Params: p})
		if err == nil || Failed(err).RC != agent.NotConfigured {
			t.Errorf("%v: %v", p, err)
		}
	}
}

func TestUndecidedBuiltInIsNotStopped(t *testing.T) {
	undecided := func(context.Context) (int, string) { return host.Left, "" }
	if code, _ := alone(undecided, "monitor", errors.New("no agent"))(t.Context()); code != int(agent.GenericError) {
		t.Errorf("exit code %d", code)
	}
}

func TestAgentOutputIsRedacted(t *testing.T) {
	for _, class := range []string{"ocf", "stonith"} {
		res := New(Config{Exists: everything}).Result(agent.Call{Name: agent.Name{Class: class}, Op: "start", Params: params("passwd", "sesame1")},
			host.Exited{Code: 1, Stderr: []byte("ocf-exit-reason:refused: sesame1, sesame2"), Secrets: []string{"sesame2"}})
		if strings.Contains(res.Reason+res.Output, "sesame") || !strings.Contains(res.Reason, "refused") {
			t.Errorf("%+v", res)
		}
	}
}
