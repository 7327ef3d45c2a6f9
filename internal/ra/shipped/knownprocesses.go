package shipped

import (
	"encoding/json"
	"os"
	"slices"
)

// knownProcesses is the file with the processes that a resource's last monitor found. They are the
// evidence that the service still runs while systemd, which answers nothing during a reload, is silent.
type knownProcesses string

// save may fail, because a missing or damaged file excuses nothing.
func (k knownProcesses) save(pids []int) {
	if text, err := json.Marshal(pids); err == nil {
		_ = os.WriteFile(string(k), text, 0o600)
	}
}

// areRunning requires all of them, because a helper process can outlive its service.
func (k knownProcesses) areRunning() bool {
	var pids []int
	text, err := os.ReadFile(string(k))
	if err != nil || json.Unmarshal(text, &pids) != nil {
		return false
	}
	return len(pids) > 0 && !slices.ContainsFunc(pids, func(pid int) bool {
		_, alive := readProcess(pid)
		return !alive
	})
}
