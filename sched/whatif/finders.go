package whatif

import (
	"slices"

	"mainstay/sched/report"
)

// finder looks for the obstacles of one kind.
type finder struct {
	once bool // they are not about a resource
	find func(q *question, r relation) []Obstacle
}

var (
	wishes    = &finder{find: (*question).wishes}
	failures  = &finder{find: (*question).heldOrFailed}
	locations = &finder{find: (*question).locations}
	tickets   = &finder{find: (*question).tickets}
	roles     = &finder{find: (*question).promotion}
	capacity  = &finder{find: (*question).capacity}
	copies    = &finder{find: (*question).copies}
	locks     = &finder{find: (*question).locks}
	openings  = &finder{find: (*question).closed}
	confines  = &finder{find: (*question).confined}
	removed   = &finder{find: (*question).removed}
	spellings = &finder{find: (*question).typos}
	ties      = &finder{find: (*question).relations}
	likings   = &finder{find: (*question).elsewhere}
	nodes     = &finder{once: true, find: (*question).nodes}
	options   = &finder{once: true, find: (*question).options}
)

// finderOf is where the cure of a cause is looked for; every cause has one.
func finderOf(c report.Cause) *finder {
	switch c {
	case report.CauseTarget, report.CauseUnmanaged, report.CauseChanged:
		return wishes
	case report.CauseThreshold, report.CauseHardError, report.CauseFatalError, report.CauseProbeFailed, report.CauseStopFailed, report.CauseFailMove,
		report.CauseFailStop, report.CauseStopFirst, report.CauseFenceLoop, report.CauseRestartLoop:
		return failures
	case report.CauseLocation, report.CauseRoleLocation:
		return locations
	case report.CauseTicket, report.CauseRoleTicket, report.CauseTicketStandby, report.CauseRoleTicketStandby:
		return tickets
	case report.CausePromotion:
		return roles
	case report.CauseStandby, report.CauseFailStandby, report.CauseOffline, report.CauseUnclean, report.CauseShutdown, report.CausePending,
		report.CauseMaintenance, report.CauseHealth:
		return nodes
	case report.CauseStopAll, report.CauseQuorum, report.CauseFreeze, report.CauseFenceless:
		return options
	case report.CauseClosed:
		return openings
	case report.CauseExclusive:
		return confines
	case report.CauseCapacity:
		return capacity
	case report.CauseCopies:
		return copies
	case report.CauseLock:
		return locks
	case report.CauseRemoved:
		return removed
	case report.CauseTogether, report.CauseApart, report.CauseOrder, report.CauseContainer, report.CauseFollows:
		return ties
	case report.CauseStickiness, report.CauseColocation:
		return likings
	}
	return nil
}

// obstacles lists everything that may be in the way, each with its cure.
func (q *question) obstacles() []Obstacle {
	var out []Obstacle
	order := []*finder{spellings}
	for _, c := range report.Causes() {
		if f := finderOf(c); f != likings && !slices.Contains(order, f) {
			order = append(order, f)
		}
	}
	needs := q.needs()
	followers := q.followers(needs)
	for _, f := range append(order, likings) { // what is merely liked less comes last
		if f.once {
			out = append(out, f.find(q, relation{id: q.resource})...)
			continue
		}
		about := needs
		if f == failures || f == locations {
			about = slices.Concat(needs, followers)
		}
		for _, r := range about {
			for _, o := range f.find(q, r) {
				o.About = append(append([]string{}, r.about...), o.About...)
				out = append(out, o)
			}
		}
	}
	return out
}
