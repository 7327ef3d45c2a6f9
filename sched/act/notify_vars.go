package act

import (
	"slices"
	"sort"
	"strings"

	"mainstay/cib/option"
	"mainstay/sched/model"
)

// notifyVars writes what was gathered as the variables that agents get.
func (p *Notifier) notifyVars(d *notifyData) {
	d.vars = nil
	add := func(name string, l []notifyEntry, nodes bool) {
		ids, names := entryText(l)
		d.vars = append(d.vars, [2]string{name + "_resource", ids})
		if nodes {
			d.vars = append(d.vars, [2]string{name + "_uname", names})
		}
	}
	add("active", d.active, true)
	add("inactive", d.inactive, false)
	add("promoted", d.promoted, true)
	add("master", d.promoted, true)
	add("unpromoted", d.unpromoted, true)
	add("slave", d.unpromoted, true)
	add("start", d.start, true)
	add("stop", d.stop, true)
	add("promote", d.promote, true)
	add("demote", d.demote, true)
	var all, avail []string
	clo := d.r.Uber(false)
	for i, n := range p.Nodes {
		all = append(all, n.Name)
		if clo.Allowed.At(i).OK {
			avail = append(avail, n.Name)
		}
	}
	d.vars = append(d.vars, [2]string{"available_uname", orBlank(strings.Join(avail, " "))}, [2]string{"all_uname", orBlank(strings.Join(all, " "))})
	if option.ContainerAttributeTarget.Get(d.r.Meta) == "host" {
		d.vars = append(d.vars, [2]string{"all_hosts", p.hostNames()})
	}
}

// hostNames lists every node, guests by the name of their host.
func (p *Notifier) hostNames() string {
	var out []string
	for _, n := range p.Nodes {
		name := n.Name
		if n.IsGuest() && n.RemoteRsc != nil && n.RemoteRsc.Container != nil {
			if h := n.RemoteRsc.Container.FirstRunning(); h != nil {
				name = h.Name
			}
		}
		out = append(out, name)
	}
	return strings.Join(out, " ")
}

func orBlank(s string) string {
	if s == "" {
		return " "
	}
	return s
}

// entryText lists resources (each once) and nodes, by resource id.
func entryText(l []notifyEntry) (ids, nodes string) {
	l = slices.Clone(l)
	sort.SliceStable(l, func(i, j int) bool { return l[i].r.ID < l[j].r.ID })
	var a, b []string
	for i, e := range l {
		if i > 0 && l[i-1].r == e.r {
			continue
		}
		a = append(a, e.r.ID)
		if e.n != nil {
			b = append(b, e.n.Name)
		}
	}
	return orBlank(strings.Join(a, " ")), orBlank(strings.Join(b, " "))
}

// carry has an action carry a notification's variables. Those of the whole plan come last, and
// replace those of a single fencing, which name only the instance that it stops.
func carry(a *model.Action, d *notifyData) { a.NotifyVars = d.vars }
