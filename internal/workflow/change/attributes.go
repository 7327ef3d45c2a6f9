package change

import (
	"mainstay/cib"
	"mainstay/intent"
)

// SetNodeAttribute returns the edits that set a permanent attribute of nodes, or delete it if
// value is "".
func SetNodeAttribute(root *cib.Elem, nodes []string, name, value string) ([]cib.Edit, error) {
	var edits []cib.Edit
	for _, n := range nodes {
		p, err := intent.NeedNode(root, n)
		if err != nil {
			return nil, err
		}
		if value != "" {
			edits = append(edits, intent.SetNode(p, intent.Params, name, value).Edits...)
		} else if pair, ok := intent.UnsetNode(p, intent.Params, name); ok {
			edits = append(edits, pair.Edits...)
		}
	}
	return edits, nil
}

// SetMeta returns the edits that set a meta-attribute of resources. For a member of a clone or
// bundle, it is set on the parent.
func SetMeta(root *cib.Elem, ids []string, name, value string) ([]cib.Edit, error) {
	var edits []cib.Edit
	for _, id := range ids {
		p, err := intent.NeedResource(root, id)
		if err != nil {
			return nil, err
		}
		if up := intent.Parent(p); up != nil && up.Elem.Name() != "group" {
			p = up
		}
		pair := intent.SetResource(p, intent.Meta, name, value)
		edits = append(edits, pair.Edits...)
		if root, err = cib.Apply(root, pair.Edits); err != nil {
			return nil, err
		}
		inner := dropInner(root, p, name)
		edits = append(edits, inner...)
		if root, err = cib.Apply(root, inner); err != nil { // a later id may name a member
			return nil, err
		}
	}
	return edits, nil
}

// dropInner removes a meta attribute from the members of a collection, where it
// would go on to say otherwise.
func dropInner(root *cib.Elem, p *cib.Place, name string) []cib.Edit {
	var edits []cib.Edit
	for i := range p.Elem.Kids() {
		k := p.Kid(i)
		if intent.Resource(root, k.Elem.ID()) == nil || k.Elem.ID() == "" {
			continue
		}
		if pair, ok := intent.UnsetResource(k, intent.Meta, name); ok {
			edits = append(edits, pair.Edits...)
		}
		edits = append(edits, dropInner(root, k, name)...)
	}
	return edits
}
