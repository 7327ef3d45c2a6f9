package conformance

import (
	"cmp"
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/sched"
)

var mixUps = flag.Int("mixups", 10, "how many mistakes TestMixUps makes in each case")

// TestMixUps makes an operator's mistakes that validation lets pass: a name or value in a place
// that is meant for another. The coordinator plans with whatever was accepted, and must not crash.
func TestMixUps(t *testing.T) {
	var files []string
	err := filepath.WalkDir(cmp.Or(os.Getenv("SCHEDULER_CASES"), "testdata/cases"), func(path string, _ os.DirEntry, err error) error {
		if strings.HasSuffix(path, ".xml") {
			files = append(files, path)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		root, err := cib.Parse(text)
		if err != nil || root.Name() != "cib" || len(text) > 100_000 {
			continue // an expected graph, or slow without showing more
		}
		for seed := range uint64(*mixUps) {
			wrong, what := mixUp(root, rand.New(rand.NewPCG(seed, uint64(len(text)))))
			if crash := planned(wrong); crash != "" {
				t.Errorf("%s, seed %d, %s: %s", file, seed, what, crash)
			}
		}
	}
}

// planned plans with a document if it is valid, and tells of a crash.
func planned(root *cib.Elem) (crash string) {
	defer func() {
		if recover() != nil {
			crash = string(debug.Stack())
		}
	}()
	for _, p := range cib.Validate(root) {
		if p.Severity == cib.Error {
			return ""
		}
	}
	if root, err := cib.Upgrade(root); err == nil {
		sched.Schedule(sched.Input{CIB: sched.Unreached(root), Now: time.Unix(1_700_000_000, 0), Options: sched.Options{Reasons: true}})
	}
	return ""
}

// mixUp gives one element of the configuration a value that the document has elsewhere.
func mixUp(root *cib.Elem, rng *rand.Rand) (wrong *cib.Elem, what string) {
	var all, resources []*cib.Elem
	names := []string{"true", "false", "0", "1", "2", "Promoted", "Stopped"}
	root.Child("configuration").Walk(func(e *cib.Elem) bool {
		switch e.Name() {
		case "primitive", "group", "clone", "master", "bundle", "template":
			resources, names = append(resources, e), append(names, e.ID(), e.ID()+":0")
		case "node":
			names = append(names, e.Get("uname"))
		}
		if len(e.Attrs()) > 0 {
			all = append(all, e)
		}
		return true
	})
	if len(resources) == 0 {
		return root, "nothing"
	}
	value := names[rng.IntN(len(names))]
	if rng.IntN(2) == 0 {
		e := all[rng.IntN(len(all))]
		name := e.Attrs()[rng.IntN(len(e.Attrs()))].Name
		if other := all[rng.IntN(len(all))].Get(name); other != "" {
			value = other
		}
		return replaced(root, e, e.With(name, value)), e.ID() + " has " + name + "=" + value
	}
	meta := []string{"remote-node", "container", "promotable", "globally-unique", "clone-max", "clone-node-max", "promoted-max",
		"notify", "allow-migrate", "is-managed", "maintenance", "target-role", "interleave", "ordered", "collocated"}
	e, name := resources[rng.IntN(len(resources))], meta[rng.IntN(len(meta))]
	if name != "remote-node" && name != "container" {
		value = names[rng.IntN(7)]
	}
	pair := cib.New("nvpair").With("id", "mixed-pair").With("name", name).With("value", value)
	return replaced(root, e, e.Append(cib.New("meta_attributes").With("id", "mixed").With("score", "INFINITY").Append(pair))),
		e.ID() + " has meta " + name + "=" + value
}

func replaced(e, old, by *cib.Elem) *cib.Elem {
	if e == old {
		return by
	}
	var kids []*cib.Elem
	for _, k := range e.Kids() {
		kids = append(kids, replaced(k, old, by))
	}
	return e.WithKids(kids)
}
