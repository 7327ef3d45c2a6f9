package logging

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type stalledWriter struct {
	resume chan struct{}
	got    bytes.Buffer
}

func (w *stalledWriter) Write(line []byte) (int, error) {
	<-w.resume
	return w.got.Write(line)
}

func TestStalledSinkBlocksNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lines = 100
		var healthy bytes.Buffer
		stalled := &stalledWriter{resume: make(chan struct{})}
		log := New(Sink{Writer: stalled}, Sink{Writer: &healthy})
		for range lines {
			log.Info("line", "text", strings.Repeat("x", queueBytes/50))
			synctest.Wait()
		}
		Flush(log, time.Second)
		if n := strings.Count(healthy.String(), "\n"); n != lines {
			t.Errorf("the healthy sink got %d lines", n)
		}
		close(stalled.resume)
		Flush(log, time.Second)
		kept := strings.Count(stalled.got.String(), "msg=line")
		if kept != 51 || !strings.HasSuffix(stalled.got.String(), fmt.Sprintf("dropped=%d\n", lines-kept)) {
			t.Errorf("%d lines were kept, or the rest was not reported", kept)
		}
	})
}

func TestFileFollowsRotation(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log", "daemon.log")
	f, err := OpenFile(path)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprint(f, "before")
	if err := os.Rename(path, path+".1"); err != nil {
		t.Fatal(err)
	}
	fmt.Fprint(f, "after")
	for name, want := range map[string]string{path + ".1": "before", path: "after"} {
		if got, err := os.ReadFile(name); string(got) != want {
			t.Errorf("%s holds %q (%v)", name, got, err)
		}
	}
}
