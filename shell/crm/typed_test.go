package crm

import (
	"strings"
	"testing"

	"mainstay/cib"
)

// Text copied from a wiki, a chat or a word processor means what its author typed,
// and a warning names the character; what is quoted stays as it is.
func TestCopiedText(t *testing.T) {
	for _, c := range []struct{ params, value, warning string }{
		{"fake=“10.0.0.9”", "10.0.0.9", "treating the typographic quote “"},
		{"fake=„a b“", "a b", "treating the typographic quote „"},
		{"fake=‘a \"b\"’ state=1", `a "b"`, "treating the typographic quote ‘"},
		{"fake=it’s", "it’s", ""},
		{"fake=“open", "“open", ""},
		{"fake=10.0.0.8\u00a0state=24", "10.0.0.8", "treating a no-break space as a regular space"},
		{"fake=10.0.0.7\u200b", "10.0.0.7", "ignoring an invisible character (U+200B)"},
		{"\ufeffparams fake=1", "1", "invisible character (U+FEFF)"},
		{"fake=👩\u200d🔧", "👩\u200d🔧", ""},
		{"fake=\"“x” y’s\"", "“x” y’s", ""},
		{"fake='“x”'", "“x”", ""},
		{"fake=\"1\u200b\"", "1\u200b", "quoted text contains an invisible character (U+200B)"},
		{"fake=\"1\u00a0\"", "1\u00a0", "quoted text contains a no-break space"},
		{"fake=\"\\\" “x” \\\\\" state=“y”", "\" “x” \\", "treating the typographic quote “"},
		{"fake=\"a\n“b” c\" state=1", "a\n“b” c", ""},
	} {
		text := "primitive a Dummy params " + strings.TrimPrefix(c.params, "params ")
		if strings.HasPrefix(c.params, "\ufeff") {
			text = "\ufeffprimitive a Dummy params fake=1"
		}
		root, _, problems := Load(text, cib.Empty(), Update)
		if root == nil {
			t.Errorf("%q: %v", text, problems)
			continue
		}
		got := root.Path("configuration", "resources", "primitive", "instance_attributes", "nvpair").Get("value")
		said := ""
		for _, p := range problems {
			if p.Code == codeCharacters {
				said += p.String()
			}
		}
		if got != c.value || (c.warning == "") != (said == "") || !strings.Contains(said, c.warning) {
			t.Errorf("%q is %q, want %q; said %q, want %q", text, got, c.value, said, c.warning)
		}
		checkStable(t, root)
	}
}
