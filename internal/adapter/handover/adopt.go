package handover

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"mainstay/internal/adapter/settings"
	"mainstay/internal/host/hostfs"
)

// retiredDir keeps the files that a move has made obsolete, for a recovery by hand.
const retiredDir = Dir + "/retired"

// Adoption is a file that Mainstay gets in its own directory.
type Adoption struct {
	Own string `json:"own"`
	// From are the places that Mainstay has read so far. A converted file has none to return to.
	From []string `json:"from"`
	// Link replaces the files in From with links to Own, so that no second version exists.
	Link bool `json:"link,omitempty"`
	// Text is the content to write, or nil if Own is already in use.
	Text []byte      `json:"-"`
	Mode fs.FileMode `json:"-"`
}

// PlanMove returns what is left to do to move a file of settings, or nil. While formerInUse, the
// former place is authoritative even if an interrupted move has left a file in the own one.
func (h *Host) PlanMove(f settings.File, formerInUse bool) (*Adoption, error) {
	a := &Adoption{Own: f.Own, Link: true}
	for _, path := range f.Former {
		if _, err := os.Stat(h.Root + path); err == nil && !h.LinksTo(path, f.Own) {
			a.From = append(a.From, path)
		}
	}
	if len(a.From) == 0 {
		return nil, nil
	}
	if h.exists(f.Own) && !formerInUse {
		return h.planLinks(a)
	}
	a.Text, a.Mode = []byte{}, 0o644
	for _, path := range slices.Backward(a.From) { // the last assignment of a variable wins
		text, mode, err := h.readWithMode(path)
		if err != nil {
			return nil, err
		}
		if len(a.Text) > 0 {
			a.Text = append(a.Text, '\n')
		}
		a.Text, a.Mode = append(a.Text, text...), a.Mode&mode
	}
	return a, nil
}

// planLinks completes a move that was interrupted. It leaves alone the files that an administrator
// has created, in the own place before the move or in a former place after it.
func (h *Host) planLinks(a *Adoption) (*Adoption, error) {
	r, err := h.loadRecord()
	if err != nil || r == nil || !r.hasAdopted(a.Own) {
		return nil, err
	}
	if a.From = slices.DeleteFunc(a.From, func(path string) bool { return h.isNewer(path, a.Own) }); len(a.From) == 0 {
		return nil, nil
	}
	return a, nil
}

func (r *record) hasAdopted(own string) bool {
	return slices.ContainsFunc(r.Adopted, func(a Adoption) bool { return a.Own == own })
}

// isNewer reports whether both files exist, and the first was modified later.
func (h *Host) isNewer(path, other string) bool {
	x, errX := os.Stat(h.Root + path)
	y, errY := os.Stat(h.Root + other)
	return errX == nil && errY == nil && x.ModTime().After(y.ModTime())
}

// PlanCopy returns the adoption of a file that also stays in its place, or nil if it does not exist.
func (h *Host) PlanCopy(from, own string) (*Adoption, error) {
	text, mode, err := h.readWithMode(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return &Adoption{Own: own, From: []string{from}, Text: text, Mode: mode}, nil
}

func (h *Host) readWithMode(path string) ([]byte, fs.FileMode, error) {
	info, err := os.Stat(h.Root + path)
	if err != nil {
		return nil, 0, err
	}
	text, err := os.ReadFile(h.Root + path)
	return text, info.Mode().Perm(), err
}

// Adopt carries out adoptions in their order, on a host that has been switched. ToPacemaker
// reverses them.
func (h *Host) Adopt(ctx context.Context, list []Adoption) error {
	r, err := h.loadRecord()
	if err != nil {
		return err
	}
	if r == nil {
		return errors.New("this host has not been switched to Mainstay")
	}
	for _, a := range list {
		if !r.hasAdopted(a.Own) {
			r.Adopted = append(r.Adopted, a)
		}
		if err := h.saveRecord(r); err != nil {
			return err
		}
		if err := h.adopt(ctx, r, a); err != nil {
			return fmt.Errorf("create %s: %w", a.Own, err)
		}
	}
	return nil
}

func (h *Host) adopt(ctx context.Context, r *record, a Adoption) error {
	// A purge follows a link in the place of a configuration file, and would delete its target.
	if a.Link && h.HasDpkg() {
		if err := h.divertConffiles(ctx, r, a.From); err != nil {
			return err
		}
	}
	if a.Text != nil {
		if err := h.retire(a.Own); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := h.writeDurably(a.Own, a.Text, a.Mode); err != nil {
			return err
		}
	}
	if !a.Link {
		return nil
	}
	for _, path := range a.From {
		if err := h.retire(path); err != nil {
			return err
		}
		if err := errors.Join(hostfs.Symlink(a.Own, h.Root+path), hostfs.SyncDir(filepath.Dir(h.Root+path))); err != nil {
			return err
		}
	}
	return nil
}

func (h *Host) writeDurably(path string, text []byte, mode fs.FileMode) error {
	dir := filepath.Dir(h.Root + path)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := hostfs.WriteFileMode(h.Root+path, text, mode); err != nil {
		return err
	}
	return errors.Join(hostfs.SyncDir(dir), hostfs.SyncDir(filepath.Dir(dir)))
}

// retire saves a copy of a file that is about to be replaced or deleted.
func (h *Host) retire(path string) error {
	text, mode, err := h.readWithMode(path)
	if err != nil {
		return err
	}
	return h.writeDurably(retiredDir+path, text, mode)
}

// returnAdopted moves the adopted files back, with their current content. Without Pacemaker, there
// is nobody to return them to, and only the links go.
func (h *Host) returnAdopted(r *record) error {
	hasPacemaker := h.HasOriginalTool("pacemakerd") || h.HasOriginalTool("pacemaker-remoted")
	if hasPacemaker {
		for _, a := range r.Adopted {
			if err := h.copyBack(a); err != nil {
				return fmt.Errorf("copy %s back: %w", a.Own, err)
			}
		}
	}
	// The configuration file was adopted after its key and goes before it, so it never lacks the key.
	for _, a := range slices.Backward(r.Adopted) {
		for _, path := range a.From {
			if h.LinksTo(path, a.Own) {
				if err := removeFile(h.Root + path); err != nil {
					return err
				}
			}
		}
		if hasPacemaker && h.exists(a.Own) {
			if err := h.retire(a.Own); err != nil {
				return err
			}
			if err := errors.Join(removeFile(h.Root+a.Own), hostfs.SyncDir(filepath.Dir(h.Root+a.Own))); err != nil {
				return err
			}
		}
	}
	if hasPacemaker && len(r.Adopted) > 0 {
		for _, dir := range []string{settings.Dir + "/qdevice", settings.Dir} {
			_ = os.Remove(h.Root + dir) // only if it is empty
		}
	}
	return nil
}

// copyBack leaves a file alone that the administrator has put in the former place since.
func (h *Host) copyBack(a Adoption) error {
	if !h.exists(a.Own) {
		return nil
	}
	text, mode, err := h.readWithMode(a.Own)
	if err != nil {
		return err
	}
	for _, path := range a.From {
		if h.isNewer(path, a.Own) {
			continue
		}
		if err := h.writeDurably(path, text, mode); err != nil {
			return err
		}
	}
	return nil
}
