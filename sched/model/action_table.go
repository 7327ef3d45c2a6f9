package model

// Find finds an action by name and node; one that has no node yet gets it.
// Without a node, any will do.
func (r *Resource) Find(name OpName, n *Node) *Action {
	t := r.Named(name.Task, name.Interval)
	if t == nil {
		return nil
	}
	if a := t.List[0]; n == nil || a.Node == nil {
		if a.Node == nil {
			a.Node = n
		}
		return a
	}
	return t.On(n)
}

// The actions of a resource stand in a table by what they are named after: a
// task and an interval. Everybody who looks for an action knows these two, so
// that nobody has to write a key to compare it with others; the key itself,
// "ip_monitor_10000", is written when somebody wants to read it.

// NamedActions are the actions of a resource with one name, the oldest first. At most
// a few of them differ in anything but their node.
type NamedActions struct {
	OpName
	List    []*Action
	single  [1]*Action // the list, as long as it is no longer
	rising  bool       // their nodes are in the order of the configuration
	Renamed bool       // one of them is there for another task: a notification, a cancellation
	Key     string     // once somebody asked; of an action of no resource, its name
	Shown   string     // the same with the resource's name in the history
	Use     *Operation // what is configured for them, if it is the same on every node
	next    *NamedActions
}

// ActionTable are all actions of a resource.
type ActionTable struct {
	All         []*Action     // the oldest first
	first, last *NamedActions // by name

	steps [stepCount]*NamedActions // of them, by stepOf: orderings ask for these all the time
	odd   bool                     // a step recurs, or goes by another name
}

const stepCount = 6

// stepOf numbers the usual steps between roles; it is -1 for other tasks.
func stepOf(task string) int {
	switch task {
	case "start":
		return 0
	case "stop":
		return 1
	case "running":
		return 2
	case "stopped":
		return 3
	case "promote":
		return 4
	case "demote":
		return 5
	}
	return -1
}

// Named returns a resource's actions with a name, nil if there never was one.
func (r *Resource) Named(task string, interval int64) *NamedActions {
	if i := stepOf(task); i >= 0 && interval == 0 {
		return r.Acts.steps[i]
	}
	for t := r.Acts.first; t != nil; t = t.next {
		if t.Interval == interval && t.Task == task {
			return t
		}
	}
	return nil
}

// Enter puts a new action of a resource into its table.
func (r *Resource) Enter(a *Action, name OpName, s *Scratch) {
	t := r.Named(name.Task, name.Interval)
	if t == nil {
		t = s.Names.One()
		t.OpName, t.rising = name, true
		t.List = t.single[:0]
		if r.Acts.last == nil {
			r.Acts.first = t
		} else {
			r.Acts.last.next = t
		}
		r.Acts.last = t
		if i := stepOf(name.Task); i >= 0 && name.Interval == 0 {
			r.Acts.steps[i] = t
		}
	}
	r.Acts.odd = r.Acts.odd || stepOf(a.Task) >= 0 && name != OpName{Task: a.Task}
	a.Named = t
	t.Renamed = t.Renamed || a.Task != name.Task
	if i := len(t.List); i > 0 {
		t.rising = t.rising && a.Node != nil && a.Node.Idx > t.List[i-1].Node.Idx
	}
	t.List = append(t.List, a)
	r.Acts.All = s.Lists.Push(r.Acts.All, a)
}

// Listed returns the actions of a name, none if there is no such name.
func (t *NamedActions) Listed() []*Action {
	if t == nil {
		return nil
	}
	return t.List
}

// On returns the action on a node, of which there is one at most. Actions that every node
// gets are asked for in the order of the nodes: then the search ends with the last.
func (t *NamedActions) On(n *Node) *Action {
	if t.rising && n.Idx > t.List[len(t.List)-1].Node.Idx {
		return nil
	}
	for _, a := range t.List {
		if a.Node == n {
			return a
		}
	}
	return nil
}

// Newest finds the newest action of a resource with a task, whatever its name,
// on a node if one is given.
func (r *Resource) Newest(task string, n *Node) *Action { return r.newestIn(task, n, false) }

// newestIn is newest; once leaves recurring operations out.
func (r *Resource) newestIn(task string, n *Node, once bool) *Action {
	if i := stepOf(task); i >= 0 && !r.Acts.odd {
		return r.Acts.steps[i].newest(task, n)
	}
	var best *Action
	for t := r.Acts.first; t != nil; t = t.next {
		if t.Task != task && !t.Renamed || once && t.Interval != 0 {
			continue
		}
		if a := t.newest(task, n); a != nil && (best == nil || a.ID > best.ID) {
			best = a
		}
	}
	return best
}

func (t *NamedActions) newest(task string, n *Node) *Action {
	list := t.Listed()
	for i := len(list) - 1; i >= 0; i-- {
		if a := list[i]; (n == nil || a.Node == n) && a.Task == task {
			return a
		}
	}
	return nil
}

// FindTask returns the first action of a resource with a task, or nil.
func (r *Resource) FindTask(task string) *Action {
	var best *Action
	for t := r.Acts.first; t != nil; t = t.next {
		if t.Task != task && !t.Renamed {
			continue
		}
		for _, a := range t.List {
			if a.Task == task {
				if best == nil || a.ID < best.ID {
					best = a
				}
				break
			}
		}
	}
	return best
}

// ActOn returns the newest action with a task that is done once on a node, or nil.
func (r *Resource) ActOn(task string, n *Node) *Action {
	if n == nil {
		return nil
	}
	return r.newestIn(task, n, true)
}
