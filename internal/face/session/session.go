// Package session is the state of one run of the command line: the CIB that it last read, and
// whether it waits for the cluster. It submits changes for the native commands and for the crm
// and pcs shells.
package session

import (
	"context"
	"time"

	"mainstay/cib"
	"mainstay/internal/adapter/toollink"
	"mainstay/internal/face"
	"mainstay/internal/ra/catalog"
)

// Program is the entry points of the whole program. Commands that run other commands call
// them through the session, because importing them would be a cycle.
type Program struct {
	// Run runs any front end in a new session; args[0] selects it.
	Run func(ctx context.Context, env *face.Env, args []string) face.Code
	// Execute runs a mainstay command in an existing session.
	Execute func(ctx context.Context, s *Session, args []string) error
	// Tool returns the compatible tool with a name, or nil.
	Tool func(name string) face.Tool
	// ToolNames lists the compatible tools.
	ToolNames func() toollink.Names
}

// Session is one run of the command line.
type Session struct {
	*face.Env
	Program Program
	Seen    *cib.Elem     // the CIB that was last read, on which edits are based
	Wait    bool          // whether Settle waits
	Timeout time.Duration // limit of each wait
	// Caution, if set, shows the warnings about a change, and can cancel it.
	Caution func(ctx context.Context, warnings []string) error
}

// Execute runs a mainstay command in this session.
func (s *Session) Execute(ctx context.Context, args []string) error {
	return s.Program.Execute(ctx, s, args)
}

// Catalog returns the agents that are installed on this host.
func (s *Session) Catalog() catalog.Catalog { return catalog.New(s.Getenv) }

// CompletionTimeout limits how long shell completion waits for the cluster.
const CompletionTimeout = time.Second

// CIB returns the current CIB, and remembers it as the base of the next Submit.
func (s *Session) CIB(ctx context.Context) (*cib.Elem, error) {
	root, err := s.Env.CIB(ctx)
	if err == nil {
		s.Seen = root
	}
	return root, err
}
