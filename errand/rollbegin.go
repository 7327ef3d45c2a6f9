package errand

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// Obstacle is a reason not to begin a rolling restart.
type Obstacle struct {
	Problem, Remedy string
	Final           bool // the restart cannot be forced
}

// RollPlan is a rolling restart that has not begun.
type RollPlan struct {
	Rolling   *Rolling
	Edits     []cib.Edit // begin it; nil if an obstacle is final
	Obstacles []Obstacle
	// Restarted are the dependents other than clones that restart although they run on another
	// node than the one being restarted.
	Restarted []string
	// Blocked are the databases that lack a synchronous standby while a node restarts.
	Blocked []string
	// Demoted are the clones whose only primary restarts.
	Demoted []string
}

// PlanRoll prepares the rolling restart of top-level resources. Each stop and start may take
// as long as the timeouts of its actions plus limit.
func PlanRoll(root *cib.Elem, resources []string, now time.Time, limit time.Duration) (*RollPlan, error) {
	return PlanRollWithReplicas(root, resources, now, limit, nil)
}

// PlanRollWithReplicas is PlanRoll for a caller that knows the state of the replicas.
func PlanRollWithReplicas(root *cib.Elem, resources []string, now time.Time, limit time.Duration,
	replicas []ops.Replica) (*RollPlan, error) {
	r := &Rolling{ID: now.UTC().Format(time.RFC3339Nano), Resources: resources, Phase: Queued, limit: limit}
	p := &RollPlan{Rolling: r}
	var edits []cib.Edit
	if old, ok := FindRoll(root); ok {
		edits = old.end()
	}
	before := forecast.Next(root, now)
	c := before.Status
	facts := disruption.Facts{CIB: root, Now: now, Cluster: c, Replicas: replicas}
	// Obstacles of the whole cluster come first, because they explain any missing instance.
	for _, o := range disruption.Admit(disruption.Step{Kind: disruption.Roll, Resources: []string{}}, facts) {
		p.refuse(o.Problem, o.Remedy)
	}
	if !p.isRefused() {
		p.chooseNodes(c)
	}
	if p.isRefused() {
		return p, nil
	}
	affected, err := p.findDependents(facts)
	if err != nil {
		return nil, err
	}
	for _, rsc := range affected {
		r.expected = append(r.expected, measure(c, rsc))
		if on := c.Active(rsc, status.Promoted); len(on) == 1 && slices.Contains(r.Left, on[0]) {
			p.Demoted = append(p.Demoted, rsc)
		}
	}
	p.admit(facts)
	if p.isRefused() {
		return p, nil
	}
	r.failures = disruption.ListFailures(r.listFailures(c))
	for _, n := range c.Nodes {
		if n.Online && (n.Kind == status.Member || slices.Contains(r.Left, n.Name)) {
			r.online = append(r.online, n.Name)
		}
	}
	p.Edits = append(edits, r.writeEdit(root, now.Add(limit+sumTimeouts(before))))
	return p, nil
}

func (p *RollPlan) isRefused() bool {
	return slices.ContainsFunc(p.Obstacles, func(o Obstacle) bool { return o.Final })
}

func (p *RollPlan) object(problem, remedy string) {
	p.Obstacles = append(p.Obstacles, Obstacle{Problem: problem, Remedy: remedy})
}

func (p *RollPlan) refuse(problem, remedy string) {
	p.Obstacles = append(p.Obstacles, Obstacle{Problem: problem, Remedy: remedy, Final: true})
}

// chooseNodes lists the nodes to restart, without those on which the cluster may stop nothing.
func (p *RollPlan) chooseNodes(c *status.Cluster) {
	r := p.Rolling
	var skipped []string
	for _, top := range c.Resources {
		if !slices.Contains(r.Resources, top.ID) {
			continue
		}
		on := findHosts(c, top.ID, func(*status.Resource) bool { return true })
		frozen := findHosts(c, top.ID, func(x *status.Resource) bool { return !x.Managed || x.Blocked || x.Maintenance })
		explain := fmt.Sprintf("find the cause with \"mainstay explain %s\"", top.ID)
		switch {
		case len(on) == 0:
			p.refuse(top.ID+" is not running", explain)
		case !isReplicated(top):
			p.object(top.ID+" is not a clone", "restart it without --rolling")
		case len(on) == 1:
			p.object(top.ID+" runs only on "+on[0]+", so its service would be interrupted", "start it on another node first")
		}
		if len(frozen) > 0 {
			p.object(top.ID+" is unmanaged, in maintenance or blocked on "+strings.Join(frozen, ", "), explain)
		}
		r.Left, skipped = append(r.Left, on...), append(skipped, frozen...)
	}
	slices.Sort(r.Left)
	r.Left = slices.DeleteFunc(slices.Compact(r.Left), func(n string) bool { return slices.Contains(skipped, n) })
	if len(r.Left) == 0 && len(p.Obstacles) > 0 {
		p.Obstacles[len(p.Obstacles)-1].Final = true
	}
}

