package coroserver

// handles holds the iterators or trackers of one connection.
type handles[T any] struct {
	limit int
	last  uint64
	open  map[uint64]T
}

func newHandles[T any](limit int) handles[T] { return handles[T]{limit: limit, open: map[uint64]T{}} }

// add returns the response that gives the client its handle.
func (h *handles[T]) add(x T) *encoder {
	if len(h.open) == h.limit {
		return respond(errNoMemory).u64(0)
	}
	h.last++
	h.open[h.last] = x
	return respond(ok).u64(h.last)
}

func (h *handles[T]) remove(handle uint64, ifUnknown result) (T, result) {
	x, found := h.open[handle]
	if !found {
		return x, ifUnknown
	}
	delete(h.open, handle)
	return x, ok
}
