package node

import (
	"fmt"
	"slices"
	"time"

	"mainstay/engine"
	"mainstay/internal/host"
)

// All members wait for each other's disks, so a disk that hangs must fail in bounded time. Once no
// write has completed for DiskTimeout, the loop reports the waiting writes as failed, and further
// ones too, until the disk responds.
const (
	// DiskTimeout is how long the disk may go without completing a write.
	DiskTimeout = 5 * time.Second
	// maxQueuedFiles bounds the derived files at the host, and the files held back from it.
	maxQueuedFiles = 256
)

// diskWrites are the writes that have not completed.
type diskWrites struct {
	ordered  []orderedWrite
	derived  int
	deadline time.Duration // for the next of the ordered ones; 0: there is none, or the disk hangs
	hung     bool
	held     []engine.Write // the newest content of each file, while the disk hangs
	failed   []uint64       // the engine's tags whose failure is still to be reported
}

type orderedWrite struct {
	tag       host.Tag
	engineTag uint64 // 0: nobody waits for it
}

func (l *Loop) write(x engine.Write) {
	w := &l.writes
	switch {
	case x.Derived && w.derived >= maxQueuedFiles:
		l.log.Warn("skipped writing a file because the disk is too slow", "file", x.Name)
	case x.Derived:
		w.derived++
		l.host.Keep(l.tag(), x.Name, x.Data)
	case w.hung:
		w.fail(&x.Tag)
		w.held = slices.DeleteFunc(w.held, func(old engine.Write) bool { return old.Name == x.Name })
		if len(w.held) == maxQueuedFiles {
			l.log.Error("skipped writing a file because the disk is not responding", "file", x.Name)
			return
		}
		w.held = append(w.held, x)
	default:
		if w.deadline == 0 {
			w.deadline = l.host.Now() + DiskTimeout
		}
		t := l.tag()
		w.ordered = append(w.ordered, orderedWrite{t, x.Tag})
		l.host.Write(t, x.Name, x.Data)
	}
}

// fail queues the failure of a write that the engine waits for, and marks it as answered.
func (w *diskWrites) fail(engineTag *uint64) {
	if *engineTag != 0 {
		w.failed, *engineTag = append(w.failed, *engineTag), 0
	}
}

func (l *Loop) written(c host.Written) {
	w := &l.writes
	var engineTag uint64
	if i := slices.IndexFunc(w.ordered, func(x orderedWrite) bool { return x.tag == c.Tag }); i >= 0 {
		engineTag = w.ordered[i].engineTag
		w.ordered = slices.Delete(w.ordered, i, i+1)
		l.diskResponded()
	} else {
		w.derived--
	}
	switch {
	case engineTag != 0:
		l.engineIn(engine.Written{Tag: engineTag, Err: c.Err})
	case c.Err != nil:
		l.log.Error("cannot write a state file", "error", c.Err)
	}
}

// diskResponded restarts the timeout, and writes what was held back.
func (l *Loop) diskResponded() {
	w := &l.writes
	held := w.held
	w.hung, w.held, w.deadline = false, nil, 0
	if len(w.ordered) > 0 {
		w.deadline = l.host.Now() + DiskTimeout
	}
	for _, x := range held {
		l.write(x)
	}
}

// failHungWrites reports the writes that a hanging disk holds up. It runs between the engine's steps.
func (l *Loop) failHungWrites() {
	w := &l.writes
	if w.deadline != 0 && l.host.Now() >= w.deadline {
		w.hung, w.deadline = true, 0
		for i := range w.ordered {
			w.fail(&w.ordered[i].engineTag)
		}
	}
	for len(w.failed) > 0 {
		tag := w.failed[0]
		w.failed = w.failed[1:]
		l.engineIn(engine.Written{Tag: tag, Err: fmt.Errorf("no write to the state directory has completed for %v", DiskTimeout)})
	}
}
