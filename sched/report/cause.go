package report

// Cause is what kind of thing counted for a resource. The set is closed: each has its words
// here, and its cure in package whatif.
type Cause uint8

// The causes.
const (
	// Scores.
	CauseLocation     Cause = iota + 1 // a location constraint
	CauseRoleLocation                  // one that holds for the promoted role
	CauseColocation                    // it would rather be with another resource, or rather not
	CauseTogether                      // it must be with another
	CauseApart                         // it must not be with another
	CauseStickiness                    // it runs there
	CausePromotion                     // it is to be promoted there
	CauseHealth                        // the node's health attributes

	// Nodes that take nothing.
	CauseClosed      // no constraint opens the node (symmetric-cluster=false)
	CauseExclusive   // a constraint names the only nodes for it (resource-discovery=exclusive)
	CauseStandby     // the node is in standby
	CauseFailStandby // the node is in standby because something failed there (on-fail=standby)
	CauseOffline     // the node is not in the cluster
	CauseUnclean     // the node vanished, and is not confirmed off
	CauseShutdown    // the node is leaving
	CausePending     // the node is about to join
	CauseMaintenance // the node is in maintenance

	// Failures.
	CauseThreshold   // migration-threshold, or a start that is fatal
	CauseHardError   // the agent says that this node cannot run it
	CauseFatalError  // the agent says that no node can run it as it is configured
	CauseProbeFailed // the agent cannot even look there
	CauseStopFailed  // it could not be stopped there
	CauseFailMove    // on-fail=migrate
	CauseFailStop    // on-fail=stop

	// Wishes.
	CauseTarget     // target-role
	CauseStopAll    // stop-all-resources
	CauseUnmanaged  // is-managed, maintenance, or blocked after a failure
	CauseTicket     // the ticket is not here
	CauseRoleTicket // the ticket for the promoted role is not here
	CauseLock       // shutdown-lock
	CauseContainer  // it lives inside of something
	CauseCopies     // clone-max
	CauseCapacity   // utilization
	CauseRemoved    // it is no longer configured
	CauseFenceless  // fencing is enabled, and there is no device

	// Waits: there is a node for it, and yet it cannot be done now.
	CauseOrder     // it waits for another resource
	CauseQuorum    // no-quorum-policy=stop
	CauseFreeze    // no-quorum-policy=freeze
	CauseStopFirst // it cannot start elsewhere before it has stopped where it is

	// Why it is started anew where it is.
	CauseFollows // what it depends on is
	CauseChanged // its parameters are other ones

	// The ticket is granted, but in standby.
	CauseTicketStandby
	CauseRoleTicketStandby

	CauseFenceLoop   // its failures there got the node fenced
	CauseRestartLoop // move-after-failures

	causes // how many there are
)

// Causes lists all of them.
func Causes() []Cause {
	out := make([]Cause, 0, causes)
	for c := Cause(1); c < causes; c++ {
		out = append(out, c)
	}
	return out
}

// meaning is what people and programs are told of a cause.
type meaning struct {
	kind  string // the coarse word that programs read
	words string // what follows "because"; %s is the other resource
}

var meanings = [causes]meaning{
	CauseLocation:     {"location", "location constraint"},
	CauseRoleLocation: {"location", "location constraint for the promoted role"},
	CauseColocation:   {"colocation", "colocation with %s"},
	CauseTogether:     {"colocation", "it must be colocated with %s"},
	CauseApart:        {"colocation", "it must not run on the same node as %s"},
	CauseStickiness:   {"stickiness", "it is already running there"},
	CausePromotion:    {"promotion", "this instance is chosen for promotion"},
	CauseHealth:       {"health", "node health"},
	CauseClosed:       {"symmetric-cluster", "no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)"},
	CauseExclusive:    {"location", "a constraint restricts it to other nodes (resource-discovery=exclusive)"},
	CauseStandby:      {"standby", "the node is in standby"},
	CauseFailStandby:  {"standby", "the node is in standby because an operation failed there (on-fail=standby)"},
	CauseOffline:      {"offline", "the node is offline"},
	CauseUnclean:      {"unclean", "the node is unclean and must be fenced first"},
	CauseShutdown:     {"shutdown", "the node is shutting down"},
	CausePending:      {"offline", "the node is still joining the cluster"},
	CauseMaintenance:  {"maintenance", "the node is in maintenance mode"},
	CauseThreshold:    {"failures", "its fail count there has reached migration-threshold"},
	CauseHardError:    {"failures", "it failed there with a hard error, which a retry on the same node cannot fix"},
	CauseFatalError:   {"failures", "it failed with a configuration error, which prevents it from running on any node"},
	CauseProbeFailed:  {"failures", "its probe failed there"},
	CauseStopFailed:   {"failures", "it failed to stop there"},
	CauseFailMove:     {"failures", "it failed there and must move to another node (on-fail=migrate)"},
	CauseFailStop:     {"failures", "it failed and must stay stopped (on-fail=stop)"},
	CauseTarget:       {"target-role", "it is disabled"},
	CauseStopAll:      {"target-role", "the cluster is configured to stop all resources"},
	CauseUnmanaged:    {"unmanaged", "it is running there and is unmanaged"},
	CauseTicket:       {"ticket", "the ticket is not granted to this site"},
	CauseRoleTicket:   {"ticket", "the ticket for the promoted role is not granted to this site"},
	CauseLock:         {"shutdown", "it is locked to a node that was shut down, until that node rejoins"},
	CauseContainer:    {"colocation", "its container is on another node"},
	CauseCopies:       {"limit", "the maximum number of instances has been reached"},
	CauseCapacity:     {"limit", "the node does not have enough free capacity"},
	CauseRemoved:      {"blocked", "it is no longer configured"},
	CauseFenceless:    {"unmanaged", "fencing is enabled, but no fence device is configured"},
	CauseOrder:        {"order", "it is waiting for %s"},
	CauseQuorum:       {"no-quorum", "this partition has no quorum"},
	CauseFreeze:       {"no-quorum", "this partition has no quorum, so it cannot start additional resources"},
	CauseStopFirst:    {"blocked", "it must first stop on its current node, but cannot"},
	CauseFollows:      {"order", "it depends on %s, which is starting or restarting"},
	CauseChanged:      {"definition", "its parameters have changed"},

	CauseTicketStandby:     {"ticket", "the ticket is in standby"},
	CauseRoleTicketStandby: {"ticket", "the ticket for the promoted role is in standby"},

	CauseFenceLoop:   {"failures", "it is held after its failures got the node fenced"},
	CauseRestartLoop: {"failures", "it, or a clone that it needs, keeps failing there"},
}

// String is the coarse word for a cause.
func (c Cause) String() string {
	if c >= causes {
		return ""
	}
	return meanings[c].kind
}

// Failure tells whether a cause is that something failed.
func (c Cause) Failure() bool {
	return c >= CauseThreshold && c <= CauseFailStop || c == CauseFenceLoop || c == CauseRestartLoop
}

// Node tells whether a cause is the state of a node, which keeps everything off it.
func (c Cause) Node() bool { return c >= CauseStandby && c <= CauseMaintenance }

// option tells whether the source of a cause is an option, not a constraint.
func (c Cause) option() bool {
	switch c {
	case CauseLocation, CauseRoleLocation, CauseColocation, CauseTogether, CauseApart, CauseOrder,
		CauseTicket, CauseRoleTicket, CauseTicketStandby, CauseRoleTicketStandby:
		return false
	}
	return true
}
