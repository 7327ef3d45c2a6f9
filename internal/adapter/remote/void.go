package remote

import (
	"encoding/json"

	"mainstay/jsonread"
	"mainstay/lrm"
)

// void has the other end begin no operation that was ordered and did not arrive there yet:
// who coordinates now does not know of it. The frames keep their numbers.
func (s *session) void() { s.voidIf(func(*lrm.Order) bool { return true }) }

// voidAfterReboot is void for a node that has lost its history. Probes are kept: they change
// nothing, and if the history was empty already, the DC sees no change and waits for them.
func (s *session) voidAfterReboot() {
	s.voidIf(func(o *lrm.Order) bool { return o.Op != "monitor" || o.Interval > 0 })
}

func (s *session) voidIf(matches func(*lrm.Order) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.unheard {
		if o, err := jsonread.As[order](s.unheard[i].Body); err == nil && o.Order != nil && matches(o.Order) {
			s.unheard[i].Body = json.RawMessage("{}")
		}
	}
}
