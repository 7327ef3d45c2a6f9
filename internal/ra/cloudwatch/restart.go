package cloudwatch

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/pure/failreport"
	"mainstay/internal/pure/hang"
	"mainstay/internal/pure/workload"
	"mainstay/sched"
)

const clusterTimeout = 10 * time.Second

// Restarter arranges restarts with the cluster.
type Restarter struct {
	Cluster *client.Client
	Node    string
	Self    string // the primitive that runs the Watcher; while it is unmanaged, nothing is killed
}

// Prepare is a Config.PrepareRestart.
func (r Restarter) Prepare(ctx context.Context, check blueprint.HealthCheck, reason string) error {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	root, err := r.Cluster.CIB(ctx)
	if err != nil {
		return fmt.Errorf("read the cluster's state: %w", err)
	}
	now := time.Now()
	cluster, config := sched.Unpack(sched.Input{CIB: root, Now: now}), resolve.New(root, now)
	if _, err := hang.Admit(cluster, config, r.Node, []string{r.Self}); err != nil {
		return err
	}
	if len(check.Resources) == 0 {
		return checkUnitRestarts(ctx, check.Unit)
	}
	instance, err := hang.Admit(cluster, config, r.Node, check.Resources)
	if err != nil || hasCrashWatch(instance.Agent) {
		return err
	}
	node, err := intent.NeedNode(root, r.Node)
	if err != nil {
		return err
	}
	history := cib.NodeState(root, r.Node).Path("lrm", "lrm_resources").ChildID("lrm_resource", instance.BaseID)
	if history == nil {
		return fmt.Errorf("%s has no operation history", instance.BaseID)
	}
	edits, err := failreport.Edits(root, node, history, reason, now)
	if err == nil {
		_, err = r.Cluster.Edit(ctx, edits, nil)
	}
	return err
}

// hasCrashWatch reports whether the daemon notices the exit by itself. It then also knows when a stop
// is safe, which is not the case while mysqld_safe starts a new server.
func hasCrashWatch(agent string) bool {
	return strings.HasPrefix(agent, "systemd:") ||
		len(workload.FindWatch(agent, func(string) string { return "" }).Programs) > 0
}

// checkUnitRestarts fails unless systemd starts a unit again after SIGKILL.
func checkUnitRestarts(ctx context.Context, unit string) error {
	out, err := exec.CommandContext(ctx, "systemctl", "show", "--value", "--property=Restart", unit).Output()
	if err != nil {
		return fmt.Errorf("systemctl show %s: %w", unit, err)
	}
	policy := strings.TrimSpace(string(out))
	if !slices.Contains([]string{"always", "on-failure", "on-abnormal", "on-abort"}, policy) {
		return fmt.Errorf("%s.service has Restart=%s", unit, policy)
	}
	return nil
}
