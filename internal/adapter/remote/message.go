// Package remote runs operations on machines that are no members of the cluster. A member
// holds the connection to such a remote node: it passes on what the coordinator orders,
// and tells the cluster what came of it. The remote node's executor is the one that
// members have; it goes on when its connection breaks or moves to another member.
package remote

import (
	"fmt"
	"time"

	"mainstay/fence"
	"mainstay/internal/adapter/secret"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/ops"
)

// Port is the TCP port of a remote node where its connection names none.
const Port = 3121

// order is what a member asks of a remote node's executor: one of its fields is set.
type order struct {
	Order   *lrm.Order   `json:",omitempty"`
	Cancel  *lrm.Cancel  `json:",omitempty"`
	Forget  *lrm.Forget  `json:",omitempty"`
	Cleared *lrm.Cleared `json:",omitempty"`
	Coming  *lrm.Coming  `json:",omitempty"`
	Void    *lrm.Void    `json:",omitempty"`
	Recall  *lrm.Recall  `json:",omitempty"` // only for a node that has asked for it
	Keys    [][]byte     `json:",omitempty"` // the cluster's, the newest first
	Detach  bool         `json:",omitempty"` // see Server.detach
	Dismiss bool         `json:",omitempty"` // a node that leaves need not wait
	Disarm  *uint64      `json:",omitempty"` // accompanies Dismiss, except from an older member; see agent.Dismiss

	Secrets []secret.Secret `json:",omitempty"` // alone, or for Order

	Unscheduled bool `json:",omitempty"` // accompanies Detach; see agent.Unscheduled

	Tolerance *time.Duration `json:",omitempty"` // replaces that of the hello
}

func wrap(in lrm.Input) order {
	switch in := in.(type) {
	case lrm.Order:
		return order{Order: &in}
	case lrm.Cancel:
		return order{Cancel: &in}
	case lrm.Forget:
		return order{Forget: &in}
	case lrm.Cleared:
		return order{Cleared: &in}
	case lrm.Coming:
		return order{Coming: &in}
	case lrm.Recall:
		return order{Recall: &in}
	case lrm.Void:
		return order{Void: &in}
	}
	panic(fmt.Sprintf("remote: no message for %T", in))
}

// input is what the order asks, nil if this version does not know it.
func (o order) input() lrm.Input {
	switch {
	case o.Order != nil:
		return *o.Order
	case o.Cancel != nil:
		return *o.Cancel
	case o.Forget != nil:
		return *o.Forget
	case o.Cleared != nil:
		return *o.Cleared
	case o.Coming != nil:
		return *o.Coming
	case o.Recall != nil:
		return *o.Recall
	case o.Void != nil:
		return *o.Void
	}
	return nil
}

// news is what an executor has to tell: its whole history at the beginning of a session,
// else one change, that its users have questions, that it has new keys, or that it leaves.
type news struct {
	LRM     string        `json:",omitempty"`
	Arming  fence.Arming  `json:",omitzero"`  // accompanies LRM
	Journal journal.State `json:",omitempty"` // accompanies LRM
	Record  *lrm.Record   `json:",omitempty"`
	Erase   *lrm.Erase    `json:",omitempty"`
	Answer  *lrm.Answer   `json:",omitempty"`
	Call    bool          `json:",omitempty"`
	Keys    string        `json:",omitempty"` // names the keys that it has
	Leaves  bool          `json:",omitempty"` // alone, or with LRM

	Failure *ops.FailureRecord `json:",omitempty"` // older members ignore it
}
