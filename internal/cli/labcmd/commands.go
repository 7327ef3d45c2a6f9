// Package labcmd implements the commands that test a configuration away from the cluster:
// simulate, rehearse, playground and sim.
package labcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.simulateCommand(), a.rehearseCommand(), a.playgroundCommand(), a.simCommand()}
}
