package cli

import (
	"os"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/pure/fenceloop"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/backup"
	"mainstay/replica"
)

func TestRestoreAsksWhichReplicaIsCurrent(t *testing.T) {
	const stored = "/var/lib/mainstay/cib.xml"
	c, env, _ := serve(t)
	env.Stdin = strings.NewReader("node 1: node1\nnode 2: node2\nproperty stonith-enabled=false\n" +
		"primitive web ocf:test:none\nprimitive pg ocf:test:pgsqlms\nclone db pg meta promotable=true")
	expectLine(t, env, "configure load --missing-agents -", face.OK)
	old, fresh := t.TempDir(), t.TempDir()
	expectLine(t, env, "init --no-start --addr 127.0.0.1 --name node1 --etc "+old+"/etc/mainstay --state "+
		old+"/var/lib/mainstay", face.OK)
	if err := os.WriteFile(old+stored, replica.EncodeFile(c.CIB()), 0o600); err != nil {
		t.Fatal(err)
	}
	expectLine(t, env, "backup --root "+old+" "+old+"/backup", face.OK)
	restore := "restore " + old + "/backup --root " + fresh
	for _, flags := range []string{"--newest node1", "--newest web=node1", "--newest db=node1 --newest pg=node2",
		"--hold --unchanged"} {
		expectLine(t, env, restore+" "+flags, face.Usage)
	}
	expectLine(t, env, restore+" --newest db=node9", face.NoSuch)
	env.Interactive = true
	expectLine(t, env, restore, face.Unsafe, "no answer")
	env.Stdin = strings.NewReader("yes\nnode2\n")
	expectLine(t, env, restore, face.OK, "none of these", "promoted only on node2")
	expectLine(t, env, restore, face.OK, "already matches", "promoted only on node2")
	expectLine(t, env, restore+" --newest pg=node2", face.OK, "already matches")
	expectLine(t, env, restore+" --unchanged --force", face.OK, "records from the backup")

	env.Interactive = false
	if err := os.WriteFile(fresh+stored, []byte("the node has run"), 0o600); err != nil {
		t.Fatal(err)
	}
	expectLine(t, env, restore+" --force", face.OK, "db stays stopped")
	text, err := os.ReadFile(fresh + stored)
	if err != nil {
		t.Fatal(err)
	}
	root, err := replica.DecodeFile(text)
	if err != nil {
		t.Fatal(err)
	}
	setCIB(c, c.CIB().Put(root.Child("configuration")))
	expectLine(t, env, "explain db", face.OK, "resource release db --newest NODE", "from the data of that node")
	expectLine(t, env, "resource release db", face.Usage)
	expectLine(t, env, "resource release pg --newest node2", face.OK, "resource clear db")
	expectLine(t, env, "resource release db --newest node1", face.NoSuch, "not held")
}

func TestConfirmStopped(t *testing.T) {
	const confirm = "resource confirm-stopped db --node node2"
	c, env, _ := serve(t)
	env.Stdin = strings.NewReader("node 2: node2")
	expectLine(t, env, "configure load -", face.OK)
	r := fenceloop.Record{Key: fenceloop.Key{Node: "node2", Resource: "db"}, State: fenceloop.Banned, Count: 3}
	store := func() {
		root, err := cib.Apply(c.CIB(), r.Edits(c.CIB()))
		if err != nil {
			t.Fatal(err)
		}
		setCIB(c, root)
	}
	store()
	expectLine(t, env, confirm+" --yes", face.NoSuch) // no probe has failed
	r.Code = 1
	store()
	env.Stdin = strings.NewReader("no\n")
	expectLine(t, env, confirm, face.Unsafe)
	env.Stdin = strings.NewReader("yes\n")
	expectLine(t, env, confirm, face.OK, "resource refresh db --node node2")
	if got := fenceloop.Find(fenceloop.List(c.CIB()), r.Key); got != r.Confirm() {
		t.Errorf("stored %v", got)
	}
}

func TestRestoreGuardsOutlastOtherCommands(t *testing.T) {
	c, env, _ := serve(t)
	env.Stdin = strings.NewReader(`node 1: node1
node 2: node2
property stonith-enabled=false
primitive pg ocf:test:pgsqlms
clone old pg meta promotable=true
location cli-ban-pg-on-node2 pg -inf: node2
location cli-ban-old-on-node2 old -inf: node2
location cli-prefer-old old inf: node1`)
	expectLine(t, env, "configure load --missing-agents -", face.OK)
	held, err := backup.Decisions{}.Apply(c.CIB())
	if err != nil {
		t.Fatal(err)
	}
	setCIB(c, held)
	wantConstraints := func(want string) {
		t.Helper()
		var ids []string
		for _, e := range c.CIB().Path("configuration", "constraints").Kids() {
			ids = append(ids, e.ID())
		}
		if got := strings.Join(ids, " "); got != want {
			t.Fatalf("constraints %q, want %q", got, want)
		}
	}
	expectLine(t, env, "pcs resource unclone old", face.Error, "resource release old")
	expectLine(t, env, "crm -F configure rename old db", face.Error, "resource release old")
	renamed, err := cib.ParseString(strings.ReplaceAll(held.String(), `"old"`, `"db"`)) // as in a file
	if err != nil || ownership.CheckRestoreGuards(held, renamed) != nil {
		t.Fatalf("the hold does not follow its clone: %v", err)
	}
	setCIB(c, renamed)
	expectLine(t, env, "resource ban db node1 --lifetime 1h", face.OK)
	expectLine(t, env, "resource release db --newest node2", face.OK, "removed cli-ban-pg-on-node2", "removed cli-prefer-")
	wantConstraints("cli-ban-db-on-node1 mainstay-unsynced-db-on-node1")
	expectLine(t, env, "pcs resource unclone db", face.Error, "resource clear db")
	expectLine(t, env, "resource ban db node1 --promoted --lifetime 1m", face.OK)
	expectLine(t, env, "resource move db node1 --promoted", face.Error, "did not move")
	expectLine(t, env, "crm resource clear db", face.OK)
	expectLine(t, env, "resource clear db node2", face.OK)
	wantConstraints("mainstay-unsynced-db-on-node1")
	expectLine(t, env, "resource clear pg", face.Unsafe, "bring node2 back")
	expectLine(t, env, "resource clear pg --force", face.OK)
	wantConstraints("")
}
