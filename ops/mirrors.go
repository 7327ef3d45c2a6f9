package ops

// MirrorShown is a DRBD resource on all members where it is up.
type MirrorShown struct {
	Name    string       `json:"name" doc:"DRBD's name for it"`
	Level   Level        `json:"level" enum:"ok,busy,warn,down,unknown" doc:"down: split brain; busy: it resynchronizes; warn: not mirrored; unknown: the peer is no member"`
	Verdict string       `json:"verdict" doc:"whether the data are mirrored, and what helps if not"`
	Split   bool         `json:"split" doc:"each node has changes that the other lacks; the plan of \"mainstay drbd mend NAME --discard NODE\" gives up those of one"`
	Sides   []MirrorSide `json:"sides" doc:"by node"`
}

// MirrorSide is one node's part of a mirror, in DRBD's words.
type MirrorSide struct {
	Node       string `json:"node"`
	Role       string `json:"role" doc:"Primary, Secondary"`
	Disk       string `json:"disk" doc:"UpToDate, Inconsistent, Outdated …"`
	Connection string `json:"connection" doc:"Connected, Connecting, StandAlone …"`
	Suspended  bool   `json:"suspended" doc:"writes wait"`
	InSync     *int64 `json:"in_sync" doc:"percent, in steps of ten, while this disk is brought up to date; else null"`
	Loss       string `json:"loss,omitempty" doc:"in a split brain: what the node would lose"`
	Refused    string `json:"refused,omitempty" doc:"in a split brain: why its changes cannot be discarded, with the remedy"`
	Discarding bool   `json:"discarding" doc:"it has been told to give its changes up, and DRBD has not begun yet"`
}
