// Package ovndb decides what one node does for a clustered OVN database: when it creates the Raft
// cluster, joins it or removes another server. The resource agent collects Facts, publishes the
// Report of the resulting Decision, performs its Action, and repeats.
//
// Raft keeps the data consistent among the servers of one cluster. These rules cover the rest:
//
//   - A cluster is created only while every member reports that it has no data, apart from a
//     founder's standalone database. A node without a report may hold anything. The founder first
//     publishes its claim and reads it back, so that two claimants cannot overlook each other.
//   - A node that has lost its log never votes under its old server ID. The leader removes that ID
//     before the node joins under a new one, so the majority never has to grow.
//   - A node gives up an intact log only when a leader has committed a later configuration without it.
//   - The leader removes a server only if a majority of the remaining ones responds.
//   - Data of any other origin stays untouched until an operator moves it.
package ovndb

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// File describes the local database file.
type File struct {
	State    State
	Cluster  string
	Server   string   // abbreviated by ShortID
	Admitted Position // the first place at which the log lists Server, if the state is Joined
	Damage   string   // why the state is Damaged
}

// Facts is what a node knows. Status must be read before Reports: a node publishes its server ID
// before it uses it, so no report is then older than a server in the status.
type Facts struct {
	Node          string
	Members       Members
	ElectionTimer time.Duration // as configured
	Path          string        // of the database file, for remedies
	Installed     string        // version of the installed schema

	Status  Status
	Schema  string            // the version that the server gives its clients; "" if it does not
	File    File              // not needed while the server is connected
	Reports map[string]Report // by node, including this one and nodes that are no members
	Holders []string          // nodes that have ever run a server; needed only if File can found a cluster
}

// Action is the next step of a node.
type Action int

// The actions.
const (
	Rest     Action = iota // there is nothing to do or to wait for
	Wait                   // look again soon
	Run                    // start the server with the present file
	Stop                   // stop the server, but not the resource
	Found                  // create a cluster, from the standalone database if there is one
	Join                   // set the file aside, and create one with a new server ID for Cluster
	Kick                   // remove Server from the cluster
	SetTimer               // change the election timer to Timer
	Convert                // convert the database to the installed schema
	Fail                   // report a failure, which a restart may repair
)

// Decision is what a node publishes and does next.
type Decision struct {
	Report  Report
	Action  Action
	Problem string // why the resource is degraded if it stays like this, with a remedy
	Outage  bool   // the node waits for a majority, which may take arbitrarily long

	Cluster string
	Server  Server
	Timer   time.Duration
}

// Decide returns the next step.
func Decide(f Facts) Decision {
	report := f.describeSelf()
	var d Decision
	switch f.Status.Phase {
	case Down:
		d = f.prepareServer(report)
	case Following, Leading:
		d = f.maintain(report)
	default:
		d = f.awaitConnection(report)
	}
	if d.Report.State == "" {
		d.Report = report
	}
	return d
}

// CanFound reports whether a cluster may be created from such a file.
func (f File) CanFound() bool { return f.State == Empty || f.State == Standalone }

// ListContacts returns the addresses at which a joining server asks for admission. They include
// the leader's servers, which may all be about to be replaced.
func (f Facts) ListContacts() []netip.Addr {
	var all []netip.Addr
	for _, m := range f.Members {
		all = append(all, m.Address)
	}
	_, leader := f.findLeader(anyCluster)
	for _, s := range leader.View.Servers {
		all = append(all, s.Address)
	}
	slices.SortFunc(all, netip.Addr.Compare)
	return slices.DeleteFunc(slices.Compact(all), func(a netip.Addr) bool { return f.Members.NodeAt(a) == f.Node })
}

