//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// Members that decide about tickets: the cluster under test, and two outside.
const (
	ourSite   = "10.107.2.46"
	peerSite  = "10.107.2.201"
	thirdSite = "10.107.2.202"
)

// geo is the configuration that all members have; a lease is short, so that the test is.
const geo = "site = " + ourSite + "\nsite = " + peerSite + "\narbitrator = " + thirdSite + "\n" +
	"ticket = db\nexpire = 36\ntimeout = 2\nretries = 3\nacquire-after = 3\n"

// TestTickets has a cluster share a ticket with a site that runs booth: the cluster keeps
// it when the node dies that spoke for it, and the other site gets it when the whole
// cluster does.
func TestTickets(t *testing.T) {
	r := open(t, playground.Options{Plain: true, Engine: "ring", Nodes: 3, Text: []byte("property stonith-enabled=false\n" +
		"primitive speaker ocf:heartbeat:IPaddr2 params ip=" + ourSite + " cidr_netmask=24 nic=br-mgmt op monitor interval=2\nlocation near speaker 100: node1\nlocation next speaker 50: node2\n")})
	g := &rig{Room: r, ctx: t.Context()}
	g.load(t, "primitive db ocf:pacemaker:Dummy op monitor interval=2\nrsc_ticket db-needs-it db: db\nlocation apart db 100: node3\n")
	for _, n := range g.Nodes() {
		g.put(t, n, "/etc/booth/booth.conf", geo)
	}
	theirs := g.peers(t)
	speaker := g.at(t, "speaker")
	g.eventually(t, time.Minute, "the ticket to be granted to this cluster", func() bool {
		_, err := g.Exec(g.ctx, speaker, "mainstay", "ticket", "grant", "db")
		return err == nil
	})
	home := g.at(t, "db")

	g.cutPower(t, speaker)
	end := time.Now().Add(40 * time.Second) // longer than a lease
	g.during(t, time.Until(end), "the death of the node that spoke", func() bool {
		s, err := g.StatusOf(g.ctx, home)
		return err == nil && place(s, "db") == home && !theirs()
	})
	if out := g.run(t, home, "mainstay", "ticket"); !strings.Contains(out, ourSite) {
		t.Errorf("after the death of %s:\n%s", speaker, out)
	}

	g.cutPower(t, g.others(speaker)...)
	g.eventually(t, time.Minute, "the other site to take over", theirs)
	g.restorePower(t, g.Nodes()...)
	g.cluster(t, time.Minute, "the cluster to be back without the ticket", func(s *ops.Status) bool {
		return allOnline(s) && place(s, "speaker") != "" && place(s, "db") == ""
	})
	speaker = g.at(t, "speaker")
	g.eventually(t, time.Minute, "the ticket to be moved back", func() bool {
		_, err := g.Exec(g.ctx, speaker, "mainstay", "ticket", "move", "db", ourSite)
		return err == nil
	})
	if g.at(t, "db"); theirs() {
		t.Error("both sites have the ticket")
	}
}

// TestTicketDelayedStart moves a ticket while a start waits for its start-delay, on a node that
// neither represents the site nor is the DC. The CIB has no record of such a start.
func TestTicketDelayedStart(t *testing.T) {
	r := open(t, playground.Options{Plain: true, Nodes: 3, Text: []byte("property stonith-enabled=false\n" +
		"primitive speaker ocf:heartbeat:IPaddr2 params ip=" + ourSite + " cidr_netmask=24 nic=br-mgmt\nlocation near speaker 100: node2\n")})
	g := &rig{Room: r, ctx: t.Context()}
	g.load(t, "primitive db ocf:pacemaker:Dummy params state=/run/db.state op start start-delay=6s\nrsc_ticket db-needs-it db: db\nlocation apart db 100: node3\n")
	for _, n := range g.Nodes() {
		g.put(t, n, "/etc/booth/booth.conf", geo)
	}
	theirs, speaker := g.peers(t), g.at(t, "speaker")
	g.eventually(t, time.Minute, "the ticket to be granted to this cluster", func() bool {
		return g.quietly(speaker, "mainstay", "ticket", "grant", "db") == nil
	})
	g.says(t, time.Minute, speaker, "1", `curl -s --unix-socket /run/mainstay/api.sock http://node/v1/activations | tr -d ' \n' | grep -c '"node3","starts":."db"'`)
	g.run(t, speaker, "mainstay", "ticket", "move", "db", peerSite)
	g.eventually(t, time.Minute, "the other site to have the ticket", theirs)
	g.says(t, time.Second, speaker, "0", "curl -s --unix-socket /run/mainstay/api.sock http://node/v1/activations | grep -c starts || true")
	g.during(t, 7*time.Second, "db stays stopped", func() bool { return g.quietly("node3", "test", "!", "-e", "/run/db.state") == nil })
}

// peers starts an installed booth daemon as the other site, and an arbitrator of ours. It
// returns whether the other site has the ticket.
func (g *rig) peers(t *testing.T) func() bool {
	t.Helper()
	dir, err := os.MkdirTemp("/var/tmp", "mainstay-booth-") // where its user may enter
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	granted := filepath.Join(dir, "state", "granted")
	for name, text := range map[string]string{"geo.conf": geo, "crm_ticket": ticketFile} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Dir(granted), 0o777); err != nil {
		t.Fatal(err)
	}
	for path, mode := range map[string]os.FileMode{dir: 0o755, filepath.Dir(granted): 0o777} {
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
	}
	conf := filepath.Join(dir, "geo.conf")
	g.beyond(t, exec.Command("sh", "-c", fmt.Sprintf("d=$(ip -o -4 addr show to %s | awk '{print $2}'); ip addr add %s/24 dev $d; ip addr add %s/24 dev $d; exec sleep 1d",
		playground.Outside(playground.Networks()[0]), peerSite, thirdSite)))
	booth := exec.Command("sh", "-c", "until ip -o addr | grep -q "+thirdSite+"; do sleep 0.1; done; "+
		"exec setpriv --bounding-set -sys_nice --inh-caps -sys_nice boothd daemon -S -D -s "+peerSite+" -c "+conf)
	booth.Env = append(os.Environ(), "STATE="+filepath.Dir(granted), "PATH="+dir+":/usr/sbin:/usr/bin:/sbin:/bin")
	g.beyond(t, booth)
	g.beyond(t, exec.Command("sh", "-c", "until ip -o addr | grep -q "+thirdSite+"; do sleep 0.1; done; exec "+
		filepath.Join(g.Dir(), "bin", "mainstay")+" arbitrator --config "+conf+" --dir "+dir))
	return func() bool {
		text, err := os.ReadFile(granted)
		return err == nil && strings.TrimSpace(string(text)) == "true"
	}
}
