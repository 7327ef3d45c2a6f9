package resolve

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// StatelessAddress is an address with move-on-suspicion for which that is safe.
type StatelessAddress struct {
	*Resource
	Together []*Resource // the stateless addresses that must share a node, including this one
	With     []*Resource // other primitives that must run on that node
	Apart    []*Resource // primitives that must not
	// Disruptive says that the scheduler might restart other resources if it moved the address.
	Disruptive bool
}

// IsAddressAgent reports whether an agent supports move-on-suspicion.
func IsAddressAgent(class, provider, kind string) bool {
	return class == "ocf" && provider == "heartbeat" && (kind == "IPaddr2" || kind == "IPaddr")
}

// MayHaveStatelessAddresses is a quick test that saves interpreting most configurations.
func MayHaveStatelessAddresses(root *cib.Elem) bool {
	conf := root.Child("configuration")
	return conf != nil && !conf.Walk(func(e *cib.Elem) bool { return e.Get("name") != string(option.MoveOnSuspicion) })
}

// Validate is cib.Validate with the checks that need an interpreted configuration.
func Validate(root *cib.Elem) []cib.Problem {
	problems := cib.Validate(root)
	if MayHaveStatelessAddresses(root) {
		_, more := AsWritten(root).StatelessAddresses()
		problems = append(problems, more...)
		slices.SortStableFunc(problems, func(a, b cib.Problem) int { return a.Line - b.Line })
	}
	return problems
}

// StatelessAddresses lists the addresses that move on suspicion, and the problems of resources
// that ask for it in vain.
func (c *Config) StatelessAddresses() (addresses []StatelessAddress, problems []cib.Problem) {
	report := func(r *Resource, severity cib.Severity, text, remedy string) {
		problems = append(problems, cib.Problem{Line: r.own.Line(), ID: r.ID, Severity: severity,
			Msg: fmt.Sprintf("%s has %s, but %s", r.ID, option.MoveOnSuspicion, text), Remedy: remedy})
	}
	related := c.relations()
	var accepted []*Resource
	for _, r := range c.resources {
		if r.own.Name() != "primitive" && r.own.Name() != "bundle" || !option.MoveOnSuspicion.Get(r.Meta()) {
			continue
		}
		if text, remedy := related.objection(r); text != "" {
			report(r, cib.Error, text, remedy)
		} else {
			accepted = append(accepted, r)
		}
	}
	// Resources without stickiness are balanced by their number per node.
	rebalances := slices.ContainsFunc(c.resources, func(r *Resource) bool {
		return r.own.Name() == "primitive" && r.isSingle() && !r.IsFenceDevice() && !slices.Contains(accepted, r) && option.ResourceStickiness.GetOr(r.Meta(), 0) <= 0
	})
	for _, r := range accepted {
		a := related.describe(r, accepted)
		a.Disruptive = a.Disruptive || rebalances
		if i := slices.IndexFunc(a.With, (*Resource).isSingle); i >= 0 {
			report(r, cib.Warning, "must run with "+a.With[i].ID+", which moves only after its node is declared lost", "clone "+a.With[i].ID+", or remove the attribute")
		}
		addresses = append(addresses, a)
	}
	return addresses, problems
}

// objection explains why a resource must never be active on two nodes. It is empty if it may.
func (x *relations) objection(r *Resource) (text, remedy string) {
	switch e := r.Elem(); {
	case !IsAddressAgent(e.Get("class"), e.Get("provider"), e.Get("type")):
		return "is not an ocf:heartbeat:IPaddr2 address", "set the attribute only on IPaddr2 resources"
	case !r.isSingle():
		return "is part of a clone or bundle", "remove the attribute"
	}
	tickets := map[*Resource]bool{}
	for _, d := range x.config.TicketDependencies() {
		for _, p := range x.primitives[d.Resource] {
			tickets[p] = true
		}
	}
	found, via := x.nearest(r, func(o *Resource) bool { return o.isStorage() || o.isPromotable() || tickets[o] })
	if found == nil {
		return "", ""
	}
	what := "depends on a ticket"
	switch {
	case found == r:
		return what, "remove the attribute"
	case found.isPromotable():
		what = "is promotable"
	case found.isStorage():
		what = "is a storage resource"
	}
	return fmt.Sprintf("%s ties it to %s, which %s", via, found.ID, what), "remove the attribute: this address must not move before its node is fenced"
}

// describe collects what constrains an address and those that move with it.
func (x *relations) describe(r *Resource, stateless []*Resource) StatelessAddress {
	a := StatelessAddress{Resource: r, Together: []*Resource{r}}
	for i := 0; i < len(a.Together); i++ {
		for _, rel := range x.of[a.Together[i]] {
			for _, o := range rel.others(a.Together[i]) {
				switch {
				case slices.Contains(a.Together, o):
					continue
				case rel.score >= cib.Infinity && slices.Contains(stateless, o):
					a.Together = append(a.Together, o)
					continue
				case rel.score >= cib.Infinity:
					a.With = append(a.With, o)
				case rel.score <= -cib.Infinity:
					a.Apart = append(a.Apart, o)
				}
				a.Disruptive = a.Disruptive || rel.ordered && slices.Contains(rel.then, o) || rel.score != 0 && o.isSingle()
			}
		}
	}
	return a
}

// isSingle reports whether the resource is outside all clones and bundles.
func (r *Resource) isSingle() bool {
	return r == nil || (r.own.Name() == "primitive" || r.own.Name() == "group") && r.Parent.isSingle()
}

func (r *Resource) isPromotable() bool {
	if r == nil {
		return false
	}
	promotes := func(container *cib.Elem) bool {
		return strings.Trim(container.Get(string(option.PromotedMax))+container.Get("masters"), "0") != ""
	}
	switch r.own.Name() {
	case "master":
		return true
	case "clone":
		return option.Promotable.Get(r.Meta())
	case "bundle":
		return slices.ContainsFunc(r.own.Kids(), promotes)
	}
	return r.Parent.isPromotable()
}

// isStorage recognises the agents and units that activate, mount or export storage.
func (r *Resource) isStorage() bool {
	kind := strings.ToLower(r.Elem().Get("type"))
	prefixes := []string{"filesystem", "lvm", "clvm", "drbd", "iscsi", "nvmet", "nfs", "exportfs", "raid1", "mdraid", "manageraid",
		"zfs", "rbd", "crypt", "sfex", "sg_persist", "mpathpersist", "scsi2reservation", "aoetarget", "evms", "ctdb", "lustre",
		"gcp-pd-move", "openstack-cinder-volume"}
	return strings.HasSuffix(kind, ".mount") || slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(kind, p) })
}

// TakeoverAttribute names the transient attribute of a node that has taken a stateless address
// over. If several nodes have it, the one with the highest number was the last.
func TakeoverAttribute(rsc string) string { return "#takeover-" + rsc }