func (f Facts) describeSelf() Report {
	r := Report{State: f.File.State, Cluster: f.File.Cluster, Server: f.File.Server, Installed: f.Installed}
	switch f.Status.Phase {
	case Down, Unclustered:
	case Entering:
		r.State, r.Cluster, r.Server = Joining, f.Status.Cluster, f.Status.Self.ID
	default:
		r.State, r.Cluster, r.Server = Joined, f.Status.Cluster, f.Status.Self.ID
	}
	if f.Status.Phase == Leading {
		r.View = f.currentView()
	}
	if r.State == Joined && !f.Status.Connected() && f.wasRemoved() {
		r.State = Removed
	}
	if r.State != Joined && r.State != Joining {
		r.Server = ""
	}
	return r
}

// wasRemoved detects a removal that happened while the server was down.
func (f Facts) wasRemoved() bool {
	_, leader := f.findLeader(func(cluster string) bool { return cluster == f.File.Cluster })
	return f.File.State == Joined && leader.View.At.Compare(f.File.Admitted) >= 0 &&
		len(leader.View.Servers) > 0 && !leader.View.hasID(f.File.Server)
}

// findLeader returns the other node with the latest view of a matching cluster, or "".
func (f Facts) findLeader(matches func(cluster string) bool) (node string, latest Report) {
	for _, n := range slices.Sorted(maps.Keys(f.Reports)) {
		if r := f.Reports[n]; n != f.Node && len(r.View.Servers) > 0 && matches(r.Cluster) && r.View.At.Compare(latest.View.At) >= 0 {
			node, latest = n, r
		}
	}
	return node, latest
}

func anyCluster(string) bool { return true }

// findRival returns a node that leads a cluster other than the given one, or "".
func (f Facts) findRival(own string) string {
	node, _ := f.findLeader(func(cluster string) bool { return cluster != own })
	return node
}

func (f Facts) isListed() bool {
	_, listed := f.Members.Address(f.Node)
	return listed
}

// isPublished reports whether the other nodes can see a report of this one.
func (f Facts) isPublished(r Report) bool { return f.Reports[f.Node].String() == r.String() }

func waitf(format string, args ...any) Decision {
	return Decision{Action: Wait, Problem: fmt.Sprintf(format, args...)}
}

func restf(format string, args ...any) Decision {
	return Decision{Action: Rest, Problem: fmt.Sprintf(format, args...)}
}

const unpublished = "cannot publish the state of this node as a node attribute; check the cluster's log"

// prepareServer decides for a node whose server does not run.
func (f Facts) prepareServer(self Report) Decision {
	rival := f.findRival(self.Cluster)
	switch {
	case rival != "" && (self.State == Joined || self.State == Standalone):
		return f.refuseForeignData(rival)
	case self.State == Joined: // even if it is not listed: the majority may need its vote
		return Decision{Action: Run}
	case !f.isListed():
		return restf("%s is not listed in members; add it, or keep the resource off this node", f.Node)
	case self.State == Joining && rival == "" && len(f.ListContacts()) > 0:
		// The ID is kept, because a leader may already count on its vote.
		if !f.isPublished(self) {
			return waitf(unpublished)
		}
		return Decision{Action: Run}
	}
	if node, leader := f.findLeader(anyCluster); node != "" {
		return f.join(node, leader)
	}
	if f.File.CanFound() {
		return f.found(self)
	}
	d := waitf("%s, and there is no majority to copy from; %s", f.describeUnusableFile(), f.majorityRemedy())
	d.Outage = true
	return d
}

func (f Facts) describeUnusableFile() string {
	if f.File.State == Damaged {
		return fmt.Sprintf("%s is damaged (%s)", f.Path, f.File.Damage)
	}
	return f.Path + " belongs to no current server"
}

func (f Facts) refuseForeignData(rival string) Decision {
	return restf("%s holds another database than the cluster that %s leads; move the file away and restart the resource on the node whose data is obsolete", f.Path, rival)
}

