package node

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"mainstay/internal/web"
)

// drbdProbe reads the state of DRBD for the metrics.
type drbdProbe struct {
	root   string // of the file system
	status slowRead[[]web.DRBDResource]
}

// splitBrainMark matches the files that the split-brain handler of ha_cluster_exporter leaves.
var splitBrainMark = regexp.MustCompile(`^drbd-split-brain-detected-([\w.+-]+)-(\w+)$`)

const (
	drbdPatience = 1500 * time.Millisecond // what three hanging disks leave of the relay's time
	drbdTimeout  = time.Minute             // after which drbdsetup is killed
)

// probe adds DRBD's state. It does not run drbdsetup without the kernel module, which that
// program would try to load.
func (p *drbdProbe) probe(out *web.Probed, patience time.Duration) {
	began := time.Now()
	marks, _ := os.ReadDir(filepath.Join(p.root, "run/drbd/splitbrain")) // missing until the handler has run
	for _, file := range marks {
		if m := splitBrainMark.FindStringSubmatch(file.Name()); m != nil {
			out.DRBD.SplitBrains = append(out.DRBD.SplitBrains, web.DRBDVolume{Resource: m[1], Volume: m[2]})
		}
	}
	if _, err := os.Stat(filepath.Join(p.root, "proc/drbd")); err != nil {
		return
	}
	out.DRBD.Resources = p.status.await(patience, p.read)
	out.Scrapes = append(out.Scrapes, web.Scrape{Collector: "drbd", OK: out.DRBD.Resources != nil, Took: time.Since(began)})
}

// read asks drbdsetup. The list is nil after a failure, and empty if no resource is up.
func (p *drbdProbe) read() []web.DRBDResource {
	ctx, cancel := context.WithTimeout(context.Background(), drbdTimeout)
	defer cancel()
	var list []web.DRBDResource
	text, err := exec.CommandContext(ctx, filepath.Join(p.root, "sbin/drbdsetup"), "status", "--json").Output()
	if err != nil || json.Unmarshal(text, &list) != nil {
		return nil
	}
	return list
}
