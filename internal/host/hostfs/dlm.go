package hostfs

import "os"

// ListLockspaces returns the DLM lockspaces that this host has joined.
func ListLockspaces() []string {
	entries, _ := os.ReadDir("/sys/kernel/dlm") // it exists only while the module is loaded
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}
