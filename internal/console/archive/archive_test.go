package archive

import (
	"archive/tar"
	"bytes"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/internal/text/bzip"
	"mainstay/ops"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// tarOf packs files: a name, its text, the next name.
func tarOf(files ...string) []byte {
	var out bytes.Buffer
	w := &writer{to: tar.NewWriter(&out), dir: "night", now: time.Unix(50, 0)}
	for i := 0; i < len(files); i += 2 {
		w.text(files[i], []byte(files[i+1]))
	}
	return must(&out, w.to.Close()).Bytes()
}

func keys(r *Report) (out string) {
	for _, t := range r.Transitions {
		out += t.Key + " "
	}
	return out
}

// A report has the transitions of all coordinators, though their numbers repeat, and no password.
func TestCollect(t *testing.T) {
	root := must(cib.Parse([]byte(`<cib><configuration><nvpair name="db_Password" value="hunter2"/><nvpair name="ip" value="10.0.0.9"/></configuration></cib>`)))
	c := fake.New(root, "n1")
	c.Keep(ops.Transition{Key: "n1-1", Number: 1, Started: time.Unix(10, 0), Input: root})
	c.Keep(ops.Transition{Key: "n2-1", Number: 1, Started: time.Unix(20, 0), Input: root, Trigger: "n1 was lost"})
	made := must(Collect(t.Context(), client.New(fake.Serve(t, c), "test"), *c.State(), time.Unix(30, 0)))
	if text := string(must(file{data: made.Archive}.read(MaxFile))); strings.Contains(text, "hunter2") || !strings.Contains(text, "10.0.0.9") {
		t.Errorf("the report:\n%s", text)
	}
	r := must(Open(t.Context(), made.Archive))
	if got := must(r.Transition("n2-1")); keys(r) != "cib.xml n2-1 n1-1 " || got.Trigger != "n1 was lost" || got.Input == nil {
		t.Errorf("%s: %+v", keys(r), got)
	}
}

// In the layout of crm_report, the inputs are compressed and tell their own times.
func TestOpenCrmReport(t *testing.T) {
	input := func(date string) string {
		return string(must(bzip.Compress([]byte(`<cib execution-date="` + date + `"/>`))))
	}
	r := must(Open(t.Context(), must(bzip.Compress(tarOf("a/cib.xml", "could not connect", "b/cib.xml", "<cib/>", "c/cib.xml", "<cib/>",
		"a/pengine/pe-input-9.bz2", input("100"), "b/pengine/pe-warn-1.bz2", input("200"), "b/pengine/pe-input.last", "7")))))
	if keys(r) != "cib.xml b-warn-1 a-input-9 " || r.Name != "night" || must(r.Transition("a-input-9")).Started.Unix() != 100 {
		t.Errorf("%s: %s", r.Name, keys(r))
	}
}

func TestOpenRefuses(t *testing.T) {
	var huge bytes.Buffer
	must(0, tar.NewWriter(&huge).WriteHeader(&tar.Header{Name: "cib.xml", Size: 1 << 40}))
	for says, data := range map[string][]byte{ //order: each by itself
		"not a tar archive": []byte("text"), "neither cib.xml": tarOf("notes", "x"), "larger than 64 MiB": huge.Bytes(), "unexpected EOF": tarOf("cib.xml", "<cib/>")[:514],
	} {
		if _, err := Open(t.Context(), data); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%v, want %q", err, says)
		}
	}
}

func FuzzOpen(f *testing.F) {
	f.Add(tarOf("a/cib.xml", "<cib/>", "a/history.json", `[{"key":"a-1"}]`, "a/pengine/pe-input-a-1.xml", "<cib/>"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, err := Open(t.Context(), data); err == nil {
			if newest, err := r.Transition(""); err == nil && newest.Input == nil {
				t.Error("a transition without its state")
			}
		}
	})
}