func (f Facts) join(node string, leader Report) Decision {
	if rival := f.findRival(leader.Cluster); rival != "" {
		return restf("%s and %s lead different clusters; move %s away on the nodes whose data is obsolete", node, rival, f.Path)
	}
	if address, _ := f.Members.Address(f.Node); leader.View.hasAddress(address) {
		return waitf("waiting for %s to remove this node's former server; check that the resource is monitored there", node)
	}
	return Decision{Action: Join, Cluster: leader.Cluster}
}

// found elects the node that creates the cluster: the one with a standalone database, or else the first.
func (f Facts) found(self Report) Decision {
	var silent, clustered, standalone, claimants []string
	for _, m := range f.Members {
		if _, ok := f.Reports[m.Node]; !ok && m.Node != f.Node {
			silent = append(silent, m.Node)
		}
	}
	for _, node := range slices.Sorted(maps.Keys(f.Reports)) {
		switch state := f.Reports[node].State; {
		case node == f.Node, state == Empty:
		case state == Standalone:
			standalone = append(standalone, node)
		case state == Founding:
			claimants = append(claimants, node)
		default:
			clustered = append(clustered, node)
		}
	}
	former := slices.DeleteFunc(slices.Clone(f.Holders), func(node string) bool {
		_, reports := f.Reports[node]
		return reports || node == f.Node
	})
	switch {
	case len(clustered) > 0:
		return waitf("this node has no copy of the clustered database, and there is no majority to copy from; %s", f.majorityRemedy())
	case len(silent) > 0:
		return waitf("waiting for %s, which may hold the database; start the resource there, or correct members", strings.Join(silent, ", "))
	case len(former) > 0:
		return restf("%s may hold the database; list it in members, or delete its node attribute ovn-*-holder to give that data up", strings.Join(former, ", "))
	case len(standalone) > 0 && self.State == Standalone:
		return restf("%s also has a standalone database with content; move %s away on all nodes but one", strings.Join(standalone, ", "), f.Path)
	case len(standalone)+len(claimants) > 0:
		return waitf("waiting for %s to create the cluster; check the resource there", strings.Join(append(standalone, claimants...), ", "))
	case self.State == Empty && f.Members[0].Node != f.Node:
		return waitf("waiting for %s to create the cluster; check the resource there", f.Members[0].Node)
	}
	self.State = Founding
	if !f.isPublished(self) {
		return Decision{Report: self, Action: Wait, Problem: unpublished}
	}
	return Decision{Report: self, Action: Found}
}

// awaitConnection decides for a server that runs without being part of a majority.
func (f Facts) awaitConnection(self Report) Decision {
	phase, rival := f.Status.Phase, f.findRival(self.Cluster)
	switch {
	case phase == Failed:
		return Decision{Action: Fail, Problem: "the server cannot write " + f.Path + "; check the disk"}
	case phase == Unclustered, self.State == Removed, phase == Entering && rival != "":
		return Decision{Action: Stop}
	case phase == Leaving && f.Members.NodeAt(f.Status.Self.Address) == f.Node: // only a restart cancels that
		return Decision{Action: Stop}
	case rival != "":
		return f.refuseForeignData(rival)
	}
	if node, _ := f.findLeader(anyCluster); node != "" {
		return waitf("the server is not in contact with the leader, last seen on %s; check the Raft port between the members, and the server's log", node)
	}
	d := waitf("the database has no majority and accepts no changes; %s", f.majorityRemedy())
	d.Outage = true
	return d
}

func (f Facts) majorityRemedy() string {
	var silent []string
	var voters int
	for _, m := range f.Members {
		r, ok := f.Reports[m.Node]
		if !ok && m.Node != f.Node {
			silent = append(silent, m.Node)
		} else if r.Server != "" {
			voters++
		}
	}
	switch {
	case len(silent) > 0:
		return "start the resource on " + strings.Join(silent, ", ")
	case voters > len(f.Members)/2:
		return "check the Raft port between the members, and bring back any that were dropped from members"
	}
	return "stop the resource, convert the best copy with \"ovsdb-tool cluster-to-standalone\", and move the other copies away"
}
