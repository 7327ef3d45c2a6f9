// Package shipped are the resource agents that ship in the binary: one engine, and a
// table of the services that it runs. Clusters whose configurations name agents of
// OpenStack find them here under the names that they use.
package shipped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
)

// Units are the units of systemd, as far as agents need them.
type Units interface {
	// Act carries out "start", "stop" or "status" and returns what systemd says.
	Act(ctx context.Context, unit, action string) (string, error)
	// Processes lists the processes of a unit's control group.
	Processes(ctx context.Context, unit string) ([]int, error)
}

// Call is one run of an agent.
type Call struct {
	Env      func(string) string // its environment (OCF Resource Agent API 1.1, section 4)
	Units    Units               // nil where systemd does not run
	Cluster  Cluster
	Out, Err io.Writer
	// AdminSocket is the local HAProxy's; "" selects that of a generated cloud.
	AdminSocket string
}

// Agent is a service under one of its names.
type Agent struct {
	Provider, Type string
	service        service
}

// All lists the agents, sorted by provider and type.
func All() []Agent {
	var out []Agent
	for _, s := range services() {
		for _, name := range s.names {
			provider, kind, _ := strings.Cut(name, "/")
			out = append(out, Agent{provider, kind, s})
		}
	}
	slices.SortFunc(out, func(a, b Agent) int {
		return cmp.Or(strings.Compare(a.Provider, b.Provider), strings.Compare(a.Type, b.Type))
	})
	return out
}

// Lookup finds the agent that a program is called as, by the place of its file:
// …/resource.d/PROVIDER/TYPE.
func Lookup(program string) (Agent, bool) {
	if full, err := filepath.Abs(program); err == nil {
		program = full
	}
	dir := filepath.Dir(program)
	if filepath.Base(filepath.Dir(dir)) != "resource.d" {
		return Agent{}, false
	}
	for _, a := range All() {
		if a.Provider == filepath.Base(dir) && a.Type == filepath.Base(program) {
			return a, true
		}
	}
	return Agent{}, false
}

// failure is why an operation does not end with code 0.
type failure struct {
	code agent.Code
	why  string // "" if the code says it all
}

func (f *failure) Error() string { return cmp.Or(f.why, f.code.String()) }

func failf(code agent.Code, format string, args ...any) error {
	return &failure{code, fmt.Sprintf(format, args...)}
}

// codeOf is the exit code that an error stands for.
func codeOf(err error) agent.Code {
	var f *failure
	switch {
	case err == nil:
		return agent.OK
	case errors.As(err, &f):
		return f.code
	}
	return agent.GenericError
}

// reasonPrefix marks the line that the cluster shows with the result.
const reasonPrefix = "ocf-exit-reason:"

// Run carries out an operation and returns the exit code.
func (a Agent) Run(ctx context.Context, call Call, op string) agent.Code {
	r := &resource{Call: call, service: a.service, name: cmp.Or(call.Env("OCF_RESOURCE_INSTANCE"), a.Type), limit: a.service.advised(op)}
	if ms, err := strconv.Atoi(call.Env("OCF_RESKEY_CRM_meta_timeout")); err == nil && ms > 0 {
		r.limit = time.Duration(ms) * time.Millisecond
	}
	// The cluster ends an agent at its timeout; the reason has to be told before.
	ctx, cancel := context.WithTimeout(ctx, r.limit*9/10)
	defer cancel()
	var err error
	switch {
	case op == "meta-data":
		_, err = call.Out.Write(a.metadata())
	case a.supportsReplication() && r.wantsReplication():
		err = r.runReplicated(ctx, a.Type, op)
	case a.service.promotable != nil:
		err = a.service.promotable(r, ctx, op)
	case a.service.neutron != "":
		err = neutronAgent{r}.run(ctx, a.Type, op)
	default:
		err = r.run(ctx, a.Type, op)
	}
	code := codeOf(err)
	if err != nil && code != agent.NotRunning && code != agent.RunningPromoted {
		fmt.Fprintf(call.Err, "%s%v\n", reasonPrefix, err)
	}
	return code
}

func (r *resource) run(ctx context.Context, kind, op string) error {
	switch op {
	case "start":
		return r.start(ctx)
	case "stop":
		return r.stop(ctx)
	case "monitor", "status":
		return r.monitor(ctx)
	case "validate-all":
		return r.validate(ctx)
	case "reload-agent":
		if r.service.reloadable != "" { // each operation reads these parameters again
			return nil
		}
	}
	return failf(agent.Unimplemented, "%s does not support operation %q", kind, op)
}

// resource is one service of this node and the parameters that it is run with.
type resource struct {
	Call
	service  service
	name     string        // of the resource
	limit    time.Duration // of the operation
	starting bool          // the operation is a start
	trusted  *endpoint     // where the API has just responded, if it may receive credentials
}

