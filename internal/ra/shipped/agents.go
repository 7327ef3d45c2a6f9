// Package shipped has the resource agents that ship in the binary. Each family of agents is a type
// that implements driver, and a function that defines its agents. Clusters whose configurations
// name agents of OpenStack find them here under the names that they use.
package shipped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/blueprint"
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
	// CheckLibraries, if set, fails if Corosync's libraries would not reach this node's cluster.
	CheckLibraries func(context.Context) error
}

// Agent is a resource agent under one of its names.
type Agent struct {
	Provider, Type string
	definition     definition
}

// definition is an agent under all of its names.
type definition struct {
	names []string // PROVIDER/TYPE
	description
	open func(*resource) driver // prepares one operation
	spec daemonSpec             // zero unless the agent runs a daemon
}

// named returns the same agent under other names.
func (d definition) named(names ...string) definition {
	d.names = names
	return d
}

// driver carries out the operations that every agent has. An error's exit code is codeOf(err).
type driver interface {
	Start(ctx context.Context) error
	Stop(ctx context.Context) error
	Monitor(ctx context.Context) error
	Validate(ctx context.Context) error
}

// A driver may implement more operations. Its description lists those that the cluster calls.
type (
	promoter interface {
		Promote(ctx context.Context) error
		Demote(ctx context.Context) error
	}
	notifier interface {
		Notify(ctx context.Context) error
	}
	// reloader applies a change of the reloadable parameters.
	reloader interface {
		Reload(ctx context.Context) error
	}
	// resident is an agent that starts itself, with the operation "keep", as its resource's process.
	resident interface {
		Keep(ctx context.Context) error
	}
)

// defineAgents returns the agents of all families.
func defineAgents() []definition {
	defined := slices.Concat(
		coloAgents(),
		dlmAgents(),
		dutyAgents(),
		evacuationAgents(),
		galeraAgents(),
		healthAgents(),
		hostingAgents(),
		legacyAgents(),
		ovnAgents(),
		replicationAgents(),
	)
	return append(defined, catalogAgents(blueprint.Daemons(), defined)...)
}

// All lists the agents, sorted by provider and type.
func All() []Agent {
	var out []Agent
	for _, d := range defineAgents() {
		for _, name := range d.names {
			provider, kind, _ := strings.Cut(name, "/")
			out = append(out, Agent{provider, kind, d})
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
	r := &resource{Call: call, description: a.definition.description, name: cmp.Or(call.Env("OCF_RESOURCE_INSTANCE"), a.Type), op: op, limit: a.definition.advised(op)}
	if ms, err := strconv.Atoi(call.Env("OCF_RESKEY_CRM_meta_timeout")); err == nil && ms > 0 {
		r.limit = time.Duration(ms) * time.Millisecond
	}
	// The cluster ends an agent at its timeout; the reason has to be told before.
	ctx, cancel := context.WithTimeout(ctx, r.limit*9/10)
	defer cancel()
	var err error
	if op == "meta-data" {
		_, err = call.Out.Write(a.definition.metadata(a.Type))
	} else if operation := findOperation(a.definition.open(r), op); operation != nil {
		err = r.excuseFailure(operation(ctx))
	} else {
		err = failf(agent.Unimplemented, "%s does not support operation %q", a.Type, op)
	}
	code := codeOf(err)
	if err != nil && code != agent.NotRunning && code != agent.RunningPromoted {
		fmt.Fprintf(call.Err, "%s%v\n", reasonPrefix, err)
	}
	return code
}

// findOperation returns nil if the driver does not implement the operation.
func findOperation(d driver, op string) func(context.Context) error {
	all := map[string]func(context.Context) error{"start": d.Start, "stop": d.Stop, "monitor": d.Monitor, "status": d.Monitor, "validate-all": d.Validate}
	if p, ok := d.(promoter); ok {
		all["promote"], all["demote"] = p.Promote, p.Demote
	}
	if n, ok := d.(notifier); ok {
		all["notify"] = n.Notify
	}
	if r, ok := d.(reloader); ok {
		all["reload-agent"] = r.Reload
	}
	if r, ok := d.(resident); ok {
		all["keep"] = r.Keep
	}
	return all[op]
}
