// Package toollink creates the symbolic links through which this program is called by the names
// of other programs.
package toollink

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"mainstay/internal/api/failure"
)

// Names lists the compatible tools that this program provides, by the package that they replace.
type Names struct {
	Pacemaker, Corosync, Booth, SBD []string
	// Shells work with Mainstay in the original too, so their names are taken only where they are free.
	Shells []string
	// AgentsOnly are further names for the directory that the daemon gives its agents.
	AgentsOnly []string
}

// Install is like Link, but fails if it had to leave files alone.
func Install(dir, program string, force bool, names []string) error {
	kept, err := Link(dir, program, force, names)
	if err == nil && len(kept) > 0 {
		return failure.Newf(failure.Exists, "skipped files that do not belong to Mainstay: %s", strings.Join(kept, " ")).
			WithRemedy("use --force to replace them")
	}
	return err
}

// Link links names in a directory to the program. Files that are not links to a
// program of ours are left alone and returned, unless force has them replaced.
func Link(dir, program string, force bool, names []string) (kept []string, err error) {
	for _, name := range names {
		link := filepath.Join(dir, name)
		old, err := os.Readlink(link)
		if ours := err == nil && filepath.Base(old) == filepath.Base(program); ours || force {
			if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, fmt.Errorf("cannot replace the link: %w", err)
			}
		}
		if _, err := os.Lstat(link); err == nil {
			kept = append(kept, link)
			continue
		}
		if err := os.Symlink(program, link); err != nil {
			return nil, fmt.Errorf("cannot create the link: %w", err)
		}
	}
	return kept, nil
}
