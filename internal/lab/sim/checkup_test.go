package sim

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/doctor"
	"mainstay/doctor/inspection"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/node"
	"mainstay/internal/node/checkup"
	"mainstay/internal/node/platform"
	"mainstay/ops"
	"mainstay/replicacheck"
)

// examinedHost is a doctor.Host on which all software is installed.
type examinedHost struct{ *nodeServices }

func (examinedHost) CheckAgent(agent.Call) (string, error) { return "", nil }
func (examinedHost) CheckUnit(string) (bool, error)        { return false, nil }

func (h examinedHost) CheckSecret(resource, parameter string) error {
	_, err := secretFiles{h.program}.Get(resource, parameter)
	return err
}

func (h examinedHost) describeCluster() *ops.State {
	out, state := h.describe(), h.bus.State()
	q := state.Quorum
	out.SelfID, out.View = h.bus.Self, state.View
	out.Quorum = ops.Quorum{Quorate: q.Quorate, Votes: q.Votes, Expected: q.Expected, Needed: q.Quorum}
	if q.Flags.TwoNode {
		out.Quorum.Flags = []string{"2Node"}
	}
	for _, v := range q.Members {
		out.Quorum.Voters = append(out.Quorum.Voters, ops.Voter{Node: v.Node, Votes: v.Votes})
	}
	for _, n := range h.list.conf.Nodes {
		out.Peers = append(out.Peers, ops.Node{ID: n.ID, Name: n.Name, Votes: n.Votes, Member: state.View.Has(n.ID)})
	}
	return out
}

func (h examinedHost) runAgent(ctx context.Context, call agent.Call) agent.Result {
	result, _ := platform.Await(ctx, h.program, func(deliver func(agent.Result)) { // ctx does not end
		h.inject(node.DeviceCheck{Call: call, Answer: deliver})
	})
	return result
}

// inspect keeps the resources' file systems busy, so it must not overlap with a start or stop.
func (h examinedHost) inspect(ctx context.Context, _ inspection.Request) (inspection.Response, time.Duration, error) {
	c, began := h.list.c, h.list.c.Now
	if platform.Sleep(ctx, h.program, 2*time.Second, nil) {
		for _, x := range c.Changes(began) {
			if x.Machine == h.machine.Name && x.Role != Stopped { // a crash also stops a resource
				c.breakLaw("inspections yield", "%s was %s on %s during an inspection", x.Service, x.Role, x.Machine)
			}
		}
	}
	return inspection.Response{}, 0, ctx.Err()
}

func startCheckup(s *nodeServices) {
	h := examinedHost{s}
	service := checkup.New(checkup.Config{Self: fence.Node{ID: s.bus.Self, Name: s.machine.Name}, Log: s.bus.Log,
		Bus: s.bus, State: h.describeCluster, RunAgent: h.runAgent, Inspect: h.inspect, Background: runDirectly,
		Host:           func() doctor.Host { return h },
		Describe:       func(*ops.NodeFacts) {},
		SecretVersion:  func(_, _ string) time.Time { return time.Time{} },
		FingerprintKey: func() []byte { return s.keys[0] },
		Raise:          func(in engine.Input) { s.inject(in) },
		InspectRemote: func(context.Context, doctor.RemoteRequest) (doctor.RemoteResponse, error) {
			return doctor.RemoteResponse{}, nil
		},
		CheckReplica: func(_ context.Context, p replicacheck.Probe) ops.Replica {
			return p.Result(ops.ReplicaCurrent, "simulated")
		}})
	s.loop.Operating, s.findings = service.Operating, service.Findings
	s.Go(func() { service.Run(context.Background()) })
}

// The readiness checks use the fence devices and examine resources during procedures and faults.
func TestSimCheckup(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		s := drawSite(seed)
		s.Options.hostServices = startCheckup
		r := s.Play()
		if len(r.Problems) > 0 {
			t.Errorf("seed %d: %v\n%s", seed, r.Problems, r.Story)
		}
		if seed == 1 && s.Play().Hash != r.Hash {
			t.Error("two runs differ")
		}
	})
}

func TestSiteFailedDeviceCheckPreventsPatch(t *testing.T) {
	for _, broken := range []bool{false, true} {
		s := startSiteWith(t, 1, Options{Nodes: 2, CIB: siteCIB([]string{"n1", "n2"}, nil, "n1"),
			hostServices: func(d *nodeServices) {
				d.list.c.Agents.latent[latentFault{device: "fence-n2", machine: d.machine.Name}] = broken
				startCheckup(d)
			}})
		began, findings := s.Now, s.findQuorate().findings().Open()
		isReported := slices.ContainsFunc(findings, func(f ops.Finding) bool { return strings.Contains(f.ID, "fence-n2") })
		s.follow(Wish{Name: "patch", Node: "n1"})
		if requireLaws(t, s); broken && !isReported || broken != (len(s.Changes(began)) == 0) {
			t.Errorf("broken=%v: %d changes with the findings %+v", broken, len(s.Changes(began)), findings)
		}
	}
}
