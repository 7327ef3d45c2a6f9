package crmshell

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/internal/workflow/change"
	"mainstay/shell/crm"
)

// localNode returns the name of this node: the daemon's, or else the host name.
func (s *Shell) localNode(ctx context.Context) (string, error) {
	if name, err := s.LocalNode(ctx); err == nil {
		return name, nil
	}
	host, err := os.Hostname()
	short, _, _ := strings.Cut(host, ".")
	return short, err
}

// chooseNodes returns the nodes that a command names, all of them, or the local node.
func (s *Shell) chooseNodes(ctx context.Context, root *cib.Elem, args crm.Arguments) ([]string, error) {
	if s.CIBFile() == "" || args.Has("NODE") || args.Has("--all") {
		return s.ChooseNodes(ctx, root, args["NODE"], args.Has("--all"))
	}
	self, err := s.localNode(ctx)
	return []string{self}, err
}

// settingNodeMode switches standby or maintenance of nodes. The attribute can exist both
// permanently and until reboot; the other one is removed afterwards, or it would outlast
// or override the one that was asked for.
func settingNodeMode(name, value string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		root, err := s.CIB(ctx)
		if err != nil {
			return err
		}
		nodes, err := s.chooseNodes(ctx, root, args)
		if err != nil {
			return err
		}
		permanent := cmp.Or(args.Get("off"), value)
		if args.Has("reboot") {
			permanent = ""
		}
		edits, err := change.SetNodeAttribute(root, nodes, name, permanent)
		if err != nil {
			return err
		}
		if args.Has("reboot") {
			if err := s.changeTransient(ctx, nodes, name, "--update="+value); err != nil {
				return err
			}
			return s.Carry(ctx, root, edits)
		}
		if err := s.Carry(ctx, root, edits); err != nil {
			return err
		}
		return s.changeTransient(ctx, slices.DeleteFunc(nodes, func(node string) bool {
			_, has := intent.GetTransient(root, intent.Node(root, node), name)
			return !has
		}), name, "--delete")
	}
}

func (s *Shell) changeTransient(ctx context.Context, nodes []string, name, command string) error {
	for _, node := range nodes {
		if err := s.runTool(ctx, "crm_attribute", "--quiet", "--type=status", "--node", node, "--name", name, command); err != nil {
			return err
		}
	}
	return nil
}

// showNodes prints each node with its ID, its type and its permanent attributes.
func (s *Shell) showNodes(ctx context.Context, args crm.Arguments) error {
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	names := args["NODE"]
	if len(names) == 0 {
		names = intent.Nodes(root)
		for state := range root.Child("status").Named("node_state") {
			names = append(names, state.Get("uname"))
		}
	}
	for _, name := range tidy(names, "") {
		node, state := findByName(root.Path("configuration", "nodes"), name), findByName(root.Child("status"), name)
		if node = cmp.Or(node, state); node == nil {
			return &intent.NotFound{Kind: "node", Name: name}
		}
		if node.ID() != name {
			name += "(" + node.ID() + ")"
		}
		kind := cmp.Or(node.Get("type"), "member")
		if state.Get("remote_node") == "true" {
			kind = "remote"
		}
		if controller := state.Get("crmd"); controller == "offline" || controller == "0" {
			kind += "(offline)"
		}
		s.Printf("%s: %s\n", name, kind)
		for set := range node.Named("instance_attributes") {
			var pairs []string
			for nv := range set.Named("nvpair") {
				pairs = append(pairs, nv.Get("name")+"="+crm.Quote(nv.Get("value")))
			}
			if len(pairs) > 0 {
				s.Printf("\t%s\n", strings.Join(pairs, " "))
			}
		}
	}
	return nil
}

func findByName(section *cib.Elem, name string) *cib.Elem {
	for _, e := range section.Kids() {
		if e.Get("uname") == name {
			return e
		}
	}
	return nil
}

// showServers prints the host of each node, which for a remote node is that of its connection.
func (s *Shell) showServers(ctx context.Context, args crm.Arguments) error {
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	names := args["NODE"]
	if len(names) == 0 {
		names = intent.Nodes(root)
	}
	config := resolve.New(root, s.Now())
	for _, name := range names {
		if r := config.Resource(name); r != nil && r.Elem().Get("type") == "remote" {
			name = cmp.Or(r.Params(nil)["server"], name)
		} else if _, err := intent.NeedNode(root, name); err != nil {
			return err
		}
		s.Printf("%s\n", name)
	}
	return nil
}

func (s *Shell) fenceNode(ctx context.Context, args crm.Arguments) error {
	if s.CIBFile() != "" {
		return face.Failf(face.Usage, "fence: a CIB file or shadow CIB is in use\n  remedy: use the live cluster, or simulate the failure with \"cibstatus node NODE unclean\"")
	}
	if err := s.requireConsent("Do you want to fence " + args.Get("NODE")); err != nil {
		return err
	}
	return s.runTool(ctx, "stonith_admin", "--reboot="+args.Get("NODE"))
}

// clearNodeState cleans up the resources of an online node. For any other node, it confirms
// that the node is powered off.
func (s *Shell) clearNodeState(ctx context.Context, args crm.Arguments) error {
	if s.CIBFile() != "" {
		return face.Failf(face.Usage, "clearstate: a CIB file or shadow CIB is in use\n  remedy: use the live cluster, or \"cibstatus node NODE offline\"")
	}
	cluster, err := s.ClusterStatus(ctx)
	if err != nil {
		return err
	}
	names, err := s.chooseNodes(ctx, s.Seen, args)
	if err != nil {
		return err
	}
	for _, n := range cluster.Nodes {
		if n.Name != names[0] {
			continue
		}
		if err := s.requireConsent("Do you want to clear the state of " + n.Name); err != nil {
			return err
		}
		if n.Online {
			return s.runTool(ctx, "crm_resource", "--cleanup", "--node="+n.Name)
		}
		return s.runTool(ctx, "stonith_admin", "--confirm="+n.Name)
	}
	return &intent.NotFound{Kind: "node", Name: names[0]}
}

// deleteNode reports an unknown node in crmsh's exact words, which Juju's charm takes for success.
func (s *Shell) deleteNode(ctx context.Context, args crm.Arguments) error {
	name := args.Get("NODE")
	if crmtools.IsUnknownNode(ctx, s.Env, name) {
		s.reportError(fmt.Errorf("node %s not found in the CIB", name))
		return face.Silent(face.Error)
	}
	return s.runTool(ctx, "crm_node", "--force", "--remove="+name)
}
