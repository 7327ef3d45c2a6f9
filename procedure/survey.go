package procedure

import (
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/disruption"
	"mainstay/ops"
	"mainstay/replicacheck"
	"mainstay/sched"
	"mainstay/status"
)

// service is a top-level resource that runs on one node, or the only promoted instance of a clone.
type service struct {
	id, node string
	promoted bool
}

// strength counts the primitives of a top-level resource.
type strength struct {
	Running  int `json:"running"`
	Promoted int `json:"promoted,omitempty"`
}

// survey is the cluster's state in the terms of a procedure.
type survey struct {
	*status.Cluster
	root   *cib.Elem
	now    time.Time
	probes map[string][]replicacheck.Probe // by node

	standbyFacts []ops.Replica // fresh results, for admission and to predict blocked commits
}

func newSurvey(root *cib.Elem, now time.Time) survey {
	v := survey{sched.Unpack(sched.Input{CIB: root, Now: now}), root, now, map[string][]replicacheck.Probe{}, nil}
	for _, p := range replicacheck.ProbesOf(root, resolve.New(root, now), v.Cluster) {
		v.probes[p.Node] = append(v.probes[p.Node], p)
	}
	return v
}

// node returns the zero Node, which is offline, for an unknown name.
func (v survey) node(name string) status.Node {
	if i := slices.IndexFunc(v.Nodes, func(n status.Node) bool { return n.Name == name }); i >= 0 {
		return v.Nodes[i]
	}
	return status.Node{Name: name}
}

func (v survey) isUp(name string) bool {
	n := v.node(name)
	return n.Online && !n.Unclean && !n.Pending && !n.Shutdown
}

// listTop omits fence devices and connections: the cluster's users do not depend on their place.
func (v survey) listTop() []*status.Resource {
	return slices.DeleteFunc(slices.Clone(v.Resources), func(r *status.Resource) bool {
		leaves := listPrimitives(r)
		return r.Orphan || r.Disabled || len(leaves) == 0 ||
			strings.HasPrefix(leaves[0].Agent, "stonith:") || r.Agent == agent.Connection().String()
	})
}

func listPrimitives(r *status.Resource) []*status.Resource {
	if r.Kind == status.Primitive {
		return []*status.Resource{r}
	}
	var out []*status.Resource
	for _, k := range r.Children {
		out = append(out, listPrimitives(k)...)
	}
	return out
}

func isReplicated(r *status.Resource) bool { return r.Kind == status.Clone || r.Kind == status.Bundle }

// listServices puts promoted instances first, because other services tend to follow them.
func (v survey) listServices() []service {
	var first, rest []service
	for _, r := range v.listTop() {
		if on := v.Active(r.ID, status.Promoted); r.Kind == status.Clone && len(on) == 1 {
			first = append(first, service{r.ID, on[0], true})
		} else if on := v.Active(r.ID, ""); !isReplicated(r) && len(on) == 1 {
			rest = append(rest, service{r.ID, on[0], false})
		}
	}
	return append(first, rest...)
}

// findService returns a service without a node if it is not active.
func (v survey) findService(id string) service {
	for _, s := range v.listServices() {
		if s.id == id {
			return s
		}
	}
	return service{id: id, promoted: slices.ContainsFunc(v.Resources, func(r *status.Resource) bool { return r.ID == id && r.Promotable })}
}

func (v survey) listServicesOn(node string) []service {
	return slices.DeleteFunc(v.listServices(), func(s service) bool { return s.node != node })
}

func (v survey) measure() map[string]strength {
	out := map[string]strength{}
	for _, r := range v.listTop() {
		out[r.ID] = strength(disruption.Measure(r))
	}
	return out
}

// listDown returns the resources whose service would be lost between two states. A clone needs
// only one instance of each role.
func (v survey) listDown(before, after map[string]strength) []string {
	var out []string
	for _, r := range v.listTop() {
		have, want := after[r.ID], before[r.ID]
		if r.Kind == status.Bundle || r.Kind == status.Clone && !r.Unique {
			want = strength{min(want.Running, 1), min(want.Promoted, 1)}
		}
		if have.Running < want.Running || have.Promoted < want.Promoted {
			out = append(out, r.ID)
		}
	}
	return out
}

func (v survey) listFailures() []string { return disruption.ListFailures(v.Failures) }

// findNewFailure describes an operation that has failed since known was listed, or returns "".
// Those of the resource named by except do not count.
func (v survey) findNewFailure(known []string, except string) string {
	isExcepted := func(f status.Failure) bool { return f.Resource == except }
	return disruption.FindNewFailure(slices.DeleteFunc(slices.Clone(v.Failures), isExcepted), known)
}

func inMillis(d time.Duration) *ops.Millis {
	m := ops.InMillis(d)
	return &m
}
