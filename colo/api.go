// Package colo decides what one host does for a guest that runs on two hosts at once
// (QEMU's COLO): the primary answers clients, the secondary follows it and can go on in its
// place. Every host that may run the guest has a Pair; they meet only in the CIB.
//
// Never both, and never one with an old state, rests on three rules:
//
//   - A host runs the guest for clients only when the cluster promotes it, which the
//     cluster does only after the former primary was demoted or fenced.
//   - It first names itself in the Record, and may do so only if the record says that it
//     has the guest's present state.
//   - QEMU holds back every answer until the secondary has it too. A primary lets answers
//     out alone only when it has struck the secondary from the record, and the secondary
//     either has that record or is fenced.
package colo

import (
	"time"

	"mainstay/agent"
)

// Config is what a Pair knows at its start.
type Config struct {
	Node  string
	Offer uint64 // its first; drawn at random, so that it differs from those of earlier runs
	Disk  bool   // this host has a disk image that is no copy of another's
	// Stall is for how long no checkpoint may end before the primary gives its secondary up.
	Stall time.Duration
}

// Event is something that happened.
type Event interface{ event() }

// Request is an operation of the cluster on this instance.
type Request string

// The requests. Each gets an Answer, unless the next one comes first.
const (
	Promote Request = "promote"
	Demote  Request = "demote"
	Stop    Request = "stop"
)

// The other events.
type (
	// Seen is a look at the cluster. Looks and Posted come in the order in which they were taken.
	Seen struct{ View View }
	// Posted ends a Write or Say, with a look that was taken afterwards.
	Posted struct {
		OK   bool
		View View
	}
	// Done ends the latest Do.
	Done struct {
		Err     error
		Size    uint64 // of the disk, after Boot and TakeOver
		Address string // after Listen
	}
	// Exited says that QEMU ended by itself, or has to be ended.
	Exited struct{ Why string }
	// Broken says that QEMU's replication failed.
	Broken struct{ Why string }
	// Checkpoint says that both guests were made equal.
	Checkpoint struct{}
	// Tick says that time has passed. A few each second are enough.
	Tick struct{}
)

func (Request) event()    {}
func (Seen) event()       {}
func (Posted) event()     {}
func (Done) event()       {}
func (Exited) event()     {}
func (Broken) event()     {}
func (Checkpoint) event() {}
func (Tick) event()       {}

// Effect is something for the hands to do.
type Effect interface{ effect() }

// Op is what can be done with a host's QEMU.
type Op string

// The operations.
const (
	Boot     Op = "boot"      // start the guest from this host's disk
	Listen   Op = "listen"    // make an empty disk of Size, and start a QEMU that waits for a primary
	Protect  Op = "protect"   // copy disk and memory to Address, and hold answers back from then on
	Detach   Op = "detach"    // undo as much of Protect as was done, and go on alone
	TakeOver Op = "take over" // make the secondary the one that clients hear
	Shutdown Op = "shut down" // ask the guest to end, and Kill it if it does not
	Kill     Op = "kill"      // end QEMU at once, without letting out what it holds back
)

// The effects. One Write or Say is under way at a time.
type (
	// Do abandons the Do before it, whose end is not reported any more.
	Do struct {
		Op      Op
		Size    uint64
		Address string
	}
	// Write replaces the record if it is still Old.
	Write struct{ Old, New Record }
	// Say sets this host's word and promotion score.
	Say struct {
		Word  Word
		Score string
	}
	// Answer ends a Request.
	Answer struct{ Err error }
)

func (Do) effect()     {}
func (Write) effect()  {}
func (Say) effect()    {}
func (Answer) effect() {}

// Phase is the state of a Pair.
type Phase string

// The phases. Without a guest that clients hear:
//
//	Idle → Preparing → Following → Claiming → Starting;  Idle → Claiming
//
// With one:
//
//	Starting → Alone → Inviting → Copying → Protected → Parting → Detaching → Alone
//
// Every phase can lead to Ending, and that to Idle.
const (
	Idle      Phase = "idle"      // no QEMU runs
	Preparing Phase = "preparing" // the secondary's QEMU starts
	Following Phase = "following" // it runs; the record says whether it is in step
	Claiming  Phase = "claiming"  // this host is promoted, and names itself in the record
	Starting  Phase = "starting"  // it boots the guest, or takes it over
	Alone     Phase = "alone"     // the guest runs without a secondary
	Inviting  Phase = "inviting"  // a spare is asked to become the secondary
	Copying   Phase = "copying"   // disk and memory go there
	Protected Phase = "protected" // both run, and checkpoints keep them equal
	Parting   Phase = "parting"   // answers are held back until the secondary can no longer take over
	Detaching Phase = "detaching" // QEMU lets go of the secondary
	Ending    Phase = "ending"    // QEMU ends
)

// Health is what a monitor reports.
type Health struct {
	Phase    Phase
	Why      string // the fault that the last step acted on, if any
	Promoted bool   // by the cluster
	Failure  string // why the guest does not run, though this host is promoted
	Trouble  string // why the last attempt to protect the guest failed
}

// Code is the result of a monitor, with its reason. A guest that cannot be protected is
// degraded: the operator has to hear of it, and a restart would only harm.
func (h Health) Code() (agent.Code, string) {
	switch {
	case h.Failure != "":
		return agent.FailedPromoted, h.Failure
	case h.Promoted && h.Trouble != "":
		return agent.DegradedPromoted, "the guest is not protected: " + h.Trouble
	case h.Promoted:
		return agent.RunningPromoted, ""
	case h.Trouble != "":
		return agent.Degraded, h.Trouble
	}
	return agent.OK, ""
}
