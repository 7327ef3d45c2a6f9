//go:build e2e && openstack

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// operate runs a shell command that may take many minutes on a node, and returns all its output.
func (p *controlPlane) operate(t *testing.T, node, command string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, 30*time.Minute)
	defer cancel()
	out, err := p.Exec(ctx, node, "/bin/sh", "-ec", "exec 2>&1; "+command)
	if err != nil {
		t.Fatalf("%s: %v\n%s\n%s", command, err, out, p.describe())
	}
	if *verbose {
		t.Logf("%s# %s\n%s", node, command, out)
	}
	return string(out)
}

// edit changes the description on node1 with a sed script, and applies it from there.
func (p *controlPlane) edit(t *testing.T, script, flags string) string {
	t.Helper()
	return p.operate(t, "node1", "sed -i '"+script+"' /root/cloud.conf; mainstay openstack apply --all "+flags+" /root/cloud.conf")
}

// readServedCertificate returns the serial number that the public address presents.
func (p *controlPlane) readServedCertificate(t *testing.T) string {
	t.Helper()
	return p.sh(t, "node1", "openssl s_client -connect %s:5000 </dev/null 2>/dev/null | openssl x509 -noout -serial", playground.PublicCloudAddress())
}

func (p *controlPlane) checkSameKeys(t *testing.T) {
	t.Helper()
	const digest = "cd /etc/keystone/fernet-keys && sha256sum * | sha256sum"
	for _, n := range p.others("node1") {
		p.says(t, time.Minute, n, p.sh(t, "node1", digest), digest)
	}
}

// TestCloudOperations changes a running cloud with TLS on both addresses.
func TestCloudOperations(t *testing.T) {
	p := raise(t, playground.Options{TLS: "all"})
	p.lossless = true
	p.measureAll(t, []trouble{
		{"rolling apply", applyNewWorkers},
		{"key rotation, three times", func(t *testing.T, p *controlPlane) {
			p.operate(t, "node2", "for i in 1 2 3; do mainstay openstack rotate-keys; done; test -e /etc/keystone/fernet-keys/4")
			p.checkSameKeys(t)
		}},
		{"certificate renewal", func(t *testing.T, p *controlPlane) {
			before := p.readServedCertificate(t)
			p.operate(t, "node3", "mainstay openstack renew-certificates")
			p.eventually(t, time.Minute, "a new certificate", func() bool { return p.readServedCertificate(t) != before })
		}},
		{"rolling restart of all clones", func(t *testing.T, p *controlPlane) {
			p.operate(t, "node1", "mainstay resource restart --rolling galera-clone rabbitmq-clone memcached-clone keystone-clone glance-api-clone")
		}},
	})
}

// TestCloudControllers replaces a controller, and then loses another one.
func TestCloudControllers(t *testing.T) {
	p := raise(t, playground.Options{TLS: "all"})
	p.measureAll(t, []trouble{
		{"a controller removed", removeController},
		{"its replacement added", addController},
		{"power of an original controller cut", func(t *testing.T, p *controlPlane) {
			p.cutPower(t, "node2")
			p.served(t)
			p.post(t)
			p.restorePower(t, "node2")
			p.whole(t)
		}},
	})
}

