// Package disruption decides whether a planned step may take a node or an instance out of service.
// Rolling maintenance, drills, rolling restarts and the DLM drain call Admit before every step, and
// commands take their warnings from the same rules:
//
//   - One operation disrupts the cluster at a time.
//   - No step begins while the cluster is weaker than at the start of the operation.
//   - No step costs the cluster, or a workload that votes, its quorum.
//   - A primary stops only if every replica that could succeed it is current.
//
// Package forecast predicts what a step would stop or move.
package disruption

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// Kind is a kind of operation.
type Kind string

// The kinds. Those of procedures equal their ops.ProcedureKind.
const (
	Patch    Kind = "patch"
	Drill    Kind = "drill"
	Roll     Kind = "rolling restart"
	DLMDrain Kind = "DLM drain"
	Restart  Kind = "restart"
	Move     Kind = "move"
	Manual   Kind = "manual" // a single command, such as "node standby"
)

// Step is what an operation is about to do.
type Step struct {
	Kind Kind
	ID   string // of the operation, once it has begun, so that it does not exclude itself
	// Node loses its instances. Without one, Admit checks only that the cluster is healthy.
	Node      string
	Resources []string // top-level resources that the step affects; nil stands for all
	Target    string   // in a switch, the only node that may take over from Node
	Reboots   bool     // Node also leaves the membership
	BarsStale bool     // the caller applies BarStale while the step lasts
}

func (s Step) affects(resource string) bool {
	return s.Resources == nil || slices.Contains(s.Resources, resource)
}

// Facts are what a decision depends on. Only CIB and Now are required.
type Facts struct {
	CIB     *cib.Elem
	Now     time.Time
	Cluster *status.Cluster // of CIB, if the caller has unpacked it
	State   *ops.State      // for votes, suspects and the fencing history
	// Replicas are the results of fresh checks. An instance without one is not judged, so the caller
	// reports a check that has failed as ops.ReplicaUnknown.
	Replicas []ops.Replica
	Findings []ops.Finding
	Baseline Baseline
}

// Cause says which rule an obstacle comes from.
type Cause string

// The causes, in the order in which Admit reports them.
const (
	Excluded     Cause = "excluded" // by another operation
	NodeLost     Cause = "node lost"
	Maintenance  Cause = "maintenance"
	NewFailure   Cause = "new failure"
	Weakened     Cause = "weakened"
	Quorum       Cause = "quorum"
	StaleReplica Cause = "stale replica"
	Majority     Cause = "majority" // the quorum of a workload
	ManualRejoin Cause = "manual rejoin"
	Finding      Cause = "finding"
)

// Obstacle is a reason not to take a step.
type Obstacle struct {
	Cause           Cause
	Problem, Remedy string
	// Key is set if --force overrides the obstacle. It then goes into Baseline.Accepted.
	Key string
}

// IsFinal reports whether the obstacle cannot be overridden.
func (o Obstacle) IsFinal() bool { return o.Key == "" }

// admission collects the obstacles of one step.
type admission struct {
	Facts
	step      Step
	config    *resolve.Config
	obstacles []Obstacle
}

func newAdmission(s Step, f Facts) *admission {
	if f.Cluster == nil {
		f.Cluster = sched.Unpack(sched.Input{CIB: f.CIB, Now: f.Now})
	}
	return &admission{Facts: f, step: s, config: resolve.New(f.CIB, f.Now)}
}

// Admit returns what stands against a step. It does not run the scheduler's placement.
func Admit(s Step, f Facts) []Obstacle {
	a := newAdmission(s, f)
	a.checkExclusion()
	a.checkNodes()
	a.checkBaseline()
	a.checkQuorum()
	a.checkReplicas()
	a.checkMajorities()
	a.checkIndispensable()
	a.checkRejoin()
	a.checkFindings()
	return a.obstacles
}

func (a *admission) refuse(cause Cause, problem, remedy string) {
	a.add(Obstacle{Cause: cause, Problem: problem, Remedy: remedy})
}

func (a *admission) add(o Obstacle) {
	if !slices.Contains(a.obstacles, o) && (o.IsFinal() || !slices.Contains(a.Baseline.Accepted, o.Key)) {
		a.obstacles = append(a.obstacles, o)
	}
}

// findNode returns the zero Node, which is offline, for an unknown name.
func (a *admission) findNode(name string) status.Node {
	if i := slices.IndexFunc(a.Cluster.Nodes, func(n status.Node) bool { return n.Name == name }); i >= 0 {
		return a.Cluster.Nodes[i]
	}
	return status.Node{Name: name}
}

func (a *admission) checkNodes() {
	const remedy = "wait until it is back"
	if a.State != nil {
		for _, name := range a.State.Suspects {
			a.refuse(NodeLost, name+" is offline", remedy)
		}
	}
	for _, name := range a.Baseline.Online {
		if n := a.findNode(name); !n.Online || n.Unclean || n.Pending || n.Shutdown {
			a.refuse(NodeLost, name+" is offline", remedy)
		}
	}
	for _, n := range a.Cluster.Nodes {
		// DLM waits only for the fencing of members.
		if n.Unclean && (n.Kind == status.Member || a.step.Kind != DLMDrain) {
			a.refuse(NodeLost, n.Name+" has not been fenced yet", "wait for the fencing")
		}
	}
	if a.Cluster.Maintenance {
		a.refuse(Maintenance, "the cluster is in maintenance mode, so no resource can move", "end maintenance mode")
	}
}

// checkFindings holds all critical findings against a procedure, which depends on the whole cluster.
// Other steps are stopped only by those about their resources.
func (a *admission) checkFindings() {
	for _, f := range a.Findings {
		applies := a.step.Kind == Patch || a.step.Kind == Drill ||
			slices.ContainsFunc(strings.Split(f.Subject, ":"), a.affectsMember)
		if applies && f.Severity == ops.SeverityCritical && !f.Acknowledged {
			a.add(Obstacle{Cause: Finding, Problem: f.Summary, Remedy: `see "mainstay doctor"`, Key: "finding:" + f.ID})
		}
	}
}

// affectsMember is Step.affects for a resource at any depth.
func (a *admission) affectsMember(id string) bool {
	for r := a.config.Resource(id); r != nil; r = r.Parent {
		if a.step.affects(r.ID) {
			return true
		}
	}
	return false
}
