package unitcheck

import (
	"cmp"
	"maps"
	"slices"
)

// graph is the part of systemd's dependency graph that has been looked up.
type graph struct {
	lookUp  func(string) (Unit, error)
	err     error // the first one, after which no unit is looked up
	units   map[string]Unit
	targets map[string]*target      // by primary name
	idle    map[string][]Dependency // completes Unit.StartsBy; see addDependencies
}

func newGraph(claims []Claim, lookUp func(string) (Unit, error)) *graph {
	g := &graph{lookUp: lookUp, units: map[string]Unit{}, targets: map[string]*target{}, idle: map[string][]Dependency{}}
	for _, c := range claims {
		for _, name := range c.Units {
			g.addClaim(name, c, false)
		}
	}
	for _, c := range claims {
		for _, name := range SameData(c.Agent, c.Params) {
			g.addClaim(name, c, true)
		}
	}
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(g.targets)) {
		g.addDependencies(g.targets[name].Unit, seen)
	}
	return g
}

func (g *graph) unit(name string) Unit {
	u, known := g.units[name]
	if !known && g.err == nil {
		u, g.err = g.lookUp(name)
		g.units[name], g.units[u.Name] = u, u
	}
	return u
}

func (g *graph) addClaim(name string, c Claim, rival bool) {
	u := g.unit(name)
	t := g.targets[u.Name]
	if t == nil {
		t = &target{Unit: u, called: name, rival: rival}
		g.targets[u.Name] = t
	}
	if !slices.Contains(t.resources(), c.Resource) {
		t.claims = append(t.claims, c)
	}
}

// addDependencies records what an inactive unit would start. systemd unloads such a unit unless
// another one refers to it, and then omits it from the reverse dependencies.
func (g *graph) addDependencies(u Unit, seen map[string]bool) {
	if u.Active || seen[u.Name] {
		return
	}
	seen[u.Name] = true
	for _, d := range u.Starts {
		next := g.unit(d.Unit)
		g.idle[next.Name] = append(g.idle[next.Name], Dependency{d.Setting, u.Name})
		g.addDependencies(next, seen)
	}
}

// listStarters returns the units that start a unit directly.
func (g *graph) listStarters(name string) []Dependency {
	all := slices.Concat(g.unit(name).StartsBy, g.idle[name])
	slices.SortFunc(all, func(a, b Dependency) int {
		return cmp.Or(cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Setting, b.Setting))
	})
	return slices.Compact(all)
}

// search follows dependencies backwards from a target, to a unit that can really start.
type search struct {
	*graph
	target *target
	seen   map[string]origin
}

// origin says why a unit can start.
type origin struct {
	unit    string // where the chain begins; "" if none begins at a harmful moment
	managed bool   // the cluster starts that unit
	// accompanies is set if the unit is started along with one that starts only while the target runs.
	accompanies bool
}

func (s *search) trace(name string) origin {
	if known, ok := s.seen[name]; ok {
		return known
	}
	s.seen[name] = origin{} // ends a cycle
	s.seen[name] = s.findOrigin(s.unit(name))
	return s.seen[name]
}

func (s *search) findOrigin(u Unit) (found origin) {
	if !u.Loaded {
		return origin{}
	}
	if s.isHarmless(u.Name) {
		return origin{accompanies: true}
	}
	if t := s.targets[u.Name]; t != nil && !t.rival && slices.ContainsFunc(t.claims, func(c Claim) bool { return c.MayStart && !c.Unmanaged }) {
		return origin{unit: u.Name, managed: true}
	}
	for _, d := range s.listStarters(u.Name) {
		above := s.trace(d.Unit)
		found.accompanies = found.accompanies || above.accompanies
		if found.unit == "" {
			found.unit, found.managed = above.unit, above.managed
		}
	}
	if found.accompanies && u.Active && s.outlasts(u) || !found.accompanies && !found.managed && (u.Active || u.Enabled) {
		found.unit, found.managed = u.Name, false
	}
	return found
}

// isHarmless reports whether the cluster starts a unit only as part of the target's resource, or
// after it on the same node.
func (s *search) isHarmless(name string) bool {
	t := s.targets[name]
	if t == s.target {
		return true
	}
	if t == nil || t.rival || s.target.rival {
		return false
	}
	starting := slices.DeleteFunc(slices.Clone(t.claims), func(c Claim) bool { return !c.MayStart })
	return len(starting) > 0 && !slices.ContainsFunc(starting, func(c Claim) bool {
		return !slices.ContainsFunc(s.target.resources(), func(id string) bool { return id == c.Resource || slices.Contains(c.After, id) })
	})
}

// outlasts reports whether a unit goes on starting others after the target has been stopped.
func (s *search) outlasts(u Unit) bool {
	return slices.ContainsFunc(u.Starts, func(d Dependency) bool { return d.Setting == Triggers || d.Setting == Upholds }) &&
		(!s.target.Active || !slices.ContainsFunc(u.StopsBy, s.isHarmless))
}
