package history

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node/workqueue"
	"mainstay/ops"
)

// inputs keeps what others planned from. All members have the same document at the same
// version, so a coordinator only tells the version, and what it saw can be looked at when it is
// gone.
type inputs struct {
	dir     string
	queue   *workqueue.Queue
	compute func(work func())
	roots   []*cib.Elem // the latest versions, oldest first
	told    time.Time   // when the newest transition that was told to others began

	mu    sync.Mutex
	fresh map[string]*cib.Elem // not on the disk yet, by name
}

// began says that a transition was planned, and from what.
type began struct {
	Key         string
	Coordinator string
	Number      int
	Started     time.Time
	Version     string
}

const (
	// recentVersions is how many versions are at hand: the message comes a moment after them.
	recentVersions = 64
	// inputsOnDisk is how many transitions of each coordinator are kept.
	inputsOnDisk = 300
	// maxUnwritten bounds the inputs that wait for a hung disk.
	maxUnwritten = 256
	// writeDelay is how long writing waits: a transition has begun, and services come first.
	writeDelay = 5 * time.Second
)

// name tells a transition from others with its key.
func (b began) name() string { return inputName(b.Key, b.Started) }

func inputName(key string, started time.Time) string {
	return key + " " + started.UTC().Format(time.RFC3339Nano)
}

// follow remembers the present version, and returns what this node has begun to do.
func (s *inputs) follow(now engine.State, describe func(*engine.Transition) ops.Transition) []began {
	if n := len(s.roots); now.CIB != nil && (n == 0 || s.roots[n-1] != now.CIB) {
		s.roots = append(s.roots, now.CIB)
		if len(s.roots) > 2*recentVersions {
			s.roots = slices.Clone(s.roots[recentVersions:])
		}
	}
	var out []began
	for _, t := range now.Transitions {
		if t.Started.After(s.told) && t.Input != nil {
			x := describe(t)
			out = append(out, began{x.Key, x.Coordinator, x.Number, x.Started, cib.VersionOf(t.Input).String()})
			s.told = t.Started
		}
	}
	return out
}

// take keeps what another node has planned from.
func (s *inputs) take(b began) {
	version, err := cib.ParseVersion(b.Version)
	if err != nil || len(s.roots) == 0 {
		return
	}
	root := s.roots[0]
	for _, r := range s.roots { // the newest that is not newer
		if cib.VersionOf(r).Compare(version) <= 0 {
			root = r
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fresh == nil {
		s.fresh = map[string]*cib.Elem{}
	}
	if len(s.fresh) >= maxUnwritten { // the disk hangs
		return
	}
	s.fresh[b.name()] = root
	time.AfterFunc(writeDelay, func() {
		s.queue.Add(func() {
			// A moment that is not kept costs a look into the past, and nothing else.
			_ = s.write(b, root)
			s.mu.Lock()
			defer s.mu.Unlock()
			delete(s.fresh, b.name())
		})
	})
}

func (s *inputs) file(coordinator string, number int) string {
	return filepath.Join(s.dir, fmt.Sprintf("%s-%03d.xml.gz", filepath.Base(coordinator), number%inputsOnDisk))
}

func (s *inputs) write(b began, root *cib.Elem) error {
	doc := cib.New("seen", cib.Attr{Name: "key", Value: b.Key}, cib.Attr{Name: "started", Value: b.Started.UTC().Format(time.RFC3339Nano)}).Append(root)
	var text bytes.Buffer
	z, err := gzip.NewWriterLevel(&text, gzip.BestSpeed)
	if err != nil {
		return err
	}
	s.compute(func() {
		if _, err = z.Write(doc.AppendXML(nil, false)); err == nil {
			err = z.Close()
		}
	})
	if err == nil {
		err = os.MkdirAll(s.dir, 0o750)
	}
	if err != nil {
		return err
	}
	return hostfs.WriteFile(s.file(b.Coordinator, b.Number), text.Bytes(), 0o640)
}

// read returns what a transition of another node was planned from, nil if it is not kept.
func (s *inputs) read(t ops.Transition) *cib.Elem {
	s.mu.Lock()
	root := s.fresh[inputName(t.Key, t.Started)]
	s.mu.Unlock()
	if root != nil {
		return root
	}
	file, err := os.Open(s.file(t.Coordinator, t.Number))
	if err != nil {
		return nil
	}
	defer file.Close()
	z, err := gzip.NewReader(file)
	if err != nil {
		return nil
	}
	text, err := io.ReadAll(z)
	if err != nil {
		return nil
	}
	doc, err := cib.Parse(text)
	if err != nil || doc.Get("key") != t.Key || doc.Get("started") != t.Started.UTC().Format(time.RFC3339Nano) {
		return nil // a later one has its place
	}
	return doc.Child("cib")
}
