// Package replicacheck decides whether the instances of a replicated service really replicate.
// A running instance with a promotion score may have lost its primary long ago.
//
// Probes lists what to ask on a node, internal/adapter/replication asks the local server, and
// Probe.Interpret reads the reply. A Tracker tells lasting faults from the gaps of a switchover.
package replicacheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/drbd"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/workload"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// Kind is the type of server that a probe queries.
type Kind string

// The kinds of server.
const (
	PostgreSQL = Kind(workload.PostgreSQL)
	Redis      = Kind(workload.Redis)
	MySQL      = Kind(workload.MySQL)
	Galera     = Kind(workload.Galera)
	RabbitMQ   = Kind(workload.RabbitMQ)
)

// Probe describes the check of one active instance. It is valid while the roles stay as they are.
// It may contain a password from the CIB.
type Probe struct {
	Resource  string // the top-level clone
	Primitive string
	Node      string
	Layout    string // changes with the nodes, roles and pending operations of all instances

	// State and Detail are what the CIB shows. A server's reply can only make them worse.
	State  ops.ReplicaState
	Detail string `json:",omitempty"`
	// Delay is how long the agent may take to record a change in the CIB.
	Delay time.Duration `json:",omitempty"`

	Kind    Kind   `json:",omitempty"` // empty if there is no server to query
	Server  Server `json:",omitzero"`
	Serving int    `json:",omitempty"` // instances that should form one cluster, if they are equals

	// Primary replaces Kind for a primary, which is asked only what its commits wait for. Release 0.1.0
	// would take a primary with a Kind for a broken replica.
	Primary Kind     `json:",omitempty"`
	Nodes   []string `json:",omitempty"` // all of the cluster; only for a primary
	// ManagesSync is set if the agent suspends synchronous replication while no standby is connected.
	ManagesSync bool `json:",omitempty"`
}

// Server is how the agent reaches the local server. Empty fields have the client's defaults.
type Server struct {
	Client        string `json:",omitempty"` // program
	Account       string `json:",omitempty"` // of the operating system
	Socket        string `json:",omitempty"` // for PostgreSQL, a directory or host
	Port          string `json:",omitempty"`
	Database      string `json:",omitempty"`
	User          string `json:",omitempty"`
	Password      string `json:",omitempty"`
	PasswordParam string `json:",omitempty"` // under which the password may be stored as a secret
	RequireTLS    bool   `json:",omitempty"`
	// Files are the candidates for a file with credentials. The first that exists counts.
	Files []string `json:",omitempty"`
}

// Result returns the result of the probe with a given state.
func (p Probe) Result(state ops.ReplicaState, detail string) ops.Replica {
	return ops.Replica{Resource: p.Resource, Node: p.Node, State: state, Detail: detail}
}

// Probes lists the probes for the instances that are active on a node: those of promotable
// resources, and of clones whose agent is known to replicate.
func Probes(root *cib.Elem, node string, now time.Time) []Probe {
	config := resolve.New(root, now)
	if !slices.ContainsFunc(config.Resources(), mayReplicate) {
		return nil
	}
	all := ProbesOf(root, config, sched.Unpack(sched.Input{CIB: sched.Unreached(root), Now: now}))
	return slices.DeleteFunc(all, func(p Probe) bool { return p.Node != node })
}

func mayReplicate(r *resolve.Resource) bool {
	switch e := r.Elem(); e.Name() {
	case "master", "bundle":
		return true
	case "clone":
		return option.Promotable.Get(r.Meta())
	default:
		return r.Parent != nil && isPeerAgent(cmp.Or(e.Get("provider"), e.Get("class"))+":"+e.Get("type"))
	}
}

// ProbesOf lists the probes for all online nodes, for a caller that has unpacked the CIB.
func ProbesOf(root *cib.Elem, config *resolve.Config, cluster *status.Cluster) []Probe {
	var out []Probe
	for _, top := range cluster.Resources {
		if top.Kind != status.Clone && top.Kind != status.Bundle {
			continue
		}
		all, layout := listInstances(root, config, cluster, top)
		var probes []Probe
		for _, x := range all {
			p := Probe{Resource: top.BaseID, Primitive: x.resource.ID, Node: x.node, Layout: layout, State: ops.ReplicaCurrent}
			if top.Kind == status.Bundle || !x.describe(&p, all) {
				if x.role != status.Promoted && x.role != status.Unpromoted {
					continue
				}
				p.State, p.Detail = ops.ReplicaUnsupported, "replication cannot be checked for "+x.agent
			}
			if p.Primary != "" {
				for _, n := range cluster.Nodes {
					p.Nodes = append(p.Nodes, n.Name)
				}
			}
			probes = append(probes, p)
		}
		// In a cloned group, the members that can be checked stand for the others.
		if slices.ContainsFunc(probes, func(p Probe) bool { return p.State != ops.ReplicaUnsupported }) {
			probes = slices.DeleteFunc(probes, func(p Probe) bool { return p.State == ops.ReplicaUnsupported })
		}
		out = append(out, probes...)
	}
	return out
}

