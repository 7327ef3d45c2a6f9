package hang

import (
	"errors"
	"fmt"
	"slices"

	"mainstay/cib/resolve"
	"mainstay/status"
)

// Admit returns the instance of one of the primitives on a node, if the cluster would restart it
// after a kill and do nothing worse. Otherwise the error says why the process must be left alone.
func Admit(c *status.Cluster, config *resolve.Config, node string, primitives []string) (*status.Resource, error) {
	var r *status.Resource
	for _, id := range primitives {
		c.Within(id, func(x *status.Resource) {
			if slices.ContainsFunc(x.Places, func(p status.Place) bool { return p.Node == node }) {
				r = x
			}
		})
	}
	inMaintenance := func(n status.Node) bool { return n.Name == node && n.Maintenance }
	switch {
	case c.Maintenance || slices.ContainsFunc(c.Nodes, inMaintenance):
		return nil, errors.New("maintenance mode is on")
	case !c.Quorate && c.NoQuorumPolicy != "ignore":
		return nil, errors.New("this partition has no quorum")
	case r == nil || config.Resource(r.BaseID) == nil:
		return nil, errors.New("the cluster has not started it")
	case !r.Managed || r.Maintenance || r.Blocked:
		return nil, fmt.Errorf("%s is unmanaged", r.BaseID)
	case r.Failed || r.Pending != "" && r.Pending != "Monitoring":
		return nil, fmt.Errorf("the cluster is already starting or stopping %s", r.BaseID)
	}
	monitored := false
	for _, op := range config.Resource(r.BaseID).Operations() {
		if op.Name != "monitor" || op.Interval == 0 {
			continue
		}
		if monitored = true; op.OnFail != "" && op.OnFail != "restart" {
			return nil, fmt.Errorf("the monitor of %s has on-fail=%s", r.BaseID, op.OnFail)
		}
	}
	if !monitored {
		return nil, fmt.Errorf("%s has no monitor", r.BaseID)
	}
	return r, nil
}
