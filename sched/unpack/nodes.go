package unpack

import (
	"sort"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
	"mainstay/status"
)

// ReadNodes reads <nodes> and makes the nodes that resources imply: remote
// nodes (ocf:pacemaker:remote primitives) and guest nodes (remote-node).
func (p *Unpacker) ReadNodes() {
	p.NodeByID, p.NodeNamed = map[string]*model.Node{}, map[string]*model.Node{}
	for e := range p.Conf.Child("nodes").Named("node") {
		id, name := e.ID(), e.Get("uname")
		if id == "" {
			continue
		}
		kind := status.Member
		switch e.Get("type") {
		case "remote":
			kind = status.Remote
			p.HaveRemote = true
		case "", "member":
		default:
			continue
		}
		if name == "" {
			name = id
		}
		n := p.AddNode(id, name, kind)
		n.Elem = e
		n.Base, _ = cib.ParseScore(e.Get("score"))
		p.nodeAttributes(n)
		if n.Kind == status.Member && (!p.Options.StartupFencing && p.Options.Fencing || !p.Options.Fencing) {
			n.Unclean = false
		} else if n.Kind == status.Member && p.Options.Fencing {
			n.Unclean = true // until it is seen
		}
	}
}

// AddNode makes a node; nothing is known of it yet.
func (p *Unpacker) AddNode(id, name string, kind status.NodeKind) *model.Node {
	n := &model.Node{Idx: len(p.Nodes), ID: id, Name: name, Kind: kind}
	n.Unseen, n.Util = kind == status.Member, map[string]int{}
	p.Nodes = append(p.Nodes, n)
	p.NodeByID[id] = n
	if _, dup := p.NodeNamed[strings.ToLower(name)]; !dup {
		p.NodeNamed[strings.ToLower(name)] = n
	}
	if p.Root.Get("dc-uuid") == id && kind == status.Member {
		p.DC = n
	}
	kindName := map[status.NodeKind]string{status.Member: "cluster", status.Remote: "remote", status.Guest: "container"}[kind]
	n.Attrs = resolve.BuiltInAttributes(id, name, kindName, p.DC == n, p.Options.Raw)
	return n
}

// nodeAttributes reads a node's permanent attributes and its capacity.
func (p *Unpacker) nodeAttributes(n *model.Node) {
	f := p.settings.Facts(n)
	resolve.AddPermanentAttributes(n.Attrs, n.Elem, *f)
	for k, v := range p.settings.Values(n.Elem, "utilization", f, "") {
		n.Util[k], _ = cib.ParseScore(v)
	}
}

// sortNodesByName puts the nodes in the order in which everything is done for
// each node: by name, numbers in it by value.
func (p *Unpacker) sortNodesByName() {
	sort.SliceStable(p.Nodes, func(i, j int) bool { return cmpNames(p.Nodes[i].Name, p.Nodes[j].Name) < 0 })
	for i, n := range p.Nodes {
		n.Idx = i
	}
}

// cmpNames compares names without regard to case, runs of digits by value.
func cmpNames(a, b string) int {
	for a != "" && b != "" {
		da, db := digits(a), digits(b)
		if da > 0 && db > 0 {
			x, y := strings.TrimLeft(a[:da], "0"), strings.TrimLeft(b[:db], "0")
			if len(x) != len(y) {
				return len(x) - len(y)
			}
			if c := strings.Compare(x, y); c != 0 {
				return c
			}
			a, b = a[da:], b[db:]
			continue
		}
		if c := strings.Compare(strings.ToLower(a[:1]), strings.ToLower(b[:1])); c != 0 {
			return c
		}
		a, b = a[1:], b[1:]
	}
	return len(a) - len(b)
}

func digits(s string) int {
	i := 0
	for i < len(s) && s[i] >= '0' && s[i] <= '9' {
		i++
	}
	return i
}
