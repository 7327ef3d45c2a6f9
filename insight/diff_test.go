package insight

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// The lines of a difference lead from one text to the other, in either way of comparing.
func TestDiffLeadsThere(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b", "c", "d", "e", "f", "g"}), 0, 12)
		x, y := text.Draw(t, "x"), text.Draw(t, "y")
		for _, few := range []int{0, 4, fewPairs} {
			diff := diffBetween(nil, x, y, few)
			left := slices.Clone(x)
			rest := slices.Clone(y)
			for _, d := range diff {
				from := &left
				if d[0] == '+' {
					from = &rest
				}
				i := slices.Index(*from, d[1:])
				if i < 0 {
					t.Fatalf("%q is in neither text", d)
				}
				*from = slices.Delete(*from, i, i+1)
			}
			slices.Sort(left)
			slices.Sort(rest)
			if !slices.Equal(left, rest) {
				t.Fatalf("%q → %q: %q leaves different lines", x, y, diff)
			}
		}
	})
}

func TestDiffLines(t *testing.T) {
	for _, c := range []struct{ a, b, want string }{
		{"", "", ""},
		{"x\n", "x\n", ""},
		{"", "x\n", "+x"},
		{"a\nb\nc\n", "a\nc\nd\n", "-b +d"},
		{"a\nb\n", "b\na\n", "-a +a"},
	} {
		if got := strings.Join(Diff(c.a, c.b), " "); got != c.want {
			t.Errorf("%q → %q: %q, want %q", c.a, c.b, got, c.want)
		}
	}
}

func TestDiffConfigNamesTheObject(t *testing.T) {
	const a, b = "primitive a Dummy \\\n", "primitive b Dummy \\\n"
	for _, c := range []struct{ name, from, to, want string }{
		{"equal", a + "\tparams x=1\n", a + "\tparams x=1\n", ""},
		{"parameter", a + "\tparams x=1\n" + b + "\tparams x=1\n", a + "\tparams x=1\n" + b + "\tparams x=2\n",
			" " + b + "-\tparams x=1\n+\tparams x=2"},
		{"new object", a + "\tparams x=1\n", a + "\tparams x=1\n" + b + "\tparams x=1\n", "+" + b + "+\tparams x=1"},
		{"first parameter", "primitive a Dummy\n", a + "\tparams x=1\n", "-primitive a Dummy\n+" + a + "+\tparams x=1"},
	} {
		if got := strings.Join(DiffConfig(c.from, c.to), "\n"); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, c.want)
		}
	}
}
