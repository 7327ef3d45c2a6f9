package crmtools

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// nodeOptions is the command line of crm_node.
type nodeOptions struct {
	*reply
	id, list, name, partition, quorum, force bool
	nameFor, remove                          string
}

// crmNode is crm_node: the members of the cluster, by name and ID.
func crmNode(ctx context.Context, env *face.Env, args []string) face.Code {
	f := newFlags(env, "show low-level node information")
	o := nodeOptions{reply: f.withOutput(args)}
	f.BoolVarP(&o.id, "cluster-id", "i", false, "print the ID of the local node")
	f.BoolVarP(&o.list, "list", "l", false, "list the ID, name and state of all known nodes")
	f.BoolVarP(&o.name, "name", "n", false, "print the name of the local node")
	f.BoolVarP(&o.partition, "partition", "p", false, "list the members of this partition")
	f.BoolVarP(&o.quorum, "quorum", "q", false, "print 1 if this partition has quorum, otherwise 0")
	f.StringVarP(&o.nameFor, "name-for-id", "N", "", "print the name of the node with this ID")
	f.StringVarP(&o.remove, "remove", "R", "", "remove the stopped node with this name")
	f.BoolP("quiet", "Q", false, "print less output")
	f.BoolVarP(&o.force, "force", "f", false, "")
	f.BoolP("corosync", "C", false, "") // selected the cluster stack in Pacemaker 1
	f.hide("force", "corosync")
	if code, done := f.parse(args); done {
		return code
	}
	if f.lastOf(rulesOf(env.Name).commands).name != "remove" {
		o.remove = ""
	}
	if own := env.Getenv("OCF_RESKEY_CRM_meta_on_node"); o.name && own != "" {
		o.printf("%s\n", own)
		o.add(element("node-info", "nodeid", "0", "uname", own)) // the environment has no ID
		return o.end(nil)
	}
	if !(o.id || o.list || o.name || o.partition || o.quorum) && !f.hasAny("name-for-id") && o.remove == "" {
		env.Errorf("%s", f.helpText())
		return face.Usage
	}
	err := o.run(ctx)
	if errors.Is(err, client.ErrNoDaemon) {
		o.note("error: Could not connect to controller: Connection refused")
		err = face.Silent(face.Disconnected)
	}
	return o.finish(err)
}

func (o nodeOptions) run(ctx context.Context) error {
	if o.remove != "" {
		if !o.force {
			o.note("%s", dangerousText)
			return face.Silent(face.Usage)
		}
		err := o.env.Client().Tell(ctx, ops.RemoveNode{Node: o.remove})
		if err != nil && IsUnknownNode(ctx, o.env, o.remove) { // scripts repeat the removal on every node
			o.env.WarnTolerated("node %s not found", o.remove)
			return nil
		}
		return err
	}
	s, err := o.env.Client().Node(ctx)
	if err != nil {
		return err
	}
	switch {
	case o.id:
		o.printf("%s\n", s.SelfID)
		o.add(element("node-info", "nodeid", s.SelfID.String()))
	case o.name:
		o.printf("%s\n", s.Self)
		o.add(element("node-info", "nodeid", s.SelfID.String(), "uname", s.Self))
	case o.list, o.partition:
		o.listNodes(s)
	case o.quorum:
		o.printf("%d\n", oneIf(s.Quorum.Quorate))
		o.add(element("cluster-info", "quorum", yes(s.Quorum.Quorate)))
	default:
		return o.printName(s)
	}
	return nil
}

// IsUnknownNode reports whether a name or ID is certainly in neither the nodelist nor the CIB.
func IsUnknownNode(ctx context.Context, env *face.Env, name string) bool {
	s, err := env.Client().Node(ctx)
	if err != nil {
		return false
	}
	root, err := env.Client().CIB(ctx)
	if err != nil {
		return false
	}
	matches := func(uname, id string) bool { return strings.EqualFold(uname, name) || id == name }
	entries := slices.Concat(root.Path("configuration", "nodes").Kids(), root.Child("status").Kids())
	return !slices.ContainsFunc(s.Peers, func(p ops.Node) bool { return matches(p.Name, p.ID.String()) }) &&
		!slices.ContainsFunc(entries, func(e *cib.Elem) bool { return matches(e.Get("uname"), e.ID()) })
}

// listNodes prints all known nodes, or the members of this partition.
func (o nodeOptions) listNodes(s *ops.State) {
	nodes := cib.New("nodes")
	for _, p := range s.Peers {
		switch {
		case o.list:
			o.printf("%s %s %s\n", p.ID, p.Name, memberWord(p.Member))
		case p.Member:
			o.printf("%s ", p.Name)
		default:
			continue
		}
		nodes = nodes.Append(element("node", "id", p.ID.String(), "name", p.Name, "state", memberWord(p.Member)))
	}
	if !o.list {
		o.printf("\n")
	}
	o.add(nodes)
}

// printName prints the name of the node with the given ID.
func (o nodeOptions) printName(s *ops.State) error {
	var id int64
	if _, err := fmt.Sscanf(o.nameFor, "%d", &id); err != nil || id <= 0 { // Pacemaker takes these for the local node
		id = int64(s.SelfID)
	}
	if given := o.nameFor; given != strconv.FormatInt(id, 10) {
		o.nameFor = strconv.FormatInt(id, 10)
		o.env.WarnTolerated("reading the node ID %q as %d", given, id)
	}
	for _, p := range s.Peers {
		if p.ID.String() == o.nameFor {
			o.printf("%s\n", p.Name)
			o.add(element("node-info", "nodeid", o.nameFor, "uname", p.Name))
			return nil
		}
	}
	o.note("Node is not known to cluster")
	return face.Silent(face.NoHost)
}

func memberWord(in bool) string {
	if in {
		return "member"
	}
	return "lost"
}

func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}
