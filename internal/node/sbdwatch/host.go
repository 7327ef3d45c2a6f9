package sbdwatch

import (
	"mainstay/fence"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/host/hostfs"
)

// Host shows the watching process and the disks.
type Host interface {
	FindProcess() (pid int) // 0: none runs
	HasPIDFile() bool
	HasDisks(pid int) bool
	LostDisks(pid int) string
	// ReadDiskIDs identifies the watched disks, and those in each fence device's list.
	ReadDiskIDs(lists []string) fence.DiskIDs
}

type localHost struct{}

// FindProcess implements Host.
func (localHost) FindProcess() int { return disks.Running(sbdPid) }

// HasPIDFile implements Host.
func (localHost) HasPIDFile() bool { return hostfs.Exists(sbdPid) }

// HasDisks implements Host.
func (localHost) HasDisks(pid int) bool { return disks.HasDisks(pid) }

// LostDisks implements Host.
func (localHost) LostDisks(pid int) string { return disks.LostDisks(sbdPid, pid) }
