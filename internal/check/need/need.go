// Package need lets a test declare what it requires of the machine. A test whose requirement
// is not met is skipped with the reason, so that "go test ./..." passes for any user. With
// MAINSTAY_TEST_STRICT=1, as in CI, it fails instead: there a skip would hide lost coverage.
package need

import (
	"os"
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"
)

// Strict is the environment variable that turns an unmet requirement into a failure.
const Strict = "MAINSTAY_TEST_STRICT"

// Missing ends a test because the machine lacks something. The message completes "needs …".
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv(Strict) == "1" {
		t.Fatalf("needs "+format, args...)
	}
	t.Skipf("needs "+format, args...)
}

// Root requires root with CAP_SYS_ADMIN, which a container usually withholds.
func Root(t testing.TB) {
	t.Helper()
	var caps [2]unix.CapUserData
	if err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &caps[0]); err != nil {
		t.Fatalf("read the capabilities of this process: %v", err)
	}
	if os.Geteuid() != 0 || caps[0].Effective&(1<<unix.CAP_SYS_ADMIN) == 0 {
		Missing(t, "root with CAP_SYS_ADMIN, to create namespaces and mounts")
	}
}

// Programs requires programs, each given by its path or by a name in PATH.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			Missing(t, "the program %s", name)
		}
	}
}

// Files requires files or directories that a Debian package installs.
func Files(t testing.TB, debianPackage string, paths ...string) {
	t.Helper()
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			Missing(t, "%s, from the package %s", path, debianPackage)
		}
	}
}
