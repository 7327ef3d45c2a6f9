package fence

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/member"
)

// deviceReader gathers the fence devices among the resources, with their parameters as
// rules, references and templates make them: as the scheduler has them.
type deviceReader struct {
	conf    *cib.Elem
	members []Node
	facts   cib.Facts
	devices []Device
}

// newDeviceReader makes a reader for a time of day. Rules that ask about a node hold for
// self alone.
func newDeviceReader(conf *cib.Elem, nodes []Node, wall int64, self *Node) *deviceReader {
	r := &deviceReader{conf: conf, members: slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.ID == 0 })}
	r.facts = cib.Facts{Now: time.Unix(wall, 0).UTC(), Find: r.find}
	if self != nil {
		r.facts.Node = self.attribute
	}
	return r
}

// attribute is what a rule may ask about a node.
func (n *Node) attribute(name string) (string, bool) {
	switch name {
	case "#uname":
		return n.Name, true
	case "#id":
		return n.ID.String(), true
	}
	v, ok := n.Attrs[name]
	return v, ok
}

// find returns the configured element with an id, or nil.
func (r *deviceReader) find(id string) *cib.Elem {
	var found *cib.Elem
	r.conf.Walk(func(e *cib.Elem) bool {
		if found == nil && e.ID() == id {
			found = e
		}
		return found == nil
	})
	return found
}

// walk reads the devices below an element; around are the collections that it is in,
// the innermost first.
func (r *deviceReader) walk(e *cib.Elem, around []*cib.Elem) {
	for _, k := range e.Kids() {
		switch k.Name() {
		case "primitive":
			if d, ok := r.device(k, around); ok {
				r.devices = append(r.devices, d)
			}
		case "group", "clone", "master":
			r.walk(k, append([]*cib.Elem{k}, around...))
		}
	}
}

// device reads a primitive, if it is a fence device.
func (r *deviceReader) device(p *cib.Elem, around []*cib.Elem) (Device, bool) {
	own := p
	if name := p.Get("template"); name != "" {
		t := r.conf.Child("resources").ChildID("template", name)
		own = p.WithAttrs(slices.Concat(p.Attrs(), t.Attrs())).WithKids(slices.Concat(t.Kids(), p.Kids()))
	}
	if own.Get("class") != "stonith" {
		return Device{}, false
	}
	owners := append([]*cib.Elem{own}, around...)
	d := Device{ID: p.ID(), Agent: agent.Name{Class: "stonith", Provider: own.Get("provider"), Type: own.Get("type")}}
	params, meta := map[string]string{}, map[string]string{}
	for _, o := range owners {
		r.facts.MergeValues(params, o, "instance_attributes", "")
		r.facts.MergeValues(meta, o, "meta_attributes", "")
		d.ruled = d.ruled || !o.Walk(func(e *cib.Elem) bool { return e.Name() != "rule" && e.Get("id-ref") == "" })
	}
	r.facts.MergeValues(meta, r.conf.Child("rsc_defaults"), "meta_attributes", "")
	for _, name := range slices.Sorted(maps.Keys(params)) {
		d.Params = append(d.Params, cib.Attr{Name: name, Value: params[name]})
	}
	d.Disabled = meta["target-role"] == "Stopped"
	d.Unfencing = meta["provides"] == "unfencing" || params["provides"] == "unfencing"
	d.Priority, _ = strconv.Atoi(params["priority"])
	return d, true
}

// ban reads the location constraints of the devices, in one pass: a cloud has thousands of both.
func (r *deviceReader) ban() {
	of := map[string][]*cib.Elem{}
	for _, d := range r.devices {
		of[d.ID] = nil
	}
	for l := range r.conf.Child("constraints").Named("rsc_location") {
		if have, ok := of[l.Get("rsc")]; ok {
			of[l.Get("rsc")] = append(have, l)
		}
	}
	for i, d := range r.devices {
		r.devices[i].Banned = r.banned(of[d.ID])
	}
}

// banned lists the members on which location constraints make a device unwelcome.
func (r *deviceReader) banned(locations []*cib.Elem) []member.NodeID {
	var ids []member.NodeID
	for _, n := range r.members {
		score := 0
		for _, l := range locations {
			score = cib.AddScores(score, scoreOn(l, n.Name))
		}
		if score < 0 && !slices.Contains(ids, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// scoreOn is what a location constraint says about a node, 0 if nothing.
func scoreOn(l *cib.Elem, node string) int {
	value := func(e *cib.Elem) int {
		n, err := cib.ParseScore(e.Get("score"))
		if err != nil {
			return 0
		}
		return n
	}
	if l.Get("node") == node {
		return value(l)
	}
	for rule := range l.Named("rule") {
		if unameRule(rule, node) {
			return value(rule)
		}
	}
	return 0
}

// unameRule evaluates a rule that speaks of node names only; any other rule does not hold here.
func unameRule(rule *cib.Elem, node string) bool {
	all, any := true, false
	for e := range rule.Named("expression") {
		if e.Get("attribute") != "#uname" {
			return false
		}
		holds := e.Get("value") == node
		switch e.Get("operation") {
		case "eq":
		case "ne":
			holds = !holds
		default:
			return false
		}
		all, any = all && holds, any || holds
	}
	if rule.Get("boolean-op") == "or" {
		return any
	}
	return all && rule.Child("expression") != nil
}
