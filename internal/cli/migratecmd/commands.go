// Package migratecmd implements "mainstay migrate".
package migratecmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{command.Family(command.GroupSetup, "migrate", "Migrate a Pacemaker cluster to Mainstay, or roll it back",
		a.checkCommand(), a.runCommand(), a.finishCommand(), a.rollbackCommand(), a.switchCommand(),
		a.stepCommand(), a.finishStepCommand(), a.protectCommand(), a.triggerCommand(),
	)}
}
