package procedures

import (
	"errors"
	"slices"
	"sync"

	"mainstay/cib"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/procedure"
)

// tracker keeps the archive current, so that an earlier procedure's report never stands for a later
// one. While a procedure runs, the archive has the report that applies if this node never sees its end.
type tracker struct {
	archive archive

	queueMu sync.Mutex // never held during I/O, because the event loop takes it
	queue   []sighting
	latest  sighting

	saveMu  sync.Mutex
	running *procedure.Record
	ring    member.RingID   // in which running was last seen
	unsaved []ops.Procedure // the latest of each kind, while the disk fails
}

// sighting is a configuration in which the record of a procedure, or its absence, was seen.
type sighting struct {
	root *cib.Elem
	ring member.RingID
}

// observe queues a CIB without blocking, and reports whether save has new work.
func (t *tracker) observe(root *cib.Elem, ring member.RingID) bool {
	t.queueMu.Lock()
	defer t.queueMu.Unlock()
	before := t.latest
	t.latest = sighting{root, ring}
	unchanged := before.ring == ring &&
		before.root.Path("configuration", "crm_config") == root.Path("configuration", "crm_config")
	if unchanged || !procedure.Exists(root) && !procedure.Exists(before.root) {
		return false
	}
	t.queue = append(t.queue, t.latest)
	return true
}

// save writes the reports that follow from the queued CIBs. It retries those that have failed.
func (t *tracker) save() (err error) {
	t.saveMu.Lock()
	defer t.saveMu.Unlock()
	t.queueMu.Lock()
	queue := append(t.queue, t.latest)
	t.queue = nil
	t.queueMu.Unlock()
	reports := slices.Clone(t.unsaved)
	for _, s := range queue {
		reports = append(reports, t.advance(s)...)
	}
	for _, report := range reports {
		err = errors.Join(err, t.write(report))
	}
	return err
}

func (t *tracker) write(p ops.Procedure) error {
	t.unsaved = withoutKind(t.unsaved, p.Kind)
	err := t.archive.save(p)
	if err != nil {
		t.unsaved = append(t.unsaved, p)
	}
	return err
}

// load returns the latest report of each kind, even if the disk still has an earlier one.
func (t *tracker) load() ([]ops.Procedure, error) {
	t.saveMu.Lock()
	defer t.saveMu.Unlock()
	return t.loadLocked()
}

func (t *tracker) loadLocked() ([]ops.Procedure, error) {
	list, err := t.archive.load()
	for _, p := range t.unsaved {
		p.Steps = slices.Clone(p.Steps) // the caller adds their output
		list = append(withoutKind(list, p.Kind), p)
	}
	return list, err
}

func withoutKind(list []ops.Procedure, kind ops.ProcedureKind) []ops.Procedure {
	return slices.DeleteFunc(list, func(p ops.Procedure) bool { return p.Kind == kind })
}

func (t *tracker) advance(s sighting) (reports []ops.Procedure) {
	r, _ := procedure.Read(s.root) // a damaged record counts as none
	if t.running != nil && (r == nil || r.ID != t.running.ID) && s.ring == t.ring {
		reports = append(reports, t.running.ReportAborted(s.root))
	}
	t.running, t.ring = nil, s.ring
	switch {
	case r == nil:
		return reports
	case r.State != ops.ProgressRunning:
		return append(reports, r.Procedure)
	}
	t.running = r
	return append(reports, r.ReportUnobserved())
}

// adopt saves another member's report, unless a later procedure has taken its place meanwhile.
func (t *tracker) adopt(p ops.Procedure) error {
	t.saveMu.Lock()
	defer t.saveMu.Unlock()
	saved, err := t.loadLocked()
	for _, own := range saved {
		if own.ID == p.ID {
			return t.write(p)
		}
	}
	return err
}
