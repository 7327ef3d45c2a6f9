package procedure

import (
	"fmt"
	"slices"

	"mainstay/status"
)

// NoOpenStack is the Result.OpenStack of a node without OpenStack's packages.
const NoOpenStack = "none"

// recordReleases notes each node's OpenStack release. It objects to a node that an earlier procedure
// has left in standby with another release, because the same command would cost the next node too.
func (p *planner) recordReleases() {
	releases := map[string]string{}
	for _, n := range p.Cluster.Nodes {
		if release := p.Hosts[n.Name].OpenStack; release != "" && release != NoOpenStack {
			releases[n.Name] = release
		}
	}
	p.record.Releases = releases
	serving := slices.DeleteFunc(slices.Clone(p.Cluster.Nodes), func(n status.Node) bool {
		return n.Standby || releases[n.Name] == ""
	})
	for _, n := range p.Cluster.Nodes {
		matches := func(other status.Node) bool { return releases[other.Name] == releases[n.Name] }
		if releases[n.Name] != "" && len(serving) > 0 && !slices.ContainsFunc(serving, matches) {
			p.object(fmt.Sprintf("%s is in standby with OpenStack %s, but %s runs %s",
				n.Name, releases[n.Name], serving[0].Name, releases[serving[0].Name]),
				"restore the earlier packages on "+n.Name)
		}
	}
}

// awaitSameRelease fails the step if the node's OpenStack release has changed. Its services would
// start on databases that nothing has migrated.
func (m *machine) awaitSameRelease() bool {
	node := m.step().Node
	before := m.Releases[node]
	if before == "" {
		return true
	}
	results, ok := m.askAll(m.inspection(node))
	if !ok {
		return false
	}
	switch now := results[0].OpenStack; now {
	case before:
	case "":
		m.note("the OpenStack release was not checked, because the node now runs an older version of Mainstay")
	default:
		m.fail(fmt.Sprintf("the OpenStack release changed from %s to %s, and patch does not migrate databases; "+
			"restore the earlier packages", before, now))
		return false
	}
	return true
}
