package crmshell

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/conf"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/workflow/provision"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// linkOptions are the keys of an interface section that "link add" and "link update" accept.
var linkOptions = []string{"mcastport", "knet_link_priority", "knet_ping_interval", "knet_ping_timeout", "knet_ping_precision", "knet_pong_count", "knet_transport"}

func addressKey(link int) string { return fmt.Sprintf("ring%d_addr", link) }

func interfaceOf(link int) conf.Place {
	return conf.Place{Path: "totem.interface", Key: "linknumber", Value: strconv.Itoa(link)}
}

func (s *Shell) showLinks(_ context.Context, f confFile, _ crm.Arguments) error {
	config, problems := conf.Parse(f.text, f.path)
	if conf.Failed(problems) {
		return s.checkConf(f, f.text)
	}
	file, _ := conf.Outline(f.text, f.path)
	for _, link := range config.LinkNumbers() {
		s.Printf("Link %d:\n  Node addresses:\n", link)
		for _, n := range config.Nodes {
			if link < len(n.Addrs) {
				s.Printf("    Node %s: %s\t%s\n", n.ID, n.Name, n.Addrs[link])
			}
		}
		s.Printf("\n  Options:\n")
		section, _ := file.Find(interfaceOf(link))
		for _, k := range section.Keys {
			if k.Name != "linknumber" {
				s.Printf("    %s:\t%s\n", k.Name, k.Value)
			}
		}
		s.Printf("\n")
	}
	return nil
}

// linkChange rewrites a configuration file that has some links.
type linkChange func(text []byte, links []int, args crm.Arguments) ([]byte, error)

// changingLinks applies a change on all online nodes.
func changingLinks(change linkChange) action {
	return onFile(func(s *Shell, ctx context.Context, f confFile, args crm.Arguments) error {
		installer := provision.New(s.Workflow())
		path, alone, err := installer.EditConfig(ctx, func(before []byte) ([]byte, error) {
			if string(before) != string(f.text) {
				return nil, fmt.Errorf("%s differs from the configuration in use\n  remedy: run \"corosync reload\" first", f.path)
			}
			config, problems := conf.Parse(before, f.path)
			if conf.Failed(problems) {
				return nil, s.checkConf(f, before)
			}
			after, err := change(before, config.LinkNumbers(), args)
			if err != nil {
				return nil, err
			}
			return after, s.checkConf(f, after)
		})
		if err != nil {
			return err
		}
		if alone {
			s.warnf("the daemon is not running, so only this node's %s was changed; copy it with \"corosync push\"", path)
			return nil
		}
		return installer.ReportOfflineNodes(ctx)
	})
}

func addLink(text []byte, links []int, args crm.Arguments) ([]byte, error) {
	link := 0
	for slices.Contains(links, link) {
		link++
	}
	text, err := setLink(text, link, args)
	if err != nil {
		return nil, err
	}
	file, _ := conf.Outline(text, "")
	for _, n := range file.All("nodelist.node") {
		if n.Get(addressKey(link)) == "" {
			return nil, fmt.Errorf("a new link needs an address for every node, but %s has none", nodeName(n))
		}
	}
	return text, nil
}

func findLink(links []int, word string) (int, error) {
	link, err := strconv.Atoi(word)
	if err != nil || !slices.Contains(links, link) {
		return 0, fmt.Errorf("link %s not found\n  remedy: list the links with \"corosync link show\"", word)
	}
	return link, nil
}

func updateLink(text []byte, links []int, args crm.Arguments) ([]byte, error) {
	link, err := findLink(links, args.Get("LINK"))
	if err != nil {
		return nil, err
	}
	if len(links) == 1 && args.Has("NODE=ADDRESS") {
		return nil, errors.New("a wrong address on the only link would get a node fenced\n  remedy: use \"mainstay node address NODE ADDRESS\", or add a second link first")
	}
	return setLink(text, link, args)
}

// setLink writes the addresses and options of a link. An option without a value is removed.
func setLink(text []byte, link int, args crm.Arguments) ([]byte, error) {
	file, _ := conf.Outline(text, "")
	nodes := file.All("nodelist.node")
	for _, word := range args["NODE=ADDRESS"] {
		name, address, _ := strings.Cut(word, "=")
		index := slices.IndexFunc(nodes, func(n conf.Section) bool { return nodeName(n) == name })
		if index < 0 || address == "" || strings.ContainsAny(address, " {}\r\n") {
			return nil, fmt.Errorf("%q is not NODE=ADDRESS for a node of this cluster", word)
		}
		file, _ = conf.Outline(text, "")
		at, err := identify("nodelist.node", file.All("nodelist.node"), index)
		if err != nil {
			return nil, err
		}
		text = conf.SetKeyAt(text, at, addressKey(link), address)
	}
	for _, word := range args["NAME=VALUE"] {
		name, value, ok := strings.Cut(word, "=")
		if !ok || !slices.Contains(linkOptions, name) || strings.ContainsAny(value, " {}\r\n") {
			return nil, fmt.Errorf("invalid link option %q\n  remedy: set one of %s", word, strings.Join(linkOptions, ", "))
		}
		text = conf.SetKeyAt(text, interfaceOf(link), name, value)
	}
	return text, nil
}

// removeLink refuses to remove a link on which this node depends to reach another member.
func (s *Shell) removeLink(ctx context.Context, args crm.Arguments) error {
	state, err := s.Client().Node(ctx)
	if err != nil && !errors.Is(err, client.ErrNoDaemon) {
		return err
	}
	if err == nil {
		for _, used := range state.Links {
			other := func(l ops.Link) bool { return l.Node == used.Node && l.Link != used.Link && l.Up }
			if strconv.Itoa(used.Link) == args.Get("LINK") && used.Up && !slices.ContainsFunc(state.Links, other) {
				return face.Failf(face.Unsafe, "link %d is the only working link to %s", used.Link, used.Node)
			}
		}
	}
	return changingLinks(dropLink)(s, ctx, args)
}

func dropLink(text []byte, links []int, args crm.Arguments) ([]byte, error) {
	link, err := findLink(links, args.Get("LINK"))
	if err != nil {
		return nil, err
	}
	if len(links) == 1 {
		return nil, errors.New("the last link cannot be removed")
	}
	file, _ := conf.Outline(text, "")
	for _, n := range file.All("nodelist.node") {
		text = conf.SetKeyAt(text, conf.Place{Path: "nodelist.node", Key: addressKey(link), Value: n.Get(addressKey(link))}, addressKey(link), "")
	}
	return conf.RemoveSection(text, interfaceOf(link)), nil
}
