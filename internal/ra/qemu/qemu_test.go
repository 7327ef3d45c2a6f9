package qemu

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/colo"
	"mainstay/internal/adapter/qmp"
)

// scripted is a monitor whose QEMU answers commands from a table, and no others.
func scripted(t *testing.T, answers map[string]string) monitor {
	m, theirs, err := qmp.NewPair(func(qmp.Event) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { theirs.Close() })
	go func() {
		fmt.Fprintln(theirs, `{"QMP": {"capabilities": ["oob"]}}`)
		for lines := json.NewDecoder(theirs); ; {
			var in struct {
				ID      int
				Execute string
				Urgent  string `json:"exec-oob"`
			}
			if lines.Decode(&in) != nil || in.Execute == "quit" {
				theirs.Close()
				return
			}
			if answer, ok := answers[in.Execute+in.Urgent]; ok {
				fmt.Fprintf(theirs, `{"event": "STOP"} {"id": %d, %s}`, in.ID, answer)
			}
		}
	}()
	return monitor{m}
}

func TestUrgentCommandsOvertake(t *testing.T) {
	m := scripted(t, map[string]string{"query-yank": `"return": [{"type": "migration"}]`, "cont": `"error": {"desc": "not now"}`})
	stuck := make(chan error)
	go func() { stuck <- m.run(context.Background(), command{name: "nbd-server-stop"}) }()
	var all []object
	if err := m.urgent(t.Context(), command{name: "query-yank"}, &all); err != nil || len(all) != 1 {
		t.Errorf("%v, %v", all, err)
	}
	if err := m.run(t.Context(), command{name: "cont"}); err == nil || err.Error() != "QEMU rejected cont: not now" {
		t.Error(err)
	}
	if ended := m.run(t.Context(), command{name: "quit"}); !errors.Is(ended, qmp.ErrClosed) || !errors.Is(<-stuck, qmp.ErrClosed) {
		t.Errorf("commands outlast QEMU: %v", ended)
	}
}

func TestUnfitQEMUIsRefused(t *testing.T) {
	const all = `{"name": "yank"}, {"name": "xen-set-replication"}, {"name": "x-blockdev-change"}, {"name": "query-colo-status"}, {"name": "x-colo-lost-heartbeat"}`
	for _, c := range []struct {
		major, minor   int
		commands, want string
	}{{7, 2, all, "<nil>"}, {8, 0, all, "<nil>"}, {6, 2, all, "6.2 is too old"}, {7, 1, all, "install 7.2"}, {8, 1, `{"name": "yank"}`, "does not support the command x-colo"}} {
		m := scripted(t, map[string]string{"query-commands": `"return": [` + c.commands + `]`,
			"query-version": fmt.Sprintf(`"return": {"qemu": {"major": %d, "minor": %d}}`, c.major, c.minor)})
		if err := m.capable(t.Context()); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%d.%d: %v, want %s", c.major, c.minor, err, c.want)
		}
	}
}

// A primary that goes on alone after its own disk failed lacks a write that the guest counts on.
func TestWhoseDiskFails(t *testing.T) {
	var told []colo.Event
	g := &Guest{Tell: func(e colo.Event) { told = append(told, e) }}
	fails := func(node string) {
		m := qmp.Event{Name: "QUORUM_REPORT_BAD"}
		m.Data.Node, m.Data.Error = node, "full"
		g.heard(m)
	}
	fails("own") // the guest hears of this itself
	g.doubled.Store(true)
	fails("replication")
	fails("own")
	if !slices.Equal(told, []colo.Event{colo.Broken{Why: "disk error on the secondary: full"}, colo.Exited{Why: "disk error: full"}}) {
		t.Errorf("%#v", told)
	}
}

func FuzzAddress(f *testing.F) {
	for _, text := range []string{"10.8.0.1,1,2,3,4", "fd00::1,1,2,3,65535", "", "host,1,2,3,4", "10.8.0.1,1,2,3"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if a, err := parseAddress(text); err == nil && (a.String() != text || !strings.HasSuffix(a.at(portCompare), text[strings.LastIndexByte(text, ',')+1:])) {
			t.Errorf("%q is read as %v", text, a)
		}
	})
}
