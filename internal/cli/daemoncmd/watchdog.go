package daemoncmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/host/linux"
)

func restoreWatchdogCommand() *cobra.Command {
	return &cobra.Command{
		Use: "restore-watchdog FILE", Short: "Keep a daemon's exit from delaying a reset (used by the systemd units)",
		Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return linux.RestoreWatchdogExpiry(args[0]) },
	}
}
