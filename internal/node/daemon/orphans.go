package daemon

import (
	"log/slog"
	"path/filepath"

	"mainstay/internal/host/linux"
)

func endOrphans(runsDir, stateDir string, log *slog.Logger) {
	if n := linux.EndOrphans(runsDir, stateDir); n > 0 {
		log.Warn("killed agent processes left over from the previous daemon", "count", n)
	}
}

// RecordAgent has the next daemon kill an agent of the running one, unless it has exited by then.
func RecordAgent(runDir string, remote bool, pid int) error {
	name := runsName
	if remote {
		name = remoteRunsDir
	}
	return linux.RecordAgent(filepath.Join(runDir, name), pid)
}
