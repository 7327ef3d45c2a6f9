package replica

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// flush starts a write if something is not on disk and no write is under way;
// changes that come meanwhile share the next one.
func (r *Replica) flush(out []Effect) []Effect {
	if !r.dirty && !r.unsigned || r.writing {
		return out
	}
	r.light = !r.dirty
	r.dirty, r.unsigned, r.writing, r.inWrite = false, false, true, r.index
	file := r.encode()
	r.backlog.beginWrite(file)
	return append(out, WriteFile{file})
}

func (r *Replica) encode() []byte { return r.cfg.Shared.file(r.root.With(lineageAttr, r.past())) }

// past is what stands on disk beside the configuration.
func (r *Replica) past() string {
	text := r.Provenance().String()
	if !r.own.DurableTickets {
		return text
	}
	return withKept(text, r.keeps())
}

func (r *Replica) written(in Written) []Effect {
	r.writing = false
	r.backlog.endWrite(in.Err)
	if in.Err != nil {
		// A document that is not on disk is not acknowledged by this node; the write is tried again.
		r.dirty, r.unsigned = r.dirty || !r.light, true
		out := []Effect{Note{"error", fmt.Sprintf("cannot write the configuration to disk: %v", in.Err)}}
		if r.sick[r.cfg.Self] == "" {
			out = append(out, Multicast{Body: Persisted{Ring: r.view.Ring, Index: r.onDisk, Trouble: in.Err.Error()}})
		}
		return out
	}
	var out []Effect
	if r.backlog.behind && r.base != nil && r.partial { // its write may have failed too, and it is still needed
		out = append(out, KeepBase{r.base})
	}
	if r.inWrite > r.onDisk || r.sick[r.cfg.Self] != "" {
		r.onDisk = max(r.onDisk, r.inWrite)
		out = append(out, Multicast{Body: Persisted{Ring: r.view.Ring, Index: r.onDisk}})
	}
	return r.flush(out)
}

// Retry writes again after a failed write; the loop calls it from time to time.
func (r *Replica) Retry() []Effect { return r.flush(nil) }

func (r *Replica) persistedFrom(in PersistedFrom) []Effect {
	if in.Persisted.Ring != r.view.Ring || r.phase == alone {
		return nil
	}
	var out []Effect
	if t := in.Persisted.Trouble; t != r.sick[in.From] {
		out = append(out, Sick{in.From, t})
		if r.sick[in.From] = t; t == "" {
			delete(r.sick, in.From)
		}
	}
	r.persisted[in.From] = max(r.persisted[in.From], in.Persisted.Index)
	return r.answer(out)
}

// answer tells the clients whose change is on the disk of every member, but for
// those whose disk takes nothing.
func (r *Replica) answer(out []Effect) []Effect {
	if r.phase != synced {
		return out
	}
	r.confirmProofs()
	safe := r.storedIndex()
	if safe == r.index && r.durable < safe {
		r.durable = safe
		out = append(out, Durable{})
	}
	out = r.reviewBase(out)
	left := r.waiting[:0]
	for _, w := range r.waiting {
		switch {
		case w.index > safe, r.awaitsRace(w):
			left = append(left, w)
		default:
			out = append(out, r.acknowledge(w))
		}
	}
	r.waiting = slices.Clip(left)
	return out
}

// storedIndex is the last change of this view that all working disks have.
func (r *Replica) storedIndex() uint64 {
	safe := r.index
	for _, m := range r.view.Members {
		if r.sick[m] == "" {
			safe = min(safe, r.persisted[m])
		}
	}
	return safe
}

// Sick tells whether there are members whose disks nobody waits for.
func (r *Replica) Sick() bool { return len(r.sick) > 0 }

// Writable tells why a change cannot be kept: too few members have a disk that takes
// it. Enough are as many as any later partition with quorum must have one of.
func (r *Replica) Writable() error {
	if len(r.sick) == 0 || 2*(len(r.view.Members)-len(r.sick)) >= len(r.cfg.Names) {
		return nil
	}
	var who []string
	for _, m := range r.view.Members {
		if t := r.sick[m]; t != "" {
			who = append(who, r.nameOf(m)+" ("+t+")")
		}
	}
	return fmt.Errorf("cannot write to the disk on %s; free up disk space or repair the disk", strings.Join(who, " and "))
}

// abandon answers the waiting clients when a view took on another CIB than the one
// that their change is in: all of them, or those who changed the status only, if
// nothing of the configuration was lost.
func (r *Replica) abandon(out []Effect, status bool) []Effect {
	if status {
		return r.giveUp(out, "the membership changed before all nodes received the change, so it may be lost; check whether it was applied and try again", func(w wait) bool { return w.status })
	}
	return r.giveUp(out, "the partitions merged and the other partition's configuration took precedence; the change is saved in the superseded configuration (see \"mainstay configure lost\")",
		func(wait) bool { return true })
}

// giveUp answers some of the waiting clients with an error.
func (r *Replica) giveUp(out []Effect, why string, whom func(wait) bool) []Effect {
	left := r.waiting[:0]
	for _, w := range r.waiting {
		if !whom(w) {
			left = append(left, w)
			continue
		}
		out = append(out, Answered{Seq: w.seq, Err: errors.New(why)})
	}
	r.waiting = slices.Clip(left)
	return out
}
