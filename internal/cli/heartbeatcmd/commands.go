// Package heartbeatcmd implements the commands for users of Heartbeat: import and bm_ft.
package heartbeatcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.importCommand(), a.pairCommand()}
}
