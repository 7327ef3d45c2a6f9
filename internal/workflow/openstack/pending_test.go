package openstack

import (
	"os"
	"path/filepath"
	"testing"

	"mainstay/blueprint"
	"mainstay/internal/workflow"
)

// A file that an interrupted run has written no longer differs, but is not in effect yet.
func TestActivationIsRepeated(t *testing.T) {
	dir := t.TempDir()
	allowed, done := filepath.Join(dir, "allowed"), filepath.Join(dir, "done")
	bundle := blueprint.Bundle{Edits: []blueprint.BundleFile{{Path: filepath.Join(dir, "file"), Owner: "root:root", Mode: 0o644, Text: "text",
		Finally: []string{"cp", allowed, done}}}}
	dep := New(workflow.Env{Getenv: func(string) string { return dir }, Progress: func(workflow.Event) {}}, nil)
	write := func() error {
		s := &site{}
		if err := s.compare(bundle.Files()); err != nil {
			t.Fatal(err)
		}
		return dep.writeFiles(t.Context(), s)
	}
	if write() == nil {
		t.Fatal("the command did not fail")
	}
	if err := os.WriteFile(allowed, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, wanted := range []bool{true, false} {
		if err := write(); err != nil {
			t.Fatal(err)
		}
		if ran := os.Remove(done) == nil; ran != wanted {
			t.Errorf("the command ran: %t, want %t", ran, wanted)
		}
	}
}
