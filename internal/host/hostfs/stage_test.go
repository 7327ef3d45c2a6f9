package hostfs

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestStageUsesTheDestinationDirectory(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", t.TempDir()) // on the same file system, so a rename from there would work
	f, err := Stage(filepath.Join(dir, "sbd.service"), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Cleanup()
	if filepath.Dir(f.Name()) != dir || !IsStaged(filepath.Base(f.Name())) {
		t.Errorf("staged as %s", f.Name())
	}
	for _, name := range []string{"sbd.service", ".pgpass", ".key1", "20270102080000"} {
		if IsStaged(name) {
			t.Errorf("%s counts as staged", name)
		}
	}
}

func TestWriteModes(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o027))
	path := filepath.Join(t.TempDir(), "file")
	for _, step := range []struct {
		name       string
		write      func(string, []byte, fs.FileMode) error
		mode, want fs.FileMode
	}{
		{"a new file obeys the umask", WriteFile, 0o644, 0o640},
		{"WriteFileMode sets the mode", WriteFileMode, 0o664, 0o664},
		{"WriteFile keeps it", WriteFile, 0o600, 0o664},
		{"Save keeps it", Save, 0o600, 0o664},
	} {
		if err := step.write(path, nil, step.mode); err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(path); err != nil || info.Mode() != step.want {
			t.Errorf("%s: got %v, %v, want %v", step.name, info, err, step.want)
		}
	}
}
