package cli

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/plan"
)

// guarded lists the commands that warn, and ask on a terminal, before they take a running resource
// out of service. "configure rollback" shows a full preview instead.
var guarded = []string{
	"resource start", "resource stop", "resource promote", "resource demote", "resource manage", "resource move", "resource ban",
	"resource clear", "resource cleanup", "resource refresh",
	"resource create", "resource protect", "resource set", "resource delete",
	"node standby", "node online", "node ready", "node attribute",
	"configure load", "configure edit", "configure lost", "site copy", "cluster stop", "fence",
}

// alwaysAsking lists the guarded commands that have a question and a --yes of their own.
var alwaysAsking = []string{"fence"}

// eachGuarded calls do for the guarded commands of a tree.
func eachGuarded(c *cobra.Command, do func(c *cobra.Command, alwaysAsks bool)) {
	if path := strings.TrimPrefix(c.CommandPath(), face.Program+" "); slices.Contains(guarded, path) {
		do(c, slices.Contains(alwaysAsking, path))
	}
	for _, sub := range c.Commands() {
		eachGuarded(sub, do)
	}
}

func addYesFlags(root *cobra.Command) {
	eachGuarded(root, func(c *cobra.Command, alwaysAsks bool) {
		if !alwaysAsks {
			c.Flags().BoolP("yes", "y", false, "do not ask for confirmation before a running resource is stopped")
		}
	})
}

// installGuard has the guarded commands pass their requests through a plan.Guard. It is only for
// the command that the user typed, so that crm, pcs and workflows that run commands never ask.
func installGuard(s *session.Session, root *cobra.Command) {
	eachGuarded(root, func(c *cobra.Command, alwaysAsks bool) {
		run := c.RunE
		c.RunE = func(c *cobra.Command, args []string) error {
			if s.Node != nil || s.CIBFile() != "" { // nothing runs in a copy
				return run(c, args)
			}
			g := &plan.Guard{Node: s.Client(), Now: s.Now, Warn: func(text string) { s.Errorf("warning: %s\n", text) }}
			if s.Interactive && !alwaysAsks && c.Flag("yes").Value.String() != "true" {
				g.Confirm = func(ctx context.Context) error { return confirm(ctx, s.Env) }
			}
			s.Approve = g.Approve
			s.Caution = func(ctx context.Context, warnings []string) error {
				for _, text := range warnings {
					g.Warn(text)
				}
				if g.Confirm == nil {
					return nil
				}
				return g.Confirm(ctx)
			}
			defer func() { s.Approve, s.Caution = nil, nil }()
			return run(c, args)
		}
	})
}

// confirm asks whether to go on. Some commands catch Ctrl-C, which must still end the question.
func confirm(ctx context.Context, env *face.Env) error {
	answer := make(chan error, 1)
	go func() { answer <- env.Confirm("Proceed?") }()
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return face.Failf(face.Unsafe, "not confirmed; nothing was done")
	}
}
