package history

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node/linefile"
	"mainstay/internal/node/workqueue"
	"mainstay/ops"
)

func TestHistoryFile(t *testing.T) {
	dir := t.TempDir()
	h := &Store{file: filepath.Join(dir, fileName), queue: &workqueue.Queue{}}
	start := time.Unix(1000, 0).UTC()
	for i := range 2*maxTransitions + 5 {
		x := ops.Transition{Key: fmt.Sprintf("n-%d", i), Number: i, Started: start.Add(time.Duration(i) * time.Second)}
		if !h.add(x) || h.add(x) {
			t.Fatal("a transition is there once")
		}
		h.write([]ops.Transition{x})
	}
	h.queue.Wait(t.Context())
	if err := linefile.Write(h.file, []byte(`{"key":"half`), false); err != nil {
		t.Fatal(err)
	}
	again := &Store{file: h.file}
	if err := again.load(); err != nil {
		t.Fatal(err)
	}
	if len(again.list) != maxTransitions || again.list[0].Key != h.list[0].Key || again.list[maxTransitions-1].Key != "n-2004" {
		t.Errorf("%d transitions from %s on", len(again.list), again.list[0].Key)
	}
	if again.lines > maxTransitions+10 {
		t.Errorf("the file has %d lines", again.lines)
	}
}

// The state that another node planned from is at hand at once, and later on the disk.
func TestInputs(t *testing.T) {
	s := &inputs{dir: t.TempDir(), queue: &workqueue.Queue{}, compute: func(work func()) { work() }}
	root := cib.Empty(cib.Attr{Name: "epoch", Value: "7"})
	s.follow(engine.State{CIB: root}, nil)
	b := began{Key: "n2-4", Coordinator: "n2", Number: 4, Started: time.Unix(1000, 5), Version: cib.VersionOf(root).String()}
	s.take(b)
	x := ops.Transition{Key: "n2-4", Coordinator: "n2", Number: 4, Started: time.Unix(1000, 5).UTC()}
	if got := s.read(x); got != root {
		t.Errorf("at once: %v", got)
	}
	if err := s.write(b, root); err != nil {
		t.Fatal(err)
	}
	clear(s.fresh)
	if got := s.read(x); got == nil || !got.Equal(root) {
		t.Errorf("from the disk: %v", got)
	}
	x.Key, x.Number = "n2-304", 304
	if got := s.read(x); got != nil {
		t.Errorf("an older one is taken for it: %v", got)
	}
}
