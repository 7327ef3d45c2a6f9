// Package openstackcmd implements "mainstay openstack" and "mainstay nova-front".
package openstackcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.openstackCommand(), a.novaFrontCommand()}
}
