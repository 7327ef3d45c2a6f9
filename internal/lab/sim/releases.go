package sim

import (
	"slices"
	"time"

	"mainstay/conf"
)

// A node of an earlier release runs today's code, limited to the message version of that release
// and to the settings that it knew. This shows how today's code treats such a member. It does not
// reproduce the bugs of the release itself.

// Releases returns the message versions of the released builds 83e0ed4, 7658b07d, 0ea84470 and
// 0d68f958 (0.1.0).
func Releases() []int { return []int{3, 8, 10, 12} }

// The message versions that introduced a behavior on which the generator or a checker relies.
const (
	// Changes without quorum are refused, and a loaded document cannot rename members.
	sinceQuorumRule = 4
	// Tickets are stored on disk.
	sinceStoredTickets = 5
	// The first release with remote nodes, guests and measured silence.
	sinceRemotes = 8
	// Nodes have a stall tolerance.
	sinceTolerance = 9
	// A fencing request outlasts the return of its target.
	sinceAwaitedDevices = 9
	// SBD_WATCHDOG_TIMEOUT and a negative stonith-watchdog-timeout are obeyed.
	sinceSBDTimeout = 10
	// Members keep their record of a node that has lost its journal.
	sinceJournal = 11
)

// predates reports whether a message version is older than another. Version 0 is the newest.
func predates(version, since int) bool { return version != 0 && version < since }

// beganBefore reports whether the cluster began with a message version older than since.
func (c *Cluster) beganBefore(since int) bool { return predates(c.opts.Features, since) }

// hasNodeBefore reports whether a machine now has a message version older than since.
func (w *World) hasNodeBefore(since int) bool {
	return slices.ContainsFunc(w.Machines, func(m *Machine) bool { return predates(m.features, since) })
}

// understood returns the configuration as the machine's release reads it. An upgraded node gets a
// stall tolerance by default, so nodes differ in it although they have the same file.
func (m *Machine) understood(file *conf.Config) *conf.Config {
	if !predates(m.features, sinceTolerance) {
		return file
	}
	older := *file
	older.Totem.Tolerance, older.Totem.SilenceSet, older.Quorum.PairFenceDelay = 0, true, 0
	return &older
}

// sbdTimeout returns SBD_WATCHDOG_TIMEOUT, or 0 if the machine's release ignores it.
func (m *Machine) sbdTimeout() time.Duration {
	if predates(m.features, sinceSBDTimeout) {
		return 0
	}
	return m.sbdTime
}
