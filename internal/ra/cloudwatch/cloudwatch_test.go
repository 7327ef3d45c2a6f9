package cloudwatch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mainstay/blueprint"
	"mainstay/internal/pure/hang"
)

func TestStoppedProcessIsKilledOnlyWithPermission(t *testing.T) {
	child, file := exec.CommandContext(t.Context(), "sleep", "600"), filepath.Join(t.TempDir(), "pid")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	pid := child.Process.Pid
	err := os.WriteFile(file, fmt.Appendln(nil, pid), 0o600)
	if err := errors.Join(err, syscall.Kill(pid, syscall.SIGSTOP)); err != nil {
		t.Fatal(err)
	}
	if _, err := syscall.Wait4(pid, nil, syscall.WUNTRACED, nil); err != nil {
		t.Fatal(err)
	}
	program, refusal := filepath.Base(readLink(process{pid: pid}.dir()+"/exe")), errors.New("unmanaged")
	w := New(Config{Log: slog.New(slog.DiscardHandler),
		Checks: []blueprint.HealthCheck{{Name: "stale", PIDFile: file, Programs: []string{"mariadbd"}},
			{Name: "worker", PIDFile: file, Programs: []string{program}}},
		PrepareRestart: func(context.Context, blueprint.HealthCheck, string) error { return refusal }})
	expect := func(samples int, want string) {
		t.Helper()
		for range samples {
			w.Sample(t.Context(), 0)
		}
		if got := w.Sample(t.Context(), 0).String(); got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	expect(20, "worker hangs: a signal has stopped it (not restarted: unmanaged)")
	refusal = nil
	expect(retryEvery, "worker hangs: a signal has stopped it (killed for a restart)")
	if err := child.Wait(); !strings.Contains(fmt.Sprint(err), "killed") {
		t.Errorf("the process ended with %v", err)
	}
	expect(noticeFor, "")
}

func TestNewProcessInheritsNoReply(t *testing.T) {
	for pid, want := range map[int]hang.Reply{7: hang.Answered, 8: hang.Untested} {
		s := &service{asked: 7, reply: hang.Answered}
		if got := New(Config{}).pollReply(t.Context(), s, []int{pid}); got != want {
			t.Errorf("process %d: got %v, want %v", pid, got, want)
		}
	}
}

func FuzzProcessName(f *testing.F) {
	f.Add("a) R 1 (b")
	f.Fuzz(func(t *testing.T, name string) {
		parseStat(name)
		state, started := parseStat("1 (" + name + ") T" + strings.Repeat(" 0", 18) + " 9")
		if state != "T" || started != 9 {
			t.Errorf("got %q and %d", state, started)
		}
	})
}
