package resolve

import (
	"mainstay/cib"
	"mainstay/cib/option"
)

// ApplyTemplate merges the primitive e with its template t. Its own settings take precedence.
func ApplyTemplate(e, t *cib.Elem) *cib.Elem {
	x := e.Without("template")
	for _, a := range t.Attrs() {
		if _, ok := x.Lookup(a.Name); !ok {
			x = x.With(a.Name, a.Value)
		}
	}
	kids := make([]*cib.Elem, 0, len(e.Kids())+len(t.Kids()))
	take := func(from []*cib.Elem) (ops *cib.Elem) {
		for _, k := range from {
			if k.Name() == "operations" {
				ops = k
				continue
			}
			kids = append(kids, k)
		}
		return ops
	}
	theirs := take(t.Kids())
	own := take(e.Kids()) // behind the template's: of equal sets, the last counts
	if ops := mergeOps(own, theirs); ops != nil {
		kids = append(kids, ops)
	}
	return x.WithKids(kids)
}

func mergeOps(own, theirs *cib.Elem) *cib.Elem {
	if own == nil || theirs == nil {
		if own == nil {
			own = theirs
		}
		return own
	}
	key := func(op *cib.Elem) string {
		role := option.ParseRole(op.Get("role"))
		if role == option.Started || role == option.Unpromoted {
			role = ""
		}
		return op.Get("name") + "/" + role
	}
	seen := map[string]bool{}
	var kids []*cib.Elem
	for _, op := range own.Kids() {
		seen[key(op)] = true
		kids = append(kids, op)
	}
	for _, op := range theirs.Kids() {
		if !seen[key(op)] {
			kids = append(kids, op)
		}
	}
	return own.WithKids(kids)
}