// instance is a primitive that is active on an online node.
type instance struct {
	root     *cib.Elem
	config   *resolve.Config
	resource *resolve.Resource
	agent    string
	node     string
	role     status.Role
}

func listInstances(root *cib.Elem, config *resolve.Config, cluster *status.Cluster, top *status.Resource) (all []instance, layout string) {
	var parts []string
	var walk func(r *status.Resource)
	walk = func(r *status.Resource) {
		for _, child := range r.Children {
			walk(child)
		}
		configured := config.Resource(r.BaseID)
		if r.Kind != status.Primitive || configured == nil {
			return
		}
		for _, at := range r.Places {
			if slices.ContainsFunc(cluster.Nodes, func(n status.Node) bool { return n.Name == at.Node && n.Online && !n.Unclean }) {
				all = append(all, instance{root, config, configured, r.Agent, at.Node, at.Role})
			}
			parts = append(parts, fmt.Sprint(r.BaseID, " ", at.Node, " ", at.Role, " ", strings.TrimPrefix(r.Pending, "Monitoring")))
		}
	}
	walk(top)
	slices.Sort(parts)
	return all, strings.Join(parts, ",")
}

// isPeerAgent reports whether the instances of an agent replicate as equals.
func isPeerAgent(name string) bool {
	_, a := workload.Find(name)
	return a.Peers
}

// describe completes a probe as the instance's agent would reach the server, with the agent's
// defaults. It reports whether the agent has a check.
func (x instance) describe(p *Probe, all []instance) bool {
	w, agent := workload.Find(x.agent)
	promotable := x.role == status.Promoted || x.role == status.Unpromoted
	if !promotable && !agent.Peers || !disruption.MayFormCluster(x.config, x.agent) {
		return false
	}
	attrs := x.attributes()
	params := x.resource.Params(attrs)
	if w.Kind == workload.DRBD {
		p.State, p.Detail = drbd.Find(x.root, params["drbd_resource"]).Replica(x.node)
		return true
	}
	c, ok := agent.Check(workload.Instance{Primitive: x.resource.ID, Node: x.node, Params: params, Attributes: attrs,
		PrimaryAttributes: x.primaryAttributes(all), Properties: cib.OptionsAsWritten(x.root),
		Promotable: promotable, Promoted: x.role == status.Promoted,
		Active: x.count(all, ""), Primaries: x.count(all, status.Promoted)})
	if !ok {
		return false
	}
	p.Kind, p.Server, p.Serving, p.ManagesSync = Kind(c.Kind), Server(c.Server), c.Serving, c.ManagesSync
	p.State, p.Detail = cmp.Or(ops.ReplicaState(c.State), p.State), c.Detail
	if c.FromPrimary {
		p.Delay = x.primaryMonitorInterval()
	}
	if x.role == status.Promoted && workload.Get(c.Kind).HasPrimary {
		p.Kind, p.Primary = "", p.Kind
	}
	return true
}

func (x instance) primaryMonitorInterval() (longest time.Duration) {
	for _, op := range x.resource.Operations() {
		if op.Name == "monitor" && op.Role == option.Promoted {
			longest = max(longest, op.Interval)
		}
	}
	return longest
}

func (x instance) attributes() map[string]string {
	for n := range x.root.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == x.node {
			return x.config.NodeAttributes(n)
		}
	}
	return x.config.NodeAttributes(cib.New("node").With("id", x.node).With("uname", x.node).With("type", "remote"))
}

func (x instance) primaryAttributes(all []instance) map[string]string {
	for _, other := range all {
		if other.resource == x.resource && other.role == status.Promoted {
			return other.attributes()
		}
	}
	return nil
}

// count returns the number of instances of the same primitive in a role, or in any for "".
func (x instance) count(all []instance, role status.Role) (n int) {
	for _, other := range all {
		if other.resource == x.resource && (role == "" || other.role == role) {
			n++
		}
	}
	return n
}
