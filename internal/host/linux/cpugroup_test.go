package linux

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"mainstay/internal/host/hostfs"
)

func TestLeaveGroupWithoutBudget(t *testing.T) {
	for _, c := range []struct {
		groups, budget string
		moves          bool
	}{
		{"3:cpuset:/\n2:cpu,cpuacct:/unit\n", "0\n", true},
		{"2:cpu,cpuacct:/unit\n", "950000\n", false},
		{"3:cpuset:/unit\n2:cpu:/\n", "0\n", false},
		{"0::/unit\n", "0\n", false},
	} {
		dir := t.TempDir()
		err := errors.Join(os.Mkdir(dir+"/unit", 0o755), os.WriteFile(dir+"/self", []byte(c.groups), 0o644),
			os.WriteFile(dir+"/unit/cpu.rt_runtime_us", []byte(c.budget), 0o644),
			leaveGroupWithoutBudget(dir+"/self", dir))
		if err != nil || hostfs.Exists(dir+"/cgroup.procs") != c.moves {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestFinalSignalOfSystemd239(t *testing.T) {
	for send, want := range map[bool]unix.Signal{true: unix.SIGKILL, false: 0} {
		if got := findSurvivors("/absent.service", map[string]any{"SendSIGKILL": send}).finalSignal; got != want {
			t.Errorf("SendSIGKILL=%v: got %v, want %v", send, got, want)
		}
	}
}
