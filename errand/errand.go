// Package errand carries on operations of several steps, so that they end although who
// asked for them is gone: a restart that has yet to start again what it stopped, a move
// whose constraint has served.
//
// All that is left to do stands in the configuration, in the words of Pacemaker, and
// holds until a time at the latest. A restart lays a set with target-role=Stopped over
// the resource's own settings, which stay as they are; a move is a constraint. Ids that
// begin with "errand-" tell them from what people write. A member that does not know
// errands obeys them like any other setting, and they end by their time. The
// coordinator's engine asks Next what is due; nothing else is kept anywhere.
package errand

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/status"
)

// Kind is what an errand is for.
type Kind string

// The kinds.
const (
	Restart Kind = "restart"         // stop, and then start again
	Move    Kind = "move"            // go elsewhere, and then take away what led there
	Roll    Kind = "rolling restart" // restart clones on one node after another
	// Stay is no operation: a move or a ban that a person gave a lifetime. Only its end is
	// the cluster's.
	Stay Kind = "stay"
)

// Errand is an operation that is under way.
type Errand struct {
	Kind     Kind
	Resource string
	// Node is where a move leads to or, if Away, what the resource leaves: for good with a
	// Move, until it has stopped there with a Restart.
	Node     string
	Away     bool
	Promoted bool      // it is about the promoted role only
	Until    time.Time // when it is over, whatever was reached
	Rolling  *Rolling  // the state of a Roll
	paths    []string  // of what the document has of it
	ofRoll   bool      // it is a ban that a Roll created

	ofHandover bool // it is a ban from HandoverEdits
}

// String names the errand: "restart of db", "move of vip to node2".
func (e Errand) String() string {
	s := string(e.Kind) + " of " + e.Resource
	switch {
	case e.Kind == Roll:
		return string(Roll) + " of " + strings.Join(e.Rolling.Resources, ", ")
	case e.Node == "":
	case e.Kind == Restart:
		s += " on " + e.Node
	case e.Away:
		s += " away from " + e.Node
	default:
		s += " to " + e.Node
	}
	return s
}

// Outlook says what is to come; times are told as in a place.
func (e Errand) Outlook(place *time.Location) string {
	if e.Kind == Roll {
		return e.Rolling.Progress()
	}
	end := e.Until.In(place).Format("15:04:05")
	if e.Kind == Restart {
		return "it is being restarted and can start again once it has stopped, or at " + end + " at the latest"
	}
	return "it is being moved; the temporary constraint is removed when the move completes, or at " + end + " at the latest"
}

// role is the role that the errand is about, "" for any.
func (e Errand) role() status.Role {
	if e.Promoted {
		return status.Promoted
	}
	return ""
}

// RestartEdits begins the restart of a resource, with all that it consists of.
func RestartEdits(p *cib.Place, until time.Time) []cib.Edit {
	edits := []cib.Edit{stopped(p, until)}
	for i := range p.Elem.Kids() {
		edits = append(edits, stoppedInside(p.Kid(i), until)...)
	}
	return edits
}

// stoppedInside does the same to members that say themselves whether they run: a
// collection's setting is only for those that do not.
func stoppedInside(p *cib.Place, until time.Time) []cib.Edit {
	if !intent.IsResource(p.Elem) {
		return nil
	}
	var edits []cib.Edit
	if own, ok := intent.GetResource(p, intent.Meta, roleName); ok && !strings.EqualFold(own.Value, string(status.Stopped)) {
		edits = append(edits, stopped(p, until))
	}
	for i := range p.Elem.Kids() {
		edits = append(edits, stoppedInside(p.Kid(i), until)...)
	}
	return edits
}

const roleName = "target-role"

// stopped lays a target-role over that of a resource.
func stopped(p *cib.Place, until time.Time) cib.Edit {
	id := intent.ErrandID + string(Restart) + "-" + p.Elem.ID()
	rule := element("rule", "id", id+"-rule", "score", "0", "boolean-op", "and").Append(
		element("date_expression", "id", id+"-end", "operation", "lt", "end", moment(until)))
	set := element("meta_attributes", "id", id, "score", "INFINITY").Append(rule,
		element("nvpair", "id", id+"-role", "name", roleName, "value", string(status.Stopped)))
	return cib.Edit{Op: cib.OpModify, XPath: p.Path(), Elem: p.Elem.WithKids(nil).Append(set)}
}

// RestartOnEdits begins the restart of a clone's instance on one node.
func RestartOnEdits(root *cib.Elem, rsc, node string, until time.Time) []cib.Edit {
	// The ID differs from that of an operator's ban, which must survive.
	ban := banEdit(intent.ErrandID+string(Restart)+"-ban-"+rsc+"-on-"+node, rsc, node, until).Elem
	return []cib.Edit{intent.Put(root, cib.Edit{Op: cib.OpReplace, Scope: "constraints", Elem: ban})}
}

