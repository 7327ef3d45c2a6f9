package command

import (
	"context"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face/session"
)

// complete asks the cluster for words; without one there are none.
func (b *Base) complete(words func(*cib.Elem) []string) ([]string, cobra.ShellCompDirective) {
	ctx, cancel := context.WithTimeout(context.Background(), session.CompletionTimeout)
	defer cancel()
	root, err := b.CIB(ctx)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return words(root), cobra.ShellCompDirectiveNoFileComp
}

// CompleteResources completes resource IDs.
func (b *Base) CompleteResources(_ *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	return b.complete(intent.Resources)
}

// CompleteNodes completes node names.
func (b *Base) CompleteNodes(_ *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	return b.complete(intent.Nodes)
}

// CompleteResourceNode completes a resource first, then a node.
func (b *Base) CompleteResourceNode(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return b.complete(intent.Resources)
	}
	return b.complete(intent.Nodes)
}
