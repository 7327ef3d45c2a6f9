package lint

import (
	"fmt"
	"strings"
	"testing"
)

func TestEngineLimits(t *testing.T) {
	for _, c := range []struct {
		fields, methods int
		embedded        string
		findings        int
	}{{40, 140, "", 0}, {41, 140, "", 1}, {40, 141, "", 1}, {1, 1, "other", 1}} {
		var src strings.Builder
		src.WriteString("package engine\ntype Engine struct {\n" + c.embedded + "\n")
		for i := range c.fields {
			fmt.Fprintf(&src, "f%d int\n", i)
		}
		src.WriteString("}\nfunc (other) m() {}\n")
		for i := range c.methods {
			fmt.Fprintf(&src, "func (e *Engine) m%d() {}\n", i)
		}
		if got := checkEngineSize(FromFiles(map[string][]byte{"engine/engine.go": []byte(src.String())})); len(got) != c.findings {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestVersionComparisons(t *testing.T) {
	for condition, want := range map[string]int{"r.Features() >= 9": 1, "9 > state.Features": 1, "cfg.Features == 0": 0, "caps.FullStop": 0} {
		src := map[string][]byte{"engine/x.go": []byte("package engine\nfunc f() bool { return " + condition + " }\n")}
		if got := checkVersionComparisons(FromFiles(src)); len(got) != want {
			t.Errorf("%s: %v", condition, got)
		}
	}
}

func TestMachinesDoNotImportEachOther(t *testing.T) {
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{{"peers", "effect", true}, {"peers", "fencing", false}, {"new", "peers", false}, {"cluster", "peers", false}, {"cluster/clustertest", "cluster", true}} {
		if why := checkImport("engine/internal/"+c.from, "engine/internal/"+c.to); (why == "") != c.allowed {
			t.Errorf("%+v: %q", c, why)
		}
	}
}

func TestClusterLimit(t *testing.T) {
	for methods, want := range map[int]int{69: 0, 70: 1} {
		src := "package daemon\ntype Cluster struct{}\n" + strings.Repeat("func (c *Cluster) _() {}\n", methods)
		got := checkClusterSize(FromFiles(map[string][]byte{"internal/node/daemon/cluster.go": []byte(src)}))
		if len(got) != want {
			t.Errorf("%d methods: %v", methods, got)
		}
	}
}
