package view

import (
	"slices"
	"time"

	"mainstay/status"
)

// screen is one display being written.
type screen struct {
	out   outline
	f     *Frame
	c     *status.Cluster
	opt   Options
	byID  map[string]*status.Resource
	where map[string]*status.Node
	deep  map[*status.Resource]bool // members of cloned groups and instances of unique clones, whose probes crm_mon does not find
	asXML bool                      // which tells everything
	sim   bool                      // crm_simulate's layout: no states of tasks under way unless asked

	only    *chosen         // the resources that are shown, nil for all
	onNodes map[string]bool // the nodes that are shown, nil for all

	wishes map[string]string // target-roles by resource, as they are written; nil until asked for
	asked  []asker           // of hosts that nodes should reach; nil until asked for
}

// newScreen indexes a frame. Options without sections get the default ones.
func newScreen(f *Frame, opt Options) *screen {
	if opt.Sections == nil {
		opt.Sections = DefaultSections()
	}
	s := &screen{f: f, c: f.Cluster, opt: opt, byID: map[string]*status.Resource{}, where: map[string]*status.Node{}, deep: map[*status.Resource]bool{}}
	for i := range s.c.Nodes {
		s.where[s.c.Nodes[i].Name] = &s.c.Nodes[i]
	}
	walk(slices.Concat(s.c.Resources, s.c.Connections), func(r *status.Resource) {
		if _, ok := s.byID[r.ID]; !ok && r.Kind != status.Replica { // which is called like its connection
			s.byID[r.ID] = r
		}
		for _, k := range r.Children {
			s.deep[k] = s.deep[r] || r.Kind == status.Clone && (r.Unique || k.Kind == status.Group)
		}
	})
	if opt.Resource != "" {
		s.only = choose(f, opt.Resource)
	}
	if opt.Node != "" {
		s.onNodes = nodesOf(f, opt.Node)
	}
	return s
}

// find returns a resource by its shown id, or nil.
func (s *screen) find(id string) *status.Resource { return s.byID[id] }

// nodes returns the nodes that are shown, by name.
func (s *screen) nodes() []*status.Node {
	return slices.DeleteFunc(sortedNodes(s.c), func(n *status.Node) bool { return !s.shows(n.Name) })
}

// simulated tells whether the words are those of crm_simulate of Pacemaker 3 and of our own
// displays; crm_mon has those of 2.1, which monitoring looks for.
func (s *screen) simulated() bool { return s.sim || s.opt.has(Notes) }

// walk visits resources and everything below them in order.
func walk(list []*status.Resource, visit func(*status.Resource)) {
	for _, r := range list {
		visit(r)
		walk(r.Children, visit)
	}
}

// stamp writes a moment as crm_mon's text does: "Tue Nov 14 22:13:20 2023".
func (s *screen) stamp(t time.Time) string {
	return t.In(s.location()).Format("Mon Jan _2 15:04:05 2006")
}

// stampUnix is stamp for seconds since 1970.
func (s *screen) stampUnix(sec int64) string { return s.stamp(time.Unix(sec, 0)) }

// location is the zone of all times: that of Frame.Now.
func (s *screen) location() *time.Location {
	if s.f.Now.IsZero() {
		return time.UTC
	}
	return s.f.Now.Location()
}
