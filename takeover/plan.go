package takeover

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/evidence"
	"mainstay/replica"
)

// Plan is what the agreed CIB says about one address.
type Plan struct {
	Call       agent.Call // with the parameters for this node, and no operation
	Owner      string     // the node on which the CIB has it active, if any
	Copies     int        // the number of such nodes
	Eligible   []string   // the members that may hold it, in order of succession
	Unmanaged  bool       // no takeover may begin
	Disruptive bool       // see resolve.StatelessAddress
	NoQuorum   string     // no-quorum-policy
	Term, Mark int        // the highest takeover attribute of any node, and that of this node
}

// operationTimeout bounds the operations of a takeover, which normally take milliseconds.
const operationTimeout = 20 * time.Second

// Planner derives plans from the CIB. It interprets the configuration once, because the status
// changes far more often.
type Planner struct {
	self      string
	config    *resolve.Config
	addresses []resolve.StatelessAddress
	permanent map[string]map[string]string // attributes of cluster nodes
	readers   map[string][]int             // by primitive, the addresses whose plans depend on its history
	instances map[string][]string          // by primitive, the numbered ids under which any node has a history
}

// NewPlanner returns nil if no address moves on suspicion. Date rules are evaluated at now.
func NewPlanner(self string, root *cib.Elem, now time.Time) *Planner {
	if !resolve.MayHaveStatelessAddresses(root) {
		return nil
	}
	p := &Planner{self: self, config: resolve.New(root.Put(cib.New("status")), now), permanent: map[string]map[string]string{}}
	if p.addresses, _ = p.config.StatelessAddresses(); len(p.addresses) == 0 {
		return nil
	}
	p.readers = map[string][]int{}
	for i, a := range p.addresses {
		for _, r := range historiesRead(a) {
			p.readers[r.ID] = append(p.readers[r.ID], i)
		}
	}
	for n := range root.Path("configuration", "nodes").Named("node") {
		if cib.IsMember(n) {
			p.permanent[n.Get("uname")] = p.config.NodeAttributes(n)
		}
	}
	return p
}

func historiesRead(a resolve.StatelessAddress) []*resolve.Resource {
	return slices.Concat([]*resolve.Resource{a.Resource}, a.With, a.Apart)
}

type node struct {
	name      string
	member    bool
	attrs     map[string]string   // nil for a remote node
	history   *cib.Elem           // <lrm_resources>
	instances map[string][]string // see Planner
}

// Plans evaluates the status of root, which must have the planner's configuration.
func (p *Planner) Plans(root *cib.Elem, members []string) Plans {
	if p == nil {
		return nil
	}
	p.instances = map[string][]string{}
	for state := range root.Child("status").Named("node_state") {
		for _, history := range state.Path("lrm", "lrm_resources").Kids() {
			p.noteHistory(history.ID())
		}
	}
	return p.plans(root, members, p.addresses)
}

// Changes returns the plans that may differ from those of old, the CIB of the previous call, if the
// members are the same. An operation's result affects only the addresses that depend on its resource.
func (p *Planner) Changes(old, root *cib.Elem, members []string) PlanChanges {
	changed, onlyHistory := changedHistories(old.Child("status"), root.Child("status"))
	if !onlyHistory {
		return PlanChanges(p.Plans(root, members))
	}
	var indexes []int
	for _, id := range changed {
		indexes = append(indexes, p.readers[p.noteHistory(id)]...)
	}
	if len(indexes) == 0 {
		return nil
	}
	slices.Sort(indexes)
	var affected []resolve.StatelessAddress
	for _, i := range slices.Compact(indexes) {
		affected = append(affected, p.addresses[i])
	}
	return PlanChanges(p.plans(root, members, affected))
}

// changedHistories compares two status sections, which share what has not changed. It returns the
// ids of the histories that may differ, or false if the nodes or their attributes do.
func changedHistories(old, status *cib.Elem) (ids []string, onlyHistory bool) {
	if len(old.Kids()) != len(status.Kids()) {
		return nil, false
	}
	for i, state := range status.Kids() {
		before := old.Kids()[i]
		if state == before {
			continue
		}
		if !slices.Equal(state.Attrs(), before.Attrs()) || state.Child("transient_attributes") != before.Child("transient_attributes") {
			return nil, false
		}
		was, is := before.Path("lrm", "lrm_resources").Kids(), state.Path("lrm", "lrm_resources").Kids()
		common := min(len(was), len(is))
		for j := range common {
			if was[j] != is[j] {
				ids = append(ids, was[j].ID(), is[j].ID())
			}
		}
		for _, history := range slices.Concat(was[common:], is[common:]) {
			ids = append(ids, history.ID())
		}
	}
	return ids, true
}

// noteHistory remembers the id of a history if it is numbered, and returns its primitive.
func (p *Planner) noteHistory(id string) string {
	primitive, _, numbered := strings.Cut(id, ":")
	if numbered && !slices.Contains(p.instances[primitive], id) {
		p.instances[primitive] = append(p.instances[primitive], id)
	}
	return primitive
}

func (p *Planner) plans(root *cib.Elem, members []string, addresses []resolve.StatelessAddress) Plans {
	var nodes []node
	for state := range root.Child("status").Named("node_state") {
		name := state.Get("uname")
		n := node{name, slices.Contains(members, name), maps.Clone(p.permanent[name]), state.Path("lrm", "lrm_resources"), p.instances}
		if n.attrs != nil {
			if !n.member && !option.FencingEnabled.Get(p.config.Options()) {
				continue // nothing clears its history, and the scheduler ignores it
			}
			maps.Copy(n.attrs, p.config.InstanceAttributes(state.Child("transient_attributes")))
		}
		nodes = append(nodes, n)
	}
	plans := Plans{}
	for _, a := range addresses {
		plans[a.ID] = p.plan(a, nodes)
	}
	return plans
}

