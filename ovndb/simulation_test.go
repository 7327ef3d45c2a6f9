package ovndb

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"
)

var simulationSeeds = flag.Int("seeds", 100, "number of simulated histories")

// simNode is a machine. Its agent reads the status, reads the reports, publishes and acts in
// separate steps, between which anything may happen elsewhere.
type simNode struct {
	Member
	members  Members // a reload reaches the nodes one at a time
	started  bool    // the resource
	running  bool    // the server
	file     File
	holder   bool
	step     int
	facts    Facts
	decision Decision
}

// simRaft is a cluster that changes only while a majority of its servers runs.
type simRaft struct {
	id      string
	servers []Server
	at      Position
	leader  *simNode
}

type simulation struct {
	t       *testing.T
	seed    uint64
	rand    *rand.Rand
	nodes   []*simNode
	members Members
	reports map[string]Report
	raft    *simRaft
	ids     int
	faulty  bool
	trace   []string
	actions map[Action]int
}

func newSimulation(t *testing.T, seed uint64, actions map[Action]int) *simulation {
	s := &simulation{t: t, seed: seed, rand: rand.New(rand.NewPCG(seed, 0)), reports: map[string]Report{}, raft: &simRaft{}, actions: actions}
	for i := range 5 {
		m := Member{fmt.Sprint("node", i+1), netip.AddrFrom4([4]byte{10, 0, 0, byte(i + 1)})}
		s.nodes = append(s.nodes, &simNode{Member: m, file: File{State: Empty}})
	}
	s.changeMembers()
	for _, n := range s.nodes {
		n.members = s.members
	}
	return s
}

func (s *simulation) logf(format string, args ...any) {
	s.trace = append(s.trace, fmt.Sprintf(format, args...))
}

func (s *simulation) failf(format string, args ...any) {
	s.t.Fatalf("seed %d: %s\n%s\nreports: %q", s.seed, fmt.Sprintf(format, args...), strings.Join(s.trace, "\n"), s.reports)
}

func (s *simulation) changeMembers() {
	s.members = nil
	for len(s.members) == 0 {
		for _, n := range s.nodes {
			if s.rand.IntN(10) < 7 {
				s.members = append(s.members, n.Member)
			}
		}
	}
	s.logf("members %v", s.members)
}

func (s *simulation) stop(n *simNode) {
	n.started, n.running, n.step = false, false, 0
	delete(s.reports, n.Node)
	if s.raft.leader == n {
		s.raft.leader = nil
	}
}

func (s *simulation) injectFault() {
	n := s.nodes[s.rand.IntN(len(s.nodes))]
	switch kind := s.rand.IntN(20); {
	case kind < 10:
		s.logf("%s loses power", n.Node)
		s.stop(n)
	case kind < 12:
		s.logf("all lose power")
		for _, n := range s.nodes {
			s.stop(n)
		}
	case kind < 14:
		s.logf("%s is wiped", n.Node)
		s.stop(n)
		n.file = File{State: Empty}
	case kind < 15 && n.file.State == Joined:
		s.logf("the file of %s is damaged", n.Node)
		s.stop(n)
		n.file = File{State: Damaged}
	default:
		s.changeMembers()
	}
}

// listVoters returns the nodes that have the log of one of the servers.
func (s *simulation) listVoters(servers []Server, onlyRunning bool) []*simNode {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *simNode) bool {
		return n.file.State != Joined || !slices.Contains(servers, Server{n.file.Server, n.Address}) || onlyRunning && !n.running
	})
}

func (s *simulation) hasMajority(servers []Server) bool {
	return len(s.listVoters(servers, true)) > len(servers)/2
}

func (s *simulation) configure(servers []Server) {
	slices.SortFunc(servers, func(a, b Server) int { return strings.Compare(a.ID, b.ID) })
	s.raft.servers = servers
	s.raft.at.Index++
}

func (s *simulation) stepRaft() {
	r := s.raft
	voters := s.listVoters(r.servers, true)
	if !s.hasMajority(r.servers) {
		r.leader = nil
		return
	}
	if !slices.Contains(voters, r.leader) || s.faulty && s.rand.IntN(100) == 0 {
		r.leader = voters[s.rand.IntN(len(voters))]
		r.at.Term++
	}
	r.at.Index += uint64(s.rand.IntN(2))
	if n := s.nodes[s.rand.IntN(len(s.nodes))]; n.running && n.file.State == Joining && n.file.Cluster == r.id {
		s.configure(append(slices.Clone(r.servers), Server{n.file.Server, n.Address}))
		n.file.State, n.file.Admitted = Joined, r.at
		s.logf("%s is admitted: %v", n.Node, r.servers)
	}
}

func (s *simulation) readStatus(n *simNode) Status {
	r := s.raft
	status := Status{Cluster: n.file.Cluster, Self: Server{n.file.Server, n.Address}, At: r.at, Settled: true, ElectionTimer: time.Second}
	switch {
	case !n.running:
		return Status{}
	case n.file.State == Removed:
		return Status{Phase: Unclustered}
	case n.file.State == Joining:
		status.Phase = Entering
	case r.leader == n:
		status.Phase = Leading
	case r.leader != nil && slices.Contains(r.servers, status.Self):
		status.Phase = Following
	default:
		status.Phase = Disconnected
	}
	for _, server := range r.servers {
		status.Peers = append(status.Peers, Peer{server, s.hasMajority([]Server{server})})
	}
	return status
}

