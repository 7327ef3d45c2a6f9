package session

import (
	"bytes"
	"context"

	"mainstay/cib"
	"mainstay/internal/workflow/change"
	"mainstay/ops"
)

// LoadOptions control how Load and ReportProblems treat a change.
type LoadOptions struct {
	Replace       bool // make the configuration what the text says
	Force         bool // load in spite of errors
	Quiet         bool // leave warnings out
	MissingAgents bool // agents that this node lacks are only warned of
}

// Load validates crm text or XML against the current configuration and submits it. Messages
// refer to the text by name.
func (s *Session) Load(ctx context.Context, name string, text []byte, o LoadOptions) error {
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	ch := change.Parse(root, text, o.Replace)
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
	return s.Submit(ctx, ch.Edits)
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
