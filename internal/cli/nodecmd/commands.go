// Package nodecmd implements "mainstay node" and "mainstay fence".
package nodecmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
	"mainstay/internal/workflow/provision"
)

type app struct {
	command.Base
	installer *provision.Installer
}

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}, installer: provision.New(s)}
	return []*cobra.Command{a.nodeCommand(), a.fenceCommand()}
}
