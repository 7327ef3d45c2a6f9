package crm

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func TestUserNamedLikeRole(t *testing.T) {
	lines := []string{"role ops read xpath:/cib", "acl_target ops ops", "acl_group ops ops"}
	all := strings.Join(lines, "\n")
	for _, texts := range [][]string{{all}, lines, {all, lines[1]}, {all, lines[0]}} {
		root := cib.Empty()
		for _, text := range texts {
			var problems []cib.Problem
			if root, _, problems = Load(text, root, Update); root == nil {
				t.Fatalf("%q: %v", texts, problems)
			}
		}
		if again, edits, problems := Load(all, root, Replace); again == nil || len(edits) > 0 ||
			len(root.Path("configuration", "acls").Kids()) != len(lines) {
			t.Errorf("%q: %v\n%s", texts, problems, root.AppendXML(nil, true))
		}
	}
}
