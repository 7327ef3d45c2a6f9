package daemon

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"

	"mainstay/drbd"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/node/drbdwatch"
)

// drbdProbe reads the state of DRBD for the metrics.
type drbdProbe struct {
	drbdwatch.Tools
	status slowRead[[]drbd.Resource]
}

// splitBrainMark matches the files that the split-brain handler of ha_cluster_exporter leaves.
var splitBrainMark = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^drbd-split-brain-detected-([\w.+-]+)-(\w+)$`)
})

// drbdPatience is what three hanging disks leave of the relay's time.
const drbdPatience = 1500 * time.Millisecond

// probe adds DRBD's state.
func (p *drbdProbe) probe(out *apiserver.Probed, patience time.Duration) {
	began := time.Now()
	marks, _ := os.ReadDir(filepath.Join(p.Root, "run/drbd/splitbrain")) // missing until the handler has run
	for _, file := range marks {
		if m := splitBrainMark().FindStringSubmatch(file.Name()); m != nil {
			out.DRBD.SplitBrains = append(out.DRBD.SplitBrains, apiserver.DRBDVolume{Resource: m[1], Volume: m[2]})
		}
	}
	if !p.Loaded() {
		return
	}
	out.DRBD.Resources = p.status.await(patience, func() []drbd.Resource {
		list, _ := p.ListResources(context.Background()) // the scrape tells of a failure
		return list
	})
	out.Scrapes = append(out.Scrapes, apiserver.Scrape{Collector: "drbd", OK: out.DRBD.Resources != nil, Took: time.Since(began)})
}
