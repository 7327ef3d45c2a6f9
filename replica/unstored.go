package replica

import (
	"slices"

	"mainstay/cib"
)

// Changes are acknowledged without waiting for a member whose disk fails, so that member has them
// only in memory. Its next daemon must not continue from the outdated file: in a pair it can have
// quorum alone, and its next change would supersede the ones that it forgot.

// Unstored is what the next daemon of this boot must know, and cannot learn from the disk.
type Unstored struct {
	// File is what the disk should hold, as in WriteFile; nil if the disk is up to date.
	File []byte `json:",omitempty"`
	// Base belongs to File, and is as in KeepBase.
	Base *cib.Elem `json:",omitempty"`
	// Outdated are the digests of the files that the disk may hold instead. A write that has failed
	// or timed out may still have replaced the file.
	Outdated []string `json:",omitempty"`
	Proofs   Unproven `json:",omitempty"`
}

// Supersedes reports whether File is newer than a stored file. It is not if something else has
// written that since, such as the restore of a backup or an older release.
func (u Unstored) Supersedes(stored []byte) bool {
	return u.File != nil && slices.Contains(u.Outdated, DigestFile(stored))
}

// maxOutdated bounds Unstored.Outdated.
const maxOutdated = 16

// backlog tracks how far the disk is behind.
type backlog struct {
	behind bool     // a write has failed, and the disk has not caught up since
	files  []string // digests of the last file that was stored, and of the attempts since

	// What TakeUnstored returned last.
	state  backlogState
	proofs Unproven
}

// backlogState changes whenever Unstored.File or Unstored.Base must be replaced.
type backlogState struct {
	config, base         *cib.Elem
	ring, index, mandate uint64
}

func (b *backlog) beginWrite(file []byte) {
	if len(b.files) >= maxOutdated { // the first attempts stay, because one of them may hang
		b.files = slices.Delete(b.files, maxOutdated/2, maxOutdated/2+1)
	}
	b.files = append(b.files, DigestFile(file))
}

func (b *backlog) endWrite(err error) {
	if err != nil {
		b.behind = true
	} else if len(b.files) > 1 {
		b.files = b.files[len(b.files)-1:]
	}
}

// restoreUnstored takes over what the previous daemon had only in memory.
func (r *Replica) restoreUnstored(u Unstored) {
	r.dirty = u.File != nil
	r.backlog = backlog{behind: r.dirty, files: slices.Clone(u.Outdated), proofs: u.Proofs}
	r.proofs.add(u.Proofs, nextView)
}

// TakeUnstored returns what the next daemon of this boot needs besides the disk, if that has changed.
// It must be saved before the effects of the last step are carried out.
func (r *Replica) TakeUnstored() (u Unstored, changed bool) {
	b := &r.backlog
	b.behind = b.behind && (r.dirty || r.unsigned || r.writing) || r.sick[r.cfg.Self] != ""
	var state backlogState
	if b.behind {
		state = backlogState{r.root.Child("configuration"), r.base, r.view.Ring.Seq, r.index, r.mandate}
	}
	u.Proofs = append(r.Unproven(), r.proofs.listSubmitted()...)
	if state == b.state && slices.Equal(u.Proofs, b.proofs) {
		return Unstored{}, false
	}
	b.state, b.proofs = state, u.Proofs
	if b.behind {
		u.File, u.Base, u.Outdated = r.encode(), r.base, slices.Clone(b.files)
	}
	return u, true
}
