package lint

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestImportRules(t *testing.T) {
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{
		{"internal/workflow/new", "internal/adapter/new", true},
		{"internal/workflow/new", "internal/workflow/provision", true},
		{"internal/workflow/new", "sched", true},
		{"internal/workflow/new", "internal/face", false},
		{"internal/adapter/new", "internal/face/session", false},
		{"internal/adapter/new", "internal/workflow", false},
		{"internal/adapter/new", "engine", false},

		{"engine", "engine/internal/new", true},
		{"engine/internal/new", "engine/internal/effect", true},
		{"engine/internal/new", "control", true},
		{"engine/internal/new", "internal/host", false},
		{"replica/internal/new", "cib/option", true},
		{"replica/internal/new", "ring", false},
		{"cib", "agent", false},
		{"ticket", "sched", false},
		{"ticket/outlook", "sched", true},
		{"ticket", "ticket/outlook", false},

		{"engine", "internal/pure/new", true},
		{"internal/text/new", "internal/pure/new", true},
		{"internal/pure/new", "cib", true},
		{"internal/pure/new", "internal/text/words", false},

		{"sched", "sched/show", true},
		{"sched/order", "sched/place", true},
		{"sched/place", "sched/order", false},
		{"sched", "sched/whatif", false},

		{"internal/node", "internal/host", true},
		{"internal/node", "internal/host/linux", false},
		{"internal/node", "internal/node/audit", false},
		{"internal/node/new", "internal/node", false},
		{"internal/node/new", "internal/node/audit", false},
		{"internal/node/new", "internal/node/workqueue", true},
		{"internal/node/daemon", "internal/node/new", true},

		{"internal/cli", "internal/cli/newcmd", true},
		{"internal/cli/newcmd", "internal/cli/command", true},
		{"internal/cli/newcmd", "internal/cli/nodecmd", false},
		{"internal/cli", "internal/compat/crmtools", true},
		{"internal/cli/newcmd", "internal/compat/crmtools", false},
		{"internal/node/daemon", "internal/compat/crmtools", false},
		{"internal/cli", "internal/check/need", false},
		{"internal/cli", "test/shells", false},
		{"cmd/mainstay", "internal/node", false},
		{"test/e2e", "internal/cli/nodecmd", true},
	} {
		if why := checkImport(c.from, c.to); (why == "") != c.allowed {
			t.Errorf("%s imports %s: want allowed=%t, got %q", c.from, c.to, c.allowed, why)
		}
	}
}

// No two directories may import each other, and each one that an order lists exists.
func TestOrders(t *testing.T) {
	for _, o := range []order{groups(), pureLayers(), phases()} {
		dirs := slices.Concat(o...)
		for i, a := range dirs {
			if _, err := os.Stat(filepath.Join(root, a)); err != nil {
				t.Errorf("stale entry: %v", err)
			}
			for _, b := range dirs[:i] {
				if checkImport(a+"/x", b+"/x") == "" && checkImport(b+"/x", a+"/x") == "" {
					t.Errorf("%s and %s may import each other", a, b)
				}
			}
		}
	}
}

func TestPureGroup(t *testing.T) {
	if !isPure("internal/pure/new") || isPure("internal/purely") {
		t.Error("exactly the packages below internal/pure must be pure")
	}
	if isPlaced("internal/pure/new") {
		t.Error("a package below internal/pure must be given a layer")
	}
	if why := impurity(`"mainstay/internal/pure/new"`); why != "" {
		t.Errorf("a pure package may not import the pure group: %s", why)
	}
}