// TestCloudChanges covers faults and changes that need no continuous clients.
func TestCloudChanges(t *testing.T) {
	p := &controlPlane{rig: openCloud(t, playground.Options{TLS: "all"})}
	token, err := p.Cloud().Token(p.ctx)
	if err == nil { // for the database that must outlive its service
		_, err = p.Cloud().Upload(p.ctx, token, "kept", []byte("data"))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Run("units", p.testUnitsStayStopped)
	t.Run("failing API", p.testFailingAPI)
	t.Run("stalled cache", p.testStalledCache)
	t.Run("own certificate", p.testOwnCertificate)
	t.Run("removed service", p.testRemovedService)
}

func applyNewWorkers(t *testing.T, p *controlPlane) {
	for script, want := range map[string]string{"s/10.107.2.13/10.107.2.33/": "gives node3 the address", "/^passwords/d": "not in effect yet"} {
		if got := p.operate(t, "node1", "sed '"+script+"' /root/cloud.conf >/root/typo.conf; ! mainstay openstack apply --all /root/typo.conf"); !strings.Contains(got, want) {
			t.Errorf("apply after %s:\n%s", script, got)
		}
	}
	p.operate(t, "node1", "echo 'workers: 3' >>/root/cloud.conf")
	const plan = "mainstay openstack plan --all /root/cloud.conf"
	if got := p.operate(t, "node1", plan); !strings.Contains(got, "would be restarted: glance-api-clone, keystone-clone") {
		t.Errorf("plan:\n%s", got)
	}
	p.edit(t, "", "")
	for _, n := range p.Nodes() {
		if got := p.sh(t, n, "pgrep -c -u keystone"); got != "4" {
			t.Errorf("%s runs %s processes of Keystone, not a master and three workers", n, got)
		}
	}
	if got := p.operate(t, "node1", plan); !strings.Contains(got, "already match") {
		t.Errorf("plan after apply:\n%s", got)
	}
}

func removeController(t *testing.T, p *controlPlane) {
	p.cutPower(t, "node3")
	p.cluster(t, 2*time.Minute, "node3 to be fenced", func(s *ops.Status) bool { return calm(s) && len(s.Node.View.Members) == 2 })
	if out, err := p.Exec(p.ctx, "node1", "mainstay", "openstack", "apply", "--all", "/root/cloud.conf"); err == nil || !strings.Contains(err.Error(), "node3 is offline") {
		t.Errorf("apply with an offline controller: %v\n%s", err, out)
	}
	p.operate(t, "node1", "mainstay openstack rotate-keys; mainstay openstack rotate-keys")
	if got := p.edit(t, "s/^  node3/#&/", ""); !strings.Contains(got, "remove rabbit@10.107.2.13 from RabbitMQ") {
		t.Errorf("apply:\n%s", got)
	}
}

func addController(t *testing.T, p *controlPlane) {
	p.restorePower(t, "node3")
	p.cluster(t, 2*time.Minute, "node3 to join", func(s *ops.Status) bool { return calm(s) && len(s.Node.View.Members) == 3 })
	p.operate(t, "node3", "rm -rf /var/lib/mysql/* /var/lib/rabbitmq/mnesia /etc/keystone/fernet-keys /etc/haproxy/openstack-*")
	p.edit(t, "s/^#//", "")
	p.whole(t)
	p.checkSameKeys(t)
	if got := p.operate(t, "node1", "rabbitmq-queues quorum_status orders"); !strings.Contains(got, "rabbit@10.107.2.13") {
		t.Errorf("the new controller has no replica of the queue:\n%s", got)
	}
}

// testFailingAPI locks Glance out of its database, which its health page does not notice.
func (p *controlPlane) testFailingAPI(t *testing.T) {
	before := p.Processes("node1", "glance-api")
	p.operate(t, "node1", "mariadb -e 'alter user glance account lock'")
	for _, n := range p.Nodes() {
		p.operate(t, n, "mariadb -e 'kill user glance'")
	}
	alarmed := func(s *ops.Status) bool { return strings.Contains(fmt.Sprint(s.Node.Alarms), "glance-api") }
	p.cluster(t, 3*time.Minute, "an alarm", alarmed)
	if got := p.mainstay(t, "status"); !strings.Contains(got, "500") {
		t.Errorf("status does not show the failure:\n%s", got)
	}
	p.operate(t, "node1", "mariadb -e 'alter user glance account unlock'")
	p.cluster(t, 3*time.Minute, "the alarm to end", func(s *ops.Status) bool { return !alarmed(s) })
	if after := p.Processes("node1", "glance-api"); !slices.Equal(before, after) {
		t.Errorf("Glance was restarted: %v became %v", before, after)
	}
}

// staleUsers disables users while a memcached is stopped, and counts those that still look enabled.
const staleUsers = `import openstack, subprocess
identity = openstack.connect().identity
users = [identity.create_user(name=f"user{i}").id for i in range(12)]
count = lambda: sum(identity.get(f"/users/{u}").json()["user"]["enabled"] for u in users)
assert count() == len(users)
subprocess.run(["systemctl", "kill", "-s", "STOP", "memcached"], check=True)
for u in users:
    identity.patch(f"/users/{u}", json={"user": {"enabled": False}})
subprocess.run(["systemctl", "kill", "-s", "CONT", "memcached"], check=True)
print(*users)
`

func (p *controlPlane) testStalledCache(t *testing.T) {
	python := func(script string) string {
		out, err := p.ExecInput(p.ctx, "node1", []byte(script), "/bin/sh", "-c", ". /etc/mainstay/openrc; /usr/bin/python3 -")
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	// A restart of the stopped server would discard the stale entries.
	p.mainstay(t, "resource", "unmanage", "health-clone")
	defer p.mainstay(t, "resource", "manage", "health-clone")
	users := python(staleUsers)
	allDisabled := func() bool {
		return python(`import openstack; c = openstack.connect().identity; print(sum(c.get("/users/" + u).json()["user"]["enabled"] for u in "`+users+`".split()))`) == "0"
	}
	p.eventually(t, 15*time.Second, "the cache entries to expire", allDisabled)
	p.during(t, 35*time.Second, "all users are shown as disabled", allDisabled) // clients return to the server after 30 s
}

func (p *controlPlane) testOwnCertificate(t *testing.T) {
	address := playground.PublicCloudAddress().String()
	for _, script := range []string{"$ a certificate: /root/own.crt /root/own.key", ""} {
		p.operate(t, "node1", "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=cloud -addext subjectAltName=IP:"+address+" -keyout /root/own.key -out /root/own.crt")
		if got := p.edit(t, script, ""); strings.Contains(got, "restart") {
			t.Errorf("a new certificate restarted something:\n%s", got)
		}
		p.says(t, time.Minute, "node1", "200", "curl -s -o /dev/null -w %%{http_code} --cacert /root/own.crt https://%s:5000/v3", address)
	}
	for _, n := range p.others("node1") {
		p.says(t, time.Minute, n, p.readServedCertificate(t), "openssl x509 -noout -serial -in %s", blueprint.PublicCertificate)
	}
}

func (p *controlPlane) testRemovedService(t *testing.T) {
	if got := p.edit(t, "s/^services:.*/services: keystone/", ""); !strings.Contains(got, "--prune") || p.Processes("node2", "glance-api") == nil {
		t.Errorf("apply without --prune:\n%s", got)
	}
	p.edit(t, "", "--prune")
	left := p.operate(t, "node2", "mainstay configure show; cat /etc/haproxy/haproxy.cfg; ps -e; . /etc/mainstay/openrc; openstack endpoint list")
	if strings.Contains(left, "glance") {
		t.Errorf("Glance is still there:\n%s", left)
	}
	if got := p.sh(t, "node2", "mariadb -NBe 'select count(*) > 0 from glance.images'"); got != "1" {
		t.Errorf("Glance's database is gone: %s", got)
	}
}

// testUnitsStayStopped restarts a service whose packaged unit wants Keystone and MariaDB.
func (p *controlPlane) testUnitsStayStopped(t *testing.T) {
	p.operate(t, "node1", "mainstay resource ban keystone-clone node1 --wait; mainstay resource ban glance-api-clone node1 --wait; mainstay resource clear glance-api-clone --wait")
	if got := p.sh(t, "node1", "systemctl is-active glance-api keystone mariadb | xargs"); got != "active inactive inactive" {
		t.Errorf("Glance, Keystone and mariadb.service are %s", got)
	}
	p.operate(t, "node1", "mainstay resource clear keystone-clone --wait")
	if got := p.operate(t, "node1", "mainstay doctor; true"); strings.Contains(got, ".service") {
		t.Errorf("doctor reports a unit:\n%s", got)
	}
}
