package shipped

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/internal/ra/nova"
)

func defineComputeWait() definition {
	return definition{names: []string{"openstack/nova-compute-wait"},
		open: func(r *resource) driver { return computeWait{presence{r}} },
		description: description{title: "Delays the start of nova-compute until the host's instances are evacuated",
			params: selectParams(cloudAccount + "evacuation_delay"), renamed: accountNames(),
			actions: timing{start: 600, stop: 20, monitor: 20, interval: 20}.listActions()}}
}

// computeWait is the driver of a resource that runs nothing, and starts when its node is released.
type computeWait struct{ presence }

func (w computeWait) Start(ctx context.Context) error {
	if w.isPresent() {
		return nil
	}
	if err := awaitRelease(ctx, w.resource); err != nil {
		return err
	}
	return w.markPresent()
}

func (w computeWait) Stop(context.Context) error    { return w.markAbsent() }
func (w computeWait) Monitor(context.Context) error { return w.checkPresent() }

// Validate requires no account, because Nova is asked only if the cluster's tools fail.
func (computeWait) Validate(context.Context) error { return nil }

func defineNovaCompute() definition {
	s := novaComputeSpec()
	s.Agent, s.Title = "NovaCompute", s.Title+", delayed until the host's instances are evacuated"
	d := s.define(cloudAccount + "evacuation_delay")
	d.renamed, d.actions = accountNames(), timing{start: 600, stop: 300, monitor: 30, interval: 20}.listActions()
	d.open = func(r *resource) driver { return novaCompute{s.open(r)} }
	return d
}

// novaCompute is the driver of a nova-compute that starts when its node is released.
type novaCompute struct{ *daemon }

func (n novaCompute) Start(ctx context.Context) error {
	return n.startAfter(ctx, func(ctx context.Context) error { return awaitRelease(ctx, n.resource) })
}

// awaitRelease waits until this node's evacuation is complete. A nova-compute that started earlier
// would run or destroy instances that other hosts are taking over.
func awaitRelease(ctx context.Context, r *resource) error {
	tick := time.NewTicker(2 * time.Second)
	defer tick.Stop()
	w := &releaseWatcher{resource: r}
	for {
		held, err := w.isHeld(ctx)
		if err == nil && !held {
			return nil
		}
		select {
		case <-ctx.Done():
			if err != nil {
				return failf(agent.GenericError, "cannot determine whether this node's instances are being evacuated: %v", err)
			}
			return failf(agent.GenericError, "this node's instances are still being evacuated")
		case <-tick.C:
		}
	}
}

// releaseWatcher keeps one login for a whole wait.
type releaseWatcher struct {
	*resource
	cloud    *nova.Cloud
	rejected error
}

// isHeld asks the cluster, or Nova if the cluster's tools fail. Nova can only confirm that there
// is no evacuation, because a host remains forced down until its nova-compute has started.
func (w *releaseWatcher) isHeld(ctx context.Context) (bool, error) {
	node, err := w.Cluster.Node(ctx)
	if err != nil {
		return false, err
	}
	records, err := w.Cluster.Noted(ctx, evacuateAttribute)
	if err == nil {
		return !slices.Contains([]string{"", noEvacuation, restartCompute}, strings.ToLower(records[node])), nil
	}
	host, novaErr := w.findHost(ctx, node)
	if errors.Is(novaErr, nova.ErrNoHost) || novaErr == nil && !host.ForcedDown {
		return false, nil
	}
	return false, err
}

func (w *releaseWatcher) findHost(ctx context.Context, node string) (nova.Host, error) {
	var hosts []nova.Host
	err := w.rejected
	if w.cloud != nil {
		hosts, err = w.cloud.Hosts(ctx)
	} else if err == nil {
		w.cloud, hosts, err = w.openCloud(ctx)
	}
	if nova.IsRejected(err) {
		w.rejected = err
	}
	if err != nil {
		return nova.Host{}, err
	}
	return nova.Naming{Domain: w.param("domain")}.Find(hosts, node)
}
