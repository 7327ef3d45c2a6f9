// Package nodecmd implements "mainstay node" and "mainstay fence".
package nodecmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct {
	command.Base
}

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.nodeCommand(), a.fenceCommand()}
}
