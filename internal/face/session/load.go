package session

import (
	"bytes"
	"context"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/change"
	"mainstay/ops"
)

// LoadOptions control how Load and ReportProblems treat a change.
type LoadOptions struct {
	Replace       bool // make the configuration what the text says
	Force         bool // load in spite of errors
	Quiet         bool // leave warnings out
	MissingAgents bool // agents that this node lacks are only warned of
	ResetState    bool // end the operating state that the text lacks
	Exact         bool // also replace agents' records
}

// Scope returns what the text may change.
func (o LoadOptions) Scope() ownership.Scope {
	switch {
	case o.Exact:
		return ownership.ScopeExact
	case o.ResetState:
		return ownership.ScopeState
	}
	return ownership.ScopeIntent
}

// Load validates crm text or XML against the current configuration and submits it. Messages
// refer to the text by name.
func (s *Session) Load(ctx context.Context, name string, text []byte, o LoadOptions) error {
	if _, err := s.CIB(ctx); err != nil {
		return err
	}
	return s.LoadEdited(ctx, name, text, o)
}

// LoadEdited is Load for a text that was made from the CIB that was last read. It keeps what others
// have changed since. ids are the objects that were selected for editing.
func (s *Session) LoadEdited(ctx context.Context, name string, text []byte, o LoadOptions, ids ...string) error {
	root := s.Seen
	ch := change.Load(root, text, o.Replace, o.Scope(), ids...)
	ch.Validate(root, s.Catalog().AllowMissing(o.MissingAgents))
	ch.ValidateRemotes(root)
	if err := s.ReportProblems(name, ch, o); err != nil {
		return err
	}
	if len(ch.Edits) == 0 {
		if len(bytes.TrimSpace(text)) == 0 && !o.Quiet {
			s.Errorf("%s: warning: the input is empty; nothing was changed\n", name)
		}
		if s.CIBFile() != "" {
			return nil
		}
		return s.Settle(ctx)
	}
	if s.CIBFile() == "" {
		if err := s.reportRenamedNodes(ctx, name, ch.After); err != nil {
			return err
		}
	}
	return s.SubmitChange(ctx, ch)
}

// SubmitChange submits a change whose problems have been reported.
func (s *Session) SubmitChange(ctx context.Context, ch *change.Change) error {
	if ch.Scope == ownership.ScopeExact { // the daemon would only repeat the warning
		return s.Submit(ctx, ch.Edits)
	}
	return s.SubmitDocument(ctx, ch.Edits, ch.Scope)
}

// SubmitDocument is Submit for edits that were derived from a document.
func (s *Session) SubmitDocument(ctx context.Context, edits []cib.Edit, scope ownership.Scope) error {
	confined := *s
	confined.Env = s.ForDocument(scope)
	return confined.Submit(ctx, edits)
}

// ReportProblems prints the problems of a change. It fails if one is an error, unless o.Force
// is set.
func (s *Session) ReportProblems(name string, ch *change.Change, o LoadOptions) error {
	return ch.Review(name, change.ReviewOptions{Force: o.Force, Quiet: o.Quiet}, s.PrintEvent)
}

// reportRenamedNodes warns where a loaded configuration uses other names or IDs for this
// cluster's nodes. The cluster keeps its own.
func (s *Session) reportRenamedNodes(ctx context.Context, name string, after *cib.Elem) error {
	node, err := s.Client().Node(ctx)
	if err != nil {
		return err
	}
	_, notes := cib.MatchNodes(after, listedNodes(node))
	for _, n := range notes {
		s.Errorf("%s: note: %s\n", name, n)
	}
	return nil
}

// listedNodes are the nodes of the cluster's nodelist.
func listedNodes(s *ops.State) []cib.ListedNode {
	var out []cib.ListedNode
	for _, p := range s.Peers {
		out = append(out, cib.ListedNode{ID: p.ID.String(), Name: p.Name})
	}
	return out
}
