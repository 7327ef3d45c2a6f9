package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/face"
)

// fakeSSH runs a command locally as if by root, in the directory of the named node.
const fakeSSH = `#!/bin/sh
cd "$(dirname "$0")/$1" || exit 255
PATH=$(dirname "$0"):$PATH exec sh -c "$2"
`

func TestPcsChangesAllFilesOfAStoppedCluster(t *testing.T) {
	original, dir := readTestFile(t, "testdata/pcs", "corosync.conf"), t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	write("remote-shell", fakeSSH)
	write("id", "#!/bin/sh\necho 0\n")
	write("n1/cluster.conf", original)
	t.Chdir(filepath.Join(dir, "n1"))
	var out strings.Builder
	env := argumentsEnv(t, &out)
	vars := map[string]string{"MAINSTAY_ETC": ".", "MAINSTAY_NAME": "n1", "MAINSTAY_SSH": filepath.Join(dir, "remote-shell")}
	env.Getenv = func(name string) string { return vars[name] }
	expect := func(code face.Code, message string, changed bool, nodes ...string) {
		t.Helper()
		out.Reset()
		if got := Run(t.Context(), env, strings.Fields("mainstay pcs quorum update wait_for_all=0")); got != code || !strings.Contains(out.String(), message) {
			t.Errorf("exit code %d, want %d and %q:\n%s", got, code, message, &out)
		}
		for _, node := range nodes {
			if text := readTestFile(t, dir, node+"/cluster.conf"); strings.Contains(text, "wait_for_all: 0") != changed {
				t.Errorf("after %q, %s has:\n%s", message, node, text)
			}
		}
	}
	expect(face.Error, "nothing was changed", false, "n1")
	write("n2/cluster.conf", original+"# edited\n")
	expect(face.Error, "differs from the local file", false, "n1", "n2")
	write("n2/cluster.conf", original)
	expect(face.OK, "n2: Succeeded", true, "n1", "n2")
}
