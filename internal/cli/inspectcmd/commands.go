// Package inspectcmd implements the commands that report on the cluster: status, explain,
// history, doctor, survival, plan and wait.
package inspectcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.statusCommand(), a.explainCommand(), a.historyCommand(), a.availabilityCommand(), a.doctorCommand(), a.survivalCommand(), a.planCommand(), a.waitCommand()}
}
