package blueprint

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files")

// TestDebian12Unchanged pins what existing descriptions generate on Debian 12. Any difference would
// restart services at the next apply.
func TestDebian12Unchanged(t *testing.T) {
	const computes = "computes {\n  compute1: 10.0.0.21 10.9.0.21\n}\n"
	texts := descriptions()
	texts["computes"] = Example + "hyperconverged: yes\ninterface: eth0\nworkers: 3\ntls: all\n" + computes
	texts["passive-public"] = passive + "public: 203.0.113.5/24\ninterface: eth0\nqueues: mirrored\n" + computes
	secrets := Secrets{Seed: []byte("seed")}
	var got strings.Builder
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		c, problems := Parse([]byte(texts[name]), name)
		if len(problems) > 0 {
			t.Fatalf("%s: %v", name, problems)
		}
		c.ApplyDefaults(c.NewDefaults())
		record := func(what string, parts ...any) {
			fmt.Fprintf(&got, "%s %s %.6x\n", name, what, sha256.Sum256(fmt.Append(nil, parts...)))
		}
		for _, f := range c.Files(c.Nodes[1], secrets, Machine{RabbitMQ: 3, CPUs: 6}) {
			record(f.Path, f.Text(""), f.Owner, f.Mode, f.Reads, f.Then)
		}
		record("resources", c.Cluster(true))
		record("packages", c.Packages())
		record("units", slices.Sorted(slices.Values(c.Units())))
		for _, n := range c.Computes {
			record(n.Name, c.ComputeBundle(n, secrets).Digest)
		}
	}
	const golden = "testdata/debian12.txt"
	if *rewrite {
		if err := os.WriteFile(golden, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	have, wanted := strings.Split(got.String(), "\n"), strings.Split(string(want), "\n")
	if !slices.Equal(have, wanted) {
		t.Errorf("new or changed: %q\nmissing: %q", subtract(have, wanted), subtract(wanted, have))
	}
}
