package model

import (
	"mainstay/internal/pure/fenceloop"
	"mainstay/sched/value"
)

// FenceLoopOf returns what is recorded about the fencings that a primitive has caused on the node.
func (n *Node) FenceLoopOf(r *Resource) fenceloop.Record {
	if n == nil || len(n.FenceLoops) == 0 {
		return fenceloop.Record{}
	}
	key := fenceloop.Key{Node: n.Name, Resource: r.ID}
	if r.Anonymous() {
		key.Resource = value.Base(r.ID)
	}
	return fenceloop.Find(n.FenceLoops, key)
}
