package crmshell

import (
	"context"

	"mainstay/internal/workflow/lifecycle"
	"mainstay/shell/crm"
)

// lifecycleForms are the commands of the cluster level that start and stop daemons.
func lifecycleForms() []form {
	return []form{
		{"cluster", "start [NODE…] [--all]", "", controllingNodes((*lifecycle.Controller).Start, true)},
		{"cluster", "stop [--force] [NODE…] [--all|--force…]", "", controllingNodes((*lifecycle.Controller).Stop, false)},
		{"cluster", "restart [--force] [NODE…] [--all|--force…]", "", controllingNodes((*lifecycle.Controller).Restart, false)},
		{"cluster", "enable [NODE…] [--all]", "", controllingNodes((*lifecycle.Controller).Enable, false)},
		{"cluster", "disable [NODE…] [--all]", "", controllingNodes((*lifecycle.Controller).Disable, false)},
	}
}

// controllingNodes makes the action of such a command. Like crmsh, a start is always forced: it
// starts the nodes that it can reach.
func controllingNodes(run func(*lifecycle.Controller, context.Context, lifecycle.Request) error, force bool) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		return run(lifecycle.New(s.Workflow()), ctx, lifecycle.Request{Nodes: args["NODE"], All: args.Has("--all"),
			Force: force || s.force || args.Has("--force"), AwaitJoin: true})
	}
}
