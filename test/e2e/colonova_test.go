//go:build e2e && colo

package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/colo"
	"mainstay/internal/ra/nova/novatest"
)

// pairInstances loads the example for a cloud, and gives every node the client's extension.
func (g *rig) pairInstances(t *testing.T, keystone, password string) {
	t.Helper()
	// The playground has its own fence device, and no BMCs.
	bmcs := regexp.MustCompile(`(?m)^primitive bmc\d .*\n(  .*\n)*`)
	text := bmcs.ReplaceAllString(source(t, "examples/fault-tolerant-instances.crm"), "")
	g.load(t, strings.NewReplacer("192.0.2.80:5000", keystone, `"secret"`, password,
		`bridge="br0" network="10.8.0.0/24"`, guestHost).Replace(text))
	for _, n := range g.Nodes() {
		g.put(t, n, "/tmp/client/mainstay_python_novaclient_ext.py", source(t, "packaging/mainstay_python_novaclient_ext.py"))
	}
}

// failsOver has the command nova on node1 show an instance as protected and fail it over,
// while a client speaks to the guest.
func (g *rig) failsOver(t *testing.T, c *caller, nova, id string) colo.Record {
	t.Helper()
	pair := g.protected(t, "ft-"+id, colo.Record{})
	if shown := g.sh(t, "node1", "%s list --fields status,OS-EXT-FT:ft_status", nova); !strings.Contains(shown, "ACTIVE") || !strings.Contains(shown, " primary ") {
		t.Errorf("nova list:\n%s", shown)
	}
	for range 2 { // the first request makes the set of properties
		since := time.Now()
		g.sh(t, "node1", "%s failover %s", nova, id)
		next := g.protected(t, "ft-"+id, pair)
		if next.Primary != pair.Secondary {
			t.Fatalf("after %v the pair is %v", pair, next)
		}
		c.goesOn(t, g)
		t.Logf("nova failover: silent for %v", c.silence(since))
		pair = next
	}
	return pair
}

// deletes has an instance deleted, and waits for its pair to be gone.
func (g *rig) deletes(t *testing.T, node, nova, id string) {
	t.Helper()
	g.sh(t, node, "%s delete %s", nova, id)
	g.eventually(t, 3*time.Minute, "the pair to be gone", func() bool {
		return !slices.ContainsFunc(g.Nodes(), func(n string) bool { return g.hasProcess(n, "colo") }) && !strings.Contains(g.sh(t, node, "mainstay configure show"), id)
	})
}

// TestColoNova has the example pair an instance of a stand-in for Nova, and Debian's client
// fail it over and delete it through the front, which runs without root.
func TestColoNova(t *testing.T) {
	const cloudAt, id = "10.107.2.11:5000", "0f7c7a52-6f0b-4d0e-9c57-3a1d2b4c5e6f"
	cloud := novatest.New(0, "node2", "node3")
	cloud.Patience = time.Hour
	cloud.Instances = []*novatest.Instance{{ID: id, Host: "node2", State: "active", Flavor: "ft", MACs: []string{"52:54:00:12:34:56"}}}
	g := site{limit: time.Minute, ready: started("bridge", 3), crm: bridges, prepare: protectedGuest.prepare}.open(t)
	g.serveIn(t, "node1", cloudAt, cloud)
	g.sh(t, "node2", "mkdir -p /var/lib/nova/instances/%s; mv /var/lib/guests/vm.qcow2 /var/lib/nova/instances/%[1]s/disk", id)
	g.pairInstances(t, cloudAt, novatest.Password)

	const asFront = "setpriv --reuid mainstay-nova --regid haclient --clear-groups "
	g.sh(t, "node1", "useradd -r -g haclient mainstay-nova; setsid -f "+asFront+"mainstay nova-front --nova http://%s --keystone http://%[1]s/v3 >/var/log/mainstay/front 2>&1", cloudAt)
	nova := "PYTHONPATH=/tmp/client nova --os-auth-url http://" + cloudAt + "/v3 --os-username admin --os-password " + novatest.Password +
		" --os-project-name admin --os-user-domain-name Default --os-project-domain-name Default --os-endpoint-override http://127.0.0.1:8774/compute/v2.1"

	if pair := g.failsOver(t, g.call(t), nova, id); pair.Primary != "node2" || pair.Secondary != "node3" {
		t.Fatalf("the pair is %v", pair)
	}
	for _, forbidden := range []string{"crm_attribute -s colo-pairs -n colo-ft-" + id + " -v primary=node1", "cibadmin -Q -o resources | grep password"} {
		if out, err := g.Exec(g.ctx, "node1", "sh", "-c", asFront+forbidden); err == nil {
			t.Errorf("the front's user may: %s\n%s", forbidden, out)
		}
	}
	g.deletes(t, "node1", nova, id)
}