// Moving is how the constraint of a move holds.
func Moving(promoted bool, until time.Time) intent.Placing { return placing(Move, promoted, until) }

// MoveEdits leads a resource to a node or, with away, from it. It removes the constraints that
// contradict the move. It begins an errand if how is Moving.
func MoveEdits(root *cib.Elem, rsc, node string, away bool, how intent.Placing) ([]cib.Edit, error) {
	edits := clearForMove(root, rsc, node, away)
	after, err := cib.Apply(root, edits)
	if err != nil {
		return nil, err
	}
	return append(edits, intent.Put(after, place(rsc, node, away, how))), nil
}

// place is the constraint that leads a resource to a node or away from it.
func place(rsc, node string, away bool, how intent.Placing) cib.Edit {
	if away {
		return intent.Ban(rsc, node, how)
	}
	return intent.Prefer(rsc, node, how)
}

func placing(k Kind, promoted bool, until time.Time) intent.Placing {
	return intent.Placing{Promoted: promoted, Until: moment(until), Errand: string(k)}
}

// moment writes a time as rules have it.
func moment(t time.Time) string { return t.UTC().Format(intent.TimeForm) }

// element makes an element of names and values.
func element(name string, pairs ...string) *cib.Elem {
	e := cib.New(name)
	for i := 0; i+1 < len(pairs); i += 2 {
		e = e.With(pairs[i], pairs[i+1])
	}
	return e
}

// List reads the operations that are under way, in the document's order.
func List(root *cib.Elem) []Errand { return operations(all(root)) }

// operations leaves out what merely waits for its end.
func operations(list []Errand) []Errand {
	return slices.DeleteFunc(slices.Clone(list), Errand.isPassive)
}

// isPassive reports whether nothing is left to do but to remove the errand when it expires.
func (e Errand) isPassive() bool { return e.Kind == Stay || e.Kind == Roll && e.Rolling.Ended() }

// all reads everything that the cluster is to end.
func all(root *cib.Elem) []Errand {
	var out []Errand
	conf := &cib.Place{Elem: root}
	for _, section := range []string{"resources", "constraints"} {
		at := below(below(conf, "configuration"), section)
		if at == nil {
			continue
		}
		for i, k := range at.Elem.Kids() {
			if section == "resources" {
				out = append(out, findRolls(at.Kid(i))...)
				out = append(out, restarts(at.Kid(i))...)
			} else if k.Name() == "rsc_location" {
				out = append(out, placed(at.Kid(i))...)
			}
		}
	}
	return adoptBans(out)
}

// below is the place of the first child of a name, nil if there is none.
func below(p *cib.Place, name string) *cib.Place {
	if p == nil {
		return nil
	}
	for i, k := range p.Elem.Kids() {
		if k.Name() == name {
			return p.Kid(i)
		}
	}
	return nil
}

// restarts reads the restart of a resource, or those of its members.
func restarts(p *cib.Place) []Errand {
	var own, inner []Errand
	for i, k := range p.Elem.Kids() {
		switch {
		case k.Name() == "meta_attributes" && intent.OfErrand(k) && k.ID() != rollID:
			own = append(own, Errand{Kind: Restart, Resource: p.Elem.ID(), Until: end(k), paths: []string{p.Kid(i).Path()}})
		case intent.IsResource(k):
			inner = append(inner, restarts(p.Kid(i))...)
		}
	}
	if len(own) == 0 {
		return inner
	}
	all := own[0]
	for _, e := range append(own[1:], inner...) {
		all.paths = append(all.paths, e.paths...)
	}
	return []Errand{all}
}

// placed reads the errand of a location constraint, if it is one's.
func placed(p *cib.Place) []Errand {
	rule := p.Elem.Child("rule")
	for k, id := range map[Kind]string{Restart: intent.ErrandID + string(Restart), Move: intent.ErrandID + string(Move), Stay: "cli"} { //order: one fits
		if !strings.HasPrefix(rule.ID(), id+"-") || end(p.Elem).IsZero() && k == Stay {
			continue
		}
		return []Errand{{Kind: k, Resource: p.Elem.Get("rsc"), Node: intent.LocationNode(p.Elem), Away: strings.HasPrefix(rule.Get("score"), "-"),
			Promoted: p.Elem.Get("role") == string(status.Promoted), Until: end(p.Elem), paths: []string{p.Path()},
			ofRoll: strings.HasPrefix(p.Elem.ID(), rollBanID), ofHandover: strings.HasPrefix(p.Elem.ID(), handoverBanID)}}
	}
	return nil
}

// end is the time until which an element's rule holds; one that has lost it is over.
func end(e *cib.Elem) time.Time {
	for x := range e.Child("rule").Named("date_expression") {
		if t, err := cib.ParseTime(x.Get("end"), time.UTC); err == nil {
			return t
		}
	}
	return time.Time{}
}
