package insight

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// predictor works out the consequences of node failures. The scheduler assumes that every action
// succeeds; the predictor corrects its plan by what the nodes' checks have found.
type predictor struct {
	in         sched.Input
	state      *ops.State // nil for a CIB without a running cluster
	pace       *Pace
	forecaster forecast.Forecaster // most of its work is the same for each node
	before     *status.Cluster
	byID       map[string]*status.Resource // of before
	fencing    fence.Setup
	mistakes   *fence.Mistakes // found on first use
	config     *resolve.Config // read on first use
}

func newPredictor(in sched.Input, state *ops.State, pace *Pace) *predictor {
	p := &predictor{in: in, state: state, pace: pace, fencing: fence.FromCIB(in.CIB).At(in.Now.Unix(), nil)}
	if p.facts() != nil {
		p.pace = pace.WithReplicas(p.facts().Replicas)
	}
	p.before = p.forecaster.Status(in)
	p.byID = indexResources(p.before.Resources)
	return p
}

// facts is nil if the prediction rests on the configuration alone.
func (p *predictor) facts() *ops.Facts {
	if p.state == nil {
		return nil
	}
	return p.state.Facts
}

// predict leaves the sentence to its caller.
func (p *predictor) predict(dead string) ops.NodeLoss {
	outlook, quorum := p.fenceOutlook(dead), QuorumWithout(p.state, dead)
	loss := ops.NodeLoss{Node: dead, Fence: outlook.Device}
	after := forecast.NodeLoss(dead)(p.in.CIB)
	if quorum == ops.LevelDown {
		after = forecast.QuorumLoss()(after)
	}
	plans := p.planRecovery(after, dead, outlook)
	if loss.Doubts = p.failingStarts(joinActions(plans)); len(loss.Doubts) > 0 {
		plans = p.planRecovery(p.banUnfitNodes(after), dead, outlook)
	}
	plan := joinActions(plans)
	loss.Doubts = append(loss.Doubts, p.uncheckedTargets(plan)...)
	loss.Outages = p.pace.Outages(p.before, dead, plans...)
	if p.survivorsReset(quorum, outlook) {
		loss.Outages = totalOutage(p.before)
	}
	for i := range loss.Outages {
		p.explainOutage(&loss.Outages[i], dead, quorum, outlook)
	}
	// While a node is unclean the scheduler still stops resources in order to move them, but cannot
	// start them again. So even those that this plan leaves alone are at risk.
	if outlook.Level != ops.LevelOK && len(totalOutage(p.before)) > 0 {
		doubt := "fencing is unverified: " + strings.Join(outlook.Problems, "; ")
		if outlook.Level == ops.LevelDown {
			doubt = dead + " cannot be fenced, so any resource that is stopped or moved afterwards stays down"
		}
		loss.Doubts = append(loss.Doubts, doubt)
	}
	// The resources of an unclean node are down already, so they are not among the outages.
	if quorum == ops.LevelDown && p.before.NoQuorumPolicy != "ignore" {
		for _, n := range p.before.Nodes {
			if n.Unclean && !n.Online {
				loss.Doubts = append(loss.Doubts, "the remaining nodes have no quorum, so they cannot recover from the loss of "+n.Name)
			}
		}
	}
	if quorum == ops.LevelUnknown {
		loss.Doubts = append(loss.Doubts, "the remaining nodes keep quorum only if the tie breaker is among them")
	}
	p.weighEvidence(&loss, plan, outlook)
	p.moveOnSuspicion(&loss)
	if loss.Level = LevelOf(loss.Outages); loss.Level == ops.LevelOK && len(loss.Doubts) > 0 {
		loss.Level = ops.LevelUnknown
	}
	return loss
}

// planRecovery returns the transitions after the loss of a node. If fencing fails, the first never ends.
func (p *predictor) planRecovery(root *cib.Elem, dead string, fencing ops.FenceOutlook) []*sched.Result {
	in := p.in
	in.CIB = root
	plans := p.forecaster.Recover(in, dead)
	if fencing.Level == ops.LevelDown {
		return []*sched.Result{withoutFencing(plans[0], dead)}
	}
	return plans
}

// joinActions returns the first plan with the actions of all. Their order is lost.
func joinActions(plans []*sched.Result) *sched.Result {
	out, g := *plans[0], *plans[0].Graph
	for _, later := range plans[1:] {
		g.Actions = slices.Concat(g.Actions, later.Graph.Actions)
	}
	out.Graph = &g
	return &out
}

