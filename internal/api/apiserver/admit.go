package apiserver

import (
	"errors"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
)

// Admitted is a client's change as the cluster carries it out.
type Admitted struct {
	Request ops.Edit
	After   *cib.Elem
	Warning string // as in ops.Edited
}

// Admit applies the rules of ownership to a client's change, and validates the result. The daemon
// and the copies on which changes are previewed share it.
func Admit(root *cib.Elem, r ops.Edit, stamp cib.Stamp) (Admitted, error) {
	scope := ownership.Scope(r.Document)
	if !slices.Contains([]ownership.Scope{"", ownership.ScopeIntent, ownership.ScopeState, ownership.ScopeExact}, scope) {
		return Admitted{}, ops.Problemf(ops.Invalid, "invalid document %q: expected intent, state or exact", scope)
	}
	after, _, err := cib.Commit(root, r.Edits, stamp)
	if err != nil {
		return Admitted{}, err
	}
	request := ownership.Request{Before: root, After: after, Edits: r.Edits, Document: scope, ByAgent: r.Agent}
	a, err := ownership.Admit(request)
	if errors.Is(err, ownership.ErrProcedure) {
		return Admitted{}, &ops.Problem{Kind: ops.Denied, Msg: err.Error(),
			Remedy: `end a procedure with "mainstay drill cancel" or "mainstay patch cancel"`}
	} else if err != nil {
		return Admitted{}, &ops.Problem{Kind: ops.Denied, Msg: err.Error()}
	}
	if a.Pinned && r.Base == nil { // the server repeats the request if the configuration changes meanwhile
		base := cib.VersionOf(root)
		r.Base = &base
	}
	if len(a.Edits) > 0 {
		r.Edits = slices.Concat(r.Edits, a.Edits)
		if after, _, err = cib.Commit(root, r.Edits, stamp); err != nil {
			return Admitted{}, err
		}
	}
	return Admitted{r, after, strings.Join(a.Warnings, "\n")}, Refuse(root, after)
}
