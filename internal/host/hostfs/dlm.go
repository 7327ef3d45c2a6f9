package hostfs

import (
	"errors"
	"fmt"
	"os"
)

// ListLockspaces is ReadLockspaces for reports, which can do without an answer.
func ListLockspaces() []string {
	names, _ := ReadLockspaces()
	return names
}

// ReadLockspaces returns the DLM lockspaces that this host has joined.
func ReadLockspaces() ([]string, error) {
	entries, err := os.ReadDir("/sys/kernel/dlm")
	if err != nil && !errors.Is(err, os.ErrNotExist) { // it exists only while the module is loaded
		return nil, fmt.Errorf("list the DLM lockspaces: %w", err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, nil
}
