package workqueue

import (
	"slices"
	"testing"
)

func TestOrderAndLimit(t *testing.T) {
	var q Queue
	started, release := make(chan struct{}), make(chan struct{})
	q.Add(func() { close(started); <-release })
	<-started
	var done []int
	for i := range maxOptional {
		if !q.TryAdd(func() { done = append(done, i) }) {
			t.Fatalf("function %d was rejected", i)
		}
	}
	if q.TryAdd(func() { t.Error("a rejected function ran") }) {
		t.Error("a full queue accepted optional work")
	}
	q.Add(func() { done = append(done, maxOptional) })
	close(release)
	q.Wait(t.Context())
	if len(done) != maxOptional+1 || !slices.IsSorted(done) {
		t.Errorf("%d functions ran, in order: %t", len(done), slices.IsSorted(done))
	}
}
