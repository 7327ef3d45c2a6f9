// Package constraint reads the constraints, and adds those that follow from resources and
// options: stickiness, thresholds, health, the order within groups, clones and bundles.
package constraint

import (
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/setting"
	"mainstay/sched/slab"
	"mainstay/sched/state"
	"mainstay/sched/value"
	"mainstay/status"
)

// Binder reads the constraints, and adds those that resources imply.
type Binder struct {
	*model.World
	settings *setting.Reader
	agenda   *agenda.Agenda
	prefs    *preference.Preferences
	judge    *state.Judge

	Bans  []status.Ban // what the constraints read so far forbid
	About About        // what the last of them is about
	slabs struct {
		rscs   slab.Slab[*model.Resource]
		locs   slab.Slab[model.Location]
		scores slab.Slab[model.NodeScore]
	}
}

// New binds the resources of a world.
func New(w *model.World, settings *setting.Reader, a *agenda.Agenda, prefs *preference.Preferences, j *state.Judge) *Binder {
	return &Binder{World: w, settings: settings, agenda: a, prefs: prefs, judge: j}
}

// About is what a constraint turned out to be about.
type About struct {
	Named   []*model.Resource // the resources that it names, some more than once
	Pattern bool              // whatever fits a pattern, now or later
	Unsure  bool              // what it names depends on histories
}

// Read reads one of the <constraints>. If something is wrong with it,
// that is reported, and the constraint ignored.
func (p *Binder) Read(e *cib.Elem) {
	p.About = About{Named: p.About.Named[:0]}
	if e.Name() == cib.CommentName {
		return
	}
	if e.ID() == "" {
		p.Warn("", e.Name()+" has no id and is ignored", "add an id")
		return
	}
	if !resolve.InForce(e, &cib.Facts{Now: p.Now, Find: p.settings.Find, Next: &p.Recheck}) {
		return
	}
	switch e.Name() {
	case "rsc_location":
		p.unpackLocation(e)
	case "rsc_colocation":
		p.unpackColocation(e)
	case "rsc_order":
		p.unpackOrder(e)
	case "rsc_ticket":
		p.unpackTicketCons(e)
	default:
		p.Warn(e.ID(), "unknown constraint type "+e.Name(), "remove it")
	}
}

// lookup finds what a constraint means by an id: a resource, or an instance
// by number; the plain id of what is inside of a clone means the clone once a
// history goes by that name, and nothing before.
func (p *Binder) lookup(id string) *model.Resource {
	if r := p.ByRsc[id]; r != nil {
		p.About.Named = append(p.About.Named, r)
		return r
	}
	if value.Base(id) != id {
		return nil
	}
	r := p.ByRsc[id+":0"]
	if r == nil {
		return nil
	}
	p.About.Unsure = true
	clo := r.Uber(false)
	for _, m := range clo.Prims(nil) {
		if m.SeenAs == id {
			return clo
		}
	}
	return nil
}

// refs finds the resources that an id means: one, or those of a tag or template.
func (p *Binder) refs(cons, id string) []*model.Resource {
	if r := p.lookup(id); r != nil {
		return append(p.slabs.rscs.List(1), r)
	}
	if _, ok := p.Tagged[id]; !ok {
		p.Warn(cons, "constraint refers to "+id+", which does not exist", "define it or remove the constraint")
		return nil
	}
	var out []*model.Resource
	for _, x := range resolve.Tags(p.Tagged).Expand(id) {
		if r := p.lookup(x); r != nil {
			out = append(out, r)
		} else {
			p.Warn(cons, "tag "+id+" refers to "+x+", which does not exist", "remove the reference")
		}
	}
	return out
}

// scoreOf reads a score; what is wrong with it is reported.
func (p *Binder) scoreOf(id, text string) int {
	n, err := cib.ParseScore(text)
	if err != nil && text != "" {
		p.Warn(id, err.Error()+"; "+cib.FormatScore(n)+" is used instead", "correct the score")
	}
	return n
}

// manifold tells whether a name is that of a tag or template.
func (p *Binder) manifold(id string) bool {
	_, ok := p.Tagged[id]
	return ok && p.lookup(id) == nil
}
