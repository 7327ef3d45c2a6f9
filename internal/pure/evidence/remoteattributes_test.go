package evidence

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func TestSavedRemoteAttributesYieldToNewerKnowledge(t *testing.T) {
	withState := func(rest string) *cib.Elem {
		root, err := cib.ParseString(`<cib><status><node_state id="far" uname="far" remote_node="true"` +
			rest + `</node_state></status></cib>`)
		if err != nil {
			t.Fatal(err)
		}
		return root
	}
	attributes := func(names ...string) string {
		text := `><transient_attributes id="far"><instance_attributes id="status-far">`
		for _, name := range names {
			text += `<nvpair id="` + name + `" name="` + name + `" value="1"/>`
		}
		return text + `</instance_attributes></transient_attributes>`
	}
	saved := ListRemoteAttributes(withState(attributes("a", "b", "shutdown")))
	left := saved.Without("far", "a").Without("near", "b").FindMissing(withState(`>`), "far")
	if pairs := left.Child("instance_attributes").Kids(); len(pairs) != 1 || pairs[0].ID() != "b" {
		t.Errorf("after a was deleted, restored %v", left)
	}
	for rest, want := range map[string]string{
		`>`: "a b", attributes("a"): "b", `><lrm/>`: "", ` node_fenced="7">`: "", ` expected="down">`: "",
	} {
		var names []string
		for _, pair := range saved.FindMissing(withState(rest), "far").Child("instance_attributes").Kids() {
			names = append(names, pair.Get("name"))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("state %s: restored %q, want %q", rest, got, want)
		}
	}
}
