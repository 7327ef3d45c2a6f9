package console

import (
	"cmp"
	"context"
	"encoding/json"
	"reflect"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/authorize"
	"mainstay/ops"
	"mainstay/sched"
)

// view is the cluster as one user sees it. All pages of that user share it: what they cost the
// daemon does not grow with their number.
type view struct {
	cfg *Config

	mu       sync.Mutex // held while the daemon is asked
	asked    time.Time
	took     time.Duration // the last question
	stale    bool          // something happened since
	tag      string
	planner  sched.Planner
	sight    insight.Sight
	overview ops.Overview

	losses sync.Mutex // held while the costs of losses are worked out
	cost   ops.Survival
	costOf costKey

	events hub
}

// costKey is what the cost of a loss depends on.
type costKey struct {
	root   [16]byte
	quorum ops.Quorum
	facts  *ops.Facts
}

// How often the daemon is asked: after something happened, and otherwise for what is measured.
// Of a large cluster it is asked less often, so that looking takes a small part of its time.
const (
	soonest = 250 * time.Millisecond
	latest  = time.Second
	share   = 5 // one part in so many
)

// look returns the state, asking the daemon if it is time to.
func (v *view) look(ctx context.Context, c caller) (insight.Sight, ops.Overview, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	age := v.cfg.Now().Sub(v.asked)
	soon := max(soonest, share*v.took)
	if v.sight.CIB != nil && (age < soon || age < latest && !v.stale) {
		return v.sight, v.overview, nil
	}
	return v.ask(ctx, c)
}

// fresh is look for those who must not take an older state for the present.
func (v *view) fresh(ctx context.Context, c caller) (insight.Sight, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	s, _, err := v.ask(ctx, c)
	return s, err
}

func (v *view) ask(ctx context.Context, c caller) (insight.Sight, ops.Overview, error) {
	v.asked, v.stale = v.cfg.Now(), false
	defer func() { v.took = v.cfg.Now().Sub(v.asked) }()
	root, tag, err := c.document(ctx, v.tag)
	if denied(err) { // look must not serve what a revoked role could read
		v.sight, v.overview, v.tag = insight.Sight{}, ops.Overview{}, ""
	}
	if err != nil {
		return v.sight, v.overview, err
	}
	if root == nil {
		root = v.sight.CIB
	}
	text, _, err := c.get(ctx, "/v1/node", "")
	if err != nil {
		return v.sight, v.overview, err
	}
	state := &ops.State{}
	if err := json.Unmarshal(text, state); err != nil {
		return v.sight, v.overview, ops.Problemf(ops.Internal, "cannot decode the node status: %v", err)
	}
	state.CIB = root
	v.sight, v.tag = insight.See(&v.planner, sched.Input{CIB: root, Now: v.cfg.Now()}, state), tag
	v.sight.Cluster = authorize.MarkHidden(v.sight.Cluster, state)
	v.overview = v.sight.Overview()
	markCauses(&v.overview, root)
	for name, at := range v.cfg.Consoles { //order: each by itself
		if name != state.Self {
			v.overview.Addresses[name] = at
		}
	}
	return v.sight, v.overview, nil
}

// happened says that the state is another by now.
func (v *view) happened() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.stale = true
}

// changed says that this user has changed something, and wants to see it at once.
func (v *view) changed() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.asked = time.Time{}
}

// pace is how long things take here: as recorded by the agents, and by the fencings that were.
func (v *view) pace(s insight.Sight) *insight.Pace {
	p := insight.PaceOf(s.CIB).Learn(s.Node.Fencing)
	p.Detection = cmp.Or(s.Node.Silence, v.cfg.Token) // an installed Corosync does not say
	return p
}

// survival works out what each node's death would cost, unless nothing has changed.
func (v *view) survival(ctx context.Context, c caller, s insight.Sight) ops.Survival {
	state := c.client().WithFacts(ctx, s.Node)
	v.losses.Lock()
	defer v.losses.Unlock()
	key := costKey{cib.Hash(s.CIB), state.Quorum, state.Facts}
	if v.cost.Nodes == nil || !reflect.DeepEqual(key, v.costOf) {
		in := sched.Input{CIB: sched.Unreached(s.CIB), Now: s.Now}
		v.cost, v.costOf = insight.Survival(in, state, v.pace(s)), key
	}
	return v.cost
}
