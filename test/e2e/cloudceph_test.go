//go:build e2e && openstack

package e2e

import (
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// cephHelpers follow instanceHelpers. The guest is a boot sector that keeps three counters in the
// disk's second sector. QEMU completes the BIOS's writes only when Ceph has them.
const cephHelpers = `
import collections, rados, rbd, struct
GUEST = bytes.fromhex(
    "31c0 8ed8 8ec0"        # ds = es = 0
    "bb007e b90200 b600"    # es:bx = 0x7e00; sector 2 of the boot disk
    "b80102 cd13"           # read it
    "ff07"                  # boots += 1
    "8b4702 894704"         # found = writes
    "ff4702 b80103 cd13"    # writes += 1; write it
    "fb f4f4f4f4 ebf1")     # wait for four timer ticks, and repeat the previous line
PARTITION = bytes.fromhex("80 000300 83 000400 02000000 02000000")  # Nova refuses an empty partition table
Counters = collections.namedtuple("Counters", "boots writes found")
def server(): return get("/servers/detail?name=till")["servers"][0]
def read_disk():
    with rados.Rados(conffile="/srv/san/ceph/admin.conf") as ceph, ceph.open_ioctx("vms") as pool:
        with rbd.Image(pool, server()["id"] + "_disk", read_only=True) as disk:
            assert disk.parent_info()[0] == "images", "the disk is not a clone of the image"
            return Counters(*struct.unpack("<3H", disk.read(512, 6)))
def await_writes(boots):
    wait(lambda: read_disk().boots >= boots)
    first = read_disk()
    wait(lambda: read_disk().writes > first.writes + 5)
    assert read_disk().boots == boots, read_disk()
def boot_guest(host):
    network = c.create_network("shop")
    c.create_subnet(network.id, cidr="192.168.9.0/24", enable_dhcp=False)
    data = (GUEST.ljust(446, b"\0") + PARTITION.ljust(64, b"\0") + b"\x55\xaa").ljust(1 << 20, b"\0")
    image = c.image.create_image("counter", data=data, disk_format="raw", container_format="bare", os_shutdown_timeout="1")
    c.create_flavor("tiny", 64, 1, 1, flavorid="1")
    volume = c.create_volume(1, name="orders", wait=True)
    disks = [dict(uuid=image.id, source_type="image", destination_type="local", boot_index=0),
             dict(uuid=volume.id, source_type="volume", destination_type="volume", boot_index=-1)]
    response = c.compute.post("/servers", microversion="2.74", json={"server": dict(
        name="till", host=host, flavorRef="1", imageRef=image.id, networks=[{"uuid": network.id}], block_device_mapping_v2=disks)})
    assert response.ok, response.text
    wait(lambda: runs("till", host))
def migrate_cold(host):
    c.compute.migrate_server(server()["id"])
    wait(lambda: server()["status"] == "VERIFY_RESIZE")
    c.compute.confirm_server_resize(server()["id"])
    wait(lambda: runs("till", host))
`

// TestCephInstance keeps an instance's disk and volume in Ceph. The instance survives the loss of
// its host with its data, the maintenance of its next host without a reboot, and a cold migration.
func TestCephInstance(t *testing.T) {
	g := openCloud(t, playground.Options{Nodes: 3, Computes: 2, Ceph: true, Full: true})
	run := func(statement string) { t.Helper(); g.runOpenStack(t, cephHelpers+statement) }
	report := func(since time.Time, what string) { t.Logf("%v: %s", time.Since(since).Round(time.Second), what) }
	run(`wait(lambda: is_up("node2") and is_up("node3")); boot_guest("node2"); await_writes(1)`)
	g.checkStorageGuards(t)

	g.cutPower(t, "node2")
	cut := time.Now()
	run(`before = read_disk(); wait(lambda: runs("till", "node3")); open("/root/writes", "w").write(str(before.writes))`)
	report(cut, "from the power cut until the instance is active on node3")
	run(`wait(lambda: read_disk().boots != 1); assert read_disk().found == int(open("/root/writes").read()) > 5, read_disk()`)
	report(cut, "from the power cut until the guest has broken the lock, and writes again")
	g.restorePower(t, "node2")
	run(`wait(lambda: is_up("node2"))`)
	g.cluster(t, 5*time.Minute, "the cloud to be whole", g.CloudWhole)
	g.says(t, time.Minute, "node2", "0", listDomains)
	run(`await_writes(2)`) // the returning host has not deleted the disk

	began := time.Now()
	g.expectOutput(t, "node1", "mainstay patch --yes --force --node node3 --command '! pgrep qemu-system'", true)
	report(began, "patch of node3, with the live migration")
	run(`assert runs("till", "node2"); await_writes(2)`)

	began = time.Now()
	run(`wait(lambda: is_up("node3")); migrate_cold("node3"); await_writes(3)`)
	report(began, "cold migration")
	g.says(t, time.Minute, "node3", "2", "grep -c \"protocol='rbd'\" /etc/libvirt/qemu/instance-*.xml")
}

// checkStorageGuards tries changes that would strand the cloud's image, volume and instance, and
// users that lack a permission.
func (g *rig) checkStorageGuards(t *testing.T) {
	t.Helper()
	g.sh(t, "node1", "ceph -c /srv/san/ceph/admin.conf auth get-or-create client.weak mon 'allow r' osd 'profile rbd' >/root/weak.keyring")
	for edit, want := range map[string]string{
		"/^images/d":                     "holds 1 image",
		"/^volumes/d":                    "holds 1 volume",
		"s/^instance_disks.*/& volumes/": "holds 1 instance",
		"s/^volumes.*/& client.glance/":  "may not write",
		"s|^ceph.*|& /root/weak.keyring|; s/^volumes.*/& client.weak/": "may not blocklist",
	} {
		g.sh(t, "node1", "sed '%s' /root/cloud.conf >/root/changed.conf", edit)
		g.expectOutput(t, "node1", "mainstay openstack apply --all --force /root/changed.conf", false, want, "nothing was changed")
	}
	g.sh(t, "node1", "mv /root/ceph /root/returned")
	g.expectOutput(t, "node1", "mainstay openstack plan --all /root/cloud.conf", true, "keeping the Ceph settings", "already match")
	g.says(t, time.Minute, "node1", "0", "cibadmin -Q | grep -cF \"$(awk '$1 == \"key\" {print $3}' /root/returned/*.keyring)\" || true")
}
