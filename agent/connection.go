package agent

// Connection names the agent of a connection to a remote or guest node. The daemon carries out
// its operations itself.
func Connection() Name { return Name{Class: "ocf", Provider: "pacemaker", Type: "remote"} }

// Operations of a connection that no plan has.
const (
	// Knock succeeds if a remote node that left is back at the address in the parameter "at", or
	// else at the one that a start would use.
	Knock = "knock"
	// Dismiss lets a remote node that asks to leave go at once. The parameter "disarm" is the
	// fence.Arming.Disarm of that node which a quorum of the members has recorded.
	Dismiss = "dismiss"
)

// Ping is the agent that measures connectivity. The daemon can do its work without the
// installed agent, which belongs to Pacemaker's packages.
func Ping() Name { return Name{Class: "ocf", Provider: "pacemaker", Type: "ping"} }

// StayAttached is a parameter of a connection's stop. It says that a live migration to the
// remote node may be in progress, so that its watchdog must still reset it.
const StayAttached = "CRM_meta_stay_attached"

// Unscheduled is a parameter of a connection's stop. It says that the scheduler did not order the
// stop, so the remote node's resources were neither probed nor stopped before it.
const Unscheduled = "CRM_meta_unscheduled"
