package transit

import "mainstay/heap"

// sweep is the order in which ready steps are looked at: upwards through the
// graph, then again from its beginning for what became ready behind the
// present position. A step made ready ahead of the position runs in the same
// pass. That order shows in the simulator's output.
type sweep struct {
	ahead  *heap.Heap[int] // at or above the position, smallest first
	behind *heap.Heap[int] // below the position: the next pass
	held   []int
	pos    int
	gone   map[int]bool // dropped while in one of the lists
}

func newSweep() sweep {
	lowest := func(a, b int) bool { return a < b }
	return sweep{ahead: heap.New(lowest, nil), behind: heap.New(lowest, nil)}
}

// add makes a step a candidate.
func (s *sweep) add(i int) {
	if i >= s.pos {
		s.ahead.Push(i)
	} else {
		s.behind.Push(i)
	}
}

// drop takes a candidate out again.
func (s *sweep) drop(i int) {
	if s.gone == nil {
		s.gone = map[int]bool{}
	}
	s.gone[i] = true
}

// release makes what was held a candidate again.
func (s *sweep) release() {
	for _, i := range s.held {
		s.add(i)
	}
	s.held = s.held[:0]
}

// verdict is what the caller says of a candidate.
type verdict int

const (
	take  verdict = iota // run it
	hold                 // look at it again after release
	leave                // forget it
)

// take removes and returns the next candidate that may run.
func (s *sweep) take(judge func(int) verdict) (int, bool) {
	for {
		if s.ahead.Len() == 0 {
			if s.behind.Len() == 0 {
				return 0, false
			}
			s.ahead, s.behind, s.pos = s.behind, s.ahead, 0
		}
		i := s.ahead.Pop()
		if s.gone[i] {
			continue
		}
		switch judge(i) {
		case take:
			s.pos = i + 1
			return i, true
		case hold:
			s.held = append(s.held, i)
		}
	}
}
