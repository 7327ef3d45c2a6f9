package remotes

import (
	"fmt"
	"strconv"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/replica"
)

// A member that loses one of its networks stays a member, but may no longer reach its remote nodes.
// Reporting their connections as failed would fence healthy nodes. It sets its own fail count for
// them instead, so that the scheduler migrates them. The DC may be waiting for a slow operation, so a
// connection that is lost first is recorded as stopped, and is then started elsewhere. If the next
// member cannot connect either, the remote node is fenced as usual.

// linkFailureWindow is how long, beyond the tolerance, a link's failure explains that of a connection.
const linkFailureWindow = 10 * time.Second

// handover is the last link that this node lost to all peers, and the connections it gave up since.
type handover struct {
	link        int
	failedAt    time.Duration // 0: no link has failed
	connections []string
}

// LinkChanged follows a link of this node. up says whether it still reaches any peer.
func (m *Machine) LinkChanged(f cluster.Facts, link int, up bool) (out effect.List) {
	switch h := &m.handover; {
	case !up:
		h.link, h.failedAt = link, f.Now
	case link == h.link:
		for _, connection := range h.connections {
			m.setOffered(connection, false)
			out.Add(ban(f, connection, false))
		}
		*h = handover{}
	}
	return out
}

// Overdue has another member take a connection that is about to be lost, if the fault is likely to be
// on this side. anyLinkUp says whether this node still reaches a peer.
func (m *Machine) Overdue(f cluster.Facts, connection string, anyLinkUp bool) effect.List {
	h := &m.handover
	if h.failedAt == 0 || f.Now-h.failedAt > f.Tolerance+linkFailureWindow || !anyLinkUp {
		return nil
	}
	h.connections = append(h.connections, connection)
	m.setOffered(connection, f.Caps.RemoteLosses)
	text := fmt.Sprintf("remote node %s is unreachable while link %d is down; moving its connection to another cluster node", connection, h.link)
	return effect.List{effect.NewEvent(effect.Warning, "link", text, "node", connection, "link", h.link), ban(f, connection, true)}
}

func (m *Machine) setOffered(node string, offered bool) {
	m.update(node, func(c *connection) { c.offered = offered })
}

// ban sets or deletes this node's fail count for the start of a connection.
func ban(f cluster.Facts, connection string, banned bool) effect.Effect {
	return effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{
		{Node: f.Name, Name: "fail-count-" + connection + "#start_0", Value: "INFINITY", Delete: !banned},
		{Node: f.Name, Name: "last-failure-" + connection + "#start_0", Value: strconv.FormatInt(f.Unix(), 10), Delete: !banned},
	}}}
}
