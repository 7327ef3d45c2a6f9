package engine

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"mainstay/replica"
)

// A member that loses one of its networks stays a member, but may no longer reach its remote nodes.
// Reporting their connections as failed would fence healthy nodes. It sets its own fail count for
// them instead, so that the scheduler migrates them. If the next member cannot connect either, the
// remote node is fenced as usual.

// RemoteOverdue says that a remote node has been unreachable for the stall tolerance. RemoteDown
// follows shortly, unless the connection is restored or begins to migrate.
type RemoteOverdue struct{ Node string }

func (RemoteOverdue) input() {}

// linkFailureWindow is how long, beyond the tolerance, a link's failure explains that of a connection.
const linkFailureWindow = 10 * time.Second

// handover is the last link that this node lost to all peers, and the connections it gave up since.
type handover struct {
	link        int
	failedAt    time.Duration // 0: no link has failed
	connections []string
}

// trackOwnLinks follows a link that came up or went down.
func (e *Engine) trackOwnLinks(number int) {
	h := &e.handover
	switch up := slices.ContainsFunc(e.links.list, func(l Link) bool { return l.Number == number && l.Up }); {
	case !up:
		h.link, h.failedAt = number, e.now.Mono
	case number == h.link:
		for _, connection := range h.connections {
			e.banConnection(connection, false)
		}
		*h = handover{}
	}
}

// handOver has another member take a connection, if the fault is likely to be on this side.
func (e *Engine) handOver(connection string) {
	h := &e.handover
	if h.failedAt == 0 || e.now.Mono-h.failedAt > e.StallTolerance()+linkFailureWindow ||
		!slices.ContainsFunc(e.links.list, func(l Link) bool { return l.Up }) {
		return
	}
	e.eventAt(Warning, "link", fmt.Sprintf("remote node %s is unreachable while link %d is down; moving its connection to another cluster node", connection, h.link),
		"node", connection, "link", h.link)
	h.connections = append(h.connections, connection)
	e.banConnection(connection, true)
}

// banConnection sets or deletes this node's fail count for the start of a connection.
func (e *Engine) banConnection(connection string, ban bool) {
	e.submit(replica.Update{Attributes: []replica.Attribute{
		{Node: e.name, Name: "fail-count-" + connection + "#start_0", Value: "INFINITY", Delete: !ban},
		{Node: e.name, Name: "last-failure-" + connection + "#start_0", Value: strconv.FormatInt(e.wall(), 10), Delete: !ban},
	}})
}
