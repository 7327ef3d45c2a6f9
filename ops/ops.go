// Package ops is the vocabulary of a running cluster: one type for each request that
// one can make of it and for each thing that it shows, used unchanged by the daemon, its
// API, clients and tests, and one table of how requests travel over HTTP.
package ops

import (
	"mainstay/cib"
	"mainstay/member"
)

// Request is something that can be asked of a running node. Routes lists all of them.
//
// In the struct tags, path and query name the part of the URL that holds a field; all
// other fields are the JSON of the body. The tag doc describes a field to users.
type Request any

// Requests about the configuration and state of the cluster.
type (
	// ReadCIB asks for the CIB or a part of it.
	ReadCIB struct {
		Scope     string `json:"-" query:"scope" doc:"section name: resources, constraints, status, …"`
		XPath     string `json:"-" query:"xpath" doc:"XPath query; multiple matches are returned inside <xpath-query>"`
		Agreed    bool   `json:"-" query:"agreed" doc:"perform a linearizable read, which includes every change that any node has acknowledged and requires quorum; by default, this node's copy is returned"`
		NoHistory bool   `json:"-" query:"no_history" doc:"omit the operation history (<lrm>), which makes up most of a large CIB"`
	}
	// Edit changes the CIB. Its answer is the new version, sent once every member of
	// the view has it on disk. How it looks as JSON is in edit.go.
	Edit struct {
		Edits  []cib.Edit
		Base   *cib.Version // refuse if the configuration changed since; nil: do not check
		Client string       // program that asks: "mainstay", "cibadmin"
		Force  bool         // also without quorum: others may have gone on, and win when they meet
		DryRun bool         // validate and refuse as usual, but change nothing
		// These travel in the URL, where an older daemon ignores them instead of refusing the request.
		Agent  bool   `json:"-" query:"agent" doc:"the client is a resource agent; one working disk is enough"`
		Record bool   `json:"-" query:"record" doc:"with agent: an attribute that needs neither quorum nor a disk"`
		About  string `json:"-" query:"about" doc:"with record: its node; another node's needs quorum and a disk"`

		Document string `json:"-" query:"document" doc:"what a loaded document may change: intent, state or exact"`
	}
	// ReadStatus asks for the state of the cluster, as far as the asker may read it.
	ReadStatus struct {
		CIB       bool `json:"-" query:"cib" doc:"include the CIB from which the state was derived"`
		NoHistory bool `json:"-" query:"no_history" doc:"omit the operation history (<lrm>) from the included CIB"`
	}
	// ReadDisplay asks for the same in the form of "mainstay status -o json".
	ReadDisplay struct{}
	// ReadNode asks for the state of the node's daemon.
	ReadNode struct{}
	// ReadAttributes asks for transient node attributes.
	ReadAttributes struct {
		Node    string `json:"-" query:"node" doc:"list only the attributes of this node"`
		Name    string `json:"-" query:"name" doc:"list only the attribute with this name"`
		Deleted bool   `json:"-" query:"deleted" doc:"include deleted attributes"`
	}
	// FlushAttributes writes all dampened attributes to the CIB without further delay.
	FlushAttributes struct{}
	// SetAttribute sets or deletes one transient node attribute.
	SetAttribute struct {
		Node   string  `json:"node,omitempty" doc:"node name; default: the node that receives the request"`
		Name   string  `json:"name"`
		Value  string  `json:"value,omitempty"`
		Delete bool    `json:"delete,omitempty"`
		Set    string  `json:"set,omitempty" doc:"ID of the attribute set, if it is not the default set"`
		Delay  *Millis `json:"delay_ms,omitempty" doc:"dampening delay; if omitted, the attribute keeps its current delay"`
		// Private attributes are never written to the CIB.
		Private bool `json:"private,omitempty" doc:"do not write the attribute to the CIB"`
		Sync    bool `json:"sync,omitempty" doc:"respond only after every cluster member has received the update"`
		// These travel in the URL, where an older daemon ignores them instead of refusing the request.
		DelayOnly bool `json:"-" query:"delay_only" doc:"change only the dampening, not the value"`
		KeepDelay bool `json:"-" query:"keep_delay" doc:"use delay_ms only if the attribute has no dampening yet"`
		Agent     bool `json:"-" query:"agent" doc:"with sync: respond after 0.5 s at the latest"`
	}
	// Cleanup deletes failures, so that they no longer count.
	Cleanup struct {
		Resource  string `json:"-" path:"id" doc:"resource, including its clone instances and group members"`
		Node      string `json:"node,omitempty" doc:"clear failures only on this node"`
		Operation string `json:"operation,omitempty" doc:"clear only failures of this operation"`
		Interval  string `json:"interval,omitempty" doc:"clear only failures of the operation with this interval, such as 10s or 5min; the default unit is seconds"`
	}
	// Refresh deletes the whole operation history, so that resources are probed again.
	Refresh Cleanup
	// ReadHistory asks for the transitions that the members keep.
	ReadHistory struct {
		Before   string `json:"-" query:"before" doc:"list only transitions older than the one with this key"`
		Limit    int    `json:"-" query:"limit" doc:"maximum number of transitions; default: 100"`
		Resource string `json:"-" query:"resource" doc:"list only transitions with an action for this resource"`
	}
	// ReadTransition asks for one transition. Its graph is kept by the node that planned it,
	// its input by all who were members then.
	ReadTransition struct {
		Key string `json:"-" path:"number" doc:"transition key or number; a number selects the newest transition with that number, and 0 selects the latest transition"`
	}
)

