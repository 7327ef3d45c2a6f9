package editdist

import "testing"

func TestDistance(t *testing.T) {
	for _, c := range []struct {
		a, b        string
		limit, want int
	}{
		{"", "", 3, 0},
		{"token", "token", 3, 0},
		{"", "ab", 3, 2},
		{"tokn", "token", 3, 1},
		{"taken", "token", 3, 1},
		{"qourum", "quorum", 3, 1},
		{"kitten", "sitting", 9, 3},
		{"abcdef", "uvwxyz", 3, 3},
		{"a", "abcdefgh", 3, 3},
	} {
		if got, back := Distance(c.a, c.b, c.limit), Distance(c.b, c.a, c.limit); got != c.want || back != c.want {
			t.Errorf("Distance(%q, %q, %d) = %d, reversed %d, want %d", c.a, c.b, c.limit, got, back, c.want)
		}
	}
}
