package node

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/member"
)

// checkOwnFile refuses a corosync.conf that makes a member of one cluster the only node of
// another. Distributions install such a file, and a member that has lost its cluster.conf
// finds it: the node would have quorum alone, and start what the other members run.
func checkOwnFile(path string, c *conf.Config, saved *cib.Elem) error {
	was := option.ClusterName.Get(cib.OptionsAsWritten(saved))
	if filepath.Base(path) != filepath.Base(CorosyncConfig) || len(c.Nodes) > 1 || was == "" || was == c.Totem.ClusterName {
		return nil
	}
	var members []string
	for n := range saved.Path("configuration", "nodes").Named("node") {
		if cib.IsMember(n) {
			members = append(members, n.Get("uname"))
		}
	}
	if len(members) < 2 {
		return nil
	}
	return fmt.Errorf("%s defines a single-node cluster %q, but the saved CIB belongs to cluster %q (%s); this node could start resources that are already running there\n"+
		"  remedy: copy %[5]s or corosync.conf from another cluster node; to run the resources on this node alone, set \"cluster_name: %[3]s\" in %[1]s",
		path, c.Totem.ClusterName, was, strings.Join(members, ", "), DefaultConfig)
}

// WithNames returns c with the names that name returns for the nodes that the file leaves unnamed,
// except self. It does not modify c, and returns c itself if no name changes.
func WithNames(c *conf.Config, self member.NodeID, name func(member.NodeID) string) *conf.Config {
	out := c
	for i, n := range c.Nodes {
		if !n.Unnamed || n.ID == self {
			continue
		}
		if s := name(n.ID); s != "" && s != n.Name {
			if out == c {
				next := *c
				next.Nodes = slices.Clone(c.Nodes)
				out = &next
			}
			out.Nodes[i].Name = s
		}
	}
	return out
}

// NamesFromCIB looks up node names in the CIB, where each node records its own.
func NamesFromCIB(root *cib.Elem) func(member.NodeID) string {
	nodes := root.Path("configuration", "nodes")
	return func(id member.NodeID) string { return nodes.ChildID("node", id.String()).Get("uname") }
}

// NamesFromConfig looks up node names in a configuration.
func NamesFromConfig(c *conf.Config) func(member.NodeID) string {
	return func(id member.NodeID) string {
		n, _ := c.Node(id)
		return n.Name
	}
}
