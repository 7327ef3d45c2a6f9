package sbdwatch

import (
	"context"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/fence"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/node/platform"
	"mainstay/sbd"
)

const diskIDInterval = 2 * time.Second

// ReportDiskIDs reports which SBD disks this node watches and would write, until ctx ends.
// current returns the current CIB.
func (w *Watcher) ReportDiskIDs(ctx context.Context, current func() *cib.Elem, report func(engine.SBDDisks)) {
	var config, registered *cib.Elem
	var lists []string
	var reported fence.DiskIDs
	for platform.Sleep(ctx, w.runtime, diskIDInterval, nil) {
		root := current()
		if root == nil {
			continue
		}
		if conf, reg := root.Child("configuration"), cib.Registered(root); conf != config || reg != registered {
			config, registered, lists = conf, reg, nil
			for _, d := range fence.FromCIB(root).Devices {
				if list, ok := d.SBDDisks(); ok && !slices.Contains(lists, list) {
					lists = append(lists, list)
				}
			}
		}
		if ids := w.host.ReadDiskIDs(lists); ids != reported {
			reported = ids
			report(engine.SBDDisks(ids))
		}
	}
}

// ReadDiskIDs implements Host.
func (localHost) ReadDiskIDs(lists []string) (ids fence.DiskIDs) {
	ids.Watched = diskUUIDs(disks.WatchedDisks(sbdPid, disks.Running(sbdPid)))
	for _, list := range lists {
		paths := sbd.Devices(strings.ReplaceAll(list, ",", ";"))
		if len(paths) == 0 {
			if s, err := disks.Load(os.Getenv, disks.Files()); err == nil {
				paths = s.Devices
			}
		}
		ids.AddWritten(list, diskUUIDs(paths))
	}
	return ids
}

// diskUUIDs returns "" unless every disk can be identified: the unknown one may be the shared one.
func diskUUIDs(paths []string) string {
	var uuids []string
	for _, p := range paths {
		if !filepath.IsAbs(p) {
			return ""
		}
		d, err := disks.Open(p, diskPatience)
		if err != nil {
			return ""
		}
		h, err := d.Header()
		d.Close()
		if err != nil || h.UUID == [16]byte{} {
			return ""
		}
		uuids = append(uuids, hex.EncodeToString(h.UUID[:]))
	}
	return strings.Join(uuids, " ")
}
