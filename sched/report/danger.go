package report

import "strings"

// Danger is why a node has to be cut off before anything of it may run elsewhere. The set is
// closed.
type Danger uint8

// The dangers.
const (
	DangerUnclean        Danger = iota + 1 // of an unknown state
	DangerNeverSeen                        // a member that has no state at all
	DangerUnseen                           // not seen since the cluster began
	DangerRejected                         // it may not be a member
	DangerAsked                            // somebody or something asked for it
	DangerJoinTimeout                      // it began to join, and did not end
	DangerVanished                         // it left without a word
	DangerDaemon                           // its daemon died
	DangerStrange                          // its state makes no sense
	DangerDown                             // down, and nobody expected it
	DangerNoQuorum                         // no-quorum-policy=fence
	DangerTicket                           // loss-policy=fence
	DangerFailed                           // on-fail=fence, or a stop that failed
	DangerActive                           // something may still be active there
	DangerActiveRemote                     // the same on a remote node
	DangerConnection                       // the connection to a remote node is gone
	DangerHopeless                         // … and no member can make it anew
	DangerContainer                        // what a guest node runs in failed
	DangerStranded                         // resources are active behind a lost connection
	DangerStrandedState                    // resources may be active behind a lost connection
	DangerStuck                            // something must stop there, and cannot
	DangerGuest                            // a guest node of an unknown state
	DangerHistoryUnknown                   // it lost its journal, and no other node has its history
	DangerCrashLoop                        // its daemon keeps crashing

	dangers
)

// Dangers lists all of them.
func Dangers() []Danger {
	out := make([]Danger, 0, dangers)
	for d := Danger(1); d < dangers; d++ {
		out = append(out, d)
	}
	return out
}

// dread is what programs and people are told of a danger; %s is a resource.
type dread struct {
	peer  string // in the words of Pacemaker, which logs and scripts know
	words string // what follows "because"
	cure  string // what to look after
}

var dreads = [dangers]dread{
	DangerUnclean: {"node is unclean", "its state is unknown", "check whether the node is up, and check its log"},
	DangerNeverSeen: {"node has never been seen", "it has not been seen since the cluster started and might be running resources",
		"start the node, or remove it from the cluster if it is permanently gone"},
	DangerUnseen: {"peer has not been seen by the cluster", "it has not been seen since the cluster started and might be running resources",
		"start the node, or remove it from the cluster if it is permanently gone"},
	DangerRejected:    {"peer failed Pacemaker membership criteria", "it does not meet the membership criteria", "check its log for a version or configuration mismatch"},
	DangerAsked:       {"fencing was requested", "fencing was requested with the terminate node attribute", "find out who set the terminate attribute"},
	DangerJoinTimeout: {"peer pending timed out on joining the process group", "it did not finish joining the cluster in time (node-pending-timeout)", "check the node's log and load"},
	DangerVanished:    {"peer is no longer part of the cluster", "it stopped responding on all links", "check the node's power, its kernel log and the network"},
	DangerDaemon:      {"peer process is no longer available", "its cluster daemon exited unexpectedly", "check the daemon's log on that node"},
	DangerStrange:     {"peer was in an unknown state", "its recorded state is inconsistent", "check the node's log"},
	DangerDown:        {"peer is unexpectedly down", "it went down unexpectedly", "check the node's power, its kernel log and the network"},
	DangerNoQuorum:    {"cluster does not have quorum", "this partition lost quorum (no-quorum-policy=fence)", "bring the missing nodes back online"},
	DangerTicket:      {"deadman ticket was lost", "the site lost a ticket while resources that depend on it were running (loss-policy=fence)", "find out why the ticket was lost"},
	DangerFailed:      {"%s failed there", "%s failed there, and recovering it requires fencing", "fix the cause of the failure of %s"},
	DangerActive:      {"%s is thought to be active there", "%s may still be active there", "check whether the node is up"},
	DangerActiveRemote: {"%s is active there (fencing will be revoked if remote connection can be re-established elsewhere)",
		"%s may still be active there, and the connection to the node is lost", "check the network connection to the node, and its daemon"},
	DangerConnection:    {"remote connection is unrecoverable", "the connection to the node failed", "check the network connection to the node, and its daemon"},
	DangerHopeless:      {"the connection is unrecoverable", "the connection to the node failed, and no cluster node can re-establish it", "check the network connection to the node, and its daemon"},
	DangerContainer:     {"container failed", "its virtual machine or container failed", "repair its virtual machine or container"},
	DangerStranded:      {"resources are active but connection is unrecoverable", "resources are running there, and the connection to the node is lost", "check the network connection to the node, and its daemon"},
	DangerStrandedState: {"resources are in unknown state and connection is unrecoverable", "resources may be running there, and the connection to the node is lost", "check the network connection to the node, and its daemon"},
	DangerStuck:         {"resource actions are unrunnable", "resources must be stopped there, but the node is unreachable", "check whether the node is up"},
	DangerHistoryUnknown: {"its operation history is unknown", "it lost its operation journal, and no other node has a complete record of what ran there",
		"check that its run directory has free space, and that nothing deletes the files there"},
	DangerCrashLoop: {"its daemon keeps crashing", "its daemon kept crashing before it finished its operations",
		"check the daemon's log on that node"},
	DangerGuest: {"guest is unclean", "its state is unknown", "check its virtual machine or container"},
}

// Peer is the reason in the words of Pacemaker.
func (d Danger) Peer(resource string) string { return d.say(dreads[d%dangers].peer, resource) }

// Words follow "because".
func (d Danger) Words(resource string) string { return d.say(dreads[d%dangers].words, resource) }

// Cure is what keeps it from happening again.
func (d Danger) Cure(resource string) string { return d.say(dreads[d%dangers].cure, resource) }

func (d Danger) say(text, resource string) string { return strings.ReplaceAll(text, "%s", resource) }

// Peril is a danger with what it is about.
type Peril struct {
	Node     string
	Kind     Danger
	Resource string // "" if it is about none
}

// String is the reason in the words of Pacemaker.
func (p Peril) String() string { return p.Kind.Peer(p.Resource) }

// PeerWords are the words for a reason that is given in those of Pacemaker, as the history has
// it: what is not known stays as it is.
func PeerWords(text string) string {
	for _, d := range Dangers() {
		about, ok := strings.CutSuffix(text, strings.TrimPrefix(dreads[d].peer, "%s"))
		if ok && (about == "") != strings.HasPrefix(dreads[d].peer, "%s") {
			return d.Words(about)
		}
	}
	return text
}
