package qemu

import (
	"os/exec"
	"path/filepath"
	"testing"

	"mainstay/internal/check/need"
	"mainstay/internal/host/hostfs"
)

func TestInterruptedMergeIsCompletedOnce(t *testing.T) {
	need.Programs(t, "qemu-img", "qemu-io")
	for _, format := range []string{"raw", "qcow2"} {
		t.Run(format, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			access := func(format, file string, commands ...string) {
				t.Helper()
				for _, c := range commands {
					if out, err := exec.Command("qemu-io", "-f", format, "-c", c, file).CombinedOutput(); err != nil {
						t.Fatalf("%s: %v: %s", c, err, out)
					}
				}
			}
			c := Config{Disk: filepath.Join(t.TempDir(), "a,b"), Format: format}
			check(c.makeCopy(t.Context(), 1<<20))
			access(format, c.Disk, "write -P 1 0 256k")
			access("qcow2", c.Disk+".hidden", "write -P 2 64k 128k", "write -z 192k 64k")
			access("qcow2", c.Disk+".active", "write -P 3 128k 64k")

			check(c.merge().resume(t.Context()))
			access(format, c.Disk, "read -P 1 0 256k") // no takeover has begun

			for range 2 { // the first attempt may not have removed the marker
				check(c.merge().mark())
				check(c.merge().resume(t.Context()))
				access(format, c.Disk, "read -P 1 0 64k", "read -P 2 64k 64k", "read -P 3 128k 64k", "read -P 0 192k 64k")
			}

			access(format, c.Disk, "write -P 4 0 256k")
			check(c.merge().resume(t.Context()))
			access(format, c.Disk, "read -P 4 0 256k")

			check(c.merge().mark())
			check(c.makeCopy(t.Context(), 1<<20))
			if hostfs.Exists(c.merge().marker()) {
				t.Error("a new copy inherits the marker")
			}
		})
	}
}