// Requests about nodes, fencing and votes.
type (
	// Fence has a node fenced. It is answered when that has ended, which it does in a
	// time that the devices' time-outs bound.
	Fence struct {
		Node    string `json:"-" path:"name" doc:"node"`
		Action  string `json:"action" enum:"off,reboot,on" doc:"fencing action; default: reboot"`
		Timeout Millis `json:"timeout_ms,omitempty" doc:"timeout for each fence device"`
		Delay   Millis `json:"delay_ms,omitempty" doc:"delay before fencing, in addition to the delays of the fence devices; a negative value disables all delays"`
		Client  string `json:"client,omitempty"`
		AnyHost bool   `json:"any_host,omitempty" doc:"also accept a host that is not a node of the cluster, and use the fence devices that list it"`
		Devices string `json:"devices,omitempty" doc:"use only the fence device or level that consists of these devices, separated by commas"`
	}
	// ConfirmOff records an operator's word that a node is off.
	ConfirmOff struct {
		Node string `json:"-" path:"name" doc:"node"`
	}
	// ForgetFencing drops what has ended from the history of fencing.
	ForgetFencing struct {
		Node string `json:"-" query:"node" doc:"clear only the entries for this node"`
	}
	// AddNode adds a node to the configuration file of every member and to the running
	// cluster. A node that is there already, the same in every field, is no error.
	AddNode struct{ Node }
	// RemoveNode removes a node that is not a member.
	RemoveNode struct {
		Node       string `json:"-" path:"name" doc:"node"`
		ConfirmOff bool   `json:"-" query:"confirm_off" doc:"confirm that the node is powered off"`
		Force      bool   `json:"-" query:"force" doc:"remove the node even without quorum"`
	}
	// Kill ends the daemon of a member at once; to the others it is lost.
	Kill struct {
		Node string `json:"-" path:"name" doc:"node"`
	}
	// Leave has the node stop what it runs and leave the cluster. It is answered when
	// that has begun.
	Leave struct{}
	// ChangeVotes changes what is counted for quorum, at run time; what is nil or false
	// stays.
	ChangeVotes struct {
		Expected     *int          `json:"expected,omitempty" doc:"expected votes of the cluster"`
		Node         member.NodeID `json:"node,omitempty" doc:"node whose votes are changed; default: the node that receives the request"`
		Votes        *int          `json:"votes,omitempty"`
		ForgetDevice bool          `json:"forget_device,omitempty" doc:"exclude the quorum device from the vote count"`
		Unblock      bool          `json:"unblock,omitempty" doc:"cancel the wait for all nodes (wait_for_all)"`
	}
	// JoinWitness takes a witness as the cluster's quorum device.
	JoinWitness struct {
		Token      string `json:"token" doc:"token printed by \"mainstay witness invite\""`
		Algorithm  string `json:"algorithm,omitempty" doc:"ffsplit (default) or lms"`
		TieBreaker string `json:"tie_breaker,omitempty" doc:"lowest (default), highest or a node id"`
	}
	// RemoveDevice takes the quorum device out of every member's configuration.
	RemoveDevice struct{}
)

// Requests about what the members keep.
type (
	// ReadConfig asks for the configuration file that the node uses.
	ReadConfig struct{}
	// Reload has all members take over the configuration file of the node that is asked,
	// as it stands now, and read their cluster keys again.
	Reload struct {
		NoVerify bool `json:"-" query:"no_verify" doc:"apply changed addresses and links without testing them first"`
		Force    bool `json:"-" query:"force" doc:"remove nodes from the nodelist even without quorum"`
	}
	// ReopenLog has the node that is asked open its log file again, after a rotation.
	ReopenLog struct{}
	// Rekey gives all members a new cluster key while the cluster runs. It is answered
	// when all use it and none takes the old one any more.
	Rekey struct{}
	// ListLost asks for the configurations that gave way when partitions merged.
	ListLost struct{}
	// ReadLost asks for one of them.
	ReadLost struct {
		Name string `json:"-" path:"name" doc:"name from the list of superseded configurations"`
	}
	// DropLost lets one of them go, on all members.
	DropLost struct {
		Name string `json:"-" path:"name" doc:"name from the list of superseded configurations"`
	}
	// KeepSecrets has all members keep secret parameters of resources.
	KeepSecrets struct {
		Secrets []Secret `json:"secrets" doc:"secrets to store; if the list is empty, all secrets of this node are distributed"`
	}
)
