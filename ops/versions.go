package ops

import (
	"time"

	"mainstay/cib"
)

// Requests about earlier versions of the configuration.
type (
	// ListVersions requests the versions that the node has stored.
	ListVersions struct{}
	// ReadVersion requests one of them.
	ReadVersion struct {
		Version string `json:"-" path:"version" doc:"version as shown in the list of versions"`
	}
)

// ConfigVersion describes a version of the configuration.
type ConfigVersion struct {
	Version string    `json:"version" doc:"the epoch, or ADMIN_EPOCH.EPOCH if admin_epoch is not 0"`
	Time    time.Time `json:"time"`
	User    string    `json:"user" doc:"author; empty if the cluster made the change"`
	Node    string    `json:"node" doc:"on which the change was requested"`
	Client  string    `json:"client" doc:"program that requested the change"`
	Quorate bool      `json:"quorate" doc:"false if this node never had quorum with this version, so the version may have been superseded"`
}

// StoredVersion is a version with its contents.
type StoredVersion struct {
	ConfigVersion
	Config *cib.Elem `json:"config" doc:"configuration as XML, with an empty status section"`
}
