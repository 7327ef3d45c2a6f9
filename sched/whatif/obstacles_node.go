package whatif

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/disruption"
	"mainstay/lockspace"
	"mainstay/status"
)

// nodes are states of nodes that keep everything off them.
func (q *question) nodes(_ relation) []Obstacle {
	var out []Obstacle
	for _, n := range q.candidateNodes() {
		holds := n.Maintenance && q.resource != "" // what runs there cannot leave
		if q.node != "" && n.Name != q.node && !holds {
			continue
		}
		at := &atNode{q: q, name: n.Name}
		switch {
		case n.Kind != status.Member && !n.Online:
			at.add(n.Name+" is not connected", "run mainstay explain "+cmp.Or(n.Container, n.Name), "", Outside, at.online)
		case !n.Online && n.Unclean:
			at.add(n.Name+" is unreachable and has not been confirmed as fenced", "bring the node back online", "", Outside, at.online)
		case n.Pending:
			at.add(n.Name+" is still joining the cluster", "wait for it to join; if that takes minutes, check its log", "", Outside, at.online)
		case !n.Online:
			at.add(n.Name+" is offline", "run \"systemctl start mainstay\" on "+n.Name, "", Outside, at.online)
		case n.Shutdown:
			at.add(n.Name+" is shutting down", "wait for the shutdown to finish, then start it again", "", Outside, at.free("shutdown"))
		}
		if n.StandbyOnFail {
			at.addFailStandby()
		}
		if n.Standby && !n.Pending {
			at.addStandby()
		}
		if n.Maintenance {
			at.addMode("maintenance", " is in maintenance mode", "ready")
		}
		if bad := sickness(q.in.CIB, n.Name); bad != "" {
			at.add("node "+n.Name+" is unhealthy: "+bad, "fix the problem on "+n.Name+"; the health agent then sets the attribute to green", "", Outside, at.free("#health"))
		}
		out = append(out, at.found...)
	}
	return out
}

// atNode collects obstacles of one node.
type atNode struct {
	q     *question
	name  string
	found []Obstacle
}

func (a *atNode) add(text, first, command string, harm Harm, remove func(*question) *cib.Elem) {
	a.found = append(a.found, Obstacle{Text: text, First: first, Command: command, Harm: harm, Object: a.name, state: true, remove: func(root *cib.Elem) *cib.Elem {
		there := *a.q
		there.node, there.in.CIB = a.name, root
		return remove(&there)
	}})
}

// addStandby proposes no command that would disturb a procedure or promote a stale replica.
func (a *atNode) addStandby() {
	first, in := len(a.found), a.q.in
	a.addMode("standby", " is in standby", "online")
	holder, held := disruption.FindStandbyHolder(in.CIB, a.name)
	facts := disruption.Facts{CIB: in.CIB, Now: in.Now, Cluster: a.q.base.Status}
	risks := disruption.AdmitReturn([]string{a.name}, facts)
	for i := range a.found[first:] {
		o := &a.found[first+i]
		if held {
			o.Text += " because " + holder.Problem
			o.First, o.Command, o.Source, o.Harm = holder.Remedy, "", "", Outside
		}
		if len(risks) > 0 {
			o.Text += "; " + risks[0].Problem
			o.First, o.Command, o.Harm = risks[0].Remedy, "", Outside
		}
	}
}

// addMode adds standby or maintenance. The attribute can be permanent, transient or both, and
// each has its own command.
func (a *atNode) addMode(name, text, verb string) {
	permanent, transient := pairIn(a.q.nodeElem(a.name), name), (*cib.Elem)(nil)
	for s := range a.q.in.CIB.Child("status").Named("node_state") {
		if s.Get("uname") == a.name {
			transient = pairIn(s.Child("transient_attributes"), name)
		}
	}
	set := func(nv *cib.Elem) bool { on, err := cib.ParseBool(nv.Get("value")); return on && err == nil }
	remove := func(owner string) func(*question) *cib.Elem {
		return func(there *question) *cib.Elem {
			return rewrite(there.in.CIB, func(e *cib.Elem) *cib.Elem {
				if e.Name() == owner && e.Get("uname") == a.name {
					return drop(e, name)
				}
				return e
			})
		}
	}
	if set(transient) {
		a.add(a.name+text+" until it leaves the cluster (transient attribute)", "", "mainstay node attribute "+a.name+" "+name+" --delete --transient", Wish, remove("node_state"))
	}
	if set(permanent) || permanent != nil && !set(transient) && !a.q.failStandby(a.name) { // a set with a rule may override the first value
		a.add(a.name+text, "", "mainstay node "+verb+" "+a.name, Wish, remove("node"))
		a.found[len(a.found)-1].Source = permanent.ID()
	}
	if permanent == nil && !set(transient) && name == "maintenance" { // a remote node whose connection is unmanaged
		a.add(a.name+text, "run mainstay explain on its connection resource", "", Outside, a.free(name))
	}
}

func (q *question) failStandby(node string) bool {
	return slices.ContainsFunc(q.base.Status.Nodes, func(n status.Node) bool { return n.Name == node && n.StandbyOnFail })
}

