package engine

import (
	"cmp"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/engine/internal/attributes"
	"mainstay/member"
	"mainstay/replica"
)

// SavedAttributes is what a daemon leaves for the next one of the same boot. As an effect, it
// replaces what is stored.
type SavedAttributes struct {
	Status *cib.Elem // this node's <transient_attributes>, nil if it has none
	Table  attr.Table
	// Unconfirmed are the agents' changes of this node's attributes that Status may lack.
	Unconfirmed []replica.Attribute
}

func (SavedAttributes) effect() {}

// status is nil if nothing was saved, and an empty element if the node had no attributes.
func (s *SavedAttributes) status(self member.NodeID) *cib.Elem {
	if s == nil {
		return nil
	}
	return cmp.Or(s.Status, cib.New("transient_attributes", cib.Attr{Name: "id", Value: self.String()}))
}

func newAttributes(name string, saved *SavedAttributes, r *replica.Replica) *attributes.Machine {
	cfg := attr.Config{Self: name, Present: func(node, set, name string) (string, bool) {
		return cib.Transient(cib.NodeState(r.Root(), node), set, name)
	}}
	if saved == nil {
		return attributes.New(cfg)
	}
	cfg.Saved = saved.Table
	m := attributes.New(cfg)
	m.Restore(saved.Unconfirmed)
	return m
}

func (e *Engine) attrIn(in attr.Input) { e.apply(e.attributes.Step(e.facts(), in)) }
