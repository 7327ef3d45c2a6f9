package model

// IsOn tells whether the resource is active on a node.
func (r *Resource) IsOn(n *Node) bool {
	for _, m := range r.RunningOn {
		if m == n {
			return true
		}
	}
	return false
}

// IsKnownOn tells whether it is known how the resource stands on a node.
func (r *Resource) IsKnownOn(n *Node) bool { return r.KnownOn.Has(n) }

// Current is where a resource is active now; during a live migration, its source.
func (r *Resource) Current() *Node {
	if r.PartialFrom != nil && len(r.RunningOn) == 2 {
		return r.PartialFrom
	}
	var best *Node
	for _, n := range r.RunningOn {
		if r.RemoteNode != nil || r.NeedsFencing {
			return n // fencing settles the others
		}
		if n.Online && !n.Unclean {
			return n
		}
		if best == nil {
			best = n
		}
	}
	return best
}

// PlacedOn is where a resource will be: the one node of its primitives, nil if none or several.
func (r *Resource) PlacedOn() *Node {
	if r.Kind == Primitive {
		return r.AssignedTo
	}
	var only *Node
	for _, k := range r.Kids {
		if n := k.PlacedOn(); n != nil {
			if only != nil && only != n {
				return nil
			}
			only = n
		}
	}
	return only
}

// FirstRunning is the first node on which the resource was found active, or nil.
func (r *Resource) FirstRunning() *Node {
	if len(r.RunningOn) == 0 {
		return nil
	}
	return r.RunningOn[0]
}

// ActiveOn returns an instance's active node and on how many nodes it is active.
func (r *Resource) ActiveOn() (*Node, int) {
	if r.Kind == Primitive {
		if len(r.RunningOn) == 0 {
			return nil, 0
		}
		return r.RunningOn[0], len(r.RunningOn)
	}
	var all []*Node
	for _, m := range r.Kids {
		for _, n := range m.RunningOn {
			dup := false
			for _, x := range all {
				dup = dup || x == n
			}
			if !dup {
				all = append(all, n)
			}
		}
	}
	if len(all) == 0 {
		return nil, 0
	}
	return all[0], len(all)
}

// Idle tells whether nothing of a resource is active.
func (r *Resource) Idle() bool {
	_, n := r.ActiveOn()
	return n == 0
}

// KnownAnywhere tells whether it is known of something in a collection how it stands on a node.
func (r *Resource) KnownAnywhere(n *Node) bool {
	if r.Kind == Primitive {
		return r.IsKnownOn(n)
	}
	for _, m := range r.Kids {
		if m.KnownAnywhere(n) {
			return true
		}
	}
	return false
}

// HighestRole is the highest role of an instance's primitives, now or as planned.
func (r *Resource) HighestRole(current bool) Role {
	if r.Kind == Primitive {
		if current {
			return r.Role
		}
		return r.NextRole
	}
	best := RoleUnknown
	for _, m := range r.Kids {
		if rl := m.HighestRole(current); rl > best {
			best = rl
		}
	}
	return best
}
