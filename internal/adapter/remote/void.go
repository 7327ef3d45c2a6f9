package remote

import (
	"encoding/json"

	"mainstay/jsonread"
)

// void has the other end begin no operation that was ordered and did not arrive there yet:
// who coordinates now does not know of it. The frames keep their numbers.
func (s *session) void() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.unheard {
		if o, err := jsonread.As[order](s.unheard[i].Body); err == nil && o.Order != nil {
			s.unheard[i].Body = json.RawMessage("{}")
		}
	}
}