func (p *predictor) explainOutage(o *ops.Outage, dead string, quorum ops.Level, outlook ops.FenceOutlook) {
	switch unfit := p.unfitNodes(o.Service); {
	case !o.ForGood:
		o.Why = ""
	case o.Why == forecast.CommitsBlock:
	case quorum == ops.LevelDown && p.before.NoQuorumPolicy != "ignore":
		o.Why = "the remaining nodes have no quorum"
	case outlook.Level == ops.LevelDown:
		o.Why = dead + " cannot be fenced: " + strings.Join(outlook.Problems, "; ")
	case len(unfit) > 0:
		o.Why = strings.Join(unfit, "; ")
	case o.Why == "":
		o.Why = "no other node is eligible to run it"
	}
}

// QuorumWithout predicts whether the other members keep quorum when a node fails: LevelOK if they
// do, LevelDown if not. Without a state they are assumed to.
func QuorumWithout(s *ops.State, name string) ops.Level { return disruption.QuorumWithout(s, name) }

// FenceOutlookOf describes an assessment of fencing a node.
func FenceOutlookOf(node string, a fence.Assessment) ops.FenceOutlook {
	levels := map[fence.Prospect]ops.Level{fence.WouldFail: ops.LevelDown, fence.Unverified: ops.LevelUnknown, fence.WouldSucceed: ops.LevelOK}
	return ops.FenceOutlook{Node: node, Level: levels[a.Prospect], Device: a.Device, Problems: a.Problems, Mistake: a.Mistake}
}

// IsTwoNode reports whether each of two nodes has quorum by itself.
func IsTwoNode(s *ops.State) bool { return s != nil && slices.Contains(s.Quorum.Flags, "2Node") }

// fenceOutlook prefers the cluster's own assessment, which includes the device checks.
func (p *predictor) fenceOutlook(node string) ops.FenceOutlook {
	if !p.fencing.Enabled {
		return ops.FenceOutlook{Node: node, Level: ops.LevelOK}
	}
	k := fence.Knowledge{TwoNode: IsTwoNode(p.state)}
	for _, n := range p.before.Nodes {
		if id, err := member.ParseNodeID(n.ID); err == nil && n.Kind == status.Member && n.Online && !n.Unclean {
			k.Members = append(k.Members, id)
		}
	}
	if f := p.facts(); f != nil {
		k.Checked = func(string, member.NodeID) (fence.CheckResult, bool) { return fence.CheckResult{}, false }
		if i := slices.IndexFunc(f.Fencing, func(o ops.FenceOutlook) bool { return o.Node == node }); i >= 0 {
			return f.Fencing[i]
		}
	}
	if p.mistakes == nil {
		mistakes := p.fencing.FindMistakes(each(p.before.Nodes, func(n status.Node) string { return n.Name }), nil)
		p.mistakes = &mistakes
	}
	k.Mistakes = *p.mistakes
	return FenceOutlookOf(node, p.fencing.Assess(node, k))
}

// survivorsReset reports whether the remaining nodes would reset themselves, which no plan shows.
func (p *predictor) survivorsReset(quorum ops.Level, outlook ops.FenceOutlook) bool {
	usesWatchdog := p.fencing.Enabled && p.fencing.Watchdog > 0
	if quorum == ops.LevelDown {
		return usesWatchdog || p.fencing.Enabled && option.NoQuorumPolicy.Get(cib.Options(p.in.CIB, p.in.Now)) == "fence"
	}
	return usesWatchdog && IsTwoNode(p.state) && outlook.Level == ops.LevelDown
}

// totalOutage has everything that runs stay down.
func totalOutage(before *status.Cluster) []ops.Outage {
	out := []ops.Outage{}
	all, _ := services(before.Resources)
	for _, s := range all {
		if len(s.sites) > 0 && !s.device {
			out = append(out, ops.Outage{Service: s.id, ForGood: true, Assumed: []string{}, Phases: []ops.Phase{}})
		}
	}
	return out
}

// withoutFencing removes the fencing of a node from a plan, so that what depends on it never begins.
func withoutFencing(plan *sched.Result, node string) *sched.Result {
	out, g := *plan, *plan.Graph
	g.Actions = slices.DeleteFunc(slices.Clone(g.Actions), func(a *graph.Action) bool {
		return a.Kind == graph.Cluster && a.Task == "stonith" && a.Node == node
	})
	out.Graph = &g
	return &out
}

// activations lists the actions of a plan that need an agent to work, except on fence devices.
func activations(plan *sched.Result) []*graph.Action {
	return slices.DeleteFunc(slices.Clone(plan.Graph.Actions), func(a *graph.Action) bool {
		return a.Kind != graph.Resource || a.Rsc == nil || a.Rsc.Class == "stonith" || !slices.Contains([]string{"start", "promote", "migrate_from"}, a.Task)
	})
}

