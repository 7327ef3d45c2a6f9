package slab

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Lists that grow in one slab do not see what the others hold.
func TestListsOfASlabDoNotOverlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s Slab[int]
		want := make([][]int, 4)
		have := make([][]int, 4)
		for range rapid.IntRange(1, 200).Draw(t, "steps") {
			i, v := rapid.IntRange(0, 3).Draw(t, "list"), rapid.Int().Draw(t, "value")
			if rapid.Bool().Draw(t, "grow") {
				have[i], want[i] = s.Push(have[i], v), append(want[i], v)
			} else {
				*s.One() = v
			}
		}
		for i := range have {
			if !slices.Equal(have[i], want[i]) {
				t.Fatalf("list %d is %v, want %v", i, have[i], want[i])
			}
		}
	})
}

// Memory that is handed out again is blank, and as large as was asked for.
func TestResetSlabIsLikeNew(t *testing.T) {
	var s Slab[int]
	rapid.Check(t, func(t *rapid.T) {
		s.Reset()
		for _, n := range rapid.SliceOf(rapid.IntRange(0, 1500)).Draw(t, "sizes") {
			l := s.List(n)[:n]
			for i, v := range l {
				if l[i] = 1; v != 0 {
					t.Fatalf("value %d of %d has been used", i, n)
				}
			}
		}
	})
}
