package crm

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"mainstay/cib"
)

var cases = flag.String("cases", os.Getenv("SCHEDULER_CASES"), "directory of the scheduler's regression cases")

// TestCasesLoadAgain takes each configuration of the scheduler's regression cases, among
// them very odd ones: what is shown loads again, over itself without changing more than
// former words, and into a new cluster.
func TestCasesLoadAgain(t *testing.T) {
	dir := *cases
	if dir == "" {
		dir = "../../internal/check/conformance/testdata/cases"
	}
	files, err := filepath.Glob(filepath.Join(dir, "xml", "*.xml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases in %s: %v", dir, err)
	}
	for _, file := range files {
		doc, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		root, err := cib.Parse(doc)
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Base(file)
		text := Format(root)
		want, _ := cib.Convert(root)
		for _, mode := range []Mode{Update, Replace} {
			again, _, problems := Load(text, root, mode)
			if again == nil {
				t.Errorf("%s: does not load over itself: %v", name, errorsOf(problems))
			} else if d := cib.DiffUnversioned(want, again); d != nil {
				t.Errorf("%s: loaded over itself, mode %d, it changes\n%s", name, mode, d)
			}
		}
		if cib.HasErrors(cib.Validate(root)) {
			continue
		}
		if fresh, _, problems := Load(text, cib.Empty(), Replace); fresh == nil {
			t.Errorf("%s: does not load into a new cluster: %v", name, errorsOf(problems))
		}
	}
}

func errorsOf(problems []cib.Problem) []cib.Problem {
	return slices.DeleteFunc(problems, func(p cib.Problem) bool { return p.Severity != cib.Error })
}
