//go:build e2e && machines

package e2e

import (
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// nfsDaemon starts the daemon without its frequent heartbeats. On a busy host, they would leave an
// emulated processor no time for the agents.
const nfsDaemon = `f=/etc/mainstay/cluster.conf
grep -q silence: $f || { sed -i '/^totem {/a silence: token' $f; sync; }
exec /usr/sbin/mainstay run`

// nfsHost prepares a server. Debian's init script, which the agent prefers to the systemd unit,
// needs rpcbind and at least one line in /etc/exports.
const nfsHost = `printf 'global { system_id_source = "uname" }\n' >/etc/lvm/lvmlocal.conf
printf '[nfsd]\ngrace-time=45\nlease-time=45\n' >/etc/nfs.conf
echo '/srv/nfs/export 127.0.0.1(ro,no_subtree_check)' >/etc/exports
printf '#!/bin/sh\nmodprobe dm_mod\nmkdir -p /run/rpcbind\nrpcbind\n' >/etc/rc.local
chmod +x /etc/rc.local; mkdir -p /srv/nfs; sync; /etc/rc.local`

// nfsVolume creates the volume group on the machines' three shared disks.
const nfsVolume = `vgcreate --setautoactivation n -s 1M nfs /dev/vdc /dev/vdd /dev/vde
lvcreate -y -l 100%FREE -n data nfs
mkfs.ext4 -q /dev/nfs/data
mount /dev/nfs/data /srv/nfs; install -d -m 1777 /srv/nfs/export; umount /srv/nfs
udevadm settle; vgchange -an nfs`

// nfsWriter keeps one file open and locked through all failovers, and logs each line after fsync.
// It ends at the first error.
const nfsWriter = `exec 3>>/mnt/orders; flock 3; n=1
while echo $n >&3 && sync /mnt/orders; do echo $n; n=$((n + 1)); sleep 1; done
echo failed
`

// TestNFS takes examples/nfs-server.crm through two failovers while the kernel's NFS client on
// the third machine writes. The client must see no error.
func TestNFS(t *testing.T) {
	g := openMachines(t, playground.Options{Plain: true, Token: time.Minute, Payload: []string{"/bin/sh", "-c", nfsDaemon}})
	server := failover{address: "nfs-ip", limit: 2 * emulated, pace: 15 * time.Second}
	for _, n := range []string{"node1", "node2"} {
		g.does(t, n, nfsHost)
	}
	g.does(t, "node1", nfsVolume)
	server.awaitRedundancy(t, g)
	g.loadExample(t, "nfs-server.crm", `timeout="120"`, `timeout="1500"`, `interval="60"`, `interval="600"`)
	server.awaitOwner(t, g, "")

	const logFile = "/var/log/nfs-writer" // the host sees /var/log
	g.put(t, "node3", "/root/writer", nfsWriter)
	g.does(t, "node3", "mount -t nfs4 -o hard,timeo=100 10.107.2.244:/ /mnt; setsid -f sh -e /root/writer >"+logFile+" 2>&1 </dev/null")
	readAcknowledged := func() string {
		path, err := g.Path("node3", logFile)
		if err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(path)
		if err != nil || strings.Trim(string(text), "0123456789\n") != "" {
			t.Fatalf("the client failed: %v\n%s", err, text)
		}
		return string(text[:strings.LastIndexByte(string(text), '\n')+1])
	}

	server.verify = func(owner, step string) {
		before := strings.Count(readAcknowledged(), "\n")
		g.eventually(t, emulated, "writes after "+step, func() bool { return strings.Count(readAcknowledged(), "\n") >= before+5 })
		acknowledged := readAcknowledged()
		requireStored(t, step, acknowledged, g.does(t, owner, "cat /srv/nfs/export/orders"))
		g.does(t, owner, "grep -q \":$(stat -c %i /srv/nfs/export/orders) \" /proc/locks")
	}
	server.run(t, g)
}
