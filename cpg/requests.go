package cpg

type client struct {
	group string
	pid   uint32

	// The fragmented message that the client is sending.
	total, remaining int64
	interrupted      bool
}

// Join requests that a client enter a group. Like all requests, it is accepted at any time, and waits
// for a membership change to finish.
func (m *Machine) Join(id Client, name string, pid uint32) error {
	if len(name) > MaxName {
		return ErrInvalid
	}
	count := 0
	for _, p := range m.Members(name) {
		if p.Node != m.self {
			count++
		}
	}
	for other, c := range m.clients { //order: any match gives the same result
		if other == id || c.group == name && c.pid == pid {
			return ErrJoined
		}
		if c.group == name {
			count++
		}
	}
	if count >= MaxMembers {
		return ErrFull
	}
	m.clients[id] = &client{group: name, pid: pid}
	m.outbox.push(request{id, record{kind: kindJoin, group: name, pid: pid}})
	return nil
}

// Leave requests that a client leave its group. It receives events up to its own departure.
func (m *Machine) Leave(id Client) error {
	if !m.remove(id, kindLeave) {
		return ErrNotJoined
	}
	return nil
}

// Disconnect reports a client as down if it is in a group. Its accepted messages are delivered first.
func (m *Machine) Disconnect(id Client) { m.remove(id, kindDisconnect) }

func (m *Machine) remove(id Client, how kind) bool {
	c, joined := m.clients[id]
	if joined {
		delete(m.clients, id)
		m.outbox.push(request{id, record{kind: how, group: c.group, pid: c.pid}})
	}
	return joined
}

// Send multicasts to a client's group, and keeps the data. The caller limits [Machine.Queued].
func (m *Machine) Send(id Client, p Payload) error {
	c := m.clients[id]
	switch {
	case c == nil:
		return ErrNotJoined
	case len(p.Data) > MaxData || p.Part > Last:
		return ErrInvalid
	case p.Part != Whole:
		if err := c.addFragment(p); err != nil {
			return err
		}
	}
	m.outbox.push(request{id, record{kindMessage, c.group, c.pid, p}})
	return nil
}

// addFragment checks the lengths, because libcpg trusts them when it reassembles a message.
func (c *client) addFragment(p Payload) error {
	total, remaining := c.total, c.remaining
	if p.Part == First {
		total, remaining = int64(p.Total), int64(p.Total)
	} else if c.interrupted {
		return ErrInterrupted
	}
	remaining -= int64(len(p.Data))
	if int64(p.Total) != total || remaining < 0 || (remaining == 0) != (p.Part == Last) {
		return ErrInvalid
	}
	c.total, c.remaining, c.interrupted = total, remaining, false
	return nil
}

// ReportLag causes a [Lag] for a client's group on all nodes.
func (m *Machine) ReportLag(id Client) {
	if c := m.clients[id]; c != nil {
		m.outbox.push(request{id, record{kind: kindLag, group: c.group, pid: c.pid}})
	}
}

// Queued returns the size in bytes of a client's requests that have not been delivered.
func (m *Machine) Queued(id Client) int { return m.outbox.byClient[id] }
