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
		XPath     string `json:"-" query:"xpath" doc:"several matches come inside <xpath-query>"`
		Agreed    bool   `json:"-" query:"agreed" doc:"true: a linearizable read, with everything that any node has answered before; needs quorum. Otherwise what this node has"`
		NoHistory bool   `json:"-" query:"no_history" doc:"true: without the results of operations (<lrm>), which are most of a large CIB"`
	}
	// Edit changes the CIB. Its answer is the new version, sent once every member of
	// the view has it on disk. How it looks as JSON is in edit.go.
	Edit struct {
		Edits  []cib.Edit
		Base   *cib.Version // refuse if the configuration changed since; nil: do not check
		Client string       // program that asks: "mainstay", "cibadmin"
		Force  bool         // also without quorum: others may have gone on, and win when they meet
		DryRun bool         // validate and refuse as usual, but change nothing
	}
	// ReadStatus asks for the state of the cluster, as far as the asker may read it.
	ReadStatus struct {
		CIB       bool `json:"-" query:"cib" doc:"true: with the document that it was made from"`
		NoHistory bool `json:"-" query:"no_history" doc:"true: that document without the results of operations (<lrm>)"`
	}
	// ReadDisplay asks for the same in the form of "mainstay status --json".
	ReadDisplay struct{}
	// ReadNode asks for the state of the node's daemon.
	ReadNode struct{}
	// ReadAttributes asks for transient node attributes.
	ReadAttributes struct {
		Node    string `json:"-" query:"node" doc:"only this node's"`
		Name    string `json:"-" query:"name" doc:"only this one"`
		Deleted bool   `json:"-" query:"deleted" doc:"include deleted attributes"`
	}
	// FlushAttributes writes all dampened attributes to the CIB without further delay.
	FlushAttributes struct{}
	// SetAttribute sets or deletes one transient node attribute.
	SetAttribute struct {
		Node   string  `json:"node,omitempty" doc:"default: the node that is asked"`
		Name   string  `json:"name"`
		Value  string  `json:"value,omitempty"`
		Delete bool    `json:"delete,omitempty"`
		Set    string  `json:"set,omitempty" doc:"id of the attribute set, if not the usual one"`
		Delay  *Millis `json:"delay_ms,omitempty" doc:"dampening; without it the attribute keeps what was set"`
		// Private attributes are never written to the CIB.
		Private bool `json:"private,omitempty" doc:"keep it out of the CIB"`
		Sync    bool `json:"sync,omitempty" doc:"answer when every member has it"`
		// These travel in the URL, where an older daemon ignores them instead of refusing the request.
		DelayOnly bool `json:"-" query:"delay_only" doc:"change only the dampening, not the value"`
		KeepDelay bool `json:"-" query:"keep_delay" doc:"use delay_ms only if the attribute has no dampening yet"`
	}
	// Cleanup deletes failures, so that they no longer count.
	Cleanup struct {
		Resource  string `json:"-" path:"id" doc:"resource, with its instances and members"`
		Node      string `json:"node,omitempty" doc:"only on this node"`
		Operation string `json:"operation,omitempty" doc:"only failures of this operation"`
		Interval  string `json:"interval,omitempty" doc:"… with this interval: 10s, 5min; a number is seconds"`
	}
	// Refresh deletes the whole operation history, so that resources are probed again.
	Refresh Cleanup
	// ReadHistory asks for the transitions that the members keep.
	ReadHistory struct {
		Before   string `json:"-" query:"before" doc:"only those before the one with this key"`
		Limit    int    `json:"-" query:"limit" doc:"how many at most; default: 100"`
		Resource string `json:"-" query:"resource" doc:"only those that did something with this resource"`
	}
	// ReadTransition asks for one transition. Its graph is kept by the node that planned it,
	// its input by all who were members then.
	ReadTransition struct {
		Key string `json:"-" path:"number" doc:"key, or number: the newest that has it; 0 is the latest"`
	}
)

// Requests about nodes, fencing and votes.
type (
	// Fence has a node fenced. It is answered when that has ended, which it does in a
	// time that the devices' time-outs bound.
	Fence struct {
		Node    string `json:"-" path:"name" doc:"node"`
		Action  string `json:"action" enum:"off,reboot,on" doc:"default: reboot"`
		Timeout Millis `json:"timeout_ms,omitempty" doc:"for each device"`
		Delay   Millis `json:"delay_ms,omitempty" doc:"before the fencing, besides the delays of the devices; negative for none at all"`
		Client  string `json:"client,omitempty"`
	}
	// ConfirmOff records an operator's word that a node is off.
	ConfirmOff struct {
		Node string `json:"-" path:"name" doc:"node"`
	}
	// ForgetFencing drops what has ended from the history of fencing.
	ForgetFencing struct {
		Node string `json:"-" query:"node" doc:"only of this node"`
	}
	// AddNode adds a node to the configuration file of every member and to the running
	// cluster. A node that is there already, the same in every field, is no error.
	AddNode struct{ Node }
	// RemoveNode removes a node that is not a member.
	RemoveNode struct {
		Node string `json:"-" path:"name" doc:"node"`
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
		Node         member.NodeID `json:"node,omitempty" doc:"whose votes change; default: the node that is asked"`
		Votes        *int          `json:"votes,omitempty"`
		ForgetDevice bool          `json:"forget_device,omitempty" doc:"take the quorum device out of the count"`
		Unblock      bool          `json:"unblock,omitempty" doc:"stop waiting for all nodes"`
	}
	// JoinWitness takes a witness as the cluster's quorum device.
	JoinWitness struct {
		Token      string `json:"token" doc:"as \"mainstay witness invite\" prints it"`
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
	Reload struct{}
	// Rekey gives all members a new cluster key while the cluster runs. It is answered
	// when all use it and none takes the old one any more.
	Rekey struct{}
	// ListLost asks for the configurations that gave way when partitions merged.
	ListLost struct{}
	// ReadLost asks for one of them.
	ReadLost struct {
		Name string `json:"-" path:"name" doc:"as the list has it"`
	}
	// DropLost lets one of them go, on all members.
	DropLost struct {
		Name string `json:"-" path:"name" doc:"as the list has it"`
	}
	// KeepSecrets has all members keep secret parameters of resources.
	KeepSecrets struct {
		Secrets []Secret `json:"secrets" doc:"an empty list: all that this node has"`
	}
)
