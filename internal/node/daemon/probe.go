package daemon

import (
	"cmp"
	"context"
	"math"
	"os"
	"sync"
	"time"

	"mainstay/insight"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/node/drbdwatch"
	"mainstay/ops"
	"mainstay/sched"
)

// prober works out the metrics that cost a plan or the read of a disk. Each node plans for its
// own death alone, so the cost does not grow with the number of nodes.
type prober struct {
	cluster *Cluster

	mu      sync.Mutex
	planned time.Time
	losses  []ops.NodeLoss
	headers map[string]*slowRead[apiserver.Disk] // by path
	drbd    drbdProbe
}

func newProber(c *Cluster) *prober {
	return &prober{cluster: c, headers: map[string]*slowRead[apiserver.Disk]{}, drbd: drbdProbe{Tools: drbdwatch.Tools{Root: "/"}}}
}

const (
	lossAge      = time.Minute     // for how long a plan is told
	readPatience = 2 * time.Second // for each of three disks at most; the relay waits 8 s
)

func (p *prober) probe(s *ops.State) apiserver.Probed {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := time.Now(); s.CIB != nil && now.Sub(p.planned) > lossAge {
		pace := insight.PaceOf(s.CIB).Learn(s.Fencing)
		pace.Detection = cmp.Or(s.Silence, p.cluster.file.Load().conf.LossTimeout())
		checked := *s
		checked.Facts = p.cluster.checkup.Facts(s)
		p.cluster.background.Run(func() {
			p.planned, p.losses = now, insight.Survival(sched.Input{CIB: s.CIB, Now: now}, &checked, pace, s.Self).Nodes
		})
	}
	out := apiserver.Probed{Losses: p.losses}
	if s.CIB != nil {
		findings := p.cluster.checkup.RecentFindings(context.Background())
		out.Findings = &findings
	}
	settings, _ := disks.Load(os.Getenv, disks.Files()) // the daemon does not start with bad ones
	p.probeDisks(&out, settings.Devices, readPatience)
	p.drbd.probe(&out, drbdPatience)
	return out
}

// probeDisks adds the headers of sbd's disks.
func (p *prober) probeDisks(out *apiserver.Probed, paths []string, patience time.Duration) {
	if len(paths) == 0 {
		return
	}
	began := time.Now()
	for _, path := range paths {
		if p.headers[path] == nil {
			p.headers[path] = new(slowRead[apiserver.Disk])
		}
		d := p.headers[path].await(patience, func() apiserver.Disk {
			t, err := disks.Common([]string{path}, math.MaxInt64)
			return apiserver.Disk{Readable: err == nil, Watchdog: t.Watchdog, Msgwait: t.Msgwait}
		})
		d.Path = path
		out.Disks = append(out.Disks, d)
	}
	out.Scrapes = append(out.Scrapes, apiserver.Scrape{Collector: "sbd", OK: true, Took: time.Since(began)})
}

// slowRead is a read that may hang in the kernel. It holds a thread then, so no second one
// begins before it has returned.
type slowRead[T any] struct{ done chan T }

// await returns what was read, or the zero value if that takes too long.
func (s *slowRead[T]) await(patience time.Duration, read func() T) (v T) {
	if s.done == nil {
		done := make(chan T, 1)
		s.done = done
		go func() { done <- read() }()
	}
	select {
	case v = <-s.done:
		s.done = nil
	case <-time.After(patience):
	}
	return v
}
