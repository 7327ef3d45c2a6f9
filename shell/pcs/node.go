package pcs

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
)

// nodeCommands are those about nodes.
func nodeCommands() []command {
	return []command{
		{path: "node attribute", maxArgs: unlimited, options: "name output-format", usage: "[[<node>] [--name <name>] | <node> <name>=<value> ...]", run: by(nodes.nodeAttribute)},
		{path: "node utilization", maxArgs: unlimited, options: "name output-format", usage: "[[<node>] [--name <name>] | <node> <name>=<value> ...]", run: by(nodes.nodeUtilization)},
		{path: "node maintenance", maxArgs: unlimited, options: "all wait", usage: "[--all | <node>...] [--wait[=n]]", run: nodeMode("maintenance", "on")},
		{path: "node unmaintenance", maxArgs: unlimited, options: "all wait", usage: "[--all | <node>...] [--wait[=n]]", run: nodeMode("maintenance", "")},
		{path: "node standby", maxArgs: unlimited, options: "all wait", usage: "[--all | <node>...] [--wait[=n]]", run: nodeMode("standby", "on")},
		{path: "node unstandby", maxArgs: unlimited, options: "all wait", usage: "[--all | <node>...] [--wait[=n]]", run: nodeMode("standby", "")},
		{path: "cluster node add-remote", maxArgs: unlimited, options: "wait disabled no-default-ops agent-validation group before after request-timeout skip-offline", usage: "<node name> [<node address>] [options] [op <operation action> <operation options> [<operation action> <operation options>]...] [meta <meta options>...] [--wait[=<n>]]", run: by(building.addRemote)},
		{path: "cluster node remove-remote", maxArgs: 1, options: "request-timeout skip-offline wait", usage: "<node identifier>", run: by(resources.removeRemote)},
		{path: "cluster node delete-remote", maxArgs: 1, options: "request-timeout skip-offline wait", usage: "<node identifier>", run: by(resources.removeRemote)},
		replaced("cluster standby", "node standby", nodeMode("standby", "on")),
		replaced("cluster unstandby", "node unstandby", nodeMode("standby", "")),
	}
}

// node finds a node: of the cluster, or one that a resource makes.
func (s *shell) node(name string) *cib.Place {
	if p := intent.Node(s.root, name); p != nil {
		return p
	}
	config := resolve.AsWritten(s.root)
	for _, e := range allPrimitives(s.conf("resources")) {
		if isRemote(e) && e.ID() == name || option.RemoteNode.Get(config.OwnMeta(e)) == name {
			return s.resource(e.ID())
		}
	}
	return nil
}

// nodeMode sets or removes an attribute of nodes; without nodes of this one.
func nodeMode(name, v string) func(*shell, []string) error {
	return func(s *shell, args []string) error {
		if len(args) > 0 && s.opt.has("all") {
			return fmt.Errorf("Only one of '--all', node names can be used")
		}
		switch {
		case s.opt.has("all"):
			args = intent.Nodes(s.root)
		case len(args) == 0:
			args = []string{s.c.Local()}
		}
		for _, n := range args {
			if intent.Node(s.root, n) == nil {
				s.warn("Error: Node '%s' does not appear to exist in configuration", n)
				s.wrong++
			}
		}
		if s.wrong > 0 {
			return errDone
		}
		for _, n := range args {
			p := intent.Node(s.root, n)
			s.set(p, s.withPairs(p.Elem, "instance_attributes", "nodes-"+p.Elem.ID(), []pair{{name, v}}))
		}
		return s.waiting()
	}
}

// nodeAttribute shows or changes permanent attributes of nodes.
func (s nodes) nodeAttribute(args []string) error {
	if len(args) < 2 {
		return s.listNodes("Attributes", "attribute", "instance_attributes", args)
	}
	if err := s.opt.allow("f"); err != nil {
		return err
	}
	ps, err := pairs(args[1:])
	if err != nil {
		return err
	}
	return s.setNodePairs(args[0], "instance_attributes", "", ps)
}

// nodeUtilization shows or changes what nodes offer.
func (s nodes) nodeUtilization(args []string) error {
	if len(args) < 2 {
		return s.listNodes("Utilization", "utilization", "utilization", args)
	}
	if err := s.opt.allow("f"); err != nil {
		return err
	}
	ps, err := utilizations(args[1:])
	if err != nil {
		return err
	}
	return s.setNodePairs(args[0], "utilization", "-utilization", ps)
}

// listNodes shows the sets of one kind, in the selected format.
func (s nodes) listNodes(title, verb, tag string, only []string) error {
	if len(only) > 0 && tag == "utilization" && s.node(only[0]) == nil {
		return fmt.Errorf("Unable to find a node: %s", only[0])
	}
	if orElse(s.opt.get("output-format"), "text") != "text" && (len(only) > 0 || s.opt.has("name")) {
		return fmt.Errorf("filtering is not supported with --output-format=cmd|json")
	}
	all := s.conf("nodes").Named("node")
	return s.show(views{
		text: func() error {
			s.print("Node %s:\n", title)
			s.showNodes(tag, only)
			return nil
		},
		json: func() any { return object{"nodes": objects(all, nodeJSON)} },
		cmd: func() (out []string) {
			for n := range all {
				out = appendIfAny(out, "pcs -- node "+verb+" "+shellQuote(n.Get("uname")), s.exportSet(n, tag))
			}
			return out
		},
	})
}

// showNodes lists the values of nodes, only of one node or one name if asked.
func (s nodes) showNodes(tag string, only []string) {
	var nodes []*cib.Elem
	for n := range s.conf("nodes").Named("node") {
		nodes = append(nodes, n)
	}
	slices.SortStableFunc(nodes, func(a, b *cib.Elem) int { return strings.Compare(a.Get("uname"), b.Get("uname")) })
	for _, n := range nodes {
		ps := pairsOf(n, tag)
		if name := s.opt.get("name"); name != "" {
			ps = slices.DeleteFunc(ps, func(p pair) bool { return p.name != name })
		}
		if len(ps) > 0 && (len(only) == 0 || only[0] == n.Get("uname")) {
			s.print(" %s: %s\n", n.Get("uname"), joined(ps))
		}
	}
}

// setNodePairs gives a node values; an empty one removes a name.
func (s *shell) setNodePairs(name, tag, suffix string, ps []pair) error {
	p := intent.Node(s.root, name)
	if p == nil {
		return fmt.Errorf("Unable to find a node: %s", name)
	}
	for _, x := range ps {
		if _, there := value(pairsOf(p.Elem, tag), x.name); x.value == "" && !there && tag == "instance_attributes" && !s.opt.has("force") {
			s.fault("attribute: '%s' doesn't exist for node: '%s'", x.name, name)
			return exitCode(2)
		}
	}
	s.set(p, s.withPairs(p.Elem, tag, "nodes-"+p.Elem.ID()+suffix, ps))
	return nil
}
