// Package promises compares what the program offers with what a release offered:
// commands, flags, exit codes, API routes and fields, metrics, configuration keys.
// docs/upgrades.md tells users what that means for them.
package promises

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

// The list of another commit is made by copying this directory into its tree and
// running the test there with -write.
var write = flag.Bool("write", false, "add what this build offers to the list of what is promised")

const file = "testdata/promised.txt"

// TestPromises fails for everything that was promised and is gone. Additions are free
// until a release promises them, with -write.
func TestPromises(t *testing.T) {
	offered := offers(t)
	text, err := os.ReadFile(file)
	if err != nil && !*write {
		t.Fatal(err)
	}
	promised := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	if *write {
		all := append(promised, offered...)
		slices.Sort(all)
		if err := os.WriteFile(file, []byte(strings.Join(slices.Compact(all), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if len(promised) == 0 {
		t.Fatal("nothing is promised")
	}
	for _, p := range promised {
		if _, found := slices.BinarySearch(offered, p); !found {
			t.Errorf("promised and missing: %s", p)
		}
	}
}
