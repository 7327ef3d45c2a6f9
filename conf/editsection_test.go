package conf

import "testing"

func TestEditSections(t *testing.T) {
	const text = "a {\n    # note\n    k: 1\n    b {\n        n: 0\n    }\n    k: 2\n}\n"
	second := Place{Path: "a.b", Key: "n", Value: "1"}
	for _, c := range []struct {
		got  []byte
		want string
	}{
		{SetKeyAt([]byte(text), Place{Path: "a"}, "k", "3"), "a {\n    # note\n    k: 3\n    b {\n        n: 0\n    }\n}\n"},
		{SetKeyAt([]byte(text), Place{Path: "a"}, "k", ""), "a {\n    # note\n    b {\n        n: 0\n    }\n}\n"},
		{SetKeyAt([]byte(text), second, "x", ""), text},
		{SetKeyAt([]byte(text), second, "x", "y"), text[:len(text)-2] + "    b {\n        n: 1\n        x: y\n    }\n}\n"},
		{SetKeyAt([]byte(text), Place{Path: "c.d"}, "x", "y"), text + "\nc {\n    d {\n        x: y\n    }\n}\n"},
		{RemoveSection([]byte(text), Place{Path: "a.b"}), "a {\n    # note\n    k: 1\n    k: 2\n}\n"},
		{RemoveSection([]byte(text), second), text},
	} {
		if string(c.got) != c.want {
			t.Errorf("got:\n%s\nwant:\n%s", c.got, c.want)
		}
	}
}
