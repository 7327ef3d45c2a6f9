package crmsimulate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/status"
)

// changes tells whether the input is to be changed before planning.
func (o *options) changes() bool {
	return o.quorum != "" || o.watchdog != "" ||
		len(o.up)+len(o.down)+len(o.fail)+len(o.inject)+len(o.grant)+len(o.revoke)+len(o.standby)+len(o.active) > 0
}

// plans tells whether a plan is asked for, in whatever form.
func (o *options) plans() bool {
	return o.run || o.execute || o.measures() || o.saveGraph != "" || o.saveDot != ""
}

// measures tells whether scores or capacities are asked for.
func (o *options) measures() bool { return o.scores || o.utilization }

// inject changes the input as the command line asks for, in a fixed order.
func (s *session) inject() {
	s.out.injecting()
	if q := s.o.quorum; q != "" {
		s.out.injected("Setting quorum: "+q, nil)
		s.root = s.root.With("have-quorum", q)
	}
	if w := s.o.watchdog; w != "" {
		s.out.injected("Setting watchdog: "+w, nil)
		s.root = withProperty(s.root, "have-watchdog", w)
	}
	s.root = s.withNodes(s.o.up)
	l := s.ledger()
	s.injectNodes(l)
	s.injectTickets(l)
	for _, spec := range s.o.inject {
		s.out.injected("Injecting "+spec+" into the configuration", elem("inject_spec", "spec", spec))
		op, err := parseOp(spec)
		if err == nil {
			err = s.injectOp(l, op)
		}
		if err != nil { // the rest is still worth knowing
			s.out.problem(err.Error())
		}
	}
	s.root = l.Close()
}

// withNodes is the document with nodes that the cluster is to have besides its own.
func (s *session) withNodes(names []string) *cib.Elem {
	conf := s.root.Child("configuration")
	nodes := conf.Child("nodes")
	for _, name := range names {
		if !s.knows(name) {
			nodes = cmp.Or(nodes, cib.New("nodes")).Put(elem("node", "id", name, "uname", name))
		}
	}
	if nodes == conf.Child("nodes") {
		return s.root
	}
	return dryrun.ReplaceChild(s.root, dryrun.ReplaceChild(conf, nodes))
}

// knows tells whether the cluster has a node of a name.
func (s *session) knows(name string) bool {
	return slices.ContainsFunc(s.planner.Unpack(s.input(false)).Nodes, func(n status.Node) bool { return n.Name == name })
}

// injectNodes brings nodes up and takes them down.
func (s *session) injectNodes(l *dryrun.Ledger) {
	tell := func(text, node, action string) {
		s.out.injected(fmt.Sprintf(text, node), elem("modify_node", "action", action, "node", node))
	}
	for _, n := range s.o.up {
		tell("Bringing node %s online", n, "Online")
		l.StartNode(n)
	}
	for _, n := range s.o.down {
		tell("Taking node %s offline", n, "Offline")
		l.StopNode(n)
	}
	for _, n := range s.o.fail {
		tell("Failing node %s", n, "Failing")
		l.FailNode(n)
	}
}

// injectTickets changes what is known of tickets.
func (s *session) injectTickets(l *dryrun.Ledger) {
	for _, c := range []struct {
		list                      []string
		text, action, name, value string
	}{
		{s.o.grant, "Granting ticket %s", "Granting", "granted", "true"},
		{s.o.revoke, "Revoking ticket %s", "Revoking", "granted", "false"},
		{s.o.standby, "Making ticket %s standby", "Standby", "standby", "true"},
		{s.o.active, "Activating ticket %s", "Activating", "standby", "false"},
	} {
		for _, id := range c.list {
			s.out.injected(fmt.Sprintf(c.text, id), elem("modify_ticket", "action", c.action, "ticket", id))
			l.SetTicket(id, c.name, c.value)
		}
	}
}

// injectOp writes the result of an operation that nobody planned.
func (s *session) injectOp(l *dryrun.Ledger, op dryrun.Operation) error {
	base, agent := s.agentOf(op.Resource)
	if agent == nil {
		return errors.New("Invalid resource name: " + op.Resource)
	}
	if !s.knows(op.Node) {
		return errors.New("Invalid node name: " + op.Node)
	}
	fatalStart := option.StartFailureIsFatal.Get(cib.Options(s.root, s.now))
	fatal := op.Task == "stop" || op.Task == "start" && fatalStart // as a node counts them
	s.tell(l.Inject(op, base, agent, fatal))
	return nil
}

// tell says which attributes were written.
func (s *session) tell(list []dryrun.Update) {
	for _, a := range list {
		s.out.injected(fmt.Sprintf("Injecting attribute %s=%s into /node_state '%s'", a.Name, a.Value, a.NodeID),
			elem("inject_attr", "name", a.Name, "value", a.Value, "node_path", "/node_state", "cib_node", a.NodeID))
	}
}

// agentOf finds the primitive of a resource instance, by instance or configured name, and the
// name under which its history goes.
func (s *session) agentOf(name string) (string, *cib.Elem) {
	base := "" // the instances of a unique clone go by their numbers only
	var visit func(list []*status.Resource, number string)
	visit = func(list []*status.Resource, number string) {
		for _, r := range list {
			if len(r.Children) == 0 && (r.ID == name || number != "" && r.BaseID+number == name) {
				base = r.BaseID
			}
			if r.Kind == status.Clone { // whose instances have no names if they are all alike
				for i, k := range r.Children {
					visit([]*status.Resource{k}, ":"+strconv.Itoa(i))
				}
				continue
			}
			visit(r.Children, number)
		}
	}
	visit(s.planner.Unpack(s.input(false)).Resources, "")
	return base, findPrimitive(s.root, base)
}

// findPrimitive finds a primitive by id, with its template's agent.
func findPrimitive(root *cib.Elem, id string) *cib.Elem {
	var found *cib.Elem
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" && e.ID() == id {
			found = e
		}
		return found == nil
	})
	if t := found.Get("template"); t != "" {
		return root.Path("configuration", "resources").ChildID("template", t)
	}
	return found
}

// withProperty sets a cluster option in the first set of options.
func withProperty(root *cib.Elem, name, value string) *cib.Elem {
	conf := root.Child("configuration")
	crm := conf.Child("crm_config")
	if crm == nil {
		crm = cib.New("crm_config")
	}
	set := crm.Child("cluster_property_set")
	if set == nil {
		set = cib.New("cluster_property_set", cib.Attr{Name: "id", Value: "cib-bootstrap-options"})
	}
	pair := cib.New("nvpair", cib.Attr{Name: "id", Value: set.ID() + "-" + name}, cib.Attr{Name: "name", Value: name})
	for p := range set.Named("nvpair") {
		if p.Get("name") == name {
			pair = p
		}
	}
	crm = dryrun.ReplaceChild(crm, set.Put(pair.With("value", value)))
	return dryrun.ReplaceChild(root, dryrun.ReplaceChild(conf, crm))
}
