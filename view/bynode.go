package view

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"mainstay/status"
)

// nodeBlock writes a node and what runs on it.
func (s *screen) nodeBlock(n *status.Node) {
	list := s.runningOn(n.Name)
	if s.opt.Brief && len(list) == 0 {
		return
	}
	s.out.open(s.nodeTitle(n) + ": " + nodeState(n) + s.detailFeature(n))
	defer s.out.close()
	s.out.open("Resources")
	defer s.out.close()
	if s.opt.Brief {
		s.countByAgent(n.Name, list)
		return
	}
	for _, r := range list {
		s.out.item(s.line(r, r.ID, n.Name, false))
	}
}

// detailFeature is the node's feature set, if details are wanted.
func (s *screen) detailFeature(n *status.Node) string {
	if s.opt.Detail {
		return featureSet(n)
	}
	return ""
}

// runningOn returns the primitive instances that are active on a node.
func (s *screen) runningOn(node string) []*status.Resource {
	var list []*status.Resource
	connections := s.opt.Detail || s.opt.Brief || s.asXML || s.simulated()
	tops := slices.DeleteFunc(slices.Clone(s.all(connections)), func(r *status.Resource) bool { return !s.picked(r) })
	walk(tops, func(r *status.Resource) {
		if len(r.Children) > 0 || r.Part == status.PartRemote && !connections {
			return
		}
		for _, p := range r.Places {
			if p.Node == node {
				list = append(list, r)
				return
			}
		}
	})
	order := map[string]int{} // in which its history knows them, if it is there
	for ns := range s.f.CIB.Child("status").Named("node_state") {
		if ns.Get("uname") != node {
			continue
		}
		for lr := range ns.Path("lrm", "lrm_resources").Named("lrm_resource") {
			order[lr.ID()] = len(order) + 1
			if base, _, numbered := strings.Cut(lr.ID(), ":"); numbered && order[base] == 0 {
				order[base] = len(order) // the number of an anonymous instance may be any
			}
		}
	}
	at := func(r *status.Resource) int { return cmp.Or(order[r.ID], order[r.BaseID]) }
	slices.SortStableFunc(list, func(a, b *status.Resource) int {
		if at(a) == 0 || at(b) == 0 {
			return cmp.Compare(at(b), at(a)) // those without history last
		}
		return cmp.Compare(at(a), at(b))
	})
	return list
}

// gone tells whether an instance is known to have ended with its node, as in a guest that is off.
func (s *screen) gone(r *status.Resource, node string) bool {
	return r.Managed && slices.ContainsFunc(s.f.Cluster.Nodes, func(n status.Node) bool { return n.Name == node && !n.Online && !n.Unclean })
}

// countByAgent writes how many instances of each agent are on a node.
func (s *screen) countByAgent(node string, list []*status.Resource) {
	count := map[string]int{}
	var agents []string
	for _, r := range list {
		if s.gone(r, node) {
			continue
		}
		if count[r.Agent] == 0 {
			agents = append(agents, r.Agent)
		}
		count[r.Agent]++
	}
	sort.Strings(agents)
	for _, a := range agents {
		s.out.item(itoa(count[a]) + "\t(" + a + "):\tActive ")
	}
}

// brief writes the primitives of a list as counts per agent and node, and
// returns the rest.
func (s *screen) brief(list []*status.Resource) []*status.Resource {
	var single, rest []*status.Resource
	for _, r := range list {
		if r.Kind == status.Primitive {
			single = append(single, r)
		} else {
			rest = append(rest, r)
		}
	}
	s.briefLines(single, s.opt.Inactive)
	return rest
}

// briefLines writes active counts of primitives, on request with those configured and
// for what runs nowhere, too: "1/1 (agent): Active n1".
func (s *screen) briefLines(list []*status.Resource, full bool) {
	total := map[string]int{}
	on := map[string]map[string]int{}
	var agents []string
	for _, r := range list {
		if total[r.Agent] == 0 {
			agents = append(agents, r.Agent)
			on[r.Agent] = map[string]int{}
		}
		total[r.Agent]++
		for _, p := range r.Places {
			if !s.gone(r, p.Node) {
				on[r.Agent][p.Node]++
			}
		}
	}
	sort.Strings(agents)
	for _, a := range agents {
		var nodes []string
		for n := range on[a] {
			nodes = append(nodes, n)
		}
		slices.SortFunc(nodes, compareNames)
		for _, n := range nodes {
			count := itoa(on[a][n])
			if full {
				count += "/" + itoa(total[a])
			}
			s.out.item(count + "\t(" + a + "):\tActive " + n)
		}
		if len(nodes) == 0 && full {
			s.out.item("0/" + itoa(total[a]) + "\t(" + a + "):\tActive")
		}
	}
}
