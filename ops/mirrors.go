package ops

// MirrorShown is a DRBD resource on all members where it is up.
type MirrorShown struct {
	Name    string       `json:"name" doc:"DRBD resource name"`
	Level   Level        `json:"level" enum:"ok,busy,warn,down,unknown" doc:"down for a split brain, busy while resynchronizing, warn if not replicating, unknown if the peer is not a cluster member"`
	Verdict string       `json:"verdict" doc:"replication state as text, with a remedy if the data is not replicated"`
	Split   bool         `json:"split" doc:"split brain: each node has changes that the other does not have; \"mainstay drbd mend NAME --discard NODE\" discards the changes of one node"`
	Sides   []MirrorSide `json:"sides" doc:"state of the DRBD resource on each node"`
}

// MirrorSide is one node's part of a mirror, in DRBD's words.
type MirrorSide struct {
	Node       string `json:"node"`
	Role       string `json:"role" doc:"DRBD role: Primary or Secondary"`
	Disk       string `json:"disk" doc:"DRBD disk state, such as UpToDate, Inconsistent or Outdated"`
	Connection string `json:"connection" doc:"DRBD connection state, such as Connected, Connecting or StandAlone"`
	Suspended  bool   `json:"suspended" doc:"writes are suspended"`
	InSync     *int64 `json:"in_sync" doc:"resynchronization progress of this disk in percent, in steps of ten; null if it is not resynchronizing"`
	Loss       string `json:"loss,omitempty" doc:"in a split brain, the data that would be lost if this node's changes were discarded"`
	Refused    string `json:"refused,omitempty" doc:"in a split brain, the reason why this node's changes cannot be discarded, and the remedy"`
	Discarding bool   `json:"discarding" doc:"the node was requested to discard its changes, but DRBD has not started to do so"`
}
