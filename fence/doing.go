package fence

// Doing tells in a word how far the oldest request is: with this node, or with another.
func (m *Machine) Doing() string {
	if len(m.requests) == 0 {
		return "idle"
	}
	for _, x := range m.runs {
		if x.id == m.requests[0].ID {
			return [...]string{"learning", "asking", "prepared", "delayed", "queued", "acting", "reported"}[x.stage]
		}
	}
	return "with another"
}