func (p *Planner) plan(a resolve.StatelessAddress, nodes []node) Plan {
	options := p.config.Options()
	plan := Plan{Disruptive: a.Disruptive, NoQuorum: option.NoQuorumPolicy.Get(options)}
	var owner node
	scores := map[string]int{}
	for _, n := range nodes {
		plan.Term = max(plan.Term, n.mark(a.ID))
		if n.name == p.self {
			plan.Call, plan.Mark = callOf(a.Resource, n), n.mark(a.ID)
		}
		if n.mayRun(a.Resource) {
			if plan.Copies++; !owner.member || n.member && n.mark(a.ID) > owner.mark(a.ID) {
				owner = n
			}
		}
		if p.eligible(a, n) {
			plan.Eligible, scores[n.name] = append(plan.Eligible, n.name), n.preference(a.Together)
		}
	}
	slices.SortFunc(plan.Eligible, func(x, y string) int { return cmp.Or(scores[y]-scores[x], strings.Compare(x, y)) })
	if plan.Owner = owner.name; plan.Copies > 0 && owner.attrs == nil {
		plan.Eligible = nil // remote nodes take no part in the protocol
	}
	plan.Unmanaged = option.MaintenanceMode.Get(options) || option.Maintenance.Get(owner.attrs) || slices.ContainsFunc(a.Together, unmanaged)
	return plan
}

func unmanaged(r *resolve.Resource) bool {
	return r != nil && (!option.IsManaged.Get(r.Meta()) || option.Maintenance.Get(r.Meta()) || unmanaged(r.Parent))
}

func callOf(r *resolve.Resource, n node) agent.Call {
	e, params := r.Elem(), r.Params(n.attrs)
	if v, ok := option.Lookup(option.BuiltIn, r.Meta()); ok {
		params["CRM_meta_built_in"] = v
	}
	call := agent.Call{Name: agent.Name{Class: e.Get("class"), Provider: e.Get("provider"), Type: e.Get("type")}, Rsc: r.ID, Timeout: operationTimeout}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		call.Params = append(call.Params, cib.Attr{Name: name, Value: params[name]})
	}
	return call
}

func (p *Planner) eligible(a resolve.StatelessAddress, n node) bool {
	options := p.config.Options()
	if !n.member || n.attrs == nil || agent.IsTrue(n.attrs["standby"]) || option.Maintenance.Get(n.attrs) ||
		cmp.Or(n.attrs["shutdown"], "0") != "0" || option.StopAllResources.Get(options) || a.Disabled() {
		return false
	}
	unhealthy := option.NodeHealthStrategy.Get(options) != "none" && n.unhealthy(option.NodeHealthStrategy.Get(options) == "only-green")
	for _, r := range a.Together {
		if !r.AllowedOn(n.attrs) || n.failedTooOften(r) || unhealthy && !option.AllowUnhealthyNodes.Get(r.Meta()) {
			return false
		}
	}
	return !slices.ContainsFunc(a.Apart, n.mayRun) && !slices.ContainsFunc(a.With, func(r *resolve.Resource) bool { return !n.runs(r) })
}

func (n node) mark(rsc string) int {
	term, _ := strconv.Atoi(n.attrs[resolve.TakeoverAttribute(rsc)]) // 0 if there is none
	return term
}

// preference adds up the location scores of addresses and their groups.
func (n node) preference(addresses []*resolve.Resource) int {
	total := 0
	for _, r := range addresses {
		for _, l := range slices.Concat(r.Locations(), r.Parent.Locations()) {
			if score, ok := l.Score(n.attrs); ok {
				total += score
			}
		}
	}
	return total
}

func (n node) unhealthy(onlyGreen bool) bool {
	found := false
	for name, value := range n.attrs { //order: any match counts
		if strings.HasPrefix(name, "#health") {
			found = found || strings.EqualFold(value, "red") || onlyGreen && strings.EqualFold(value, "yellow") || strings.HasPrefix(value, "-")
		}
	}
	return found
}

func (n node) failedTooOften(r *resolve.Resource) bool {
	failures := 0
	for name, value := range n.attrs { //order: they are added up
		if base, _, _ := strings.Cut(name, "#"); base == "fail-count-"+r.ID {
			count, _ := cib.ParseScore(value) // the scheduler reads an invalid one as 0, too
			failures += count
		}
	}
	threshold := option.MigrationThreshold.Get(r.Meta())
	return threshold > 0 && failures >= threshold
}

// mayRun reports whether any instance of a primitive may be active on the node.
func (n node) mayRun(r *resolve.Resource) bool { return n.anyInstance(r, replica.Holds) }

// runs reports whether an instance is active, and its latest operation succeeded.
func (n node) runs(r *resolve.Resource) bool {
	return n.anyInstance(r, func(history *cib.Elem) bool {
		if state := evidence.StateOf(history); state != evidence.Verified {
			return state == evidence.Started
		}
		latest, healthy := -1, false
		for op := range history.Named("lrm_rsc_op") {
			call, err := strconv.Atoi(op.Get("call-id"))
			switch pending := op.Get("op-status") == "-1"; {
			case pending && op.Get("operation") != "monitor":
				return false
			case !pending && err == nil && call >= latest:
				latest, healthy = call, op.Get("operation") != "stop" && op.Get("op-status") == "0" && op.Get("rc-code") == "0"
			}
		}
		return healthy
	})
}

func (n node) anyInstance(r *resolve.Resource, test func(history *cib.Elem) bool) bool {
	passes := func(id string) bool {
		history := n.history.ChildID("lrm_resource", id)
		return history != nil && test(history)
	}
	return passes(r.ID) || slices.ContainsFunc(n.instances[r.ID], passes)
}
