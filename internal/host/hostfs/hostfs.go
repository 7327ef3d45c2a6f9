// Package hostfs answers questions about the local file system, and replaces files atomically.
package hostfs

import "os"

// Exists reports whether path names a file or directory that this process can see.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
