package neutron

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
)

// Takeover describes an agent that the cluster runs on one node at a time, and that has just started.
type Takeover struct {
	Kind    Kind
	Host    string    // the agent's name in Neutron
	Started time.Time // when it was started
	// Previous are the names under which the agent ran before. The cluster has stopped or fenced
	// these agents, although Neutron reports them as alive until agent_down_time has passed.
	Previous []string
	// Nodes are the cluster's nodes. Agents on other machines are never touched, because nothing
	// proves that they are off.
	Nodes []string
}

// lateReports is how long the last reports of a stopped agent may wait in the broker. An agent
// that reports even later is running.
const lateReports = 2 * time.Minute

// isCandidate reports whether another agent is, or may turn out to be, a predecessor.
func (t Takeover) isCandidate(a record) bool {
	shorten := func(name string) string { name, _, _ = strings.Cut(name, "."); return name }
	onNode := slices.ContainsFunc(t.Nodes, func(node string) bool {
		return strings.EqualFold(node, a.Host) || strings.EqualFold(node, shorten(a.Host)) || strings.EqualFold(shorten(node), a.Host)
	})
	return a.Host != t.Host && (onNode || slices.Contains(t.Previous, a.Host)) && time.Time(a.Heartbeat).Before(t.Started.Add(lateReports))
}

// isStopped reports whether a candidate is known not to run.
func (t Takeover) isStopped(a record) bool {
	return !a.Alive || slices.Contains(t.Previous, a.Host) && !time.Time(a.Heartbeat).After(t.Started)
}

// Progress is the result of one rescheduling pass.
type Progress struct {
	Moved int
	// Hosted are the IDs that the agent hosts now, including those that Neutron moved by itself.
	// It is empty if the agent has no predecessor.
	Hosted []string
	// Done is false while Neutron considers a predecessor alive, and so may schedule more to it.
	Done bool
}

// Reschedule moves the routers or networks of stopped predecessors to the agent. It keeps no state,
// so a pass that failed or was interrupted can be repeated, also on another node.
func (c *Client) Reschedule(ctx context.Context, t Takeover) (Progress, error) {
	agents, err := c.list(ctx, "agents", "agents?agent_type="+url.QueryEscape(string(t.Kind)))
	if err != nil {
		return Progress{}, err
	}
	if len(agents) > 0 && !slices.ContainsFunc(agents, t.isCandidate) {
		return Progress{Done: true}, nil
	}
	own, err := t.findOwn(agents)
	if err != nil {
		return Progress{}, err
	}
	moves, hosted, err := c.planMoves(ctx, t, own, agents)
	if err != nil {
		return Progress{}, err
	}
	p := Progress{Hosted: hosted}
	var first error
	for _, m := range moves { // one router that cannot move must not block the others
		if err := c.move(ctx, t.Kind, own, m); err == nil {
			if p.Moved++; m.add {
				p.Hosted = append(p.Hosted, m.id)
			}
		} else if first == nil {
			first = err
		}
	}
	if first != nil {
		return p, fmt.Errorf("%d of %d %ss not moved: %w", len(moves)-p.Moved, len(moves), t.Kind.Noun(), first)
	}
	p.Done = !slices.ContainsFunc(agents, func(a record) bool { return t.isCandidate(a) && a.Alive })
	return p, nil
}

// findOwn returns the started agent. Its report also shows that reports arrive at all: while the
// broker is down, Neutron considers every agent dead.
func (t Takeover) findOwn(agents []record) (record, error) {
	i := slices.IndexFunc(agents, func(a record) bool { return a.Host == t.Host })
	switch {
	case i < 0 || !agents[i].Alive || time.Time(agents[i].Heartbeat).Before(t.Started.Truncate(time.Second)):
		return record{}, fmt.Errorf("the %s on %s has not reported to Neutron yet", t.Kind, t.Host)
	case !agents[i].Enabled:
		return record{}, fmt.Errorf("the %s on %s is disabled; run: openstack network agent set --enable %s", t.Kind, t.Host, agents[i].ID)
	}
	return agents[i], nil
}

// move is the change for one router or network.
type move struct {
	id   string
	from []record // agents to remove it from
	add  bool     // the started agent does not host it yet
}

// planMoves also adopts what no agent hosts, which is the state that an interrupted move leaves.
// It returns the moves, and what the agent hosts already.
func (c *Client) planMoves(ctx context.Context, t Takeover, own record, agents []record) (moves []move, owned []string, err error) {
	all, err := c.listSchedulable(ctx, t.Kind)
	if err != nil {
		return nil, nil, err
	}
	hosts := map[string][]record{}
	for _, a := range agents {
		hosted, err := c.list(ctx, t.Kind.Noun()+"s", "agents/"+a.ID+"/"+t.Kind.collection())
		if err != nil {
			return nil, nil, err
		}
		for _, h := range hosted {
			hosts[h.ID] = append(hosts[h.ID], a)
		}
	}
	for _, r := range all {
		m := move{id: r.ID, add: true}
		for _, a := range hosts[r.ID] {
			if a.ID == own.ID {
				m.add, owned = false, append(owned, r.ID)
			} else if t.isCandidate(a) && t.isStopped(a) {
				m.from = append(m.from, a)
			}
		}
		if len(hosts[r.ID]) > 0 && len(m.from) == 0 {
			continue
		}
		if r.HA { // it can have several agents, and VRRP chooses among those that run
			m.from = nil
		}
		if m.add || len(m.from) > 0 {
			moves = append(moves, m)
		}
	}
	return moves, owned, nil
}

// listSchedulable returns all routers, or the networks that use DHCP.
func (c *Client) listSchedulable(ctx context.Context, kind Kind) ([]record, error) {
	if kind == L3 {
		return c.list(ctx, "routers", "routers?fields=id&fields=ha")
	}
	subnets, err := c.list(ctx, "subnets", "subnets?enable_dhcp=true&fields=id&fields=network_id")
	var networks []record
	seen := map[string]bool{}
	for _, s := range subnets {
		if !seen[s.NetworkID] {
			seen[s.NetworkID] = true
			networks = append(networks, record{ID: s.NetworkID})
		}
	}
	return networks, err
}

// move removes before it adds. Neutron refuses a second agent for a router, and it hands a removed
// DHCP server's address, which instances use for DNS, to the next one.
func (c *Client) move(ctx context.Context, kind Kind, own record, m move) error {
	for _, a := range m.from {
		if err := c.unbind(ctx, kind, a, m.id); err != nil {
			return err
		}
	}
	if !m.add {
		return nil
	}
	return c.bind(ctx, kind, own, m.id)
}