func (s *simulation) stepAgent(n *simNode) {
	n.started = true
	switch n.step {
	case 0:
		if !s.faulty || s.rand.IntN(4) == 0 {
			n.members = s.members
		}
		n.facts = Facts{Node: n.Node, Members: n.members, ElectionTimer: time.Second, Schema: "1.0.0", Status: s.readStatus(n), File: n.file}
	case 1:
		n.facts.Reports = maps.Clone(s.reports)
		for _, other := range s.nodes {
			if other.holder {
				n.facts.Holders = append(n.facts.Holders, other.Node)
			}
		}
		n.decision = Decide(n.facts)
	case 2:
		if !s.faulty || s.rand.IntN(8) != 0 {
			s.reports[n.Node] = n.decision.Report
		}
	case 3:
		s.perform(n, n.decision)
	}
	n.step = (n.step + 1) % 4
}

func (s *simulation) newID() string {
	s.ids++
	return fmt.Sprintf("%04x", s.ids)
}

func (s *simulation) perform(n *simNode, d Decision) {
	if s.actions[d.Action]++; d.Action != Rest && d.Action != Wait {
		s.logf("%s: action %d %v", n.Node, d.Action, d.Server)
	}
	switch d.Action {
	case Run:
		n.running = true
	case Stop:
		n.running = false
	case Found:
		for _, other := range s.nodes {
			if state := other.file.State; state != Empty && state != Joining {
				s.failf("%s creates a cluster while %s has data", n.Node, other.Node)
			}
		}
		n.holder, n.file = true, File{State: Joined, Cluster: s.newID(), Server: s.newID(), Admitted: Position{1, 1}}
		s.raft = &simRaft{id: n.file.Cluster, servers: []Server{{n.file.Server, n.Address}}, at: Position{1, 1}}
	case Join:
		if len(n.facts.ListContacts()) == 0 {
			s.failf("%s has nobody to ask for admission", n.Node)
		}
		if slices.Contains(s.listVoters(s.raft.servers, false), n) {
			s.failf("%s gives up the log of a current server", n.Node)
		}
		n.holder, n.file = true, File{State: Joining, Cluster: d.Cluster, Server: s.newID()}
	case Kick:
		s.kick(n, d.Server)
	}
}

func (s *simulation) kick(leader *simNode, server Server) {
	// Only what the leader could know is checked: a node may fail right after it has looked.
	responsive := slices.DeleteFunc(slices.Clone(leader.facts.Status.Peers), func(p Peer) bool { return !p.Responsive || p.Server == server })
	if len(responsive) <= (len(leader.facts.Status.Peers)-1)/2 {
		s.failf("%s removes %v and leaves no majority", leader.Node, server)
	}
	holders := s.listVoters([]Server{server}, false)
	if len(holders) > 0 && leader.members.NodeAt(server.Address) != "" {
		s.failf("%s removes the intact member %v", leader.Node, server)
	}
	rest := slices.DeleteFunc(slices.Clone(s.raft.servers), func(o Server) bool { return o == server })
	if s.raft.leader != leader || !s.hasMajority(rest) {
		return
	}
	s.configure(rest)
	if len(holders) > 0 && holders[0].running {
		holders[0].file.State = Removed
	}
}

func (s *simulation) run(steps int) {
	for range steps {
		if s.faulty && s.rand.IntN(150) == 0 {
			s.injectFault()
		}
		s.stepRaft()
		if n := s.nodes[s.rand.IntN(len(s.nodes))]; n.started || !s.faulty || s.rand.IntN(6) == 0 {
			s.stepAgent(n)
		}
	}
}

// checkOutcome requires the listed members and no others if that is possible, and else a remedy.
func (s *simulation) checkOutcome() (recovered bool) {
	blank := !slices.ContainsFunc(s.nodes, func(n *simNode) bool { return n.file.State != Empty })
	if !blank && len(s.listVoters(s.raft.servers, false)) <= len(s.raft.servers)/2 {
		for _, n := range s.nodes {
			if n.decision.Problem == "" {
				s.failf("%s does not report the lost majority", n.Node)
			}
		}
		return false
	}
	voters := s.listVoters(s.raft.servers, true)
	if len(voters) != len(s.members) || len(s.raft.servers) != len(s.members) {
		s.failf("the servers are %v, and the members %v", s.raft.servers, s.members)
	}
	for _, n := range voters {
		if d := n.decision; s.members.NodeAt(n.Address) == "" || d.Action != Rest || d.Problem != "" {
			s.failf("%s has not settled: %+v", n.Node, d)
		}
	}
	return true
}

func TestSimulation(t *testing.T) {
	seeds := *simulationSeeds
	actions, recovered := map[Action]int{}, 0
	for seed := range uint64(seeds) {
		s := newSimulation(t, seed, actions)
		s.faulty = true
		s.run(s.rand.IntN(3000))
		s.faulty = false
		s.logf("faults end: %q", s.reports)
		s.run(1000)
		if s.checkOutcome() {
			recovered++
		}
	}
	if recovered < seeds/2 || recovered == seeds || min(actions[Found], actions[Join], actions[Kick], actions[Stop]) < seeds/2 {
		t.Errorf("the scenarios are one-sided: %d of %d recovered, with the actions %v", recovered, seeds, actions)
	}
}