// addFailStandby adds the failure that put the node in standby.
func (a *atNode) addFailStandby() {
	text, command := "an operation failed there", "mainstay resource cleanup --node "+a.name
	var fallbacks []string
	for i, f := range a.q.base.Status.Failures {
		for op := range a.q.config().Resource(base(f.Resource)).Elem().Child("operations").Named("op") {
			if f.Node == a.name && op.Get("name") == f.Task && strings.EqualFold(op.Get("on-fail"), "standby") && fallbacks == nil {
				text = f.Task + " of " + base(f.Resource) + " failed there" + a.q.at(f.LastChange) + ": " + Words(&a.q.base.Status.Failures[i])
				command, fallbacks = "mainstay resource cleanup "+base(f.Resource)+" --node "+a.name, []string{command}
			}
		}
	}
	a.add(a.name+" is in standby (on-fail=standby) because "+text, "fix the cause of the failure, then run", command, Repair, a.clean)
	a.found[len(a.found)-1].fallbacks = fallbacks
}

func (a *atNode) online(there *question) *cib.Elem { return there.online() }

// free takes the attributes away whose names begin with something.
func (a *atNode) free(prefix string) func(*question) *cib.Elem {
	return func(there *question) *cib.Elem {
		return there.withoutAttribute(func(name string) bool { return strings.HasPrefix(name, prefix) })
	}
}

// clean forgets all failures on the node.
func (a *atNode) clean(there *question) *cib.Elem {
	root := there.in.CIB
	for _, f := range there.base.Status.Failures {
		if f.Node == a.name {
			root = Forget(root, base(f.Resource), a.name)
		}
	}
	return root
}

// sickness lists the health attributes of a node that are not green.
func sickness(root *cib.Elem, node string) string {
	var out []string
	for _, section := range []*cib.Elem{root.Path("configuration", "nodes"), root.Child("status")} {
		for _, n := range section.Kids() {
			if n.Get("uname") != node {
				continue
			}
			n.Walk(func(e *cib.Elem) bool {
				if name := e.Get("name"); e.Name() == "nvpair" && strings.HasPrefix(name, "#health") && e.Get("value") != "green" {
					out = append(out, name+"="+e.Get("value"))
				}
				return true
			})
		}
	}
	return strings.Join(out, ", ")
}

// options are settings of the whole cluster, and its quorum.
func (q *question) options(_ relation) []Obstacle {
	var out []Obstacle
	options := q.config().Options()
	if !q.base.Status.Quorate {
		var lost []string
		for _, n := range q.base.Status.Nodes {
			if !n.Online && n.Kind == status.Member {
				lost = append(lost, n.Name)
			}
		}
		cure := "restore contact with " + list(lost)
		if lost == nil {
			cure = "bring the missing nodes back online"
		}
		out = append(out, Obstacle{Text: "this partition has no quorum, so it cannot start resources (no-quorum-policy=" + option.Raw(option.NoQuorumPolicy, options) + ")",
			First: cure, Harm: Outside, remove: func(root *cib.Elem) *cib.Elem { return root.With("have-quorum", "1") }})
	}
	for _, o := range []struct {
		key         option.Bool
		text, first string
		harm        Harm
	}{
		{option.StopAllResources, "the cluster is configured to stop all resources (stop-all-resources=true)", "", Wish},
		{option.MaintenanceMode, "the cluster is in maintenance mode and does not start or stop resources (maintenance-mode=true)", "", Wish},
		{option.FencingEnabled, "fencing is enabled but no fence device is configured, so no resource can start",
			"configure a fence device for every node or, only in a test cluster with no valuable data, disable fencing", Override},
		{option.StartFailureIsFatal, "a single failed start bans a resource from a node (start-failure-is-fatal=true)", "to allow retries on the same node", Override},
	} {
		if !o.key.Get(options) || o.key == option.FencingEnabled && q.config().HasFenceDevice() {
			continue
		}
		spec := option.SpecOf(o.key)
		name, _, _ := spec.Lookup(options) // setting an alias of this name could have no effect
		name = cmp.Or(name, spec.ShellName())
		obstacle := Obstacle{Text: o.text, First: o.first, Command: "mainstay crm configure property " + name + "=false", Harm: o.harm, Object: name,
			Source: pairIn(q.in.CIB.Path("configuration", "crm_config"), name).ID(),
			remove: func(root *cib.Elem) *cib.Elem { return withProperty(root, name, "false") }}
		if o.key == option.FencingEnabled && slices.ContainsFunc(q.config().Resources(), usesDLM) {
			obstacle.First, obstacle.Command, obstacle.Harm = "configure a fence device for every node, because DLM requires fencing", "", Outside
		}
		out = append(out, obstacle)
	}
	return out
}

func usesDLM(r *resolve.Resource) bool { return lockspace.UseOf(r) != lockspace.Unrelated }

// withProperty sets a cluster option.
func withProperty(root *cib.Elem, name, value string) *cib.Elem {
	set := cib.New("cluster_property_set", cib.Attr{Name: "id", Value: "why-" + name}).Append(
		cib.New("nvpair", cib.Attr{Name: "id", Value: "why-" + name + "-value"}, cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: value}))
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		if e.Name() != "crm_config" {
			return e
		}
		return drop(e, name).Append(set)
	})
}