// obstacle returns why a primitive cannot start on a node, or "".
func obstacle(n *ops.NodeFacts, primitive string) string {
	if n == nil {
		return ""
	}
	for _, x := range n.Resources {
		if x.PreventsStart() && slices.Contains(x.Resources, primitive) {
			return fmt.Sprintf("%s cannot start on %s: %s", primitive, n.Node, x.Detail)
		}
	}
	return ""
}

// failingStarts lists the actions of a plan that are known to fail. Recovery elsewhere is then
// uncertain, because the stop that follows may fail too.
func (p *predictor) failingStarts(plan *sched.Result) []string {
	var out []string
	if p.facts() == nil {
		return nil
	}
	for _, a := range activations(plan) {
		if why := obstacle(p.facts().Node(a.Node), plainID(a.Rsc.ID)); why != "" && !slices.Contains(out, why) {
			out = append(out, why)
		}
	}
	return out
}

// uncheckedTargets lists the members on which a plan starts something and whose checks have no
// result. A remote node need not have any; its probes have shown which agents it has.
func (p *predictor) uncheckedTargets(plan *sched.Result) []string {
	var out []string
	if p.facts() == nil {
		return nil
	}
	list := activations(plan)
	for _, n := range p.before.Nodes {
		f := p.facts().Node(n.Name)
		if n.Kind == status.Member && (f == nil || !f.ResourcesChecked) && slices.ContainsFunc(list, func(a *graph.Action) bool { return a.Node == n.Name }) {
			out = append(out, n.Name+" has not checked its agents, units and secrets")
		}
	}
	return out
}

// unfitNodes lists why a resource, or a member of it, cannot start on nodes.
func (p *predictor) unfitNodes(id string) []string {
	r := p.byID[id]
	if p.facts() == nil || r == nil {
		return nil
	}
	var out []string
	nodes := slices.Concat(p.facts().Nodes, p.facts().Remotes)
	for _, x := range primitives([]*status.Resource{r}) {
		for i := range nodes {
			if why := obstacle(&nodes[i], x.BaseID); why != "" && !slices.Contains(out, why) && p.isAllowed(x.BaseID, nodes[i].Node) {
				out = append(out, why)
			}
		}
	}
	return out
}

// isAllowed reports whether the location constraints allow a primitive on a node.
func (p *predictor) isAllowed(id, node string) bool {
	if p.config == nil {
		p.config = resolve.New(p.in.CIB, p.in.Now)
	}
	r, n := p.config.Resource(id), intent.Node(p.in.CIB, node)
	return r == nil || n == nil || r.AllowedOn(p.config.NodeAttributes(n.Elem))
}

// banUnfitNodes keeps resources off the nodes where they cannot start, as failed starts would.
func (p *predictor) banUnfitNodes(root *cib.Elem) *cib.Elem {
	running := placements(p.before)
	for _, n := range slices.Concat(p.facts().Nodes, p.facts().Remotes) {
		var unfit []string
		for _, x := range n.Resources {
			for _, id := range x.Resources {
				if x.PreventsStart() && !running[[2]string{id, n.Node}] {
					unfit = append(unfit, id)
				}
			}
		}
		root = forecast.Ban(n.Node, unfit...)(root)
	}
	return root
}

// placements is the set of the primitives and the nodes on which they are active.
func placements(c *status.Cluster) map[[2]string]bool {
	out := map[[2]string]bool{}
	for _, r := range primitives(c.Resources) {
		for _, at := range r.Places {
			out[[2]string{r.BaseID, at.Node}] = true
		}
	}
	return out
}

// uncertainSentence replaces the summary of a loss whose recovery is in doubt.
func uncertainSentence(loss ops.NodeLoss) string {
	if len(loss.Outages) == 0 {
		return "outcome unknown: " + loss.Doubts[0]
	}
	return "recovery of " + few(each(loss.Outages, func(o ops.Outage) string { return o.Service })) + " is uncertain: " + loss.Doubts[0]
}

// Duration is how long an operation took on a node.
type Duration struct {
	Resource, Node, Task string
	Interval, Took       time.Duration
}

// Durations lists the successful operations in the status section.
func Durations(root *cib.Elem) []Duration {
	var out []Duration
	for _, x := range readLog(root) {
		if x.ok {
			out = append(out, Duration{x.rsc, x.node, x.task, x.interval, x.took})
		}
	}
	return out
}
