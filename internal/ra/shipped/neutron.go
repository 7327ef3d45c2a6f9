package shipped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/internal/ra/neutron"
)

// rescheduleWait is how long a start waits for Neutron before it leaves the rescheduling to the monitor.
const rescheduleWait = 30 * time.Second

// neutronAgent is the driver of Neutron's L3 and DHCP agents, which host routers and networks.
type neutronAgent struct {
	*daemon
	kind neutron.Kind
}

func hostingAgents() []definition {
	define := func(kind neutron.Kind, s daemonSpec, more string) definition {
		d := s.define(more)
		d.open = func(r *resource) driver { return neutronAgent{s.open(r), kind} }
		return d
	}
	dhcp, l3 := findSpec("neutron-dhcp-agent"), findSpec("neutron-l3-agent")
	upstream, fuel := neutronParams()+"remove_artifacts_on_stop_start", fuelNeutronParams()
	return []definition{
		define(neutron.DHCP, dhcp, upstream),
		define(neutron.L3, l3, upstream),
		define(neutron.DHCP, dhcp.inFuel(), fuel).named("mirantis/quantum-agent-dhcp", "fuel/neutron-dhcp-agent"),
		define(neutron.L3, l3.inFuel(), fuel).named("mirantis/quantum-agent-l3", "fuel/neutron-l3-agent"),
	}
}

// Monitor also continues the rescheduling, unless it was called as "status".
func (n neutronAgent) Monitor(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, n.limit/2) // a slow Neutron must not time the monitor out
	defer cancel()
	if err := n.daemon.Monitor(ctx); err != nil || n.op != "monitor" || n.isCloned() {
		return err
	}
	if err := errors.Join(n.reschedule(limited), n.restoreNetworks(limited)); err != nil { // a restart would not help
		return failf(agent.Degraded, "%s", n.describeDelay(err))
	}
	return nil
}

// isCloned reports whether the resource may run on several nodes at once.
func (n neutronAgent) isCloned() bool {
	limit := n.Env("OCF_RESKEY_CRM_meta_clone_max")
	return limit != "" && limit != "1"
}

func (n neutronAgent) removesNamespaces() bool {
	if value := n.param("remove_artifacts_on_stop_start"); value != "" {
		return agent.IsTrue(value)
	}
	return !n.isCloned()
}

// pendingFile exists until the rescheduling is complete. Its modification time is that of the start.
func (n neutronAgent) pendingFile() string {
	return filepath.Join(cmp.Or(n.Env("HA_RSCTMP"), "/run/resource-agents"), n.name+".reschedule")
}

// hostAttribute names the permanent node attribute that has the agent's name in Neutron. A node
// keeps it until a successor has taken everything over.
func (n neutronAgent) hostAttribute() string {
	name, _, _ := strings.Cut(n.name, ":")
	return "neutron-host-" + name
}

func (n neutronAgent) Start(ctx context.Context) error {
	if _, err := n.keeper().processes(ctx); codeOf(err) == agent.NotRunning {
		if err := n.prepareStart(ctx); err != nil {
			return err
		}
	}
	if err := n.daemon.Start(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, rescheduleWait)
	defer cancel()
	tick := time.NewTicker(2 * time.Second)
	defer tick.Stop()
	var reason error
	for {
		err := n.reschedule(ctx)
		if err == nil {
			return nil
		}
		if reason == nil || ctx.Err() == nil {
			reason = err
		}
		select {
		case <-ctx.Done():
			fmt.Fprintf(n.Err, "%s%s\n", reasonPrefix, n.describeDelay(reason))
			return nil
		case <-tick.C:
		}
	}
}

