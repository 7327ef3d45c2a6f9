package toollink

import (
	"os"
	"path/filepath"
	"testing"

	"mainstay/internal/api/failure"
)

func TestInstall(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(dir, "mainstay")
	if err := os.WriteFile(filepath.Join(dir, "crm_mon"), []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	names := []string{"cibadmin", "crm_mon", "crm_node"}
	err := Install(dir, program, false, names)
	if failure.KindOf(err) != failure.Exists {
		t.Errorf("a file that is not ours: got %v", err)
	}
	for _, name := range []string{"cibadmin", "crm_node"} {
		if to, err := os.Readlink(filepath.Join(dir, name)); err != nil || to != program {
			t.Errorf("%s links to %q, %v", name, to, err)
		}
	}
	for range 2 {
		if err := Install(dir, program, true, names); err != nil {
			t.Errorf("by force: %v", err)
		}
	}
	if to, err := os.Readlink(filepath.Join(dir, "crm_mon")); err != nil || to != program {
		t.Errorf("crm_mon links to %q, %v", to, err)
	}
}
