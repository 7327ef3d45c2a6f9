package cli

import (
	"crypto/fips140"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/internal/face"
)

// In FIPS 140-only mode, the golden tests pass, and a daemon that needs another algorithm exits
// with the code after which its unit stays down. The mode is fixed when a process starts.
func TestFIPSOnly(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	if !fips140.Enforced() {
		again := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^(TestFIPSOnly|TestStories)$")
		again.Env = append(os.Environ(), "GODEBUG=fips140=only")
		if out, err := again.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	dir := t.TempDir()
	run := func(line string) (face.Code, string) {
		var errs strings.Builder
		env := &face.Env{Stdout: io.Discard, Stderr: &errs, Now: time.Now, Socket: filepath.Join(dir, "api.sock"), Getenv: func(string) string { return "" }}
		return Run(t.Context(), env, strings.Fields("mainstay "+strings.ReplaceAll(line, "DIR", dir))), errs.String()
	}
	booth := "authfile = " + dir + "/authkey\nsite = 127.0.0.2\nsite = 127.0.0.3\narbitrator = 127.0.0.1\nticket = t\n"
	if err := os.WriteFile(filepath.Join(dir, "booth.conf"), []byte(booth), 0o600); err != nil {
		t.Fatal(err)
	}
	const initialize = "init --name n1 --addr 127.0.0.1 --etc DIR --state DIR --force "
	if code, stderr := run(initialize + "--no-start"); code != face.OK {
		t.Fatal(stderr)
	}
	for _, line := range []string{initialize + "--foreground", "arbitrator --config DIR/booth.conf --dir DIR"} {
		if code, stderr := run(line); code != face.Unavailable || strings.Count(stderr, "fips140=only forbids") != 1 {
			t.Errorf("%s: exit code %d: %s", line, code, stderr)
		}
	}
	for _, unit := range []string{"mainstay.service", "mainstay-arbitrator.service"} {
		if !strings.Contains(readTestFile(t, "../../packaging", unit), "\nRestartPreventExitStatus=69\n") {
			t.Errorf("%s would restart the daemon without end", unit)
		}
	}
}
