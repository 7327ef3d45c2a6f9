package constraint

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

func (p *Binder) unpackOrder(e *cib.Elem) {
	if sets := p.readSets(e); sets != nil {
		p.orderSets(e, sets)
		return
	}
	kind := p.orderKindOf(e)
	sym := symmetryOf(e, kind, symmetric)
	first, then := e.Get("first-action"), e.Get("then-action")
	if first == "" {
		first = "start"
	}
	if then == "" {
		then = first
	}
	for _, f := range p.refs(e.ID(), e.Get("first")) {
		for _, t := range p.refs(e.ID(), e.Get("then")) {
			p.simpleOrder(e, f, first, t, then, kind, sym)
		}
	}
}

// simpleOrder adds one ordering and, if it is symmetric, its inverse.
func (p *Binder) simpleOrder(e *cib.Elem, f *model.Resource, firstTask string, t *model.Resource, thenTask, kind string, sym symmetry) {
	if f == t && firstTask == thenTask {
		p.Warn(e.ID(), f.ID+" cannot "+firstTask+" after itself; the constraint is ignored", "specify another resource or remove the constraint")
		return
	}
	flags := kindFlags(kind, firstTask, sym)
	if n := minFirst(e, f); n > 0 {
		p.orderMin(e.ID(), f, firstTask, t, thenTask, flags, n)
	} else {
		p.agenda.OrderTasks(f, firstTask, t, thenTask, flags)
	}
	if sym != symmetric {
		return
	}
	fi, ti := model.InvertTask(firstTask), model.InvertTask(thenTask)
	if fi == "" || ti == "" {
		p.Warn(e.ID(), "the order constraint cannot be inverted", "set symmetrical=false")
		return
	}
	p.agenda.OrderTasks(t, ti, f, fi, kindFlags(kind, firstTask, inverse))
}

// minFirst is how many instances of a clone must be up before what follows it:
// clone-min, or one with require-all=false; 0 means all.
func minFirst(e *cib.Elem, f *model.Resource) int {
	if f.Kind != model.Clone && f.Kind != model.Bundle {
		return 0
	}
	if _, ok := option.Lookup(option.CloneMin, f.Meta); ok {
		return option.CloneMin.Get(f.Meta)
	}
	if v, ok := e.Lookup("require-all"); ok && !value.Flag(v, true) {
		return 1
	}
	return 0
}

// orderMin orders through a milestone that enough instances reach.
func (p *Binder) orderMin(id string, f *model.Resource, firstTask string, t *model.Resource, thenTask string, flags model.OrderKind, n int) {
	met := p.agenda.ClusterMilestone("clone-one-or-more:" + id)
	met.MinBefore, met.NeedAny = int32(n), true
	for _, k := range f.Kids {
		p.agenda.Add(model.Ordering{FirstRsc: k, FirstTask: firstTask, Then: met, Kind: model.OrdMinRunnable | model.OrdShowThen})
	}
	p.agenda.Add(model.Ordering{First: met, ThenRsc: t, ThenTask: thenTask, Kind: flags | model.OrdUnrunnable})
}

func (p *Binder) orderKindOf(e *cib.Elem) string {
	switch strings.ToLower(e.Get("kind")) {
	case "optional":
		return "Optional"
	case "serialize":
		return "Serialize"
	case "mandatory":
		return "Mandatory"
	case "":
		if v, ok := e.Lookup("score"); ok {
			if n, _ := cib.ParseScore(v); n == 0 {
				return "Optional"
			}
		}
		return "Mandatory"
	}
	p.Warn(e.ID(), "unknown order kind "+e.Get("kind")+"; using Mandatory", "use Mandatory, Optional or Serialize")
	return "Mandatory"
}

type symmetry int

const (
	asymmetric symmetry = iota
	symmetric
	inverse
)

func symmetryOf(e *cib.Elem, kind string, parent symmetry) symmetry {
	v, ok := e.Lookup("symmetrical")
	if !ok {
		if kind == "Serialize" {
			return asymmetric
		}
		return parent
	}
	if value.True(v) && kind != "Serialize" {
		return symmetric
	}
	return asymmetric
}

// kindFlags turns kind and symmetry into what they mean.
func kindFlags(kind, firstTask string, sym symmetry) model.OrderKind {
	switch kind {
	case "Optional":
		return model.OrdOptional
	case "Serialize":
		return model.OrdSerialize
	}
	f := model.OrdOptional
	switch sym {
	case asymmetric:
		f |= model.OrdAsymmetric
	case symmetric:
		f |= model.OrdImpliesThen
		if firstTask == "start" || firstTask == "promote" {
			f |= model.OrdUnrunnable
		}
	case inverse:
		f |= model.OrdImpliesFirst
	}
	return f
}
