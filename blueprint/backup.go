package blueprint

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/conf"
)

// Backup says how the control plane is backed up.
type Backup struct {
	Recipients []string      // public keys in the format of age; any of their private keys opens an archive
	Directory  string        // of the scheduled backups; "" if there are none
	Interval   time.Duration // between them; 0 if there are none
	Keep       int           // number of archives in Directory
}

const (
	defaultBackupsKept = 14
	backupUnit         = "openstack-backup"
	// chassisID has the name under which OVN knows a host.
	chassisID = "/etc/openvswitch/system-id.conf"
)

// readBackupRecipients never quotes the value, which may be a private key by mistake.
func (r *reader) readBackupRecipients(p conf.Pair) {
	keys := splitList(p.Value)
	if len(keys) == 0 || slices.ContainsFunc(keys, func(k string) bool { return !strings.HasPrefix(k, "age1") }) {
		r.fail(p.Line, p.Name, "create a key pair with age-keygen, and keep its private key outside the cloud",
			"expected public keys, which begin with age1")
	}
	r.cloud.Backup.Recipients = keys
}

func (r *reader) readBackupKeep(p conf.Pair) {
	n, err := strconv.Atoi(p.Value)
	if err != nil || n < 1 {
		r.fail(p.Line, p.Name, "use 1 or more", "invalid number of archives %q", p.Value)
	}
	r.cloud.Backup.Keep = n
}

// checkBackup validates the backup keys against each other, and applies their defaults.
func (r *reader) checkBackup(seen map[string]int) {
	require := func(key, other string) {
		if seen[key] > 0 && seen[other] == 0 {
			r.fail(seen[key], key, "add that key, or delete this line", "requires the key %s", other)
		}
	}
	require("backup_directory", "backup_recipients")
	require("backup_interval", "backup_directory")
	require("backup_keep", "backup_directory")
	b := &r.cloud.Backup
	if b.Directory == "" {
		return
	}
	switch b.Interval {
	case 0:
		b.Interval = day
	case Never:
		b.Interval = 0
	}
	if b.Keep == 0 {
		b.Keep = defaultBackupsKept
	}
}

// backupFiles make every controller ask regularly whether it is to write a backup. That is no
// cluster resource, because a process that hangs on the backup server must not get a node fenced.
func (c *Cloud) backupFiles() []File {
	if c.Backup.Interval == 0 {
		return nil
	}
	timer := unitFile(backupUnit+".timer", `[Unit]
Description=Check whether a backup of the OpenStack control plane is due

[Timer]
OnCalendar=*:0/10

[Install]
WantedBy=timers.target
`)
	timer.Then = []string{"systemctl", "enable", "--now", backupUnit + ".timer"}
	return []File{unitFile(backupUnit+".service", `[Unit]
Description=Back up the OpenStack control plane if that is due

[Service]
Type=oneshot
ExecStart=mainstay openstack backup --scheduled
TimeoutStartSec=6h
`), timer}
}

// Recovery is what a restore must know about the generated cloud.
type Recovery struct {
	Database string   // the resource of MariaDB
	Agents   []string // the resources that make a compute host conform to the databases

	// Shell scripts, which are empty unless the cloud has OVN.
	NameChassis   string // gives a reinstalled controller its former name in OVN
	DetachChassis string // makes a host keep its flows, whatever the databases say
	AttachChassis string // undoes that
	// Repair removes the differences that arose between the copies of OVN's and Neutron's databases.
	// It must precede the resource that its field Before names.
	Repair Step
}

// Recovery returns the cloud's details for a restore.
func (c *Cloud) Recovery() Recovery {
	r := Recovery{Database: c.resource(c.topology().databaseAgent()), Agents: []string{ComputeResource}}
	if _, id, _ := c.networkAgent(); len(c.listHosts().remote) > 0 {
		r.Agents = append(r.Agents, id+"-clone")
	}
	if !c.OVN || !c.Has("neutron") {
		return r
	}
	const set = "ovs-vsctl --no-wait --timeout=60 set Open_vSwitch . external_ids:"
	r.NameChassis = "[ ! -s " + chassisID + " ] || " + set + `system-id="$(cat ` + chassisID + `)"`
	r.DetachChassis = set + "ovn-remote=unix:/run/ovn/detached-by-restore"
	// ovn-controller rejects a database whose log is shorter than the last one that it has seen.
	r.AttachChassis = "systemctl restart " + chassisUnit +
		"\novn-appctl --timeout=60 -t ovn-controller sb-cluster-state-reset"
	r.Repair = stepAs("neutron", "synchronize OVN with Neutron's database", "neutron-ovn-db-sync-util",
		"--config-file", neutronConf, "--config-file", ml2Conf, "--ovn-neutron_sync_mode", "repair")
	r.Repair.Before = c.resource("neutron-server")
	return r
}
