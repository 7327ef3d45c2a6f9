package openstack

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
)

// pendingList is a file that names unfinished work, one item per line, so that a command that is
// repeated after an interruption completes it. The empty pendingList stores nothing.
type pendingList string

const (
	unactivatedFiles = "openstack-unactivated" // written, but not put into effect
	stoppedResources = "openstack-stopped"     // for a change of the reply queues
)

func (dep *Deployer) openPending(s *site, name string) pendingList {
	if s.below != "" {
		return ""
	}
	return pendingList(dep.statePath(name))
}

func (l pendingList) exists() bool {
	_, err := os.Stat(string(l))
	return err == nil
}

// add records items, and returns them with the earlier ones.
func (l pendingList) add(items []string) ([]string, error) {
	if l == "" {
		return items, nil
	}
	text, err := bounded.ReadFile(string(l))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the unfinished work: %w", err)
	}
	all := slices.Compact(slices.Sorted(slices.Values(append(strings.Fields(string(text)), items...))))
	if len(items) == 0 {
		return all, nil
	}
	return all, hostfs.Save(string(l), []byte(strings.Join(all, "\n")+"\n"), 0o600)
}

func (l pendingList) clear() error {
	if err := os.Remove(string(l)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
