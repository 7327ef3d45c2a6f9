package emit

import "mainstay/sched/model"

// Dot are the actions and orderings in the language of graphviz; with all also those that
// nobody needs now, or that the cluster leaves to its operator.
func (p *Writer) Dot(all bool) []string {
	var out []string
	emitted := map[*model.Action]bool{}
	for _, a := range p.agenda.Acts {
		if p.belongs(a) {
			emitted[a] = true
		}
	}
	unmanaged := func(a *model.Action) bool { return a.Rsc != nil && !a.Rsc.Managed }
	shown := func(a *model.Action) bool { return all || emitted[a] || !a.Optional && !unmanaged(a) }
	for _, a := range p.agenda.Acts {
		style, color, font := "dashed", "black", "black"
		if a.Pseudo {
			font = "orange"
		}
		switch {
		case emitted[a]:
			style, color = "bold", "green"
		case !shown(a):
			continue
		case unmanaged(a):
			color, font = "red", "purple"
		case a.Optional:
			color = "blue"
		default:
			color = "red"
		}
		out = append(out, `"`+dotName(a)+`" [ style=`+style+` color="`+color+`" fontcolor="`+font+`"]`)
	}
	for _, a := range p.agenda.Acts {
		for i := range a.Before {
			e := &a.Before[i]
			style := "dashed"
			switch {
			case e.Was&model.MarkInGraph != 0:
				style = "bold"
			case e.Kind == 0:
				continue
			case shown(e.To) && shown(a) && e.Kind != model.OrdLoad:
			default:
				continue
			}
			out = append(out, `"`+dotName(e.To)+`" -> "`+dotName(a)+`" [ style = `+style+`]`)
		}
	}
	return out
}

// dotName names an action with its node.
func dotName(a *model.Action) string {
	name := a.Key()
	if a.Rsc != nil && a.Rsc.Kind == model.Primitive && a.Rsc.SeenAs != "" {
		if name = shownKey(a); model.IsNotify(a.Task) {
			name = model.NotifyKey(a.Rsc.SeenAs, a.Meta["notify_key_type"], a.Meta["notify_key_operation"])
		}
	}
	switch {
	case a.IsStonith:
		return "stonith '" + a.Meta["stonith_action"] + "' " + model.NodeName(a.Node)
	case a.Task == "do_shutdown":
		return "do_shutdown " + model.NodeName(a.Node)
	case a.Task == "cancel":
		return "Cancel " + name + " " + model.NodeName(a.Node)
	}
	switch {
	case a.Node != nil:
		return name + " " + a.Node.Name
	case a.Pseudo:
		return name
	}
	return name + " <none>"
}
