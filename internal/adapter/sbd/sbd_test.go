package sbd

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/member"
	"mainstay/ops"
	"mainstay/sbd"
)

// patience is for files on a busy machine.
const patience = time.Minute

// quick are timeouts that a test need not wait for.
var quick = sbd.Timeouts{Watchdog: 30 * time.Second, Loop: time.Second, Msgwait: 60 * time.Second}

// make3 makes disks that are files.
func makeDisks(t *testing.T, n int, times sbd.Timeouts) []string {
	t.Helper()
	var out []string
	for range n {
		f, err := os.CreateTemp(t.TempDir(), "disk")
		if err != nil {
			t.Fatal(err)
		}
		f.Close()
		if err := Create(f.Name(), times, patience, func(sbd.Header) {}); err != nil {
			t.Fatal(err)
		}
		out = append(out, f.Name())
	}
	return out
}

func on(t *testing.T, path string) *Device {
	t.Helper()
	d, err := Open(path, patience)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	return d
}

func TestSlotsOfADisk(t *testing.T) {
	d := on(t, makeDisks(t, 1, quick)[0])
	for i, name := range []string{"node1", "node2", "NODE1"} {
		s, err := d.Allocate(name, func(int) {})
		if err != nil || s.Number != i%2 {
			t.Errorf("%s has slot %d, %v", name, s.Number, err)
		}
	}
	if err := d.Send(1, sbd.Mail{Message: sbd.Off, From: "node1"}); err != nil {
		t.Fatal(err)
	}
	if s, err := d.Slot("node2"); err != nil || s.Mail != (sbd.Mail{Message: sbd.Off, From: "node1"}) {
		t.Errorf("%+v, %v", s, err)
	}
	if _, err := d.Slot("node3"); !errors.Is(err, sbd.ErrNoSlot) || !strings.Contains(err.Error(), "node3") {
		t.Errorf("a node without a slot: %v", err)
	}
	for i := 2; i < sbd.DefaultSlot; i++ {
		if err := d.write(sbd.NameSector(i), sbd.NameText(strings.Repeat("x", i%60+1)+string(rune('a'+i%26)), d.size)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := d.Allocate("late", func(int) {}); !errors.Is(err, sbd.ErrFull) {
		t.Errorf("a full disk: %v", err)
	}
}

func TestDisksThatAreNone(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty")
	if err := os.WriteFile(empty, make([]byte, 4096), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := on(t, empty).Header(); !errors.Is(err, sbd.ErrNoHeader) || !strings.Contains(err.Error(), empty) {
		t.Errorf("a disk without a header: %v", err)
	}
	for _, path := range []string{"/dev/null", t.TempDir(), empty + "x"} {
		if _, err := Open(path, patience); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// TestMessagesNeedMostDisks: with two disks both, with three any two.
func TestMessagesNeedMostDisks(t *testing.T) {
	for _, x := range []struct{ disks, broken int }{{1, 0}, {1, 1}, {2, 0}, {2, 1}, {3, 0}, {3, 1}, {3, 2}} {
		paths := makeDisks(t, x.disks, quick)
		for i, p := range paths {
			if i < x.broken {
				if err := os.Truncate(p, 0); err != nil {
					t.Fatal(err)
				}
			} else if _, err := on(t, p).Allocate("n", func(int) {}); err != nil {
				t.Fatal(err)
			}
		}
		err := Tell(t.Context(), paths, "n", sbd.Mail{Message: sbd.Test, From: "me"}, patience)
		if want := x.disks-x.broken >= sbd.Needed(x.disks); (err == nil) != want {
			t.Errorf("%d of %d disks are broken: %v", x.broken, x.disks, err)
		}
	}
}

// watching runs a watch whose button is a file; it returns when the disks are watched.
func watching(t *testing.T, disks []string, change func(*Watch)) (button string, ended <-chan error, stop func()) {
	t.Helper()
	button = filepath.Join(t.TempDir(), "button")
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	s := sbd.DefaultSettings()
	s.Devices, s.Watchdog = disks, sbd.NoWatchdog
	w := &Watch{Node: "node1", Patience: patience, Settings: s, Button: Button{Path: button, Log: log}, Log: log}
	change(w)
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	ready, done := make(chan bool), make(chan error, 1)
	go func() { done <- w.Run(ctx, func() { close(ready) }) }()
	select {
	case <-ready:
	case err := <-done:
		done <- err
	}
	return button, done, cancel
}

func TestWatchObeys(t *testing.T) {
	for m, want := range map[sbd.Message]string{sbd.Reset: "b", sbd.Off: "o", sbd.Crashdump: "c", sbd.Exit: ""} {
		t.Run(m.String(), func(t *testing.T) {
			t.Parallel()
			disks := makeDisks(t, 3, quick)
			button, ended, _ := watching(t, disks, func(*Watch) {})
			d := on(t, disks[1])
			s, err := d.Slot("node1")
			if err != nil {
				t.Fatal(err)
			}
			if err := d.Send(s.Number, sbd.Mail{Message: m, From: "node2"}); err != nil {
				t.Fatal(err)
			}
			err = <-ended
			pressed, _ := os.ReadFile(button)
			if string(pressed) != want || (err == nil) != (m == sbd.Exit) {
				t.Errorf("pressed %q, want %q; %v", pressed, want, err)
			}
		})
	}
}

func TestWatchStarts(t *testing.T) {
	disks := makeDisks(t, 1, quick)
	d := on(t, disks[0])
	s, err := d.Allocate("node1", func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Send(s.Number, sbd.Mail{Message: sbd.Reset, From: "node2"}); err != nil {
		t.Fatal(err)
	}
	_, ended, _ := watching(t, disks, func(w *Watch) { w.Settings.Clean = true })
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "this node was fenced") {
		t.Errorf("a node that was fenced and is to wait for a person: %v", err)
	}
	button, ended, stop := watching(t, disks, func(*Watch) {})
	if s, err := d.Slot("node1"); err != nil || s.Message != sbd.Clear {
		t.Errorf("the old message is still there: %+v, %v", s, err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(button); err == nil {
		t.Error("an orderly end stops the machine")
	}
	_, ended, _ = watching(t, disks, func(w *Watch) { w.Button.Path = "" })
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "no SysRq trigger") {
		t.Errorf("no button is named: %v", err)
	}
	_, ended, _ = watching(t, []string{disks[0], "/nonexistent"}, func(*Watch) {})
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "only 1 of 2 disks are usable; 2 required") {
		t.Errorf("one of two disks is missing: %v", err)
	}
}

func TestWhole(t *testing.T) {
	good := func() *ops.State {
		return &ops.State{Self: "node1", Quorum: ops.Quorum{Quorate: true}, Peers: []ops.Node{{ID: member.NodeID(1), Member: true}, {ID: 2}}}
	}
	for name, x := range map[string]struct {
		change func(*ops.State)
		want   bool
	}{
		"quorum":                  {func(*ops.State) {}, true},
		"no quorum":               {func(s *ops.State) { s.Quorum.Quorate = false }, false},
		"the arbiter is asked":    {func(s *ops.State) { s.Quorum.Pending = true }, false},
		"the other of two is out": {func(s *ops.State) { s.Quorum.Flags = []string{"2Node"} }, false},
		"both of two":             {func(s *ops.State) { s.Quorum.Flags = []string{"2Node"}; s.Peers[1].Member = true }, true},
		"to be fenced":            {func(s *ops.State) { s.Fencing = []ops.Fencing{{Node: "node1", Action: "reboot"}} }, false},
		"was fenced":              {func(s *ops.State) { s.Fencing = []ops.Fencing{{Node: "node1", Action: "reboot", Done: true}} }, true},
		"another is fenced":       {func(s *ops.State) { s.Fencing = []ops.Fencing{{Node: "node2", Action: "reboot"}} }, true},
	} {
		s := good()
		x.change(s)
		if whole(s) != x.want {
			t.Errorf("%s: %v", name, whole(s))
		}
	}
}

// TestLoad: the environment counts before the files, and the first file before the others.
func TestLoad(t *testing.T) {
	var files []string
	for _, text := range []string{"SBD_DEVICE=/dev/a\nSBD_PACEMAKER=no\n", "SBD_DEVICE=/dev/b\nSBD_STARTMODE=clean\nSBD_WATCHDOG_DEV=/dev/w\n"} {
		files = append(files, filepath.Join(t.TempDir(), "sbd"))
		if err := os.WriteFile(files[len(files)-1], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	env := map[string]string{"SBD_WATCHDOG_DEV": "/dev/null"}
	get := func(name string) string { return env[name] }
	s, err := Load(get, append(files, "/nonexistent"))
	if err != nil || strings.Join(s.Devices, " ") != "/dev/a" || s.Cluster || !s.Clean || s.Watchdog != "/dev/null" {
		t.Errorf("%+v, %v", s, err)
	}
	env["SBD_STARTMODE"] = "never"
	if _, err := Load(get, files); err == nil || !strings.Contains(err.Error(), files[0]) || !strings.Contains(err.Error(), "SBD_STARTMODE") {
		t.Errorf("a wrong setting: %v", err)
	}
}

// TestDiskIsReplaced: a new disk in the place of another is watched without a restart.
func TestDiskIsReplaced(t *testing.T) {
	disks := makeDisks(t, 1, quick)
	button, ended, _ := watching(t, disks, func(*Watch) {})
	if err := Create(disks[0], quick, patience, func(sbd.Header) {}); err != nil {
		t.Fatal(err)
	}
	d := on(t, disks[0])
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		if _, err := d.Slot("node1"); err == nil {
			break
		}
		select {
		case err := <-ended:
			t.Fatalf("the watch ends: %v", err)
		case <-tick.C:
		}
	}
	if _, err := tellOn(disks[0], "node1", sbd.Mail{Message: sbd.Off, From: "node2"}, patience); err != nil {
		t.Fatal(err)
	}
	<-ended
	if pressed, err := os.ReadFile(button); string(pressed) != "o" {
		t.Errorf("pressed %q, %v", pressed, err)
	}
}
