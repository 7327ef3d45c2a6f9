// Package apiserver serves a running node to its users: HTTP and JSON on a Unix socket
// whose peer's credentials say who asks, server-sent events for watching,
// Prometheus metrics and a description of it all in OpenAPI. It decides nothing;
// what can be asked is in package ops, and the node behind it is a Cluster.
package apiserver

import (
	"context"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/status"
)

// Cluster is the running node as the API sees it. Methods may be called from any
// goroutine; errors that are an *ops.Problem reach the user as they are.
type Cluster interface {
	// State returns the present state; the caller must not change it. The
	// links are measured for it.
	State() *ops.State
	// CIB is the present document; nil while there is none.
	CIB() *cib.Elem
	// Status unpacks the present CIB for displays, or the part of it that somebody may
	// read.
	Status(root *cib.Elem) (*status.Cluster, error)
	// Do carries out any other request; user is who asks, by the socket's peer
	// credentials. The answer is of the type that ops.Routes has for the request.
	// A ReadCIB is always for the whole document with everything that was answered.
	Do(ctx context.Context, user string, r ops.Request) (any, error)
	// Watch sends what happens until ctx ends, then closes the channel. A slow
	// reader misses events but sees the latest. With the id of an event, what came
	// after it is sent first; the answer is the id from which on nothing is missed,
	// which is another one if that is no longer known.
	Watch(ctx context.Context, after string) (from string, events <-chan ops.Event)
}
