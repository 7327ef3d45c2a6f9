package remotes

import (
	"encoding/json"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/engine/internal/effect"
)

// The connection to a guest ends with the daemon, but the guest keeps running. If it counted as lost,
// it would be restarted with everything in it, so the next daemon of the same boot reconnects first.
// No other member can have started the guest meanwhile, because this node would have been fenced.

// GuestFile lists the guests to which this node is connected.
const GuestFile = "guests.json"

// reconnectTimeout is how long a guest may take to answer a restarted daemon.
const reconnectTimeout = 8 * time.Second

// Guest is an entry of GuestFile; see engine.Guest.
type Guest struct {
	Start  agent.Call
	Record string
}

type guests struct {
	connected []Guest
	inherited []Guest // that are still to be reconnected
}

// Inherit takes over the guests of the previous daemon. It returns the history of their connections.
func (m *Machine) Inherit(previous []Guest) *cib.Elem {
	resources := cib.New("lrm_resources")
	for _, g := range previous {
		m.guests.inherited = append(m.guests.inherited, g)
		record, err := cib.Parse([]byte(g.Record))
		if err != nil {
			continue // a probe finds the connection
		}
		resources = resources.Append(record)
		m.guests.connected = append(m.guests.connected, g)
		// Operations wait for the connection.
		m.update(g.Start.Rsc, func(c *connection) { c.up, c.start = true, &g.Start })
	}
	return cib.New("lrm").Append(resources)
}

// ReconnectGuests connects to the inherited guests, once.
func (m *Machine) ReconnectGuests() (out effect.List) {
	for _, g := range m.guests.inherited {
		g.Start.Op, g.Start.Timeout = "start", reconnectTimeout
		out.Add(m.run(g.Start, reconnecting))
	}
	m.guests.inherited = nil
	return out
}

// replace removes a guest's entry, adds the given one, and stores the list.
func (g *guests) replace(rsc string, entry ...Guest) effect.List {
	if len(g.connected)+len(entry) == 0 {
		return nil
	}
	g.connected = append(slices.DeleteFunc(g.connected, func(old Guest) bool { return old.Start.Rsc == rsc }), entry...)
	text, err := json.Marshal(g.connected)
	if err != nil {
		panic("remotes: cannot encode the list of guest nodes: " + err.Error())
	}
	return effect.List{effect.Write{Name: GuestFile, Data: text}}
}
