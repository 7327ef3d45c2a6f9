package openstack

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/internal/workflow"
)

// ledgerFile has the node's blueprint.Ledger. It is not in the cluster's state directory, because it
// describes the services' files, and stays valid when the node leaves the cluster or is restored.
const ledgerFile = "/var/lib/mainstay-openstack/written.json"

// readFiles loads the operator's files, and compares the node's with what they should be.
func (dep *Deployer) readFiles(s *site) error {
	if err := s.cloud.LoadSources(dep.readSource); err != nil {
		return err
	}
	return s.read()
}

// readSource reads a file from which the description takes a setting or a whole file.
func (dep *Deployer) readSource(name string, secret bool) ([]byte, error) {
	if secret {
		return dep.readPrivate(name, "secret")
	}
	return dep.readInput(name)
}

// compareAll compares the node with its complete list of files, and applies the operator's settings.
func (s *site) compareAll(files []blueprint.File) error {
	text, err := bounded.ReadFile(s.path(ledgerFile))
	if err == nil {
		err = json.Unmarshal(text, &s.ledger)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return failure.Newf(failure.NoInput, "read %s: %w", s.path(ledgerFile), err).
			WithRemedy("run as root; if the file is damaged, delete it and review \"mainstay openstack plan\"")
	}
	if err := s.compare(s.ledger.Complete(files)); err != nil {
		return err
	}
	unrecorded := s.ledger == nil &&
		slices.ContainsFunc(s.files, func(f cloudFile) bool { return blueprint.IsGenerated(f.have) })
	for i := range s.files {
		f := &s.files[i]
		if f.revision, err = s.ledger.Revise(f.File, f.have, unrecorded); err != nil {
			return failure.Newf(failure.Invalid, "%s: nothing was changed: %v", f.path, err)
		}
		f.File, f.want = f.revision.File, f.revision.Want
	}
	return nil
}

// checkRevisions refuses to revert an edit by hand, to expose a secret, or to cut the node off.
func (s *site) checkRevisions(ctx context.Context, o Options) error {
	var edited []string
	for _, f := range s.files {
		for _, what := range f.revision.Edited {
			edited = append(edited, f.path+": "+what)
		}
		if f.revision.HasSecrets() && f.isWorldReadable() {
			return failure.Newf(failure.Unsafe, "%s would contain a secret, but is world-readable", f.path).
				WithRemedy("put the setting in another file, or let only the service's group read this one")
		}
		if f.Path == blueprint.ProviderScript && s.below == "" {
			if out, err := runCommand(ctx, commandTimeout, f.want, "sh", "-s", "check"); err != nil {
				return failure.Newf(failure.Unsafe, "cannot connect the provider networks (%v):\n  %s",
					err, bytes.TrimSpace(out))
			}
		}
	}
	if len(edited) == 0 || o.Force && !s.isCompute() {
		return nil
	}
	return failure.Newf(failure.Unsafe, "apply would revert these edits, so nothing was changed:\n  %s",
		strings.Join(edited, "\n  ")).
		WithRemedy("to keep a value, add it to the description in a section \"settings FILE { ... }\"; " +
			"to keep other text, move it to a drop-in or out of the generated part; " +
			"to discard an edit, delete the line or the generated text from the file")
}

// isCompute reports whether the files come from a bundle.
func (s *site) isCompute() bool { return s.cloud == nil }

func (f cloudFile) isWorldReadable() bool {
	if info, err := os.Stat(f.path); err == nil {
		return info.Mode()&0o004 != 0
	}
	return f.Mode&0o004 != 0
}

// saveReplaced warns of the values that apply replaces although it may not have written them, and keeps
// a copy of their files.
func (dep *Deployer) saveReplaced(s *site) error {
	for _, f := range s.files {
		replaced := slices.Concat(f.revision.Edited, f.revision.Replaced)
		if len(replaced) == 0 {
			continue
		}
		saved := s.path(filepath.Join(filepath.Dir(ledgerFile), "replaced", f.Path))
		if err := savePrivate(saved, []byte(f.have)); err != nil {
			return err
		}
		e := workflow.Event{Level: workflow.Warning, Subject: f.path, Text: "replacing " + strings.Join(replaced, "; "),
			Remedy: "if you set this by hand and still need it, see the previous file in " + saved}
		if s.isCompute() { // "apply --all" relays no other level
			e.Level, e.Text = workflow.Info, "warning: "+e.Text
		}
		dep.Progress(e)
	}
	return nil
}

// saveLedger runs before and after the files are written, so that an interrupted apply does not
// take its own changes for edits by hand.
func (s *site) saveLedger(written bool) error {
	ledger := blueprint.Ledger{}
	maps.Copy(ledger, s.ledger)
	for _, f := range s.files {
		entry := f.revision.After
		if !written && f.changes() {
			entry = f.revision.During
		}
		if ledger[f.Path] = entry; len(entry.Written)+len(entry.Custom) == 0 {
			delete(ledger, f.Path)
		}
	}
	path := s.path(ledgerFile)
	text, err := json.Marshal(ledger)
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	if have, _ := bounded.ReadFile(path); bytes.Equal(have, text) || len(ledger)+len(s.ledger) == 0 {
		return nil
	}
	return savePrivate(path, text)
}

func savePrivate(path string, text []byte) error {
	err := makeDirectory(filepath.Dir(path), 0o700)
	if err == nil || errors.Is(err, fs.ErrExist) {
		err = hostfs.Save(path, text, 0o600)
	}
	if err != nil {
		return failure.Wrap(failure.CannotWrite, err)
	}
	return nil
}
