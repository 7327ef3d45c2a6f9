package cli

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/face"
	"mainstay/internal/node/process"
	"mainstay/ops"
	"mainstay/replica"
)

func setCIB(c *fake.Cluster, root *cib.Elem) { c.Change(func(s *ops.State) { s.CIB = root }) }

// expectLine runs a mainstay command, and checks its exit code and parts of its output.
func expectLine(t *testing.T, env *face.Env, line string, code face.Code, parts ...string) {
	t.Helper()
	var out bytes.Buffer
	env.Stdout, env.Stderr = &out, &out
	got := Run(t.Context(), env, strings.Fields("mainstay "+line))
	for _, part := range append(parts, "") {
		if got != code || !strings.Contains(out.String(), part) {
			t.Fatalf("%s: exit code %d, want %d and %q:\n%s", line, got, code, part, &out)
		}
	}
}

func TestBackupAndRestoreCommands(t *testing.T) {
	_, env, _ := serve(t)
	old, fresh, file := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup")
	write := func(path string, data []byte) {
		t.Helper()
		if err := errors.Join(os.WriteFile(path, data, 0o644), os.Chmod(path, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	expectPrivate := func(path string) {
		t.Helper()
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
			t.Fatalf("%s is not private: %v, %v", path, info, err)
		}
	}
	expectLine(t, env, "init --no-start --addr 127.0.0.1 --name node1 --cluster shop --etc "+old+"/etc/mainstay --state "+old+"/var/lib/mainstay", face.OK)
	expectLine(t, env, "backup --root "+old+" "+file, face.NoInput, "no CIB found")
	write(old+"/var/lib/mainstay/cib.xml", replica.EncodeFile(cib.Empty()))
	write(old+"/extra", []byte("extra"))
	write(file, []byte("an older file"))
	expectLine(t, env, "backup --root "+old+" "+file, face.Exists)
	expectLine(t, env, "restore --root "+fresh+" "+file, face.BadData, "not a Mainstay backup")
	expectLine(t, env, "backup --force --include /extra --root "+old+" "+file, face.OK, `cluster "shop"`, "stopped node")
	expectPrivate(file)
	expectLine(t, env, "restore --verify "+file, face.OK, "/etc/mainstay/authkey", "intact")
	expectLine(t, env, "restore --verify -o json "+file, face.OK,
		`"cluster": "shop"`, `"path": "/etc/mainstay/authkey"`)
	expectLine(t, env, "restore -o json --external --root "+fresh+" "+file, face.Usage, "needs --verify")
	if entries, err := os.ReadDir(fresh); err != nil || len(entries) > 0 {
		t.Fatalf("a rejected archive left %v (%v)", entries, err)
	}
	restore := "restore --root " + fresh + " " + file
	expectLine(t, env, restore, face.Unsafe, "/extra", "--external")
	expectLine(t, env, restore+" --external", face.OK, "restored 4 files")
	expectLine(t, env, restore, face.OK, "already matches")
	write(fresh+"/var/lib/mainstay/cib.xml", []byte("newer"))
	expectLine(t, env, restore, face.Exists, "cib.xml", "--force")
	release, err := process.LockNode(fresh+"/var/lib/mainstay", fresh+"/none.sock")
	if err != nil {
		t.Fatal(err)
	}
	expectLine(t, env, restore+" --force", face.Unsafe, "node daemon")
	release()
	expectLine(t, env, restore+" --force", face.OK, "replaced-")

	write(file, nil)
	redirected, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer redirected.Close()
	env.Stdout, env.Stdin = redirected, io.NewSectionReader(redirected, 0, 1<<20)
	if code := Run(t.Context(), env, []string{"mainstay", "backup", "--root", old, "-"}); code != face.OK {
		t.Fatalf("backup to standard output: exit code %d", code)
	}
	expectPrivate(file)
	expectLine(t, env, "restore --verify -", face.OK, "intact")
}

// readerFunc lets a test act while a command waits for confirmation.
type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func TestVersionsAndRollback(t *testing.T) {
	c, env, _ := serve(t)
	for _, id := range []string{"first", "second"} {
		env.Stdin = strings.NewReader("property stonith-enabled=false\nprimitive " + id + " ocf:test:none")
		expectLine(t, env, "configure load --missing-agents -", face.OK)
		c.StoreVersion(ops.StoredVersion{Config: c.CIB(),
			ConfigVersion: ops.ConfigVersion{Version: cib.VersionOf(c.CIB()).Number(), User: "ann", Node: "node2", Client: "crm", Quorate: true}})
	}
	c.Log(ops.Deed{User: "ann", Version: "0.2.0", Did: "crm configure primitive second"})
	before := c.CIB()
	expectLine(t, env, "configure versions --diff", face.OK, "ann on node2: crm\n", "ann on node2: crm configure primitive second\n", "primitive second ocf:test:none")
	expectLine(t, env, "configure versions -o json --limit 1", face.OK, `[{"version":"2"`)
	expectLine(t, env, "configure versions show 0.1.0 first", face.OK, "primitive first")
	expectLine(t, env, "configure versions diff 1", face.OK, "+", "second")
	expectLine(t, env, "pcs config checkpoint", face.OK, "checkpoint 1: date ", "\ncheckpoint 2: date ")
	expectLine(t, env, "pcs config checkpoint view 1", face.OK, "Resource: first")
	expectLine(t, env, "pcs config checkpoint diff 1 live", face.OK, "Differences between checkpoint 1 (-) and live configuration (+):", "\n    Resource: first", "\n+   Resource: second")
	expectLine(t, env, "pcs config checkpoint restore 9", face.Error, "unable to read the checkpoint")
	expectLine(t, env, "pcs config restore file", face.Error, "--local")
	expectLine(t, env, "configure rollback 9", face.NoSuch)
	expectLine(t, env, "configure rollback x", face.Usage)
	expectLine(t, env, "configure rollback 2", face.OK, "nothing to roll back")
	expectLine(t, env, "configure rollback 1 --dry-run", face.OK, "primitive second")
	env.Stdin = strings.NewReader("no\n")
	expectLine(t, env, "configure rollback 1", face.Unsafe, "primitive second")
	if c.CIB() != before {
		t.Fatal("the CIB changed without confirmation")
	}
	other := *env
	env.Stdin = readerFunc(func(p []byte) (int, error) {
		other.Stdin = strings.NewReader("primitive concurrent ocf:test:none")
		expectLine(t, &other, "configure load --missing-agents -", face.OK)
		return copy(p, "yes\n"), nil
	})
	expectLine(t, env, "configure rollback 1", face.OK)
	if text := c.CIB().String(); strings.Contains(text, "second") || !strings.Contains(text, "concurrent") || !strings.Contains(text, `epoch="4"`) {
		t.Fatalf("the rollback must be a new version that keeps the concurrent change:\n%s", text)
	}
	expectLine(t, env, "pcs config checkpoint restore 2", face.OK)
	if !c.CIB().Child("configuration").Equal(before.Child("configuration")) {
		t.Errorf("pcs did not restore version 2:\n%s", c.CIB())
	}
}
