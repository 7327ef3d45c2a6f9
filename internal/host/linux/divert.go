package linux

import (
	"bytes"
	"slices"

	"mainstay/internal/host"
)

// diversion takes some datagrams away from the event loop.
type diversion struct {
	prefix  []byte
	receive func(host.Datagram)
}

// Divert passes the datagrams that begin with a prefix to a function, instead of returning them
// from Next. It must be called before Next. The function runs on the loop's goroutine.
func (m *Machine) Divert(prefix string, receive func(host.Datagram)) {
	m.diversion = diversion{[]byte(prefix), receive}
}

// filter returns the datagrams that are not diverted.
func (d diversion) filter(arrived []host.Datagram) []host.Datagram {
	return slices.DeleteFunc(arrived, func(x host.Datagram) bool {
		diverted := d.receive != nil && bytes.HasPrefix(x.Data, d.prefix)
		if diverted {
			d.receive(x)
		}
		return diverted
	})
}
