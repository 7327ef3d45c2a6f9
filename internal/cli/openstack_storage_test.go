package cli

import (
	"os"
	"strings"
	"testing"

	"mainstay/blueprint"
	"mainstay/internal/face"
)

// TestOpenStackCephImage changes the storage of a controller that runs instances.
func TestOpenStackCephImage(t *testing.T) {
	const key = "AQAAAAAAAAAAABAAY2luZGVyY2luZGVyY2luZA=="
	m := images{t, t.TempDir()}
	run := func(verb, keys string, code face.Code, want string, flags ...string) {
		t.Helper()
		m.write("cloud.conf", blueprint.Example+"hyperconverged: yes\n"+keys)
		output, got := runAt(t, "", append([]string{"mainstay", "openstack", verb, m.dir + "/cloud.conf", "--root", m.dir + "/node1", "--node", "node1"}, flags...)...)
		if got != code || !strings.Contains(output, want) || strings.Contains(output, key) {
			t.Fatalf("%s with %q: exit %d, want %d, %q and no key:\n%s", verb, keys, got, code, want, output)
		}
	}
	ceph := "ceph: " + m.dir + "/ceph.conf " + m.dir + "/keyring\nvolumes: ceph\n"
	run("plan", "", face.OK, "Cinder has no storage backend")
	run("apply", ceph, face.NoInput, "ceph.conf")
	m.write("ceph.conf", "[global]\nfsid = 612f0756-b2bf-43e0-8967-b230e097b5b3\nmon_host = 10.0.0.5\n")
	m.write("keyring", "[client.cinder]\nkey = "+key+"\n")
	run("plan", ceph+"instance_disks: ceph", face.OK, "images_rbd_pool = vms")
	run("apply", ceph, face.OK, "openstack-cinder.conf")

	m.write("old", "[client.cinder]\nkey = "+strings.Replace(key, "Y2lu", "b2xk", 1)+"\n")
	run("plan", strings.Replace(ceph, "ceph: ", "ceph: "+m.dir+"/old ", 1), face.OK, "different keys for client.cinder")

	if err := os.Remove(m.dir + "/keyring"); err != nil {
		t.Fatal(err)
	}
	run("plan", ceph, face.OK, "already matches")
	run("apply", "", face.Unsafe, "may hold volumes")

	if err := os.MkdirAll(m.dir+"/node1/etc/libvirt/qemu", 0o755); err != nil {
		t.Fatal(err)
	}
	m.write("node1/etc/libvirt/qemu/instance-1.xml", `<nova:instance xmlns:nova="http://openstack.org/xmlns/libvirt/nova/1.1"/>`)
	run("apply", ceph+"instance_disks: ceph", face.Unsafe, "node1 has 1 instance with disks in local files", "--force")
}
