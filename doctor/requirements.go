package doctor

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/fence"
	"mainstay/ops"
)

// secretMark stands in the CIB for a parameter that is kept by cibsecret.
const secretMark = "lrm://"

// Requirements is what a configuration requires of the members. It is the same on all of them.
type Requirements struct {
	Digest        string // changes with Resources
	Resources     []Need
	Fencing       fence.Setup
	Targets       []string      // cluster nodes and remote nodes
	CheckInterval time.Duration // of fence devices; 0: they are not checked

	deviceDigests map[string]string
}

// Need is what one primitive needs in order to start, or a fence device in order to fence.
type Need struct {
	Call    agent.Call // must never be run
	Secrets []string   // parameters
}

// Require reads the requirements from a CIB.
func Require(root *cib.Elem, now time.Time) Requirements {
	config := resolve.New(root, now)
	r := Requirements{Fencing: fence.FromCIB(root), CheckInterval: option.FencingCheckInterval.Get(config.Options()), deviceDigests: map[string]string{}}
	for _, n := range r.Fencing.Nodes {
		r.Targets = append(r.Targets, n.Name)
	}
	sum := sha256.New()
	for _, x := range config.Resources() {
		switch {
		case x.Elem().Name() != "primitive" || inBundle(x):
		case agentOf(x) == agent.Connection():
			r.Targets = append(r.Targets, x.ID)
		default:
			n := needOf(x, option.FencingAction.Get(config.Options()))
			r.Resources = append(r.Resources, n)
			fmt.Fprintf(sum, "%q %q %q %q %q\n", n.Call.Rsc, n.Call.Name, n.Call.Op, n.Call.Params, n.Secrets)
		}
	}
	r.Digest = fmt.Sprintf("%x", sum.Sum(nil)[:8])
	slices.Sort(r.Targets)
	r.Targets = slices.Compact(r.Targets)
	for _, d := range r.Fencing.Devices {
		var rules [16]byte // parameters may differ by node
		if x := config.Resource(d.ID); x != nil && x.HasRules() {
			rules = cib.Hash(x.Elem())
		}
		r.deviceDigests[d.ID] = digest(d.Agent, d.Params, d.Candidates(r.Targets), rules[:])
	}
	return r
}

func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return fmt.Sprintf("%x", sum[:8])
}

func agentOf(r *resolve.Resource) agent.Name {
	return agent.Name{Class: r.Elem().Get("class"), Provider: r.Elem().Get("provider"), Type: r.Elem().Get("type")}
}

// inBundle reports whether a primitive's agent is inside a container image.
func inBundle(r *resolve.Resource) bool { return r.Parent.Elem().Name() == "bundle" }

func needOf(r *resolve.Resource, fencingAction string) Need {
	n := Need{Call: agent.Call{Name: agentOf(r), Rsc: r.ID, Op: "start"}}
	if r.IsFenceDevice() {
		n.Call.Op = fencingAction
	}
	params := r.Params(nil)
	if value := option.BuiltIn.Get(r.Meta()); value != "" {
		params["CRM_meta_built_in"] = value
	}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		n.Call.Params = append(n.Call.Params, cib.Attr{Name: name, Value: params[name]})
		if params[name] == secretMark {
			n.Secrets = append(n.Secrets, name)
		}
	}
	r.Elem().Walk(func(e *cib.Elem) bool { // those that apply on some nodes only
		if e.Name() == "nvpair" && e.Get("value") == secretMark && !slices.Contains(n.Secrets, e.Get("name")) {
			n.Secrets = append(n.Secrets, e.Get("name"))
		}
		return true
	})
	return n
}

// DeviceDigests identifies, for each fence device, what a check of it depends on: its
// configuration and its latest failures. A result with another digest is out of date.
func (r Requirements) DeviceDigests(root *cib.Elem) map[string]string {
	failures := map[string][]string{}
	for state := range root.Child("status").Named("node_state") {
		for set := range state.Child("transient_attributes").Named("instance_attributes") {
			for pair := range set.Named("nvpair") {
				if rest, ok := strings.CutPrefix(pair.Get("name"), "last-failure-"); ok {
					instance, _, _ := strings.Cut(rest, "#")
					failures[baseID(instance)] = append(failures[baseID(instance)], pair.Get("value"))
				}
			}
		}
	}
	out := map[string]string{}
	for _, d := range r.Fencing.Devices {
		out[d.ID] = digest(r.deviceDigests[d.ID], failures[d.ID])
	}
	return out
}

func baseID(instance string) string {
	id, _, _ := strings.Cut(instance, ":")
	return id
}

// Host is the machine that Inspect examines. No method may have side effects.
type Host interface {
	// CheckAgent returns why a call could not be run. Otherwise it returns the systemd unit
	// that the call would act on, if any.
	CheckAgent(c agent.Call) (unit string, err error)
	// CheckUnit returns why systemd could not start a unit, and whether it does so at boot.
	CheckUnit(unit string) (enabled bool, err error)
	// CheckSecret returns why a secret parameter cannot be read.
	CheckSecret(resource, parameter string) error
}

// Inspect lists what a host lacks for the resources, grouped by cause.
func (r Requirements) Inspect(h Host) []ops.ResourceProblem {
	var out []ops.ResourceProblem
	add := func(kind ops.ResourceProblemKind, name, detail, resource string) {
		i := slices.IndexFunc(out, func(p ops.ResourceProblem) bool { return p.Kind == kind && p.Name == name && p.Detail == detail })
		if i < 0 {
			i, out = len(out), append(out, ops.ResourceProblem{Kind: kind, Name: name, Detail: detail})
		}
		out[i].Resources = append(out[i].Resources, resource)
	}
	for _, n := range r.Resources {
		id := n.Call.Rsc
		unit, err := h.CheckAgent(n.Call)
		if err != nil && n.Call.Name.Type != "fence_watchdog" { // the fencer never runs that one
			add(ops.AgentMissing, n.Call.Name.String(), err.Error(), id)
		}
		if unit != "" {
			if enabled, err := h.CheckUnit(unit); err != nil {
				add(ops.UnitMissing, unit, err.Error(), id)
			} else if enabled {
				add(ops.UnitEnabled, unit, "unit "+unit+" is enabled at boot", id)
			}
		}
		for _, name := range n.Secrets {
			if err := h.CheckSecret(id, name); err != nil {
				add(ops.SecretMissing, id+":"+name, err.Error(), id)
			}
		}
	}
	return out
}
