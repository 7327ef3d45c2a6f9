// Package clustercmd implements the commands that create a cluster and manage its
// configuration file: init, join, invite, config and cluster.
package clustercmd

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
	return []*cobra.Command{a.initCommand(), a.joinCommand(), a.inviteCommand(), a.configCommand(), a.clusterCommand()}
}
