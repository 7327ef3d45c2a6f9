// Package addresswatch lifts the ban of a built-in address when the node's network is restored.
//
// A failed start bans a resource from its node until a cleanup. The built-in IPaddr2 notices a lost
// address at once and needs a carrier, so it fails to start during outages that Pacemaker's polling
// agent would not see. Without this package, an outage on each node in turn would leave the address
// stopped for good. All state is read from the CIB, so a restarted daemon carries on.
package addresswatch

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/node/platform"
	"mainstay/internal/ra/address"
	"mainstay/ops"
)

const (
	pollInterval = time.Second
	// The network must be back for some time. That time doubles with each cleanup, so that a
	// flapping interface does not keep attracting the address.
	firstHoldDown = 2 * time.Second
	maxHoldDown   = time.Minute
	holdDownReset = 10 * time.Minute
)

// Config is what the watcher needs from the daemon.
type Config struct {
	Runtime platform.Runtime
	// Available is address.NetworkAvailable, except in the simulator.
	Available func(params map[string]string) bool
	Self      string
	Log       *slog.Logger
	CIB       func() *cib.Elem
	Cleanup   func(context.Context, ops.Cleanup) error
}

// Run watches this node's failed addresses until ctx ends.
func Run(ctx context.Context, cfg Config) {
	w := newWatcher(cfg.Self, cfg.Available)
	for platform.Sleep(ctx, cfg.Runtime, pollInterval, nil) {
		for _, rsc := range w.poll(cfg.CIB(), cfg.Runtime.Now()) {
			cfg.Log.Info("the network of an address is available again; clearing its failed start", "event", "cleanup", "resource", rsc)
			if err := cfg.Cleanup(ctx, ops.Cleanup{Resource: rsc, Node: cfg.Self, Operation: "start"}); err != nil {
				cfg.Log.Warn("cannot clear the failed start of an address; will retry", "resource", rsc, "error", err)
			}
		}
	}
}

type watcher struct {
	self      string
	available func(params map[string]string) bool
	addresses map[string]holdDown
}

// holdDown delays the cleanup of one resource.
type holdDown struct {
	since   time.Time // when the network was first seen again; zero while it is missing
	wait    time.Duration
	cleared time.Time
}

func newWatcher(self string, available func(map[string]string) bool) *watcher {
	return &watcher{self: self, available: available, addresses: map[string]holdDown{}}
}

// poll returns the resources whose failed start should be cleared now.
func (w *watcher) poll(root *cib.Elem, now time.Time) (due []string) {
	failed := findOutages(root, w.self)
	for id, h := range w.addresses {
		if !slices.Contains(failed, id) {
			h.since = time.Time{}
			w.addresses[id] = h
		}
	}
	if len(failed) == 0 {
		return nil
	}
	config := resolve.New(root, now)
	node := config.NodeAttributes(root.Path("configuration", "nodes").ChildID("node", cib.NodeState(root, w.self).ID()))
	for _, id := range failed {
		h, params := w.addresses[id], recoverableParams(config, id, node)
		if now.Sub(h.cleared) > holdDownReset {
			h.wait = firstHoldDown
		}
		switch {
		case params == nil || !w.available(params):
			h.since = time.Time{}
		case h.since.IsZero():
			h.since = now
		case now.Sub(h.since) >= h.wait:
			due, h = append(due, id), holdDown{wait: min(2*h.wait, maxHoldDown), cleared: now}
		}
		w.addresses[id] = h
	}
	return due
}

// findOutages lists the addresses whose last failure on a node is a start without a network.
func findOutages(root *cib.Elem, node string) []string {
	var ids []string
	for history := range cib.NodeState(root, node).Path("lrm", "lrm_resources").Named("lrm_resource") {
		if history.Get("type") != "IPaddr2" {
			continue
		}
		if op := history.ChildID("lrm_rsc_op", history.ID()+"_last_failure_0"); op.Get("operation") == "start" && address.IsOutage(op.Get("exit-reason")) {
			ids = append(ids, history.ID())
		}
	}
	return ids
}

// recoverableParams returns the parameters of an address on a node. It returns nil if the address
// is not configured, or if on-fail asks for something that a cleanup would undo.
func recoverableParams(config *resolve.Config, id string, node map[string]string) map[string]string {
	if r := config.Resource(id); r != nil {
		if onFail := r.Operation("start", 0).OnFail; onFail != "" && onFail != "restart" {
			return nil
		}
		return r.Params(node)
	}
	for _, r := range config.Resources() {
		if r.Elem().Name() != "bundle" {
			continue
		}
		b := resolve.ReadBundle(r.Elem())
		for _, ip := range b.Addresses() {
			if b.AddressID(ip) == id {
				return map[string]string{"ip": ip, "nic": b.Interface, "cidr_netmask": b.Netmask}
			}
		}
	}
	return nil
}
