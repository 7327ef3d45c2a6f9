package emit

import (
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/pure/fenceloop"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// The attributes that say where an action is done.
const onNode, onNodeID = "CRM_meta_on_node", "CRM_meta_on_node_uuid"

// metaName maps an action's properties to the names that the executor knows.
func (p *Writer) metaName(k string) string {
	name, known := p.metaNames[k]
	if !known {
		name = "CRM_meta_" + strings.ReplaceAll(k, "-", "_")
		p.metaNames[k] = name
	}
	return name
}

// graphAttrs are the attributes of an action: what its executor needs to know,
// sorted by name. Most of it follows from what the action is named after, so
// that the probes of a resource differ by their nodes only.
func (p *Writer) graphAttrs(a *model.Action) []cib.Attr {
	var own [3]cib.Attr
	if !sharesAttrs(a) {
		m := p.commonAttrs(a)
		for _, at := range placeOf(a, own[:0]) {
			m[at.Name] = at.Value
		}
		return p.sortedAttrs(m)
	}
	w := p.memory.of(a)
	if w.common == nil {
		w.common = p.sortedAttrs(p.commonAttrs(a))
	}
	return p.withAttrs(w.common, placeOf(a, own[:0]))
}

// sharesAttrs tells whether what an action carries follows from the element of
// its resource and its name, but for its node.
func sharesAttrs(a *model.Action) bool {
	r := a.Rsc
	return r != nil && r.Plain && !r.BundleAddr && !a.OwnMeta && a.NotifyVars == nil && a.Task == a.Named.Task &&
		(a.Node == nil || !a.Node.IsGuest() && len(a.Node.FenceLoops) == 0)
}

// commonAttrs are the attributes of an action that do not say where it is done. The next call
// overwrites them.
func (p *Writer) commonAttrs(a *model.Action) map[string]string {
	m := p.common
	clear(m)
	m["crm_feature_set"] = cib.PlanFeatureSet
	for k, v := range a.Meta {
		m[p.metaName(k)] = v
	}
	if a.Rsc != nil {
		p.rscAttrs(a, m)
	} else if a.Task == "stonith" {
		delete(m, "CRM_meta_timeout")
	}
	return m
}

// placeOf adds the attributes that say where an action is done, and what a
// monitor must find there, in the order of their names.
func placeOf(a *model.Action, l []cib.Attr) []cib.Attr {
	if a.Node != nil && !a.Pseudo && !a.IsStonith {
		l = append(l, cib.Attr{Name: onNode, Value: a.Node.Name}, cib.Attr{Name: onNodeID, Value: a.Node.ID})
	}
	if a.WantRC != model.RCActive {
		l = append(l, cib.Attr{Name: "CRM_meta_op_target_rc", Value: strconv.Itoa(int(a.WantRC))})
	}
	return l
}

// sortedAttrs lists attributes by name.
func (p *Writer) sortedAttrs(m map[string]string) []cib.Attr {
	out := p.slabs.attrs.List(len(m))
	for k, v := range m { // sorted below
		out = append(out, cib.Attr{Name: k, Value: v})
	}
	slices.SortFunc(out, byName)
	return out
}

func byName(a, b cib.Attr) int { return strings.Compare(a.Name, b.Name) }

// withAttrs merges two sorted lists; of two with one name, that of more counts.
func (p *Writer) withAttrs(common, more []cib.Attr) []cib.Attr {
	if len(more) == 0 {
		return common
	}
	out := p.slabs.attrs.List(len(common) + len(more))
	for _, c := range common {
		for len(more) > 0 && more[0].Name < c.Name {
			out, more = append(out, more[0]), more[1:]
		}
		if len(more) == 0 || more[0].Name != c.Name {
			out = append(out, c)
		}
	}
	return append(out, more...)
}

// rscAttrs adds what an action of a resource carries.
func (p *Writer) rscAttrs(a *model.Action, m map[string]string) {
	r := a.Rsc
	if v, ok := m["CRM_meta_interval"]; ok && (v == "0" || v == "") {
		delete(m, "CRM_meta_interval")
	}
	if a.Interval == 0 {
		if a.Task != "cancel" {
			delete(m, "CRM_meta_interval")
		}
	}
	for i := range a.NotifyVars {
		m["CRM_meta_notify_"+a.NotifyVars[i][0]] = a.NotifyVars[i][1]
	}
	if r.Kind == model.Primitive {
		for k, v := range p.settings.ParamsOn(r, a.Node) {
			if _, taken := m[k]; !taken {
				m[k] = v
			}
		}
		for k, v := range p.opParams(a) {
			m[k] = v
		}
	}
	cloneAttrs(a, m)
	if r.Kind == model.Primitive {
		placeAttrs(a, m)
	}
	guestAttrs(a, m)
}

// placeAttrs adds what an agent, or its executor, needs to know of where a
// primitive is: inside of which resource, and on which host a guest node runs.
func placeAttrs(a *model.Action, m map[string]string) {
	r := a.Rsc
	for at := r; at != nil; at = at.Parent {
		if at.Container != nil {
			m["CRM_meta_container"] = at.Container.ID
		}
	}
	if a.Node.FenceLoopOf(r).IsHeld() {
		m[fenceloop.HeldParameter] = "true"
	}
	if v := option.RemoteNode.Get(r.Meta); v != "" {
		m["CRM_meta_remote_node"] = v
	}
	if v := r.Meta["external-ip"]; v != "" {
		m["pcmk_external_ip"] = v
	}
	if v := option.BuiltIn.Get(r.Meta); v != "" {
		m["CRM_meta_built_in"] = v
	}
}

// guestAttrs adds the host of the guest node on which an action is carried
// out: where it is now for what ends, where it will be for what begins.
func guestAttrs(a *model.Action, m map[string]string) {
	n := a.Node
	if n == nil || !n.IsGuest() || n.RemoteRsc == nil || n.RemoteRsc.Container == nil {
		return
	}
	task := a.Task
	if model.IsNotify(task) {
		task = a.Meta["notify_operation"]
	}
	var host *model.Node
	switch task {
	case "stop", "stopped", "demote", "demoted":
		host = n.RemoteRsc.Container.FirstRunning()
	case "start", "running", "promote", "promoted", "monitor":
		host = n.RemoteRsc.Container.AssignedTo
	}
	if host == nil {
		return
	}
	m["CRM_meta_physical_host"] = host.Name
	if v, ok := option.Lookup(option.ContainerAttributeTarget, a.Rsc.Meta); ok {
		m["CRM_meta_container_attribute_target"] = v
	}
}

// opParams are the instance attributes of the operation itself.
func (p *Writer) opParams(a *model.Action) map[string]string {
	op := p.settings.OperationOf(a).Elem
	if op == nil || op.Child("instance_attributes") == nil {
		return nil
	}
	return p.settings.Values(op, "instance_attributes", p.settings.Facts(a.Node), "")
}

// cloneAttrs adds the clone options that an action of an instance (or of the clone) carries.
func cloneAttrs(a *model.Action, m map[string]string) {
	c := a.Rsc
	for c != nil && c.Kind != model.Clone {
		c = c.Parent
	}
	if c == nil {
		return
	}
	if a.Rsc.Kind == model.Primitive {
		m["CRM_meta_clone"] = strconv.Itoa(a.Rsc.Number())
	}
	if a.Rsc.Kind == model.Group {
		delete(m, "CRM_meta_clone")
	}
	m["CRM_meta_clone_max"] = strconv.Itoa(c.Clone.Max)
	m["CRM_meta_clone_node_max"] = strconv.Itoa(c.Clone.NodeMax)
	m["CRM_meta_globally_unique"] = value.Bool(c.Unique)
	m["CRM_meta_notify"] = value.Bool(c.Notify)
	if c.Promotable {
		mx, nm := strconv.Itoa(c.Clone.PromotedMax), strconv.Itoa(c.Clone.PromotedNodeMax)
		m["CRM_meta_promoted_max"], m["CRM_meta_promoted_node_max"] = mx, nm
		m["CRM_meta_master_max"], m["CRM_meta_master_node_max"] = mx, nm
	}
}
