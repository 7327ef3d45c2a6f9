package pcs

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/ops"
)

// Checkpoints is implemented by a Cluster that stores earlier versions of its configuration.
type Checkpoints interface {
	// ListCheckpoints returns the versions, newest first.
	ListCheckpoints() ([]ops.ConfigVersion, error)
	// ReadCheckpoint returns the CIB of one version.
	ReadCheckpoint(number string) (*cib.Elem, error)
	// CompareText returns all lines of two texts, prefixed with "- ", "+ " or two spaces.
	CompareText(from, to string) []string
}

func backupCommands() []command {
	return []command{
		{path: "config backup", maxArgs: 1, usage: "[filename]", run: (*shell).backUp, apart: true},
		{path: "config restore", maxArgs: 1, options: "local request-timeout", usage: "--local [filename]", run: (*shell).restore, apart: true},
		{path: "config checkpoint", run: withCheckpoints((*shell).listCheckpoints), apart: true},
		{path: "config checkpoint view", maxArgs: 1, usage: "<checkpoint_number>", run: withCheckpoints((*shell).viewCheckpoint), apart: true},
		{path: "config checkpoint diff", maxArgs: 2, usage: "<checkpoint_number> <checkpoint_number>", run: withCheckpoints((*shell).diffCheckpoints)},
		{path: "config checkpoint restore", maxArgs: 1, options: "wait", usage: "<checkpoint_number> [--wait[=n]]", run: withCheckpoints((*shell).restoreCheckpoint)},
	}
}

// runOwn asks for a Mainstay command with one file argument.
func (s *shell) runOwn(file string, args ...string) {
	if s.opt.has("force") {
		args = append(args, "--force")
	}
	s.effect = Own{Args: append(args, "--", file)}
}

func (s *shell) backUp(args []string) error {
	file := "-"
	if len(args) > 0 {
		file = strings.TrimSuffix(args[0], ".tar.bz2") + ".tar.bz2"
	}
	s.runOwn(file, "backup", "--quiet")
	return nil
}

func (s *shell) restore(args []string) error {
	if !s.opt.has("local") {
		return errors.New("cannot restore other nodes, because there is no pcsd; nothing was changed. Run \"pcs config restore --local\" on every node")
	}
	s.runOwn(append(args, "-")[0], "restore")
	return nil
}

func withCheckpoints(run func(*shell, Checkpoints, []string) error) func(*shell, []string) error {
	return func(s *shell, args []string) error {
		store, ok := s.c.(Checkpoints)
		if !ok {
			return errors.New("unable to read checkpoints: this cluster does not store them")
		}
		return run(s, store, args)
	}
}

func (s *shell) listCheckpoints(store Checkpoints, _ []string) error {
	all, err := store.ListCheckpoints()
	if err != nil {
		return fmt.Errorf("unable to list checkpoints: %w", err)
	}
	if len(all) == 0 {
		s.warn("No checkpoints available")
	}
	for _, v := range slices.Backward(all) {
		s.print("checkpoint %s: date %s\n", v.Version, v.Time.Format(time.DateTime))
	}
	return nil
}

// configText returns what "pcs config" prints for a CIB.
func (s *shell) configText(root *cib.Elem) (string, error) {
	other := &shell{c: s.c, base: root, root: root}
	err := overview{other}.config(nil)
	return other.out.String(), err
}

func (s *shell) viewCheckpoint(store Checkpoints, args []string) error {
	if len(args) != 1 {
		return usageError{"config checkpoint view"}
	}
	root, err := store.ReadCheckpoint(args[0])
	if err != nil {
		return fmt.Errorf("unable to read the checkpoint: %w", err)
	}
	text, err := s.configText(root)
	s.print("%s", text)
	return err
}

func (s *shell) diffCheckpoints(store Checkpoints, args []string) error {
	if len(args) != 2 {
		return usageError{"config checkpoint diff"}
	}
	if args[0] == args[1] {
		return errors.New("cannot diff a checkpoint against itself")
	}
	var labels, texts [2]string
	for i, number := range args {
		root, err := s.root, error(nil)
		labels[i] = "live configuration"
		if number != "live" {
			labels[i] = "checkpoint " + number
			if root, err = store.ReadCheckpoint(number); err != nil {
				return fmt.Errorf("unable to read checkpoint '%s': %w", number, err)
			}
		}
		if texts[i], err = s.configText(root); err != nil {
			return err
		}
	}
	s.print("Differences between %s (-) and %s (+):\n", labels[0], labels[1])
	for _, line := range store.CompareText(texts[0], texts[1]) {
		s.print("%s\n", strings.TrimRight(line, " "))
	}
	return nil
}

func (s *shell) restoreCheckpoint(store Checkpoints, args []string) error {
	if len(args) != 1 {
		return usageError{"config checkpoint restore"}
	}
	old, err := store.ReadCheckpoint(args[0])
	if err != nil {
		return fmt.Errorf("unable to read the checkpoint: %w", err)
	}
	if s.opt.has("f") { // a file has no nodes or agent records of its own to protect
		s.root = s.root.Put(old.Child("configuration")).With("validate-with", old.Get("validate-with"))
		return s.waiting()
	}
	after, kept, err := intent.Rollback(s.root, old, false)
	if err != nil {
		return err
	}
	if len(kept) > 0 {
		s.warn("Warning: these records of resource agents keep their current state: %s", quote(kept))
	}
	s.root = after
	return s.waiting()
}
