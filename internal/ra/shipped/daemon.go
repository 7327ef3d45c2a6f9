package shipped

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/blueprint"
)

// daemon is the driver of APIs and workers: services that keep no data on their node.
type daemon struct {
	*resource
	spec    daemonSpec
	trusted *endpoint // where the API has just responded, if it may receive credentials
}

// daemonSpec is a record in the form of the catalog, from which the parameters and checks follow.
type daemonSpec blueprint.Daemon

func (s daemonSpec) hasProbe() bool   { return s.ProbePath != "" || s.IssuesTokens }
func (s daemonSpec) servesHTTP() bool { return s.Port != 0 && (s.HealthPath != "" || s.hasProbe()) }

// listPeers returns the parameters with the ports that the daemon must be connected to.
func (s daemonSpec) listPeers() []string {
	var out []string
	if s.UsesBroker {
		out = append(out, brokerPort)
	}
	if s.UsesDatabase {
		out = append(out, databasePort)
	}
	return out
}

// listNames returns the daemon's names under the provider openstack.
func (s daemonSpec) listNames() []string {
	out := []string{"openstack/" + s.Agent}
	for _, alias := range s.Aliases {
		out = append(out, "openstack/"+alias)
	}
	return out
}

// define returns the daemon's agent. It also takes the parameters that more lists.
func (s daemonSpec) define(more string) definition {
	return definition{names: s.listNames(), spec: s, open: func(r *resource) driver { return s.open(r) },
		description: description{title: s.Title, about: s.describe(), params: s.listParams(more),
			// Services in Python need long on a machine that starts everything at once.
			actions: timing{start: 120, stop: 60, monitor: 30, interval: 20}.listActions()}}
}

func (s daemonSpec) open(r *resource) *daemon { return &daemon{resource: r, spec: s} }

func (s daemonSpec) listParams(more string) []param {
	takes := append(s.listPeers(), programParams(s.Program, s.Config, s.User), more)
	if s.servesHTTP() {
		takes = append(takes, "url ca_file server_name")
	} else if s.Port != 0 {
		takes = append(takes, listenPort+"="+strconv.Itoa(s.Port))
	}
	if s.IssuesTokens {
		takes = append(takes, login)
	}
	if strings.Contains(more, "agent_config") {
		takes = append(takes, "agent_config="+s.ExtraConfig)
	} else if s.ExtraConfig != "" {
		takes = append(takes, "plugin_config="+s.ExtraConfig)
	}
	return selectParams(strings.Join(takes, " "))
}

// describe tells how the agent runs the service and judges it.
func (s daemonSpec) describe() string {
	out := "Runs " + s.Title + ", using "
	if len(s.Units) > 0 {
		out += strings.Join(s.Units, ".service and ") + ".service if installed, otherwise "
	}
	out += "the executable " + s.Program + "."
	if s.servesHTTP() {
		out += " The monitor checks that the service responds over HTTP or HTTPS."
	} else if s.Port != 0 {
		out += " The monitor checks that the service listens on its port."
	}
	if s.hasProbe() {
		out += " With OCF_CHECK_LEVEL=10 it also sends a request that needs the database, and reports a failure as degraded."
	}
	if peers := s.listPeers(); len(peers) > 0 {
		out += " One of its processes must be connected to the port set in " + strings.Join(peers, " and in ") + "."
	}
	return out
}

// keeper is what holds the processes of a daemon.
type keeper interface {
	// check tells whether everything is there that a start needs.
	check(ctx context.Context) error
	start(ctx context.Context) error
	stop(ctx context.Context) error
	// processes lists what runs. The error has the code NotRunning if nothing does.
	processes(ctx context.Context) ([]int, error)
}

// keeper chooses systemd where there is a unit, unless the resource has its own program or
// configuration. A running service stays with the keeper that started it.
func (d *daemon) keeper() keeper {
	p := &program{resource: d.resource, args: d.spec.Args, configFlag: d.spec.ConfigFlag, file: d.pidFile()}
	if _, running, err := p.own(); d.Units == nil || len(running) > 0 || err != nil || !d.spec.usesUnits(d.givenParam("binary"), d.param("config")) {
		return p
	}
	return &units{d.resource, d.spec.Units}
}

func (s daemonSpec) usesUnits(binary, config string) bool {
	return len(s.Units) > 0 && binary == "" && (config == s.Config || !isFile(config))
}

// ListUnits returns the systemd units through which the agent runs a resource with these parameters.
func (a Agent) ListUnits(params map[string]string) (names []string) {
	if d := a.definition; d.spec.usesUnits(params[d.called("binary")], params[d.called("config")]) {
		for _, unit := range d.spec.Units {
			names = append(names, unit+".service")
		}
	}
	return names
}

func (d *daemon) healthCheck(k keeper) healthCheck {
	h := healthCheck{k.processes, d.healthy, step}
	if len(d.spec.Units) > 2 { // each unit costs systemd several calls
		h.every = 2 * time.Second
	}
	return h
}

func (d *daemon) Start(ctx context.Context) error {
	return d.startAfter(ctx, func(context.Context) error { return nil })
}

// startAfter calls await before it starts a service that does not run yet.
func (d *daemon) startAfter(ctx context.Context, await func(context.Context) error) error {
	if d.hasBalancer() { // a stop may have been killed while it was draining
		d.undrain(ctx)
	}
	k := d.keeper()
	if _, err := k.processes(ctx); err != nil {
		if err := d.Validate(ctx); err != nil {
			return err
		}
		if err := await(ctx); err != nil {
			return err
		}
		return d.pace(ctx, k, func(ctx context.Context) error {
			if err := k.start(ctx); err != nil {
				return err
			}
			return d.completeStart(ctx, k)
		})
	}
	return d.pace(ctx, k, func(ctx context.Context) error { return d.completeStart(ctx, k) })
}

func (d *daemon) completeStart(ctx context.Context, k keeper) error {
	_ = os.Remove(d.degradedMarker()) // it seldom exists
	return d.awaitStart(ctx, d.healthCheck(k))
}

// Stop lets an API finish its requests first, if a generated load balancer is in front of it.
func (d *daemon) Stop(ctx context.Context) error {
	k := d.keeper()
	if d.hasBalancer() {
		defer d.undrain(ctx)
		d.drain(ctx, k)
	}
	return k.stop(ctx)
}

func (d *daemon) Monitor(ctx context.Context) error {
	err := d.awaitHealth(ctx, d.healthCheck(d.keeper()))
	if errors.Is(err, errTimedOut) {
		return d.excuseTimeout(ctx, err)
	}
	if err != nil || !d.wantsDeepCheck() {
		return err
	}
	return d.checkDeeply(ctx)
}

func (d *daemon) Validate(ctx context.Context) error {
	if err := d.validatePorts(); err != nil {
		return err
	}
	if _, err := readAuthorities(d.param("ca_file")); err != nil && d.spec.servesHTTP() {
		return failf(agent.NotInstalled, "%v", err)
	}
	return d.keeper().check(ctx)
}
