package checkup

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"time"

	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/internal/node/linefile"
	"mainstay/ops"
)

// baselineKeeper stores a node's baselines. It belongs to the goroutine that inspects the resources.
type baselineKeeper struct {
	*Service
	current, saved doctor.Baselines
}

// loadBaselines starts afresh if the file is missing or damaged, which ends all proofs.
func (s *Service) loadBaselines() *baselineKeeper {
	var saved doctor.Baselines
	if text, err := os.ReadFile(s.cfg.BaselineFile); err != nil || json.Unmarshal(text, &saved) != nil {
		saved = nil
	}
	return &baselineKeeper{s, saved, saved}
}

// update returns since when each inspected primitive is unchanged.
func (k *baselineKeeper) update(root *cib.Elem, inspections map[string]ops.Inspection) (since map[string]int64) {
	s := doctor.Surroundings{CIB: root, NodeID: k.cfg.Self.ID.String(), Now: k.now(), Inspections: inspections,
		SecretVersion: k.cfg.SecretVersion}
	for _, served := range k.listServed() { // a slow clock must not date a change before a known probe
		if s.Now.Unix() <= served.At.Unix() {
			s.Now = served.At.Add(time.Second)
		}
	}
	host := k.cfg.Boot
	for _, path := range k.cfg.PackageFiles {
		if info, err := os.Stat(path); err == nil {
			host += fmt.Sprint(" ", info.Size(), info.ModTime().UnixNano())
		}
	}
	k.cfg.Background(func() { k.current, since = k.current.Update(s, host) })
	if k.cfg.BaselineFile == "" || maps.Equal(k.saved, k.current) {
		return since
	}
	text, err := json.Marshal(k.current)
	if err == nil {
		err = linefile.Write(k.cfg.BaselineFile, text, false)
	}
	if err != nil {
		k.cfg.Log.Warn("cannot save since when this node is unchanged", "event", "doctor", "error", err)
	} else {
		k.saved = k.current
	}
	return since
}

func (s *Service) listServed() []ops.Served {
	if s.cfg.Served == nil {
		return nil
	}
	return s.cfg.Served()
}

// ListPackageFiles returns the files in which dpkg and the versions of RPM record installed packages.
func ListPackageFiles() []string {
	files := []string{"/var/lib/dpkg/status"}
	for _, dir := range []string{"/var/lib/rpm/", "/usr/lib/sysimage/rpm/"} {
		files = append(files, dir+"rpmdb.sqlite", dir+"Packages", dir+"Packages.db")
	}
	return files
}