func (n neutronAgent) prepareStart(ctx context.Context) error {
	if err := n.Validate(ctx); err != nil {
		return err
	}
	if n.removesNamespaces() {
		if err := neutron.RemoveNamespaces(ctx, n.kind, n.Err); err != nil {
			return err
		}
	}
	if n.isCloned() {
		return nil
	}
	config, err := n.readConfig()
	if err != nil {
		return err
	}
	if !config.Account.Complete() {
		if n.description.takes("password") {
			fmt.Fprintf(n.Err, "%s%ss will not be rescheduled: set os_auth_url, username, password and tenant\n", reasonPrefix, n.kind.Noun())
		}
		return nil
	}
	if err := n.recordHost(ctx, config.Host); err != nil { // a successor then waits until Neutron considers this agent dead
		fmt.Fprintf(n.Err, "%s: %v\n", n.name, err)
	}
	if err := os.MkdirAll(filepath.Dir(n.pendingFile()), 0o755); err != nil {
		return fmt.Errorf("create the agent state directory: %w", err)
	}
	return os.WriteFile(n.pendingFile(), nil, 0o644)
}

func (n neutronAgent) recordHost(ctx context.Context, host string) error {
	node, err := n.Cluster.Node(ctx)
	if err != nil {
		return err
	}
	return n.Cluster.Note(ctx, node, n.hostAttribute(), host)
}

// Stop never calls Neutron's API, which is often unavailable when an agent must move.
func (n neutronAgent) Stop(ctx context.Context) error {
	if err := n.keeper().stop(ctx); err != nil {
		return err
	}
	_ = os.Remove(n.pendingFile()) // usually absent, and the next start rewrites it
	_ = os.Remove(n.hostedFile())
	switch {
	case n.removesNamespaces():
		return neutron.RemoveNamespaces(ctx, n.kind, n.Err)
	case n.kind == neutron.L3 && n.isCloned():
		return neutron.StopBackupRouters()
	}
	return nil
}

// readConfig combines Neutron's files with the resource's parameters, which take precedence.
func (n neutronAgent) readConfig() (neutron.Config, error) {
	c, err := neutron.ReadConfig(n.spec.Config, n.param("config"), n.param("plugin_config"))
	if err != nil {
		return c, err
	}
	if a := &c.Account; n.description.takes("password") {
		a.URL = cmp.Or(n.param("os_auth_url"), a.URL)
		a.User, a.Password = cmp.Or(n.param("username"), a.User), cmp.Or(n.param("password"), a.Password)
		a.Project = cmp.Or(n.param("tenant"), a.Project)
	}
	if c.Host == "" {
		c.Host, err = os.Hostname()
	}
	return c, err
}

// reschedule makes one pass, if any is still needed.
func (n neutronAgent) reschedule(ctx context.Context) error {
	pending, err := os.Stat(n.pendingFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	config, err := n.readConfig()
	if err != nil {
		return err
	}
	client, err := neutron.Open(ctx, config.Account)
	if err != nil {
		return err
	}
	nodes, err := n.Cluster.Members(ctx)
	if err != nil {
		return err
	}
	hosts, err := n.Cluster.Noted(ctx, n.hostAttribute())
	if err != nil {
		return err
	}
	progress, err := client.Reschedule(ctx, neutron.Takeover{Kind: n.kind, Host: config.Host,
		Started: pending.ModTime(), Previous: slices.Collect(maps.Values(hosts)), Nodes: nodes})
	if progress.Moved > 0 {
		fmt.Fprintf(n.Err, "%s: moved %d %s(s) to %s\n", n.name, progress.Moved, n.kind.Noun(), config.Host)
	}
	if err = errors.Join(err, n.recordNetworks(progress.Hosted)); err != nil || !progress.Done {
		return err
	}
	for _, node := range slices.Sorted(maps.Keys(hosts)) {
		if hosts[node] != config.Host {
			if err := n.Cluster.Note(ctx, node, n.hostAttribute(), ""); err != nil {
				return err
			}
		}
	}
	return os.Remove(n.pendingFile())
}

func (n neutronAgent) describeDelay(err error) string {
	return fmt.Sprintf("%ss are not rescheduled yet: %s", n.kind.Noun(), strings.ReplaceAll(err.Error(), "\n", "; "))
}
