// Package primary tells the primary of a promotable resource from former ones, whose data is outdated.
//
// Nothing is banned unless healthy instances on other nodes fill promoted-max, so a ban never blocks
// a failover.
package primary

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/workload"
)

const banPrefix = "mainstay-former-primary-"

// IsBan reports whether a constraint comes from ListBans. No stored configuration has it.
func IsBan(constraint *cib.Elem) bool { return strings.HasPrefix(constraint.ID(), banPrefix) }

// ListBans returns the constraints that keep former primaries from the promoted role.
func ListBans(root *cib.Elem) (bans []*cib.Elem) {
	hasInstances := func(e *cib.Elem) bool { return e.Name() != "primitive" && e.Name() != "group" }
	if !slices.ContainsFunc(root.Path("configuration", "resources").Kids(), hasInstances) {
		return nil
	}
	var promotable []*resolve.Resource
	for _, r := range resolve.AsWritten(root).Resources() {
		if _, limit := findPromotedMax(r); limit != 0 {
			promotable = append(promotable, r)
		}
	}
	byPrimitive := listInstances(root, promotable...)
	for _, r := range promotable {
		top, limit := findPromotedMax(r)
		all := byPrimitive[r]
		for _, x := range all {
			if !all.isFormerPrimary(x, r, limit) {
				continue
			}
			ban := cib.New("rsc_location").With("id", banPrefix+top+"-on-"+x.node).
				With("rsc", top).With("role", "Promoted").With("node", x.node).With("score", "-INFINITY")
			if !slices.ContainsFunc(bans, ban.Equal) {
				bans = append(bans, ban)
			}
		}
	}
	return bans
}

// IsElsewhere reports whether confirmed primaries on other nodes fill promoted-max at a Unix time.
func IsElsewhere(root *cib.Elem, r *resolve.Resource, node string, now int64) bool {
	_, limit := findPromotedMax(r)
	return limit > 0 && listInstances(root, r)[r].countConfirmed(node, now) >= limit
}

// findPromotedMax returns the clone or bundle of a primitive. The limit is 0 unless that is promotable.
func findPromotedMax(r *resolve.Resource) (top string, limit int) {
	if r.Elem().Name() != "primitive" {
		return "", 0
	}
	for r.Parent != nil {
		r = r.Parent
	}
	switch kind := r.Elem().Name(); {
	case kind == "bundle":
		limit = resolve.ReadBundle(r.Elem()).Promoted
	case kind == "master", kind == "clone" && option.Promotable.Get(r.Meta()):
		limit = option.PromotedMax.Get(r.Meta())
	}
	return r.ID, max(limit, 0)
}

type instances []instance

func (all instances) isFormerPrimary(x instance, r *resolve.Resource, limit int) bool {
	switch x.state {
	case probed:
		return all.countConfirmed(x.node, x.changed) >= limit
	case failed:
		return all.count(x.node, probed, promoted, confirmed) >= limit
	case unpromoted:
		// Any other score may be the operator's or the agent's request for a switchover.
		_, agent := workload.FindType(r.Elem().Get("type"))
		return x.score != "" && x.score == agent.PrimaryScore && all.count(x.node, promoted, confirmed) >= limit
	}
	return false
}

// count returns the number of instances on other nodes that are in one of the states.
func (all instances) count(except string, states ...state) (n int) {
	for _, x := range all {
		if x.node != except && slices.Contains(states, x.state) {
			n++
		}
	}
	return n
}

// firstMonitorSeconds is how long a promotion counts as confirmed without a monitor. After that, it may
// predate a manual switchover in maintenance mode, which cancels the monitors.
const firstMonitorSeconds = 60

func (all instances) countConfirmed(except string, at int64) (n int) {
	for _, x := range all {
		if x.node != except && (x.state == confirmed || x.state == promoted && at < x.changed+firstMonitorSeconds) {
			n++
		}
	}
	return n
}
