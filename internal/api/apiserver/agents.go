package apiserver

import (
	"context"
	"net/http"
	"slices"

	"mainstay/cib"
	"mainstay/ops"
)

// AgentHeader marks the requests of resource agents. It grants no permission.
const AgentHeader = "Mainstay-Agent"

// AgentView is the state as the agents of a node see it.
type AgentView struct {
	CIB         *cib.Elem       // includes Unconfirmed
	Unconfirmed []ops.Attribute // their writes that have not reached all members yet
	Hides       bool            // CIB omits writes that they must not rely on yet
}

type agentViewKey struct{}

// admitAgent holds an agent's request until the node can answer it, and attaches the AgentView.
func (s *Server) admitAgent(r *http.Request, request ops.Request) (*http.Request, error) {
	if s.agentView == nil || r.Header.Get(AgentHeader) == "" {
		return r, nil
	}
	view, err := s.agentView(r.Context(), request)
	return r.WithContext(context.WithValue(r.Context(), agentViewKey{}, view)), err
}

// presentFor returns the CIB that the client of a request sees.
func (s *Server) presentFor(r *http.Request) (*cib.Elem, error) {
	if view, _ := r.Context().Value(agentViewKey{}).(AgentView); view.Hides || len(view.Unconfirmed) > 0 {
		return view.CIB, nil
	}
	return s.present()
}

// withUnconfirmed returns the attributes that the client of a request sees.
func withUnconfirmed(r *http.Request, list []ops.Attribute) []ops.Attribute {
	view, _ := r.Context().Value(agentViewKey{}).(AgentView)
	for _, a := range view.Unconfirmed {
		same := func(b ops.Attribute) bool { return a.Node == b.Node && a.Name == b.Name }
		list = append(slices.DeleteFunc(slices.Clone(list), same), a)
	}
	return list
}
