package unitcheck

import (
	"mainstay/agent"
	"mainstay/internal/pure/workload"
)

// SameData lists the packaged units that would use the data of a resource whose agent runs the
// server itself. A resource with its own data directory or configuration has none.
func SameData(a agent.Name, params map[string]string) []string {
	if a.Class != "ocf" {
		return nil
	}
	w, _ := workload.FindType(a.Type)
	return w.Units(params)
}
