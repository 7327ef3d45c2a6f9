package sbdtools

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/agent"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/face"
)

// bench runs the program as a user does, on files for disks.
type bench struct {
	t    *testing.T
	vars map[string]string
}

func (b bench) run(name, stdin string, args ...string) (out, errs string, code face.Code) {
	b.t.Helper()
	var o, e strings.Builder
	env := &face.Env{Stdin: strings.NewReader(stdin), Stdout: &o, Stderr: &e, Name: name, Getenv: func(n string) string { return b.vars[n] }}
	tool := Program
	if name == "external-sbd" {
		tool = fenceAgent
	}
	code = tool(context.Background(), env, args)
	return o.String(), e.String(), code
}

func (b bench) file() string {
	b.t.Helper()
	path := filepath.Join(b.t.TempDir(), "disk")
	if err := os.WriteFile(path, make([]byte, 1<<20), 0o600); err != nil {
		b.t.Fatal(err)
	}
	return path
}

func TestDiskFromCreateToMessage(t *testing.T) {
	b := bench{t, map[string]string{}}
	disk := b.file()
	for _, x := range []struct{ args, out string }{
		{"-d DISK -1 1 -2 0 -4 2 create", "Device DISK is initialized.\n"},
		{"dump -d DISK", "Timeout (msgwait)  : 2\n==Header on disk DISK is dumped\n"},
		{"-d DISK allocate node1", "slot 0 is unused - trying to own\n"},
		{"-d DISK -n me message NODE1 reset", ""},
		{"-d DISK list", "0\tnode1\treset\tme\n"},
		{"-d DISK -n node1 message LOCAL clear", ""},
		{"-d DISK list", "0\tnode1\tclear\tnode1\n"},
	} {
		out, errs, code := b.run("sbd", "", strings.Fields(strings.ReplaceAll(x.args, "DISK", disk))...)
		if code != face.OK || !strings.Contains(strings.ReplaceAll(out, disk, "DISK"), x.out) {
			t.Errorf("sbd %s: exit %d, %q %q", x.args, code, out, errs)
		}
	}
	b.vars["SBD_DEVICE"] = disk
	if out, _, _ := b.run("sbd", "", "list"); !strings.HasPrefix(out, "0\tnode1") {
		t.Errorf("the disk of the environment: %q", out)
	}
	out, errs, code := b.run("external-sbd", "action=list\nsbd_device="+disk+"\n")
	if code != face.OK || out != "node1\n" {
		t.Errorf("the agent lists %q, %q", out, errs)
	}
	if _, errs, code := b.run("external-sbd", "action=reboot\nsbd_device="+disk+"\nport=node1\ncrashdump=true\n"); code != face.OK {
		t.Errorf("the agent fences: %q", errs)
	}
	if out, _, _ := b.run("sbd", "", "list"); !strings.Contains(out, "crashdump") {
		t.Errorf("after the agent: %q", out)
	}
	for _, in := range []string{"action=off\n", "action=on\nport=node1\n", "action=off\nport=node9\n"} {
		if _, errs, code := b.run("external-sbd", in+"sbd_device="+disk+"\n"); code == face.OK || errs == "" {
			t.Errorf("the agent takes %q", in)
		}
	}
}

// TestMsgwaitIsDerived: under our own name a msgwait that cannot hold is found or
// refused; as sbd it is taken, with a warning.
func TestMsgwaitIsDerived(t *testing.T) {
	b := bench{t, map[string]string{}}
	disk := b.file()
	if _, errs, code := b.run("mainstay", "", "-d", disk, "-1", "20", "create"); code != face.OK {
		t.Fatal(errs)
	}
	if out, _, _ := b.run("mainstay", "", "-d", disk, "dump"); !strings.Contains(out, "(msgwait)  : 40\n") {
		t.Errorf("%q", out)
	}
	if _, errs, code := b.run("mainstay", "", "-d", disk, "-1", "20", "-4", "30", "create"); code == face.OK || !strings.Contains(errs, "-4 40") {
		t.Errorf("exit %d, %q", code, errs)
	}
	if _, errs, code := b.run("sbd", "", "-d", disk, "-1", "20", "create"); code != face.OK || !strings.Contains(errs, "warning: msgwait of 10s is too short") {
		t.Errorf("exit %d, %q", code, errs)
	}
}

func TestBadLines(t *testing.T) {
	b := bench{t, map[string]string{}}
	disk := b.file()
	for args, want := range map[string]string{
		"":                                "Not enough arguments",
		"explode":                         `"explode"`,
		"-d disk list":                    "Invalid device: disk",
		"-d DISK -1 x create":             `"x"`,
		"-d DISK list":                    "no SBD header",
		"-d DISK message n":               "message NODE MESSAGE",
		"-d DISK message n kill":          `"kill"`,
		"-d DISK -r explode list":         `"explode"`,
		"-d DISK test-watchdog":           "test-watchdog is not supported",
		"-d DISK --foreground -s 0 watch": "no SBD header",
	} {
		_, errs, code := b.run("sbd", "", strings.Fields(strings.ReplaceAll(args, "DISK", disk))...)
		if code != face.Error || !strings.Contains(errs, want) {
			t.Errorf("sbd %s: exit %d, %q", args, code, errs)
		}
	}
}

func TestWatchdogsAreListed(t *testing.T) {
	class, dev := t.TempDir(), t.TempDir()
	for name, identity := range map[string]string{"watchdog0": "iTCO_wdt", "watchdog1": "Software Watchdog"} {
		if err := os.Mkdir(filepath.Join(class, name), 0o755); err != nil {
			t.Fatal(err)
		}
		for path, text := range map[string]string{filepath.Join(class, name, "identity"): identity + "\n", filepath.Join(dev, name): ""} {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	var out strings.Builder
	c := &call{env: &face.Env{Stdout: &out}}
	if err := c.listDogs(class, dev); err != nil {
		t.Fatal(err)
	}
	want := "\nDiscovered 2 watchdog devices:\n\n[1] /dev/watchdog0\nIdentity: iTCO_wdt\nDriver: unknown\n" +
		"\n[2] /dev/watchdog1\nIdentity: Software Watchdog\nDriver: softdog\nCAUTION: Not recommended for use with sbd.\n"
	if out.String() != want {
		t.Errorf("%q", out.String())
	}
}

func TestMetadata(t *testing.T) {
	m, err := agent.ParseMetadata([]byte(disks.AgentMetadata))
	if err != nil || m.Parameter("sbd_device") == nil || m.Action("reboot") == nil || m.Action("list") == nil {
		t.Errorf("%+v, %v", m, err)
	}
}
