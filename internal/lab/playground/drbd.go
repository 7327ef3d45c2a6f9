package playground

import (
	"context"
	_ "embed" // the scenario's scripts
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"

	"mainstay/examples"
)

// ScenarioDRBD is MySQL on DRBD as the OpenStack High Availability Guide has it, on two
// whole machines, with fencing.
const ScenarioDRBD = "drbd"

// DRBDAddress is where that database answers.
const DRBDAddress = "192.168.42.101"

// drbdCommon replaces Debian's global_common.conf. Without its udev-always-use-vnr the
// devices have the guide's names.
//
//go:embed files/drbd-common.conf
var drbdCommon string

const drbdResource = `resource %[1]s {
  device    minor %[2]d;
  disk      "/dev/data/%[1]s";
  meta-disk internal;
  on node1 {
    address ipv4 10.0.42.100:770%[2]d;
  }
  on node2 {
    address ipv4 10.0.42.254:770%[2]d;
  }
}
`

// drbdBoot gives a machine the guide's disks and networks. DRBD replicates over link 0.
const drbdBoot = `#!/bin/sh
mkdir /dev/data
ln -s ../vda /dev/data/mysql
ln -s ../vdb /dev/data/rabbitmq
ip addr add 10.0.42.%d/24 dev br-mgmt
ip addr add 192.168.42.%d/24 dev br-ex
`

// drbdFencing is what the guide lacks. The node with the database wins a duel, and the
// loser stays off until somebody turns it on.
const drbdFencing = `
primitive power stonith:fence_playground
op_defaults timeout=600s
rsc_defaults resource-stickiness=100 priority=1
property stonith-enabled=true stonith-action=off priority-fencing-delay=10s
`

// drbdOptions are the options of that scenario.
func (o Options) drbdOptions() (Options, error) {
	if o.Config != "" || o.Plain {
		return o, fmt.Errorf("scenario %s uses its own configuration and database; omit the configuration file and --plain", ScenarioDRBD)
	}
	for _, need := range [][2]string{{"drbdadm", "drbd-utils"}, {"mkfs.xfs", "xfsprogs"}, {"udevadm", "udev"}, {"mariadbd", "mariadb-server"}} {
		if _, err := exec.LookPath(need[0]); err != nil {
			return o, fmt.Errorf("scenario %s requires %s (apt-get install %s): %w", ScenarioDRBD, need[0], need[1], err)
		}
	}
	o.Nodes, o.Machines = 2, true
	o.Text = []byte(GuideResources("mysql") + drbdFencing)
	return o, nil
}

var guideTimeout = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`timeout="\d+s"`)
})

// GuideResources are the guide's resources and constraints for mysql or rabbitmq. Two things
// differ: the guide has MySQL bind an address that its cluster lacks, and it has timeouts
// that an emulated processor does not keep.
func GuideResources(service string) string {
	var out strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(string(examples.GuideController), "\\\n", "")) {
		if strings.Contains(line, "_"+service[:len(service)-1]) { // the guide has a p_ip_rabbitmp
			out.WriteString(line)
		}
	}
	return guideTimeout().ReplaceAllString(strings.Replace(out.String(), "50.56.179.138", DRBDAddress, 1), `timeout="600s"`)
}

// drbdFiles are the files of a machine's first boot in that scenario.
func drbdFiles(number int) []file {
	return []file{
		{Path: "/etc/rc.local", Mode: 0o755, Text: fmt.Sprintf(drbdBoot, []int{100, 254}[number-1], firstHost+number)},
		{Path: "/etc/drbd.d/global_common.conf", Mode: 0o644, Text: drbdCommon},
		{Path: "/etc/drbd.d/mysql.res", Mode: 0o644, Text: fmt.Sprintf(drbdResource, "mysql", 0)},
		{Path: "/etc/drbd.d/rabbitmq.res", Mode: 0o644, Text: fmt.Sprintf(drbdResource, "rabbitmq", 1)},
		{Path: "/etc/mysql/mariadb.conf.d/99-the-guide.cnf", Mode: 0o644, Text: "[mysqld]\nport = 3306\n"},
		{Path: "/var/lib/mysql", Mode: os.ModeDir | 0o755, Owner: "mysql:mysql"},
	}
}

// MakeDRBD makes a resource of the guide on both machines, with a file system that a
// shell command fills at /mnt. The disks are empty, so the first synchronization is skipped.
func (r *Room) MakeDRBD(ctx context.Context, resource, fill string) error {
	both := func(script string) error {
		return r.each(nil, func(m *machine) error {
			_, err := r.Exec(ctx, m.name, "sh", "-ec", script, resource)
			return err
		})
	}
	if err := both(`drbdadm create-md $0; drbdadm up $0; drbdadm wait-connect $0`); err != nil {
		return err
	}
	_, err := r.Exec(ctx, nodeName(1), "sh", "-ec", `drbdadm new-current-uuid --clear-bitmap $0/0; drbdadm primary $0; udevadm settle
mkfs.xfs -q -K /dev/drbd/by-res/$0; mount /dev/drbd/by-res/$0 /mnt; `+fill+`; umount /mnt; udevadm settle; drbdadm secondary $0`, resource)
	if err != nil {
		return err
	}
	r.step("drbd", "created %s on both nodes", resource)
	return both(`drbdadm down $0`)
}

// raiseDRBD moves the fresh database to DRBD, and puts the client outside on its network.
func (r *Room) raiseDRBD(ctx context.Context) error {
	if err := r.hub.addClientAddress(Networks()[1], fmt.Sprintf("192.168.42.%d/24", clientHost)); err != nil {
		return err
	}
	return r.MakeDRBD(ctx, "mysql", "cp -a "+sharedDir+"/mysql/. /mnt")
}
