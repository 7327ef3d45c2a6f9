package drbd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// Names of node attributes begin with these, and end with that of the DRBD resource.
const (
	statePrefix   = "drbd-state-"
	discardPrefix = "drbd-discard-" // the generation that an operator has given up
)

// BanPrefix begins the ids of the constraints that DRBD's handler crm-fence-peer makes.
const BanPrefix = "drbd-fence-by-handler-"

// Mirror is a DRBD resource on all members where it is up.
type Mirror struct {
	Name  string
	Sides []Side // by node
}

// Side is one node's part of a mirror.
type Side struct {
	Node string
	State
	Discard string // the generation that the node is to give up, "" for none
}

// Mirrors lists the mirrors of a cluster by name.
func Mirrors(root *cib.Elem) []Mirror {
	var out []Mirror
	for node := range root.Child("status").Named("node_state") {
		if member := node.Get("in_ccm"); member == "false" || member == "0" {
			continue // what a lost node said last may no longer be so
		}
		for set := range node.Child("transient_attributes").Named("instance_attributes") {
			for pair := range set.Named("nvpair") {
				name, ok := strings.CutPrefix(pair.Get("name"), statePrefix)
				if !ok {
					continue
				}
				i, found := slices.BinarySearchFunc(out, name, func(m Mirror, name string) int { return cmp.Compare(m.Name, name) })
				if !found {
					out = slices.Insert(out, i, Mirror{Name: name})
				}
				discard, _ := cib.Transient(node, "", discardPrefix+name)
				out[i].Sides = append(out[i].Sides, Side{node.Get("uname"), parseState(pair.Get("value")), discard})
			}
		}
	}
	for _, m := range out {
		slices.SortFunc(m.Sides, func(a, b Side) int { return cmp.Compare(a.Node, b.Node) })
	}
	return out
}

// Find returns the mirror of that name; it has no sides if it is up nowhere.
func Find(root *cib.Elem, name string) Mirror {
	for _, m := range Mirrors(root) {
		if m.Name == name {
			return m
		}
	}
	return Mirror{Name: name}
}

// Of returns the mirror that a primitive manages; it has no sides if there is none.
func Of(root, primitive *cib.Elem) Mirror {
	for set := range primitive.Named("instance_attributes") {
		for pair := range set.Named("nvpair") {
			if pair.Get("name") == "drbd_resource" {
				return Find(root, pair.Get("value"))
			}
		}
	}
	return Mirror{}
}

// side finds a node's part.
func (m Mirror) side(node string) *Side {
	if i := slices.IndexFunc(m.Sides, func(s Side) bool { return s.Node == node }); i >= 0 {
		return &m.Sides[i]
	}
	return nil
}

// Split tells whether the mirror has a split brain: two of its nodes each have changes that
// the other lacks, so DRBD refuses to connect them.
func (m Mirror) Split() bool {
	return slices.ContainsFunc(m.Sides, func(s Side) bool { return m.divergedFrom(s) != nil })
}

// SplitUnknown reports whether a disconnected node's generation is missing, so that Split proves nothing.
func (m Mirror) SplitUnknown() bool {
	return slices.ContainsFunc(m.Sides, func(s Side) bool { return s.Connection != connected && s.Generation == "" && !s.Client })
}

// Whole tells whether the nodes are connected, and all that have a disk have the data.
func (m Mirror) Whole() bool {
	ailing := func(s Side) bool {
		return s.Connection != connected || s.Disk != upToDate && !s.Client || s.NoQuorum || s.Stale != ""
	}
	return len(m.Sides) > 1 && !slices.ContainsFunc(m.Sides, ailing) && m.replicates()
}

// Sentence tells roles, disks, connection and progress.
func (m Mirror) Sentence() string {
	var sides []string
	for _, s := range m.Sides {
		text := s.Node + " " + s.Role + " " + s.Disk
		if s.Client {
			text += " (client)"
		}
		if s.Connection != connected {
			text += " " + s.Connection
		}
		if s.Suspended {
			text += " (I/O suspended)"
		}
		sides = append(sides, text)
	}
	return strings.Join(sides, ", ") + "; " + m.verdict()
}

func (m Mirror) verdict() string {
	if m.Split() {
		return "split brain" + m.splitParties() + ": " + m.mend() + " shows what each node would lose"
	}
	if nodes := m.nodes(func(s Side) bool { return s.NoQuorum }); nodes != nil {
		return "no DRBD quorum on " + listNames(nodes) + "; " + m.replication()
	}
	return m.replication()
}