// param returns a parameter as it was given, or its default.
func (r *resource) param(name string) string {
	if v := r.Env("OCF_RESKEY_" + r.service.called(name)); v != "" {
		return v
	}
	return r.service.initial(name)
}

// port reads a parameter that is a port; 0 stands for none.
func (r *resource) port(name string) (int, error) {
	n, err := strconv.Atoi(r.param(name))
	if err != nil || n < 0 || n > 65535 {
		return 0, failf(agent.NotConfigured, "invalid %s %q: expected a port number", name, r.param(name))
	}
	return n, nil
}

// keeper is what holds the processes of a service.
type keeper interface {
	// check tells whether everything is there that a start needs.
	check(ctx context.Context) error
	start(ctx context.Context) error
	stop(ctx context.Context) error
	// processes lists what runs. The error has the code NotRunning if nothing does.
	processes(ctx context.Context) ([]int, error)
}

// keeper chooses who runs the service: systemd, where there is a unit and nobody asked
// for a program or a configuration of his own. A running service stays with the one that started it.
func (r *resource) keeper() keeper {
	p := &program{resource: r, file: r.pidFile()}
	if r.service.galera {
		return &database{p}
	}
	if r.service.bare() {
		return &presence{r}
	}
	if _, running, err := p.own(); r.Units == nil || len(r.service.units) == 0 || len(running) > 0 || err != nil || r.Env("OCF_RESKEY_"+r.service.called("binary")) != "" {
		return p
	}
	if config := r.param("config"); config != r.service.initial("config") && isFile(config) {
		return p
	}
	return &units{resource: r}
}

func (r *resource) start(ctx context.Context) error {
	if r.hasBalancer() { // a stop may have been killed while it was draining
		r.undrain(ctx)
	}
	k := r.keeper()
	if _, err := k.processes(ctx); err != nil {
		if err := r.validate(ctx); err != nil {
			return err
		}
		if r.service.waits {
			if err := r.released(ctx); err != nil {
				return err
			}
		}
		if err := k.start(ctx); errors.Is(err, errLeaving) {
			return nil
		} else if err != nil {
			return err
		}
	}
	if r.service.dutyAtStart {
		_ = r.service.duty(r, ctx) // the monitor reports a failure
	}
	if r.service.duty != nil { // is the monitor's: a cloud that does not answer yet is no reason not to start
		return nil
	}
	r.starting = true
	_ = os.Remove(r.degradedMarker()) // it seldom exists
	err := r.settle(ctx, k)
	if errors.Is(err, errTransferring) || codeOf(err) == agent.Degraded {
		fmt.Fprintf(r.Err, "%s%v\n", reasonPrefix, err)
		return nil
	}
	if codeOf(err) == agent.NotRunning {
		return failf(agent.GenericError, "%s exited shortly after starting; see its log", r.name)
	}
	return err
}

// monitor gives the service half of its time to answer: a broker or a database that
// moves to another node is away for seconds, and clients connect again by themselves.
func (r *resource) monitor(ctx context.Context) error {
	grace, cancel := context.WithTimeout(ctx, r.limit/2)
	defer cancel()
	err := r.settle(grace, r.keeper())
	if errors.Is(err, errTimedOut) {
		return r.excuseTimeout(ctx, err)
	}
	if err != nil || !r.wantsDeepCheck() {
		return err
	}
	return r.checkDeeply(ctx)
}

// settle waits until the service is healthy, or has ended.
func (r *resource) settle(ctx context.Context, k keeper) error {
	every := step
	if r.service.galera || r.service.duty != nil { // a client is run each time
		every = time.Second
	}
	if len(r.service.units) > 2 { // each unit costs systemd several calls
		every = 2 * time.Second
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	var sick error
	for {
		pids, err := k.processes(ctx)
		if err != nil && ctx.Err() != nil && sick != nil {
			return sick // the time is over; that is no news of the processes
		}
		if err != nil {
			return err
		}
		now := r.healthy(ctx, pids)
		if codeOf(now) != agent.GenericError || r.starting && errors.Is(now, errDisconnected) {
			return now
		}
		if sick == nil || ctx.Err() == nil { // a look that was cut short tells less than the one before
			sick = now
		}
		select {
		case <-ctx.Done():
			return sick
		case <-tick.C:
		}
	}
}

// step is how often something that is to change is looked at.
const step = 100 * time.Millisecond

func (r *resource) validate(ctx context.Context) error {
	for _, p := range r.service.params() {
		if p.kind != "integer" || !strings.HasSuffix(p.name, "port") {
			continue
		}
		if _, err := r.port(p.name); err != nil {
			return err
		}
	}
	if _, err := readAuthorities(r.param("ca_file")); err != nil && r.service.port != 0 {
		return failf(agent.NotInstalled, "%v", err)
	}
	return r.keeper().check(ctx)
}
