package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mainstay/internal/adapter/secret"
	"mainstay/internal/node/bus"
	"mainstay/ops"
	"mainstay/procedure"
)

// site is the workload and the operator of a history with Options.Services. Its resources are:
//
//	db     a synchronously replicated database, whose agent bans outdated replicas as DRBD's handler does
//	mount  a clone that sets the transient attribute "mounted" when it starts
//	app    a service that needs that attribute and a secret
//	vip    an address that needs a carrier on the first link
type site struct {
	*Cluster

	rows      map[string]int // by machine
	committed int            // rows that clients know to be stored
	inSync    []string       // the nodes that the acknowledged ban exempts; nil: unknown

	passwords  int           // how many the operator has tried to store; each is its number
	password   int           // the last that was acknowledged
	passwordAt time.Duration // when it was

	desk    *program // the operator's workstation
	removed map[*Machine]bool
	saved   []byte // the configuration in the operator's file
	version string // and its number
	jobs    map[string]job

	lasting     Fault            // the fault that does not end
	knownOff    bool             // its node has shut down cleanly, or was confirmed to be off
	witnesses   map[*Machine]int // who learned that, with the sum of their boots and exits
	faultsUntil time.Duration    // when the faults that have begun so far end
}

const passwordParameter = "password"

// newSite installs the files that "mainstay init", "join" and cibsecret leave on the cluster nodes.
func newSite(c *Cluster) *site {
	for _, m := range c.Machines {
		m.disk.files[confFile], m.disk.files[keyFile] = c.confText, make([]byte, keySize)
		resources := []string{"app"}
		for _, d := range c.Agents.services.stonith {
			resources = append(resources, d.id)
		}
		for _, id := range resources {
			x := secret.Secret{Resource: id, Parameter: passwordParameter, Value: []byte("0"), Changed: m.Wall()}
			m.disk.files[secretPath(id, passwordParameter)] = bus.Encode(x)
		}
	}
	desk := &Machine{world: c.World, powered: true, clock: newClock()}
	return &site{Cluster: c, desk: desk.daemonProgram(), removed: map[*Machine]bool{},
		rows: map[string]int{}, jobs: map[string]job{}}
}

func (m *Machine) hasCarrier() bool { return !slices.Contains(m.unplugged, 0) }

// job is a task of a drill or patch on a host.
type job struct {
	began time.Duration
	boot  int
}

const jobTime = 4 * time.Second

// performTask stands for package hosttask.
func (s *site) performTask(_ context.Context, t procedure.Task) ([]byte, error) {
	m := s.Machine(t.Node)
	j, known := s.jobs[t.Key()]
	if !known {
		j = job{s.Now, m.boots}
		s.jobs[t.Key()] = j
	}
	r := procedure.Result{Boot: fmt.Sprint(m.boots)}
	for _, p := range t.Replicas {
		state := ops.ReplicaCurrent
		if p.Kind != "" && (s.rows[p.Node] < s.committed || !slices.Contains(s.inSync, p.Node)) {
			state = ops.ReplicaBroken
		}
		r.Replicas = append(r.Replicas, p.Result(state, "simulated"))
	}
	switch {
	case t.Kind == procedure.Watch:
		r.WatchBegan, r.Watched = time.Unix(int64(m.life), 0).UTC(), s.Now-j.began
		r.Responses = map[string]procedure.Response{}
		for _, target := range t.Targets {
			r.Responses[target.Name] = s.probeAsClient(target)
		}
	case t.Kind != procedure.Run:
	case j.boot != m.boots:
		r.Job = procedure.JobInterrupted
	case s.Now-j.began < jobTime:
		r.Job = procedure.JobRunning
	default:
		r.Job = procedure.JobExited
	}
	return json.Marshal(r)
}

func (s *site) probeAsClient(target procedure.Target) procedure.Response {
	servers := s.Agents.Promoted("db")
	if target.Address.Port() == 80 {
		servers = s.Agents.Owners("app")
	}
	if len(servers) == 0 {
		return procedure.Response{Down: time.Minute, Failure: "connection refused"}
	}
	return procedure.Response{Up: true}
}
