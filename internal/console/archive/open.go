package archive

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// Limits in bytes. A report is opened on a node that has services to run.
const (
	MaxFile     = 32 << 20 // the archive as it comes, and one document unpacked
	maxUnpacked = 1 << 30  // what is read through, logs included
	maxKept     = 64 << 20 // what stays in memory
	entryCost   = 4 << 10  // counted for each file besides, so that their number is bounded, too
)

// Report is a report of the console, or of Mainstay's or Pacemaker's crm_report.
type Report struct {
	Name        string
	Transitions []ops.Transition // newest first
	files       map[string]file  // by the key of the transition
}

// file is a file of the archive, still compressed if it was.
type file struct {
	name string
	at   time.Time
	data []byte
}

// Open reads an archive.
func Open(ctx context.Context, data []byte) (*Report, error) {
	files, err := extract(ctx, data)
	if err != nil {
		return nil, unreadable(err)
	}
	told := map[string]ops.Transition{}
	for _, f := range files {
		var list []ops.Transition
		if path.Base(f.name) == historyFile && json.Unmarshal(f.data, &list) == nil { // the inputs are of use without it
			for _, t := range list {
				t.Input, t.Graph = nil, nil
				told[inputName(t.Key)] = t
			}
		}
	}
	r := &Report{files: map[string]file{}}
	for _, f := range files {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		t, known := told[path.Base(f.name)]
		if !known {
			t, known = f.transition()
		}
		if _, twice := r.files[t.Key]; known && !twice { // every node has a cib.xml
			r.Name, _, _ = strings.Cut(f.name, "/")
			r.files[t.Key], r.Transitions = f, append(r.Transitions, t)
		}
	}
	if len(r.Transitions) == 0 {
		return nil, unreadable(errors.New("the archive contains neither cib.xml nor scheduler inputs"))
	}
	last := map[string]int{stateFile: 1}
	slices.SortStableFunc(r.Transitions, func(a, b ops.Transition) int {
		return cmp.Or(last[b.Key]-last[a.Key], b.Started.Compare(a.Started), cmp.Compare(b.Number, a.Number))
	})
	return r, nil
}

func unreadable(err error) error {
	return &ops.Problem{Kind: ops.Invalid, Msg: fmt.Sprintf("cannot read the report: %v", err),
		Remedy: "select a .tar.gz or .tar.bz2 file created by the console or crm_report; use --from and --to to reduce its size"}
}

// extract returns the files that tell of the cluster's state.
func extract(ctx context.Context, data []byte) ([]file, error) {
	if len(data) > MaxFile {
		return nil, fmt.Errorf("the file is larger than %d MiB", MaxFile>>20)
	}
	plain, err := unpack(data)
	if err != nil {
		return nil, err
	}
	var out []file
	rest, room := &io.LimitedReader{R: plain, N: maxUnpacked}, int64(maxKept)
	for from := tar.NewReader(rest); ctx.Err() == nil; {
		h, err := from.Next()
		switch {
		case rest.N == 0:
			return nil, fmt.Errorf("the unpacked archive is larger than %d MiB", maxUnpacked>>20)
		case errors.Is(err, io.EOF):
			return out, nil
		case err != nil:
			return nil, fmt.Errorf("not a tar archive, or truncated (%w)", err)
		}
		base := path.Base(h.Name)
		if h.Typeflag != tar.TypeReg || base != stateFile && base != historyFile && !strings.HasPrefix(base, "pe-") {
			continue
		}
		if room -= min(h.Size, maxKept) + int64(len(h.Name)) + entryCost; room < 0 {
			return nil, fmt.Errorf("the scheduler inputs are larger than %d MiB in total", maxKept>>20)
		}
		f := file{path.Clean(h.Name), h.ModTime, make([]byte, h.Size)}
		if _, err := io.ReadFull(from, f.data); err != nil {
			return nil, fmt.Errorf("%s: %w", f.name, err)
		}
		out = append(out, f)
	}
	return nil, ctx.Err()
}

// unpack reads data that may be compressed.
func unpack(data []byte) (io.Reader, error) {
	from := bytes.NewReader(data)
	switch {
	case bytes.HasPrefix(data, []byte("BZh")):
		return bzip2.NewReader(from), nil
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		return gzip.NewReader(from)
	}
	return from, nil
}

// read unpacks the first bytes of a file.
func (f file) read(most int64) ([]byte, error) {
	from, err := unpack(f.data)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(from, most))
}

var (
	executed  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`<cib [^>]*execution-date="(\d{1,10})"`) })
	inputPath = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`([^/]+)/[^/]+/pe-(\w+)-(\d{1,9})[^/]*$`) })
)

// transition tells what name and beginning of a file show; false if it is no CIB.
func (f file) transition() (ops.Transition, bool) {
	head, err := f.read(4 << 10)
	if err != nil || !bytes.Contains(head, []byte("<cib")) {
		return ops.Transition{}, false
	}
	t := ops.Transition{Key: path.Base(f.name), Started: f.at}
	if t.Key == stateFile {
		t.Trigger = "state when the report was created"
	}
	if m := inputPath().FindStringSubmatch(f.name); m != nil {
		t.Coordinator, t.Key = m[1], strings.Join(m[1:], "-")
		t.Number, _ = strconv.Atoi(m[3]) // the pattern lets only numbers through
	}
	if m := executed().FindSubmatch(head); m != nil {
		seconds, _ := strconv.ParseInt(string(m[1]), 10, 64) // the same
		t.Started = time.Unix(seconds, 0)
	}
	t.Ended = t.Started
	return t, true
}

// Transition returns a transition with the state that it was planned from; "" is the newest.
func (r *Report) Transition(key string) (*ops.Transition, error) {
	at := slices.IndexFunc(r.Transitions, func(t ops.Transition) bool { return key == "" || t.Key == key })
	if at < 0 {
		return nil, ops.Problemf(ops.NotFound, "transition %q not found in the report", key)
	}
	t := r.Transitions[at]
	text, err := r.files[t.Key].read(MaxFile)
	if err == nil {
		t.Input, err = cib.Parse(text)
	}
	if err != nil {
		return nil, ops.Problemf(ops.Invalid, "cannot parse %s in the report: %v", r.files[t.Key].name, err)
	}
	return &t, nil
}
