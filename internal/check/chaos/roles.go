package chaos

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"
)

// listRoles returns the roles that a round can aim at. Scripts name roles instead of nodes, so a
// round can be replayed without those before it.
func listRoles() []string { return []string{"active", "standby", "third", "host", "dc"} }

// Bindings are the values of a script's variables, roles included.
type Bindings map[string]string

// Bind assigns the roles at the start of a round. The members come first in nodes.
func (s Setup) Bind(r Round, nodes []string, now Sample, dc string) Bindings {
	members := nodes[:s.Cluster.Members]
	next := func(node string, by int) string { return members[(slices.Index(members, node)+by)%len(members)] }
	locate := func(resource string) string { return append(now.Locate(resource), members[0])[0] }
	active := locate(s.Workload.Address)
	b := Bindings{
		"active": active, "standby": next(active, 1), "third": next(active, len(members)-1),
		"host": locate("app"), "dc": dc,
		"all": strings.Join(nodes, " "), "members": strings.Join(members, " "),
		"db": s.Workload.Server, "service": s.Workload.Service, "ip": s.Workload.Address,
	}
	b["node"] = b[cmp.Or(r.Tags.Get("node"), "active")]
	b["peer"] = next(b["node"], 1)
	return b
}

// ListNodes returns the nodes on which a step runs.
func (b Bindings) ListNodes(s Step) []string { return strings.Fields(b[s.On]) }

// Apply replaces the variables in a step, and leaves all others to the shell.
func (b Bindings) Apply(s Step) Step {
	expand := func(text string) string {
		return os.Expand(text, func(name string) string { return cmp.Or(b[name], "$"+name) })
	}
	return Step{On: s.On, Tags: strings.Fields(expand(strings.Join(s.Tags, " "))), Command: expand(s.Command)}
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
