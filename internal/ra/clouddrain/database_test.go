package clouddrain

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/internal/check/need"
	"mainstay/internal/host/hostfs"
	"mainstay/procedure"
)

// openSession runs statements through the load balancer, and returns a way to run more.
func openSession(t *testing.T) func(sql string) string {
	cmd := exec.Command("mariadb", "--no-defaults", "--host=127.0.0.1", "--user=app", "--batch", "--skip-column-names", "--unbuffered", "--skip-reconnect")
	in, _ := cmd.StdinPipe() // neither fails before Start
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { in.Close(); _ = cmd.Wait() })
	return func(sql string) string {
		_, _ = io.WriteString(in, sql+";\n") // a session that has ended returns no line
		line, _ := bufio.NewReader(out).ReadString('\n')
		return strings.TrimSpace(line)
	}
}

// One server stands for both members, which differ in their addresses.
func TestMoveSessions(t *testing.T) {
	need.Programs(t, "mariadbd", "mariadb", "my_print_defaults")
	enterNamespace(t)
	dir := t.TempDir()
	client := []string{"mariadb", "--no-defaults", "--socket=" + filepath.Join(dir, "s")}
	start(t, "mariadbd", "--no-defaults", "--user=root", "--skip-grant-tables", "--skip-name-resolve", "--innodb-log-file-size=4M", "--datadir="+dir, "--port=3307", client[2])
	await(t, "MariaDB", func() bool {
		return exec.Command(client[0], append(client[1:], "-e", "CREATE DATABASE d; CREATE TABLE d.t (n INT)")...).Run() == nil
	})
	w := &Worker{databaseAddress: "127.0.0.1:3306", databaseClient: client, donorFile: filepath.Join(t.TempDir(), "donor.cnf"), balancer: startBalancer(t, fmt.Sprintf(
		"listen %s\n bind 127.0.0.1:3306\n balance first\n stick-table type integer size 1\n stick on int(1)\n server n1 127.0.0.11:3307\n server n2 127.0.0.12:3307\n server n3 127.0.0.13:3307\n", databaseProxy))}
	work := procedure.Work{Name: database, Nodes: []string{"n1"}, Since: time.Now().Add(-time.Minute), Args: map[string]string{"writer": "n3", "donor": "n2", "members": "n1 n2 n3"}}
	idle, writing := openSession(t), openSession(t)
	if idle("SELECT 1")+writing("BEGIN; INSERT INTO d.t VALUES (1); SELECT 1") != "11" {
		t.Fatal("the sessions do not work")
	}
	var got string
	move := func(want string) {
		t.Helper()
		defer func() { t.Log(got) }()
		await(t, want, func() bool {
			got = describe(w.Perform(t.Context(), procedure.Task{Kind: procedure.Prepare, Work: &work}))
			return strings.HasPrefix(got, want)
		})
	}
	move("waiting: 1 sessions")
	if idle("SELECT 1") != "" || writing("COMMIT; SELECT COUNT(*) FROM d.t") != "1" {
		t.Error("the idle session survived, or the transaction did not")
	}
	// This client is never idle for as long as MariaDB caches its list of transactions.
	busy, tick := openSession(t), time.NewTicker(80*time.Millisecond)
	defer tick.Stop()
	busy("SELECT 1")
	go func() {
		for busy("INSERT INTO d.t VALUES (2); SELECT 1") != "" {
			<-tick.C
		}
	}()
	w.wait = time.Second
	move("done")
	if out, err := exec.Command("my_print_defaults", "--defaults-file="+w.donorFile, "mysqld").Output(); string(out) != "--wsrep_sst_donor=n2,\n" {
		t.Errorf("the options for the next start: %q, %v", out, err)
	}
	for range 2 {
		if r := w.Perform(t.Context(), procedure.Task{Kind: procedure.Restore, Work: &work}); describe(r) != "done" || hostfs.Exists(w.donorFile) {
			t.Errorf("the donor remains: %s", describe(r))
		}
	}
	if table, err := command(t.Context(), w.balancer.admin, "show table "+databaseProxy+"; get weight "+databaseProxy+"/n1"); !strings.Contains(table, "server_key=n3") || !strings.HasSuffix(table, "1 (initial 1)") {
		t.Errorf("%s, %v", table, err)
	}
}
