package checkup

import (
	"context"
	"time"

	"mainstay/doctor"
	"mainstay/internal/node/platform"
	"mainstay/replicacheck"
)

const (
	// replicaPace is the least time between two looks at the CIB.
	replicaPace = 250 * time.Millisecond
	// settlingWait is how long a refresh waits for replicas that are neither current nor faulty yet.
	settlingWait = refreshTimeout - 10*time.Second
)

// replicaChecker is the state of the goroutine that checks the local replicas.
type replicaChecker struct {
	*Service
	trackers    map[string]*replicacheck.Tracker // by primitive
	refreshing  string
	refreshedAt time.Time
	took        time.Duration // to read the CIB
}

// checkReplicas is woken by changes of the CIB, and by requests to repeat the checks.
func (s *Service) checkReplicas(ctx context.Context) {
	c := replicaChecker{Service: s}
	for pause := time.Duration(0); s.sleep(ctx, pause, s.wakeReplicas) &&
		s.sleep(ctx, max(replicaPace, dutyCycle*c.took), nil); {
		pause = c.checkDue(ctx).Sub(s.now())
	}
}

// checkDue checks the replicas that are due, and returns when the next one is.
func (c *replicaChecker) checkDue(ctx context.Context) (next time.Time) {
	c.mu.Lock()
	state, refresh := c.state, c.refresh
	c.mu.Unlock()
	began := c.now()
	if next, c.took = began.Add(reportLifetime), 0; !state.Synced || state.CIB == nil {
		return next
	}
	var probes []replicacheck.Probe
	c.cfg.Background(func() { probes = replicacheck.Probes(state.CIB, c.cfg.Self.Name, began) })
	c.took = min(c.now().Sub(began), settleTime/2)
	repeat := refresh != c.refreshing
	if repeat {
		c.refreshing, c.refreshedAt = refresh, began
	}
	checks := platform.Group{Runtime: c.cfg.Bus}
	trackers := map[string]*replicacheck.Tracker{}
	for _, p := range probes {
		t := c.trackers[p.Primitive]
		if t == nil {
			t = new(replicacheck.Tracker)
		}
		if trackers[p.Primitive] == nil && (repeat || t.IsDue(p, began)) {
			checks.Go(func() { t.Record(p, c.cfg.CheckReplica(ctx, p), c.now()) })
		}
		trackers[p.Primitive] = t
	}
	checks.Wait()
	c.trackers = trackers

	var results []doctor.ReplicaResult
	waiting, deadline := false, c.refreshedAt.Add(settlingWait)
	for _, p := range probes {
		result, layout := trackers[p.Primitive].Result()
		results = append(results, doctor.ReplicaResult{Primitive: p.Primitive, Layout: layout, Replica: result})
		if due := trackers[p.Primitive].Due(); due.Before(next) {
			next = due
		}
		waiting = waiting || result.Settling && c.now().Before(deadline)
	}
	if waiting && deadline.Before(next) {
		next = deadline
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.own.Report.Replicas = results; !waiting {
		c.replicasRefreshed = refresh
	}
	c.publish()
	return next
}
