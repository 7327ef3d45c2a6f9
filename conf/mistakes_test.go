package conf

import (
	"slices"
	"strings"
	"testing"
)

func TestLiteralValues(t *testing.T) {
	for name, want := range map[string]bool{"a # b": true, `"a"`: true, "“a”": true, "a;": true, "a#1": false} {
		c, problems := Parse([]byte("totem {\ncluster_name: "+name+"\n}\n"), "f")
		warned := slices.ContainsFunc(problems, func(p Problem) bool { return p.Line == 2 && p.Severity == Warning })
		if warned != want || c.Totem.ClusterName != name {
			t.Errorf("%s: name %q, problems %v", name, c.Totem.ClusterName, problems)
		}
	}
}

func TestWarningsDoNotDisplaceErrors(t *testing.T) {
	if _, problems := Parse([]byte(strings.Repeat("a: b\n", 1000)), "f"); len(problems) > 60 || !Failed(problems) {
		t.Errorf("%d problems, failed: %v", len(problems), Failed(problems))
	}
}
