// Package daemoncmd implements the commands that run a node's daemons: run, remote,
// replace-daemon and metrics.
package daemoncmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.runCommand(), a.remoteCommand(), a.replaceCommand(), a.metricsCommand(),
		restoreWatchdogCommand()}
}