// replication says whether the data is mirrored, and what keeps it from being so.
func (m Mirror) replication() string {
	for _, s := range m.Sides {
		switch {
		case s.Connection == unknown:
			return "cannot query DRBD on " + s.Node + ": check the daemon's log on that node"
		case s.Paused:
			return fmt.Sprintf("resynchronization of %s is paused, %d%% in sync", s.Node, s.Done)
		case s.Syncing:
			return fmt.Sprintf("%s is resynchronizing, %d%% in sync, at least %s remaining", s.Node, s.Done, amount(s.Behind))
		case s.Connection == standAlone && !m.replicates():
			return fmt.Sprintf("not replicating, and %s is not trying to connect: run drbdadm connect %s on that node", s.Node, m.Name)
		}
	}
	switch {
	case m.Whole():
		return "connected"
	case m.replicates() && m.gaps() != "":
		return "replicating, but " + m.gaps()
	case slices.ContainsFunc(m.Sides, func(s Side) bool { return s.Connection != connected }):
		return "not replicating: the nodes are not connected"
	case len(m.Sides) == 1:
		return "connected to a peer that is not a cluster member"
	}
	return "connected, but not replicating"
}

func (m Mirror) mend() string { return "mainstay drbd mend " + m.Name }

// amount tells KiB as people read them.
func amount(kib int64) string {
	switch {
	case kib >= 1<<20:
		return fmt.Sprintf("%.1f GiB", float64(kib)/(1<<20))
	case kib >= 1<<10:
		return fmt.Sprintf("%.1f MiB", float64(kib)/(1<<10))
	}
	return fmt.Sprintf("%d KiB", kib)
}

// Hindrance tells what in DRBD speaks against promoting a node ("": any of them), and what
// helps. It returns "" if nothing does.
func (m Mirror) Hindrance(node string) (why, cure string) {
	if m.Split() {
		return "DRBD resource " + m.Name + " has a split brain", "choose which node's changes to discard: " + m.mend()
	}
	for _, s := range m.Sides {
		if node != "" && s.Node != node {
			continue
		}
		disk := fmt.Sprintf("the disk of DRBD resource %s on %s is %s", m.Name, s.Node, s.Disk)
		const force = "bring the peer back online and let DRBD reconnect; if the peer is permanently lost, discard the writes that only it has with drbdadm primary --force "
		switch {
		case s.NoQuorum:
			return fmt.Sprintf("DRBD resource %s has no quorum on %s", m.Name, s.Node), "bring enough of its peers back online and let DRBD reconnect"
		case s.Client && (s.Copies > 0 || s.Peers == 0 && s.Connection == connected):
		case s.Client:
			return fmt.Sprintf("%s is a diskless client of DRBD resource %s, and is not connected to up-to-date data", s.Node, m.Name),
				"bring a node with up-to-date data back online and let DRBD reconnect"
		case s.Paused:
			return fmt.Sprintf("%s, and its resynchronization is paused at %d%%", disk, s.Done), "wait for the resource that it follows (resync-after), or run drbdadm resume-sync " + m.Name
		case s.Syncing:
			return fmt.Sprintf("%s, %d%% in sync", disk, s.Done), "wait for resynchronization to finish"
		case s.Disk == "Outdated":
			return disk + ": its peer continued without it", force + m.Name
		case s.Disk == "Consistent":
			return disk + ": it has not connected to its peer, which may have newer data", force + m.Name
		case s.Disk == "Inconsistent":
			return disk + ": it has not been fully synchronized", "bring a node with up-to-date data back online and let DRBD reconnect"
		case s.Disk == "Diskless" || s.Disk == "Failed":
			return disk + ": DRBD has no working disk on that node", "repair or replace the disk, then run drbdadm attach " + m.Name + " on that node"
		}
	}
	return "", ""
}

// Loss tells what a node loses if it gives its changes up. DRBD counts the blocks that were
// written, and after a crash all that may have been.
func (s Side) Loss() string {
	if s.Client {
		return s.Node + " is a diskless client and has no data"
	}
	if s.Role == primary {
		return fmt.Sprintf("%s is Primary and has changed at least %s since the split", s.Node, amount(s.Behind))
	}
	return fmt.Sprintf("%s is %s and has changed up to %s since the split", s.Node, s.Role, amount(s.Behind))
}

// Discard returns the attribute that has a node give its changes up, or says why it cannot.
// The attribute names the generation, so that it does not cover what is written later.
func (m Mirror) Discard(node string) (Write, error) {
	s := m.side(node)
	switch {
	case s == nil:
		return Write{}, fmt.Errorf("DRBD resource %s is not up on %s\n  remedy: run \"%s\" to list its nodes", m.Name, node, m.mend())
	case !m.Pair():
		return Write{}, fmt.Errorf("DRBD resource %s has more than two nodes, so it must be repaired manually\n  remedy: %s", m.Name, m.ManualRepair())
	case s.Role == primary:
		return Write{}, fmt.Errorf("%s is Primary for %s, so its data is in use\n"+
			"  remedy: demote it first with \"mainstay resource ban CLONE %s --promoted\"", node, m.Name, node)
	}
	return Write{discardPrefix + m.Name, s.Generation}, nil
}
