package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
)

// disk takes so many bytes.
type disk int

func (d *disk) Write(text []byte) (int, error) {
	n := min(len(text), int(*d))
	*d -= disk(n)
	if n < len(text) {
		return n, &os.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.ENOSPC}
	}
	return n, nil
}

// Every face notices that its output was cut off by a full disk.
func TestFullDisk(t *testing.T) {
	doc := filepath.Join(t.TempDir(), "cib.xml")
	if err := os.WriteFile(doc, []byte(shared), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"mainstay configure show", "mainstay configure show -o xml", "mainstay pcs cluster cib", "mainstay pcs config",
		"mainstay crm configure show", "mainstay status", "mainstay --help", "cibadmin -Q", "crm_mon -1", "crm_mon -1 --output-as=xml", "crm_resource -L",
		"crm_attribute -G -n stonith-enabled", "crm_simulate -S -x " + doc, "crm_verify --help", "corosync-cfgtool -h"} {
		for _, room := range []disk{0, 9, 1 << 30} {
			left := room
			var errs bytes.Buffer
			env := &face.Env{Stdin: strings.NewReader(""), Stdout: &left, Stderr: &errs, Now: facetest.Now,
				Getenv: func(name string) string { return map[string]string{"CIB_file": doc}[name] }}
			code := Run(t.Context(), env, strings.Fields(line))
			full := code == face.IOError && strings.Count(errs.String(), "cannot write output: no space left on device") == 1
			if full != (room < 10) {
				t.Errorf("%s with room for %d bytes: exit code %d\n%s", line, room, code, errs.String())
			}
		}
	}
}
