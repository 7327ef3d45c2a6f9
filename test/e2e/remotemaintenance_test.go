//go:build e2e

package e2e

import (
	"slices"
	"testing"

	"mainstay/ops"
)

// TestRemoteMaintenance stops a remote node's daemon twice in maintenance mode. The first time it
// returns, and nothing is disturbed. The second time it does not, and is fenced when maintenance ends.
func TestRemoteMaintenance(t *testing.T) {
	r := openRemote(t, remoteSite, remoteRig.serve)
	isOnline := func(s *ops.Status) bool {
		return slices.ContainsFunc(s.Cluster.Nodes, func(n statusNode) bool { return n.Name == "node3" && n.Online })
	}
	stopInMaintenance := func() {
		r.exec("node1", "crm_attribute -n maintenance-mode -v true && mainstay wait")
		r.exec("node3", "kill $(cat /run/executor.pid)")
		r.wait("the node to be offline", func(s *ops.Status) bool { return !isOnline(s) })
	}
	r.wait("the resource to start", func(s *ops.Status) bool { return calm(s) && place(s, "far") == "node3" })
	pid := r.exec("node3", "cat /run/far.pid")

	stopInMaintenance()
	r.serve()
	r.wait("the node to be online", isOnline)
	r.exec("node1", "crm_attribute -n maintenance-mode -v false && mainstay wait")
	r.exec("node3", "kill -0 "+pid)

	stopInMaintenance()
	r.exec("node1", "mainstay resource cleanup node3 && crm_attribute -n maintenance-mode -v false")
	r.wait("the resource to run on a member", func(s *ops.Status) bool {
		return slices.Contains([]string{"node1", "node2"}, place(s, "far"))
	})
	if n := r.Cuts(); n != 1 {
		t.Errorf("the remote node was fenced %d times", n)
	}
}
