//go:build e2e && openstack

package e2e

import (
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/cloudkeys"
)

// TestOVNConvertsToTLS converts a cluster whose first member lacks the last change.
func TestOVNConvertsToTLS(t *testing.T) {
	const identity = ovnStatus + " | grep ' ID:'"
	o := openOVN(t)
	o.expectHealthy(t)
	before := o.sh(t, "node1", identity)
	o.sh(t, "node1", "crm_standby -l reboot -v on")
	o.says(t, ovnLimit, "node1", "", "pgrep -f '^ovsdb-server' || true")
	o.write(t, "node2")
	o.mainstay(t, "resource", "stop", "--wait", "ovn-nb-clone")
	o.sh(t, "node1", "crm_standby -l reboot -v off")
	o.installCertificates(t, 0)
	o.setParam(t, "certificate", blueprint.OVNCertificate)
	o.setParam(t, "ca_file", blueprint.InternalAuthority)
	o.mainstay(t, "resource", "start", "ovn-nb-clone")
	o.write(t, "node1")
	o.expectSecureMembers(t)
	if after := o.sh(t, "node1", identity); after != before {
		t.Errorf("the server was\n%s\nand is now\n%s", before, after)
	}

	o.installCertificates(t, 7)
	for _, port := range []string{"6641", "6643"} {
		connect := "openssl s_client -tls1_2 </dev/null 2>&1 -connect " + o.addresses["node1"] + ":" + port
		o.sh(t, "node2", "%s | grep 'alert handshake failure'", connect)
		o.says(t, ovnLimit, "node2", "", "%s -cert %s | grep -q 'serialNumber *= *7'",
			connect, blueprint.OVNCertificate)
	}
	o.whileStopped(t, "rm "+ovnNBFile, "node3")
	o.expectSecureMembers(t)
}

func (o *ovnCluster) installCertificates(t *testing.T, generation int) {
	t.Helper()
	for node, address := range o.addresses {
		files, err := cloudkeys.Node{Root: t.TempDir(), Now: time.Now()}.MemberCertificates([]byte("seed"),
			cloudkeys.Settings{Generation: generation}, map[string][]string{blueprint.OVNCertificate: {address}})
		if err != nil {
			t.Fatal(err)
		}
		for path, text := range files {
			o.put(t, node, "/root/new.pem", text)
			o.sh(t, node, "install -D /root/new.pem %s.new && mv %[1]s.new %[1]s", path)
		}
	}
}

func (o *ovnCluster) expectSecureMembers(t *testing.T) {
	t.Helper()
	for node, address := range o.addresses {
		o.says(t, ovnLimit, node, "3", "%s | grep -c ' at ssl:'", ovnStatus)
		o.says(t, ovnLimit, node, strings.Join(o.switches, " "), "ovn-nbctl -p %s -c %[1]s -C %s --db=ssl:%s:6641 "+
			"--no-leader-only --timeout=5 --bare --columns=name list Logical_Switch | sort | xargs",
			blueprint.OVNCertificate, blueprint.InternalAuthority, address)
	}
	o.cluster(t, ovnLimit, "the members to be healthy", alarm("degraded", false))
}
