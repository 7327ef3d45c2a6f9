// Package linefile writes the files of the audit log and the transition history, which have one
// record per line and are compacted from time to time.
package linefile

import (
	"errors"
	"os"

	"mainstay/internal/host/hostfs"
)

// Write appends text to a file without syncing it. If replace is true, it replaces the file atomically.
func Write(file string, text []byte, replace bool) error {
	if replace {
		return hostfs.WriteFile(file, text, 0o640)
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o640)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}
