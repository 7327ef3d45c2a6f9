package sim

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/replica"
)

// disk is what a machine keeps without power.
type disk struct {
	files   map[string][]byte
	pending []pendingWrite // in their order
	later   []pendingWrite // that are in no order
	fault   diskFault
	unsure  bool          // it may not know of a ring that its daemon has named
	unread  bool          // reads fail
	slow    time.Duration // how much longer a write takes
	hung    bool          // ordered writes do not complete
	tear    bool          // the next power cut damages a file
	victim  string        // that one; "": which was written last
	last    string        // the file that was written last
}

// diskFault is what writes end with.
type diskFault string

// The disk's faults.
const (
	diskWell   diskFault = ""
	diskFull   diskFault = "no space left on device"
	diskBroken diskFault = "input/output error"
)

type pendingWrite struct {
	tag  host.Tag
	name string
	data []byte
}

func newDisk() disk { return disk{files: map[string][]byte{}} }

// diskError is what a disk that fails answers.
type diskError struct {
	name string
	why  diskFault
}

// Error implements error.
func (e diskError) Error() string { return e.name + ": " + string(e.why) }

// cut ends writes that are under way: each file has either content, and a write
// is never there without those before it.
func (d *disk) cut(w *World, power bool) {
	if n := len(d.pending); n > 0 && d.fault == diskWell {
		kept := w.rng.IntN(n + 1)
		for _, p := range d.pending[:kept] {
			d.files[p.name] = p.data
			d.last = p.name
		}
		w.struck.add(lostWrite, n-kept)
		if slices.ContainsFunc(d.pending[kept:], func(p pendingWrite) bool { return p.name == engine.RingFile }) {
			// The next ring may have the name of the last one. Nothing that is on this disk or
			// was answered can be of that: it would have been written later.
			d.unsure = true
		}
	}
	if d.fault == diskWell {
		for _, p := range d.later {
			if w.rng.IntN(2) == 0 {
				d.files[p.name] = p.data
			} else {
				w.struck.add(lostWrite, 1)
			}
		}
	}
	d.pending, d.later = nil, nil
	if name := cmp.Or(d.victim, d.last); power && d.tear && len(d.files[name]) > 0 {
		w.tell("scenario: the disk damages %s", name)
		w.struck.add(DiskTorn, 1)
		if name == engine.CIBFile {
			w.noteOnlyCopy(d)
		}
		d.files[name] = slices.Clone(d.files[name][:w.rng.IntN(len(d.files[name]))])
		d.tear = false
	}
}

// noteOnlyCopy remembers what is lost with a configuration that is about to be damaged. No cluster
// can keep what a node took alone once that node's disk destroys it. After a split, another disk
// may have as high a version without those changes.
func (w *World) noteOnlyCopy(d *disk) {
	file := d.files[engine.CIBFile]
	var others []byte
	newest := true
	for _, m := range w.Machines {
		if &m.disk == d {
			continue
		}
		theirs := m.disk.files[engine.CIBFile]
		newest = newest && savedVersion(theirs) < savedVersion(file)
		others = append(others, theirs...)
	}
	w.setBack = w.setBack || newest
	for _, id := range regexp.MustCompile(`id="op-\d+"`).FindAll(file, -1) {
		if !bytes.Contains(others, id) {
			w.destroyed = append(w.destroyed, string(id))
		}
	}
}

// savedVersion is that of a configuration on a disk, 0 if there is none that can be read.
func savedVersion(file []byte) int {
	root, err := replica.DecodeFile(file)
	if err != nil {
		return 0
	}
	return ticket(cib.VersionOf(root))
}

// Read implements host.Disk.
func (m *Machine) Read(name string) ([]byte, error) {
	b, ok := m.disk.files[name]
	switch {
	case !ok:
		return nil, fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	case m.disk.unread:
		m.world.struck.add(DiskUnread, 1)
		return nil, diskError{name, diskBroken}
	}
	return slices.Clone(b), nil
}

// List implements host.Disk.
func (m *Machine) List(dir string) ([]string, error) {
	var out []string
	for name := range m.disk.files {
		if path.Dir(name) == strings.TrimSuffix(dir, "/") {
			out = append(out, path.Base(name))
		}
	}
	slices.Sort(out)
	return out, nil
}

// Write implements host.Disk: the data is safe when Written comes, not before.
func (m *Machine) Write(tag host.Tag, name string, data []byte) {
	if !m.acts(doesWrite) {
		return
	}
	m.disk.pending = append(m.disk.pending, pendingWrite{tag, name, data})
	if len(m.disk.pending) == 1 {
		m.writeNext()
	}
}

// Save implements host.Disk.
func (m *Machine) Save(name string, data []byte) error {
	return m.put(name, slices.Clone(data))
}

// put replaces a file, if the disk takes it.
func (m *Machine) put(name string, data []byte) error {
	switch m.disk.fault {
	case diskFull:
		m.world.struck.add(DiskFull, 1)
	case diskBroken:
		m.world.struck.add(DiskBroken, 1)
	default:
		m.disk.files[name], m.disk.last = data, name
		return nil
	}
	m.disk.unsure = true
	return diskError{name, m.disk.fault}
}

// writeNext carries out the oldest write.
func (m *Machine) writeNext() {
	life := m.life
	m.after(m.writeTime(), func() {
		if m.life != life {
			return
		}
		if m.disk.hung {
			m.world.struck.add(DiskHang, 1)
			m.disk.unsure = true
			m.after(100*time.Millisecond, func() {
				if m.life == life {
					m.writeNext()
				}
			})
			return
		}
		p := m.disk.pending[0]
		m.disk.pending = m.disk.pending[1:]
		if len(m.disk.pending) > 0 {
			m.writeNext()
		}
		m.written(p)
	})
}

// writeTime draws how long a write takes.
func (m *Machine) writeTime() time.Duration {
	if m.disk.slow > 0 {
		m.world.struck.add(DiskSlow, 1)
	}
	return 500*time.Microsecond + time.Duration(m.world.rng.Int64N(int64(2*time.Millisecond))) + m.disk.slow
}

// written ends a write.
func (m *Machine) written(p pendingWrite) {
	m.feed(host.Written{Tag: p.tag, Err: m.put(p.name, p.data)})
}

// Keep implements host.Disk: it takes its time beside the writes, and a crash
// meanwhile finds either content whatever became of others.
func (m *Machine) Keep(tag host.Tag, name string, data []byte) {
	if !m.acts(doesWrite) {
		return
	}
	p := pendingWrite{tag, name, data}
	m.disk.later = append(m.disk.later, p)
	life := m.life
	m.after(m.writeTime(), func() {
		if m.life != life {
			return
		}
		m.disk.later = slices.DeleteFunc(m.disk.later, func(o pendingWrite) bool { return o.tag == tag })
		m.written(p)
	})
}

// Remove implements host.Disk.
func (m *Machine) Remove(name string) {
	if m.acts(doesWrite) {
		delete(m.disk.files, name)
	}
}

// set makes the disk fail, or mends it.
func (d *disk) set(f Fault, on bool) {
	switch {
	case f.Kind == DiskSlow && on:
		d.slow = f.By
	case f.Kind == DiskSlow:
		d.slow = 0
	case f.Kind == DiskTorn:
		d.tear, d.victim = on, f.Op
	case f.Kind == DiskHang:
		d.hung = on
	case f.Kind == DiskUnread:
		d.unread = on
	case !on:
		d.fault = diskWell
	case f.Kind == DiskFull:
		d.fault = diskFull
	default:
		d.fault = diskBroken
	}
}