// findDependents asks the scheduler what each node's restart would affect, and returns those
// top-level resources together with the restarted ones.
func (p *RollPlan) findDependents(facts disruption.Facts) ([]string, error) {
	r, root, now, c := p.Rolling, facts.CIB, facts.Now, facts.Cluster
	affected := slices.Clone(r.Resources)
	var everywhere []string
	anyway := forecast.Settle(sched.Input{CIB: root, Now: now}).Summary()
	for _, node := range r.Left {
		stop, err := forecast.After(root, now, forecast.Ban(node, r.Resources...))
		if err != nil {
			return nil, fmt.Errorf("simulate the restart on %s: %w", node, err)
		}
		for _, rsc := range stop.BlockedCommits(facts.Replicas) {
			p.Blocked = appendNew(p.Blocked, rsc)
		}
		start := forecast.Settle(sched.Input{CIB: root.Put(stop.CIB.Child("status")), Now: now})
		// An instance that has moved to a spare node may return from there.
		moved := map[[2]string]bool{}
		for _, l := range slices.Concat(stop.Summary(), start.Summary()) {
			top, id := findTop(c, l.Resource), forecast.BaseID(l.Resource)
			if l.From == node {
				moved[[2]string{id, l.To}] = true
			}
			if l.From == "" || top == nil || slices.Contains(anyway, l) ||
				l.From != node && moved[[2]string{id, l.From}] {
				continue
			}
			affected = appendNew(affected, top.ID)
			switch {
			case l.From == node || isGuest(c, l.From) || l.Verb != "Stop" && l.Verb != "Restart":
			case isReplicated(top):
				everywhere = appendNew(everywhere, top.ID)
			default:
				p.Restarted = appendNew(p.Restarted, top.ID)
			}
		}
	}
	for _, rsc := range everywhere {
		p.object("restarting one node would also stop "+rsc+" on the other nodes",
			"set the meta-attribute interleave=true on "+rsc+", or make its ordering constraint optional")
	}
	return affected, nil
}

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

func isReplicated(r *status.Resource) bool { return r.Kind == status.Clone || r.Kind == status.Bundle }

func isGuest(c *status.Cluster, node string) bool {
	return slices.ContainsFunc(c.Nodes, func(n status.Node) bool { return n.Name == node && n.Kind == status.Guest })
}

// findTop returns the top-level resource that contains an instance, or nil.
func findTop(c *status.Cluster, id string) *status.Resource {
	var contains func(*status.Resource) bool
	contains = func(r *status.Resource) bool {
		return r.ID == id || r.BaseID == forecast.BaseID(id) || slices.ContainsFunc(r.Children, contains)
	}
	if i := slices.IndexFunc(c.Resources, contains); i >= 0 {
		return c.Resources[i]
	}
	return nil
}

// findHosts lists the nodes on which the matching primitives of a resource are active. All
// parts of a bundle's replica count as being on the node of its container.
func findHosts(c *status.Cluster, rsc string, matches func(*status.Resource) bool) []string {
	var nodes []string
	c.Within(rsc, func(x *status.Resource) {
		places := x.Places
		if x.Kind == status.Replica {
			i := slices.IndexFunc(x.Children, func(k *status.Resource) bool { return k.Part == status.PartContainer })
			if i < 0 || !slices.ContainsFunc(x.Children, func(k *status.Resource) bool { return len(k.Places) > 0 && matches(k) }) {
				return
			}
			places = x.Children[i].Places
		} else if x.Kind != status.Primitive || x.Part != "" || !matches(x) {
			return
		}
		for _, p := range places {
			nodes = appendNew(nodes, p.Node)
		}
	})
	slices.Sort(nodes)
	return nodes
}
