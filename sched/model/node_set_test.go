package model

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestNodeSetHasWhatWasAdded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s NodeSet
		added := rapid.SliceOf(rapid.IntRange(0, 200)).Draw(t, "nodes")
		for _, i := range added {
			s.Add(&Node{Idx: i})
		}
		for i := range 300 {
			if got := s.Has(&Node{Idx: i}); got != slices.Contains(added, i) {
				t.Fatalf("Has(%d) = %v", i, got)
			}
		}
		if s.Empty() != (len(added) == 0) {
			t.Fatalf("Empty() = %v", s.Empty())
		}
	})
}
