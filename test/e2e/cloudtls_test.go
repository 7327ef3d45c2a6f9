//go:build e2e && openstack

package e2e

import (
	"bytes"
	"path"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/lab/playground"
)

const tlsLimit = 10 * time.Minute

// TestCloudInternalTLS checks a new cloud.
func TestCloudInternalTLS(t *testing.T) {
	checkInternalTLS(t, &controlPlane{rig: openCloud(t, playground.Options{Services: "keystone"})})
}

// TestCloudConvertsToTLS interrupts the conversion when only some controllers have their new files.
func TestCloudConvertsToTLS(t *testing.T) {
	p := &controlPlane{rig: openCloud(t, playground.Options{Services: "keystone", Insecure: true})}
	const apply = "mainstay openstack apply --all /root/cloud.conf"
	for _, n := range p.Nodes() {
		p.sh(t, n, "sed -i 's/^internal_tls: no/internal_tls: yes/' /root/cloud.conf")
	}
	p.sh(t, "node3", "mkdir /etc/ssl/openstack && mount -t tmpfs -o ro none /etc/ssl/openstack")
	for _, step := range [][2]string{
		{"mainstay openstack apply /root/cloud.conf", "on all controllers at once"},
		{apply, "stay stopped"},
		{"mainstay openstack setup /root/cloud.conf", "not complete"},
	} {
		if got := p.operate(t, "node1", "! "+step[0]); !strings.Contains(got, step[1]) {
			t.Fatalf("%s:\n%s", step[0], got)
		}
	}
	p.sh(t, "node3", "umount /etc/ssl/openstack")
	p.operate(t, "node2", apply)
	checkInternalTLS(t, p)
}

func checkInternalTLS(t *testing.T, p *controlPlane) {
	const (
		connect = "openssl s_client -tls1_2 -verify_return_error -CAfile /etc/ssl/openstack/ca.pem </dev/null 2>&1"
		member  = " -cert /etc/ssl/openstack/mariadb.pem"
	)
	expectService := func() {
		t.Helper()
		p.cluster(t, tlsLimit, "the control plane to be whole", p.CloudWhole)
		p.eventually(t, tlsLimit, "a token", func() bool {
			_, err := p.Cloud().Token(p.ctx)
			return err == nil
		})
		p.operate(t, "node1", "rabbitmqctl await_online_nodes 3")
	}
	expectService()
	p.says(t, tlsLimit, "node1", "ANY", `mariadb -Ne "SELECT ssl_type FROM mysql.user WHERE user = 'keystone'"`)
	to := connect + " -connect " + playground.Networks()[0].Address(1).String() + ":"
	for _, port := range []string{"4567", "25672"} {
		p.operate(t, "node2", to+port+" | grep 'alert handshake failure'; "+to+port+member)
	}

	const serial = "openssl x509 -noout -serial"
	const servers = "pidof mariadbd; systemctl show -p MainPID rabbitmq-server"
	before, old := p.sh(t, "node1", servers), p.sh(t, "node1", serial+" </etc/ssl/openstack/mariadb.pem")
	p.operate(t, "node1", "mainstay openstack renew-certificates")
	for port, file := range map[string]string{"3306 -starttls mysql": "mariadb", "4567": "mariadb",
		"5672": "rabbitmq", "25672": "rabbitmq"} {
		want := p.sh(t, "node1", serial+" </etc/ssl/openstack/%s.pem", file)
		if want == old {
			t.Fatal("the certificate was not renewed")
		}
		p.says(t, tlsLimit, "node2", want, "%s | %s", to+port+member, serial)
	}
	if after := p.sh(t, "node1", servers); after != before {
		t.Errorf("the renewal has restarted a server: %q, then %q", before, after)
	}

	// A full state transfer, with the renewed certificates.
	p.operate(t, "node1", "mainstay node standby --yes --wait node3")
	p.sh(t, "node3", "rm -r /var/lib/mysql/grastate.dat /var/lib/mysql/keystone")
	p.operate(t, "node1", "mainstay node online --yes --wait node3")
	expectService()
	p.operate(t, "node3", "test -d /var/lib/mysql/keystone; grep -r 'Using stunnel' /var/log/mysql")

	// A cloud that was off for years.
	for _, node := range p.Nodes() {
		installExpiredCertificates(t, p.rig, node)
	}
	p.cutPower(t, p.Nodes()...)
	p.restorePower(t, p.Nodes()...)
	expectService()
	for _, node := range p.Nodes() {
		p.sh(t, node, "test ! -e /root/expired && openssl x509 -checkend 0 -in %s", blueprint.DatabaseCertificate)
	}
}

// installExpiredCertificates takes effect at the next boot, because a running node would renew them at once.
func installExpiredCertificates(t *testing.T, g *rig, node string) {
	t.Helper()
	seed, err := g.Exec(g.ctx, node, "cat", secret.Dir+"/openstack/seed")
	if err != nil {
		t.Fatal(err)
	}
	cloud, _ := blueprint.Parse([]byte(g.run(t, node, "cat", "/root/cloud.conf")), "cloud.conf")
	cloud.ChooseInternalTLS(true)
	self, _ := cloud.Node(node)
	past := cloudkeys.Node{Root: t.TempDir(), Now: time.Now().AddDate(-3, 0, 0)}
	files, err := past.MemberCertificates(bytes.TrimSuffix(seed, []byte("\n")), cloudkeys.Settings{Generation: 1},
		cloud.MemberCertificates(self))
	if err != nil {
		t.Fatal(err)
	}
	delete(files, blueprint.InternalAuthority)
	for file, text := range files {
		g.put(t, node, "/root/expired/"+path.Base(file), text)
	}
	g.sh(t, node, "openssl verify -CAfile %s /root/expired/mariadb.pem 2>&1 | grep 'has expired'",
		blueprint.InternalAuthority)
	g.put(t, node, "/etc/systemd/system/mainstay.service.d/expire.conf",
		"[Service]\nExecStartPre=-/bin/sh -c 'cp /root/expired/* /etc/ssl/openstack && rm -r /root/expired'\n")
}
