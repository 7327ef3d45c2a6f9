package face

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// A script may run a query under its own lock on the file: flock cib.xml cibadmin -Q.
func TestReadUnderTheCallersLock(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "cib.xml"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteString("<cib/>"); err != nil {
		t.Fatal(err)
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	if root, err := ReadCIB(file.Name()); err != nil || root.Name() != "cib" {
		t.Errorf("read %v: %v", root, err)
	}
}
