package state

import (
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
)

// Name says which resource a record is about. Its records on all nodes share one, so a plan
// that goes through tens of thousands of records looks each resource up once.
type Name struct {
	ID, Class, Provider, Agent string

	slot int // in Judge.meanings of the last plan that met it
}

// nameOf finds or makes the name of an lrm_resource.
func (a *Archive) nameOf(e *cib.Elem) *Name {
	class, provider, agent := e.Get("class"), e.Get("provider"), e.Get("type")
	n := a.names[e.ID()]
	if n == nil || n.Class != class || n.Provider != provider || n.Agent != agent {
		n = &Name{ID: strings.Clone(e.ID()), Class: strings.Clone(class), Provider: strings.Clone(provider), Agent: strings.Clone(agent)}
		a.names[n.ID] = n
	}
	return n
}

// meaning is what a name stands for in one plan.
type meaning struct {
	name   *Name
	rsc    *model.Resource // the same primitive on every node; nil if that depends, or is not known yet
	owners *owners         // nil until CheckChanged meets the name
}

// meaningOf finds or makes the entry of a name. The next call may move it.
func (p *Judge) meaningOf(n *Name) *meaning {
	if n.slot >= len(p.meanings) || p.meanings[n.slot].name != n {
		n.slot = len(p.meanings)
		p.meanings = append(p.meanings, meaning{name: n})
	}
	return &p.meanings[n.slot]
}
