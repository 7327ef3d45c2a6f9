package cib

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func numbered(id, version int) *Elem {
	return New("lrm_resource", Attr{"id", "r" + strconv.Itoa(id)}, Attr{"version", strconv.Itoa(version)})
}

func TestPutIndexedIsPut(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	plain := New("lrm_resources").Append(Comment("first"), numbered(7, 0), numbered(7, 1))
	indexed := plain
	var versions [][2]*Elem
	for step := range 5000 {
		kid := numbered(random.IntN(600), step)
		switch random.IntN(400) {
		case 0:
			gone := func(k *Elem) bool { return k.ID() == kid.ID() }
			plain, indexed = plain.Drop(gone), indexed.Drop(gone)
		case 1:
			plain, indexed = plain.With("step", strconv.Itoa(step)), indexed.With("step", strconv.Itoa(step))
		case 2:
			indexed = indexed.Sealed()
		case 3: // a branch must not affect the version that it starts from
			indexed.PutIndexed(numbered(1000, step))
		default:
			plain, indexed = plain.Put(kid), indexed.PutIndexed(kid)
		}
		id := "r" + strconv.Itoa(random.IntN(700))
		if indexed.Index(kid.Name(), id) != plain.Index(kid.Name(), id) || indexed.ChildID(kid.Name(), id) != plain.ChildID(kid.Name(), id) {
			t.Fatalf("step %d: %s is not found as in the plain list", step, id)
		}
		versions = append(versions, [2]*Elem{plain, indexed})
	}
	for step, v := range versions {
		if !slices.Equal(v[0].Kids(), v[1].Kids()) || Hash(v[0]) != Hash(v[1]) {
			t.Fatalf("the children after step %d differ", step)
		}
	}
}

func BenchmarkPutIndexed(b *testing.B) {
	for _, n := range []int{200, 2000, 20000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var kids []*Elem
			for i := range n {
				kids = append(kids, numbered(i, 0))
			}
			list := New("lrm_resources").WithKids(kids)
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				list = list.PutIndexed(kids[i%n])
			}
		})
	}
}
