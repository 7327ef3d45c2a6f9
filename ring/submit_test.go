package ring

import (
	"encoding/binary"
	"fmt"
	"time"
)

// submit makes a node send a message of some size.
func (s *sim) submit(id, size int) {
	n := s.node(id)
	if !n.up {
		return
	}
	b := payload(n, size)
	n.life.submitted = append(n.life.submitted, binary.BigEndian.Uint64(b))
	safe := s.safes > 0 && s.rng.Float64() < s.safes
	if safe {
		n.life.safe[binary.BigEndian.Uint64(b)] = true
	}
	var within time.Duration
	if size%5 == 3 { // not drawn, so that a seed's faults stay what they are
		within = 20 * time.Millisecond
	}
	s.step(n, Submit{Payload: b, Safe: safe, Within: within})
}

// payload makes a message that names its origin and can be checked.
func payload(n *simNode, size int) []byte {
	b := make([]byte, max(size, 8))
	id := uint64(n.id)<<48 | n.inc<<32 | uint64(len(n.life.submitted)+1)
	binary.BigEndian.PutUint64(b, id)
	for i := 8; i < len(b); i++ {
		b[i] = byte(id) + byte(i*7)
	}
	return b
}

func checkPayload(b []byte) {
	id := binary.BigEndian.Uint64(b)
	for i := 8; i < len(b); i++ {
		if b[i] != byte(id)+byte(i*7) {
			panic(fmt.Sprintf("message %x is garbled at byte %d", id, i))
		}
	}
}
