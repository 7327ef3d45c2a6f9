package sbd

import (
	"fmt"
	"time"
)

// Needed is how many of all disks must be there to start, and to take a message: with
// one of two, a node cannot know whether the target reads the other one alone.
func Needed(disks int) int { return disks/2 + 1 }

// enough tells whether a node may live by so many readable disks: of two, one will do.
func enough(readable, disks int) bool { return readable > 0 && 2*readable >= disks }

// Pace is how a node watches: by it a node that gets no message is gone before the
// sender believes so. A message is missed by a reading that began just before it was
// written; by that reading the watchdog is fed for at most Fresh; Watchdog later the node
// is reset. Therefore Fresh + Watchdog < msgwait, whatever the disk says of the others.
type Pace struct {
	Watchdog time.Duration // whole seconds
	Fresh    time.Duration // how old a reading may be
	Loop     time.Duration // between two readings
}

// readings is how many looks in a row may fail.
const readings = 3

// Pace derives it from the one number that the others count on, msgwait; limit is the
// longest that a reading may take, 0 if nobody says it.
func (t Timeouts) Pace(limit time.Duration) Pace {
	p := Pace{Watchdog: min(t.Watchdog, (t.Msgwait / 2).Truncate(time.Second))}
	p.Fresh = min(readings*t.Loop, (t.Msgwait-p.Watchdog)*4/5)
	if limit > 0 {
		p.Fresh = min(p.Fresh, limit)
	}
	p.Loop = min(t.Loop, p.Fresh/readings)
	return p
}

// Beat is how often the watch decides whether to feed the watchdog.
func (p Pace) Beat() time.Duration { return min(p.Loop/2, p.Watchdog/4) }

// Check refuses timeouts by which a node could live on while others believe it is gone.
func (t Timeouts) Check() error {
	switch {
	case t.Watchdog < time.Second:
		return fmt.Errorf("a watchdog timeout of %v is too short; use at least 1 s (recommended: %v)", t.Watchdog, DefaultTimeouts().Watchdog)
	case t.Loop < time.Second:
		return fmt.Errorf("a loop timeout of %v is too short; use %v", t.Loop, DefaultTimeouts().Loop)
	case t.Msgwait < 2*t.Watchdog:
		return fmt.Errorf("msgwait of %v is too short for a watchdog timeout of %v: other nodes could take over while the node is still running; "+
			"use msgwait %v (-4 %d) or watchdog %v (-1 %d)", t.Msgwait, t.Watchdog, 2*t.Watchdog, 2*t.Watchdog/time.Second,
			(t.Msgwait / 2).Truncate(time.Second), t.Msgwait/2/time.Second)
	}
	return nil
}

// StallWarning says how to raise timeouts that reset a node within the stall tolerance, or is "".
// A node cannot extend them by itself: every sender, Debian's sbd included, waits only for msgwait.
func (t Timeouts) StallWarning(tolerance time.Duration) string {
	// The watchdog is fed up to half a loop before a pause, and a loop after it.
	have, need := t.Pace(0).Watchdog, (tolerance + t.Loop*3/2 + time.Second - 1).Truncate(time.Second)
	if tolerance == 0 || t.Msgwait == 0 || have >= need {
		return ""
	}
	return fmt.Sprintf("the SBD watchdog timeout of %v can reset this node in a pause shorter than %v; "+
		"with the cluster stopped, run \"mainstay sbd -d DISK -1 %d create\" for each disk", have, tolerance, need/time.Second)
}

// Agree returns the timeouts that several disks have in common.
func Agree(devices []string, headers []Header) (Timeouts, error) {
	for i, h := range headers[1:] {
		if h.Timeouts != headers[0].Timeouts {
			return Timeouts{}, fmt.Errorf("timeouts differ between disks: %s has %s, but %s has %s; recreate one of them with matching timeouts",
				devices[0], headers[0].Timeouts, devices[i+1], h.Timeouts)
		}
	}
	return headers[0].Timeouts, nil
}

// String lists the timeouts in the order of sbd's options.
func (t Timeouts) String() string {
	return fmt.Sprintf("watchdog %v, allocate %v, loop %v, msgwait %v", t.Watchdog, t.Allocate, t.Loop, t.Msgwait)
}

// FenceTime is how long a fence agent needs that writes a message and waits for msgwait.
func FenceTime(msgwait time.Duration) time.Duration {
	return (msgwait*6/5 + time.Second - 1).Truncate(time.Second)
}

// MayStart tells why a node that finds these messages in its slots does not start: where
// it is asked for, one that was fenced waits for a person.
func MayStart(node string, devices []string, found []Mail, clean bool) error {
	for i, m := range found {
		if clean && m.Message.Fences() {
			return fmt.Errorf("this node was fenced (%s from %s on %s), and SBD_STARTMODE=clean prevents it from starting; to allow it, run: sbd -d %s message %s clear",
				m.Message, m.From, devices[i], devices[i], node)
		}
	}
	return nil
}
