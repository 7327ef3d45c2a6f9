//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// TestPair makes a pair of database machines with the command that once set up Heartbeat:
// clients write by the common address, and lose no acknowledged row when its machine dies
// and comes back.
func TestPair(t *testing.T) {
	t.Parallel()
	r := openIn(t, *dir+"-pair", playground.Options{Plain: true, Systemd: true})
	g := &rig{Room: r, ctx: t.Context()}
	const database = "--master_ip=10.107.2.11 --master_name=node1 --slave_ip=10.107.2.12 --slave_name=node2 --eth=eth0 --common_ip=10.107.2.101 --bm_db=nova_bm --auth_pass=of-this-test"
	if err := r.Bring(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, n := range g.Nodes() {
		g.sh(t, n, "systemctl disable --now mainstay; rm -rf /etc/mainstay/* /var/lib/mainstay/*")
	}
	g.sh(t, "node1", "systemctl start mariadb; mariadb -e 'create database nova_bm; create table nova_bm.t (n int primary key); insert into nova_bm.t values (0)'")
	if out, err := g.Exec(t.Context(), "node2", "/bin/sh", "-c", "mainstay bm_ft slave "+database); err == nil || !strings.Contains(err.Error()+string(out), "scp node1:/tmp/snapshot.db") {
		t.Errorf("without a snapshot: %v\n%s", err, out)
	}
	if out := g.sh(t, "node1", "mainstay bm_ft master --init_dead=1 "+database); !strings.Contains(out, "Run bm_ft with the same options on node2") {
		t.Errorf("the first machine says:\n%s", out)
	}
	if _, err := g.ExecInput(t.Context(), "node2", []byte(g.sh(t, "node1", "cat /tmp/snapshot.db")), "/bin/sh", "-c", "cat >/tmp/snapshot.db"); err != nil {
		t.Fatal(err)
	}
	g.sh(t, "node2", "mainstay bm_ft slave "+database)

	rows := 0
	write := func() {
		t.Helper()
		rows++
		g.eventually(t, 90*time.Second, "a row to be taken", func() bool {
			_, err := g.Exec(t.Context(), "node3", "/bin/sh", "-c",
				fmt.Sprintf(`MYSQL_PWD=app mariadb -h 10.107.2.101 -u app --connect-timeout=1 -e "replace into nova_bm.t values (%d)"`, rows))
			return err == nil
		})
	}
	where := func() string {
		for _, n := range g.Nodes()[:2] {
			if strings.Contains(g.sh(t, n, "ip -4 addr 2>/dev/null || true"), "10.107.2.101/") {
				return n
			}
		}
		return ""
	}
	account := func(node string) { // the pair replicates its database alone
		t.Helper()
		g.says(t, time.Minute, node, "made", `mariadb -e "create user if not exists app@'%%' identified by 'app'; grant all on nova_bm.* to app@'%%'" && echo made`)
	}
	g.eventually(t, time.Minute, "the master to have the address", func() bool { return where() == "node1" })
	account("node1")
	write()
	both := func(n string) {
		t.Helper()
		g.says(t, time.Minute, n, fmt.Sprint(rows+1), `mariadb -N -e "select count(*) from nova_bm.t"`)
	}
	both("node2")
	// Whoever runs the commands again gets no old data, and no outage.
	server := g.unit(t, "node1", "mariadb", "MainPID")
	g.sh(t, "node2", "mainstay bm_ft slave "+database)
	g.sh(t, "node1", "mainstay bm_ft master "+database)
	both("node2")
	if now := g.unit(t, "node1", "mariadb", "MainPID"); now != server {
		t.Errorf("the database was restarted: %s, then %s", server, now)
	}
	g.cutPower(t, "node1")
	g.eventually(t, time.Minute, "the slave to take over", func() bool {
		return strings.Contains(g.sh(t, "node2", "ip -4 addr"), "10.107.2.101/")
	})
	account("node2")
	write()
	g.restorePower(t, "node1")
	both("node1")
	g.eventually(t, time.Minute, "the address to go back", func() bool { return where() == "node1" })
	write()
	both("node2")
	both("node1")
}
