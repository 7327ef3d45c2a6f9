package report

import "strings"

// Danger is why a node has to be cut off before anything of it may run elsewhere. The set is
// closed.
type Danger uint8

// The dangers.
const (
	DangerUnclean       Danger = iota + 1 // of an unknown state
	DangerNeverSeen                       // a member that has no state at all
	DangerUnseen                          // not seen since the cluster began
	DangerRejected                        // it may not be a member
	DangerAsked                           // somebody or something asked for it
	DangerJoinTimeout                     // it began to join, and did not end
	DangerVanished                        // it left without a word
	DangerDaemon                          // its daemon died
	DangerStrange                         // its state makes no sense
	DangerDown                            // down, and nobody expected it
	DangerNoQuorum                        // no-quorum-policy=fence
	DangerTicket                          // loss-policy=fence
	DangerFailed                          // on-fail=fence, or a stop that failed
	DangerActive                          // something may still be active there
	DangerActiveRemote                    // the same on a remote node
	DangerConnection                      // the connection to a remote node is gone
	DangerHopeless                        // … and no member can make it anew
	DangerContainer                       // what a guest node runs in failed
	DangerStranded                        // resources are active behind a lost connection
	DangerStrandedState                   // resources may be active behind a lost connection
	DangerStuck                           // something must stop there, and cannot
	DangerGuest                           // a guest node of an unknown state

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
	DangerUnclean: {"node is unclean", "its state is not known", "look whether it is up, and at its log"},
	DangerNeverSeen: {"node has never been seen", "it has not been seen since the cluster started, and might run services",
		"start it, or remove it from the cluster if it is gone for good"},
	DangerUnseen: {"peer has not been seen by the cluster", "it has not been seen since the cluster started, and might run services",
		"start it, or remove it from the cluster if it is gone for good"},
	DangerRejected:    {"peer failed Pacemaker membership criteria", "it may not be a member of this cluster", "look at its log: it has another version or configuration"},
	DangerAsked:       {"fencing was requested", "somebody asked for it (attribute terminate)", "look who set the attribute terminate"},
	DangerJoinTimeout: {"peer pending timed out on joining the process group", "it began to join, and did not get ready in time (node-pending-timeout)", "look at its log, and at its load"},
	DangerVanished:    {"peer is no longer part of the cluster", "it vanished: no link to it answered any more", "look at its power, its kernel's log and the network"},
	DangerDaemon:      {"peer process is no longer available", "its cluster daemon ended without a word", "look at the daemon's log there"},
	DangerStrange:     {"peer was in an unknown state", "its state makes no sense", "look at its log"},
	DangerDown:        {"peer is unexpectedly down", "it is down, and nobody had asked it to leave", "look at its power, its kernel's log and the network"},
	DangerNoQuorum:    {"cluster does not have quorum", "this partition lost quorum (no-quorum-policy=fence)", "bring the missing members back"},
	DangerTicket:      {"deadman ticket was lost", "the site lost a ticket that is not to be lost while services run (loss-policy=fence)", "look why the ticket was lost"},
	DangerFailed:      {"%s failed there", "%s failed there, and could not be ended otherwise", "mend what made %s fail"},
	DangerActive:      {"%s is thought to be active there", "%s may still be active there", "look whether the node is up"},
	DangerActiveRemote: {"%s is active there (fencing will be revoked if remote connection can be re-established elsewhere)",
		"%s may still be active there, and no connection to it is left", "look at the network to it, and at its daemon"},
	DangerConnection:    {"remote connection is unrecoverable", "the connection to it failed", "look at the network to it, and at its daemon"},
	DangerHopeless:      {"the connection is unrecoverable", "the connection to it failed, and no member can make it anew", "look at the network to it, and at its daemon"},
	DangerContainer:     {"container failed", "what it runs in failed", "mend what it runs in"},
	DangerStranded:      {"resources are active but connection is unrecoverable", "services run there, and no connection to it is left", "look at the network to it, and at its daemon"},
	DangerStrandedState: {"resources are in unknown state and connection is unrecoverable", "services may run there, and no connection to it is left", "look at the network to it, and at its daemon"},
	DangerStuck:         {"resource actions are unrunnable", "something has to stop there, and nobody answers", "look whether the node is up"},
	DangerGuest:         {"guest is unclean", "its state is not known", "look at what it runs in"},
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
