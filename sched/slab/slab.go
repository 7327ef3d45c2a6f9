// Package slab hands out memory for many small values that live equally long.
package slab

// Slab hands out the values of one type from larger pieces of memory. All of
// them live as long as the plan, so that they need not be known one by one to
// the garbage collector; a piece is twice as large as the one before it, so that
// a small plan stays small.
type Slab[T any] struct {
	free   []T
	pieces [][]T
	used   int // of the pieces
}

const smallestPiece, doublings = 16, 6

// One is a new value.
func (s *Slab[T]) One() *T {
	if len(s.free) == 0 {
		s.refill(1)
	}
	v := &s.free[0]
	s.free = s.free[1:]
	return v
}

// List is an empty list with room for n values.
func (s *Slab[T]) List(n int) []T {
	if len(s.free) < n {
		s.refill(n)
	}
	l := s.free[:0:n]
	s.free = s.free[n:]
	return l
}

func (s *Slab[T]) refill(n int) {
	if s.used == len(s.pieces) {
		s.pieces = append(s.pieces, nil)
	}
	if s.free = s.pieces[s.used]; len(s.free) >= n {
		clear(s.free)
	} else {
		s.free = make([]T, max(n, smallestPiece<<min(s.used, doublings)))
		s.pieces[s.used] = s.free
	}
	s.used++
}

// Reset has the same memory handed out again. Nobody may use a value from before any more.
func (s *Slab[T]) Reset() { s.free, s.used = nil, 0 }

// Push appends to a list whose memory is of the slab.
func (s *Slab[T]) Push(l []T, v T) []T {
	if len(l) == cap(l) {
		l = append(s.List(max(2, 2*cap(l))), l...)
	}
	return append(l, v)
}
