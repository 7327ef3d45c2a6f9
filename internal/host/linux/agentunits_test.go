package linux

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestGroupProcesses(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"cgroup.procs": "0\n12\n5120\n", "worker/cgroup.procs": "7\n", "worker/cgroup.threads": "8\n"} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got := groupProcesses(dir); !slices.Equal(got, []int{12, 5120, 7}) {
		t.Errorf("processes %v", got)
	}
	if got := groupProcesses(dir + "/ended"); len(got) != 0 {
		t.Errorf("a group that ended has %v", got)
	}
}
