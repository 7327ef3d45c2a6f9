// Package lockspace interprets the state of the distributed lock manager (DLM): which resources
// use it, why a lockspace is blocked, and whether the cluster can stop it on a node.
//
// dlm_controld exits when it loses its connection to the membership layer, and the other nodes then
// fence its node. With the built-in ring, it must therefore stop before the daemon exits.
package lockspace

import (
	"slices"
	"strings"

	"mainstay/cib/resolve"
	"mainstay/status"
)

// Use is what a resource has to do with DLM.
type Use int

// The uses.
const (
	Unrelated     Use = iota
	ControlDaemon     // runs dlm_controld
	VolumeLocks       // runs lvmlockd, whose lockspaces end with it
	Holder            // has one lockspace of its own, as a file system does
	Dependent         // needs one of the others
)

// UseOf classifies a resource.
func UseOf(r *resolve.Resource) Use {
	switch strings.TrimSuffix(r.Elem().Get("type"), ".service") {
	case "controld", "dlm":
		return ControlDaemon
	case "lvmlockd":
		return VolumeLocks
	case "clvm", "clvmd":
		return Holder
	case "o2cb", "cmirrord":
		return Dependent
	case "Filesystem":
		if slices.Contains([]string{"gfs2", "ocfs2"}, r.Params(nil)["fstype"]) {
			return Holder
		}
	case "LVM-activate":
		if slices.Contains([]string{"lvmlockd", "clvmd"}, r.Params(nil)["vg_access_mode"]) {
			return Dependent
		}
	}
	return Unrelated
}

// Instance is an active resource that runs or uses DLM.
type Instance struct {
	ID, Node string
	Use      Use
	Managed  bool
}

// ListActive returns the instances on all nodes.
func ListActive(config *resolve.Config, cluster *status.Cluster) (out []Instance) {
	cluster.Each(func(r *status.Resource) {
		configured := config.Resource(r.BaseID)
		if r.Kind != status.Primitive || configured == nil {
			return
		}
		if use := UseOf(configured); use != Unrelated {
			for _, at := range r.Places {
				out = append(out, Instance{ID: r.BaseID, Node: at.Node, Use: use, Managed: r.Managed && !r.Maintenance && !cluster.Maintenance})
			}
		}
	})
	return out
}
