package node

import (
	"cmp"
	"math"
	"os"
	"sync"
	"time"

	"mainstay/insight"
	disks "mainstay/internal/sbd"
	"mainstay/internal/web"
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
	reading map[string]chan web.Disk // reads that have not returned, by path
}

const (
	lossAge      = time.Minute     // for how long a plan is told
	readPatience = 2 * time.Second // for each of three disks at most; the relay waits 8 s
)

func (p *prober) probe(s *ops.State) web.Probed {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := time.Now(); s.CIB != nil && now.Sub(p.planned) > lossAge {
		pace := insight.PaceOf(s.CIB).Learn(s.Fencing)
		pace.Detection = cmp.Or(s.Silence, p.cluster.file.Load().conf.Totem.Token)
		p.planned, p.losses = now, insight.Survival(sched.Input{CIB: sched.Unreached(s.CIB), Now: now}, s, pace, s.Self).Nodes
	}
	out := web.Probed{Losses: p.losses}
	settings, _ := disks.Load(os.Getenv, disks.Files()) // the daemon does not start with bad ones
	for _, path := range settings.Devices {
		out.Disks = append(out.Disks, p.read(path))
	}
	return out
}

// read reads the header of a disk. A read that hangs holds a thread, so no second one begins
// before it has returned.
func (p *prober) read(path string) web.Disk {
	if p.reading[path] == nil {
		done := make(chan web.Disk, 1)
		p.reading[path] = done
		go func() {
			t, err := disks.Common([]string{path}, math.MaxInt64)
			done <- web.Disk{Path: path, Readable: err == nil, Watchdog: t.Watchdog, Msgwait: t.Msgwait}
		}()
	}
	select {
	case d := <-p.reading[path]:
		delete(p.reading, path)
		return d
	case <-time.After(readPatience):
		return web.Disk{Path: path}
	}
}
