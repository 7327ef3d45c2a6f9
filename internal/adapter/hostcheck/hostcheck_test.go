package hostcheck

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mainstay/internal/adapter/handover"
	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

type fakeHost struct {
	Checker
	t                               *testing.T
	denied, stale, masked, pcsFails bool
	runs                            int
}

func newFakeHost(t *testing.T) *fakeHost {
	h := &fakeHost{t: t}
	h.Checker = Checker{Host: &handover.Host{Root: t.TempDir(), Program: "/usr/sbin/mainstay", Run: h.execute},
		Tools: []string{"crm_mon", "corosync-cfgtool"}, KeepCorosync: true}
	for _, name := range append(h.Tools, "mainstay", "pcs") {
		h.write(toolDir+name, "")
	}
	return h
}

func (h *fakeHost) write(path, text string) {
	path = h.Host.Root + path
	err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), hostfs.WriteFile(path, []byte(text), 0o755))
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *fakeHost) execute(_ context.Context, argv ...string) (string, error) {
	h.runs++
	switch last := argv[len(argv)-1]; {
	case slices.Contains(argv, pcsProgram) && h.pcsFails:
		return "", errors.New("xml does not conform to the schema")
	case last == "daemon-reload":
		h.stale = false
	case last == "mainstay.service" && h.masked:
		return "masked\n", nil
	case hostfs.Exists(h.Host.Root+unitDir+"/"+last) && !h.denied && !h.stale:
		return "loaded\n", nil
	}
	return "not-found\n", nil
}

func (h *fakeHost) expect(problems []ops.HostProblem, want string) {
	h.t.Helper()
	if len(problems) != min(len(want), 1) || !strings.Contains(fmt.Sprint(problems), want) {
		h.t.Errorf("got %v, want %q", problems, want)
	}
}

func TestBeforeSwitch(t *testing.T) {
	for want, prepare := range map[string]func(*fakeHost){
		"":                           func(h *fakeHost) { h.stale = true },
		"as not-found":               func(h *fakeHost) { h.denied = true },
		"mainstay.service as masked": func(h *fakeHost) { h.masked = true },
		"not a directory":            func(h *fakeHost) { h.write("/usr/local/lib", "") },
		"does not conform":           func(h *fakeHost) { h.pcsFails = true },
		": /usr/local/bin/crm_mon":   func(h *fakeHost) { h.write("/usr/local/bin/crm_mon", "") },
	} {
		h := newFakeHost(t)
		prepare(h)
		h.expect(h.BeforeSwitch(t.Context()), want)
		if hostfs.Exists(h.Host.Root + filepath.Dir(unitDir)) {
			t.Errorf("%q: the trial left files", want)
		}
	}
}

func TestWatcher(t *testing.T) {
	h, w := newFakeHost(t), Watcher{}
	expect := func(want string) {
		t.Helper()
		h.expect(w.Check(t.Context(), h.Checker), want)
	}
	expect("")
	h.write(handover.Dir+"/switch.json", `{"complete": true}`)
	expect("Mainstay: /usr/sbin/crm_mon run")
	if err := hostfs.Symlink("mainstay", h.Host.Root+toolDir+"crm_mon"); err != nil {
		t.Fatal(err)
	}
	h.write(handover.Dir+"/cib.xml", "")
	h.write("/run/systemd/system/x", "")
	h.write(unitDir+"/sbd.service", `# Written by "mainstay migrate switch mainstay"`)
	h.denied = true
	expect("sbd.service as not-found")
	h.denied = false
	expect("")
	h.runs = 0
	if expect(""); h.runs != 0 {
		t.Errorf("%d programs ran on an unchanged host", h.runs)
	}
	h.pcsFails = true
	h.write(resultSchema, "")
	expect("does not conform")
}
