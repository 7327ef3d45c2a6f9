package sched

import "mainstay/sched/report"

// Causes under their former names. Package report distinguishes more cases: where one name
// covered several, the constant is the most common of them, and [Cause.String] returns the
// former value for all.
//
// Deprecated: Use the constants of package report.
const (
	CauseLocation   = report.CauseLocation
	CauseColocation = report.CauseColocation
	CauseStickiness = report.CauseStickiness
	CauseFailures   = report.CauseThreshold
	CauseSymmetric  = report.CauseClosed
	CauseHealth     = report.CauseHealth
	CauseStandby    = report.CauseStandby
	CauseOffline    = report.CauseOffline
	CauseUnclean    = report.CauseUnclean
	CauseShutdown   = report.CauseShutdown
	CauseQuorum     = report.CauseQuorum
	CauseTicket     = report.CauseTicket
	CauseTarget     = report.CauseTarget
	CauseUnmanaged  = report.CauseUnmanaged
	CauseMaintain   = report.CauseMaintenance
	CauseOrder      = report.CauseOrder
	CausePromotion  = report.CausePromotion
	CauseLimit      = report.CauseCopies
	CauseBlocked    = report.CauseRemoved
)

// CauseChosen is never reported. It differs from every other cause.
//
// Deprecated: [Result.Summary] names the node that was chosen.
const CauseChosen Cause = 0
