package node

// Paths of an installed system.
const (
	DefaultConfig   = "/etc/mainstay/cluster.conf"
	CorosyncConfig  = "/etc/corosync/corosync.conf"
	DefaultStateDir = "/var/lib/mainstay"
	DefaultRunDir   = "/run/mainstay"
	DefaultSocket   = "/run/mainstay/api.sock"
	DefaultLog      = "/var/log/mainstay/mainstay.log"
)

// DeskDir is where a node keeps its invitations, below its state directory.
const DeskDir = "enrol"

// Entries of the state directory.
const (
	// VersionsDir holds the recent versions of the configuration.
	VersionsDir = "versions"
	// CloudFile is a copy of the OpenStack description that was last applied, kept for backups.
	CloudFile = "openstack.conf"
)
