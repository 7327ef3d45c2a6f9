package sim

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/doctor"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/node"
	"mainstay/ops"
	"mainstay/sched"
)

var clusters = flag.Uint64("clusters", 40, "how many generated clusters TestSimReadiness tries, starting at -from")

// TestSimReadiness generates clusters with latent faults, runs the readiness checks, cuts the power
// of a node, and compares what happens with the prediction.
func TestSimReadiness(t *testing.T) {
	first, count := *from, *clusters
	if testing.Short() {
		count = min(count, 5)
	}
	if *seed != 0 {
		first, count = *seed, 1
	}
	tally := map[string]int{}
	for s := first; s < first+count; s++ {
		trial := newTrial(t, s)
		outcome := trial.run(t)
		tally[outcome]++
		if *seed != 0 {
			t.Logf("%s\n%s\n%s", trial.faults, trial.opts.CIB.AppendXML(nil, true), trial.Story())
		}
	}
	for _, outcome := range slices.Sorted(maps.Keys(tally)) {
		t.Logf("%5d %s", tally[outcome], outcome)
	}
	// A predictor that is always pessimistic, or faults that never matter, must not pass.
	if right := tally["predicted ok, recovered"]; count >= 40 && (right < int(count)/4 || tally["predicted down, stayed down"] < int(count)/8) {
		t.Errorf("too few correct predictions: %v", tally)
	}
}

// trial is one generated cluster.
type trial struct {
	*Cluster
	draw           *drawer
	number         uint64 // its seed
	victim         string
	faults         []string
	missingSecrets map[[2]string]bool // by resource and machine
}

func newTrial(t *testing.T, seed uint64) *trial {
	rng := rand.New(rand.NewPCG(seed, 0x7265616479))
	d := newDrawer(rng, Profile{Nodes: []int{2, 3, 3, 3, 4, 5}[rng.IntN(6)]})
	o := d.options()
	o.Plain, o.Shared, o.Forgetful, o.GoOn = true, true, true, true
	x := &trial{number: seed, draw: d, victim: pick(d, d.nodes...), missingSecrets: map[[2]string]bool{}}
	if rng.IntN(3) == 0 {
		o.Tolerance = 4 * time.Second
	}
	switch rng.IntN(6) {
	case 0, 1:
		o.CIB = d.levels(o.CIB)
	case 2:
		o.CIB = d.watchdogs(o.CIB, watchdogWait(o.Token))
	}
	o.CIB = x.misconfigure(o.CIB)
	if len(d.nodes)%2 == 0 && rng.IntN(2) == 0 {
		_, text, _ := plainConf(o)
		plain, _, _ := strings.Cut(string(text), "quorum {")
		_, device, _ := strings.Cut(witnessed, "quorum {")
		o.Conf, _ = conf.Parse([]byte(plain+"quorum {"+device), "sim")
	}
	var err error
	if x.Cluster, err = NewCluster(seed, o); err != nil {
		t.Fatal(err)
	}
	return x
}

func (x *trial) note(format string, args ...any) {
	x.faults = append(x.faults, fmt.Sprintf(format, args...))
}

// misconfigure gives each resource an agent and a secret of its own, and may add a fault.
func (x *trial) misconfigure(root *cib.Elem) *cib.Elem {
	d := x.draw
	doc := regexp.MustCompile(`<primitive id="([^"]*)" class="ocf" provider="sim" type="\w+">`).ReplaceAllString(string(root.AppendXML(nil, false)),
		`<primitive id="$1" class="ocf" provider="sim" type="$1">`+pairs("instance_attributes", "${1}-s", "passwd", "lrm://"))
	constrain := func(xml string) {
		doc = strings.Replace(strings.Replace(doc, "<constraints/>", "<constraints></constraints>", 1), "</constraints>", xml+"</constraints>", 1)
	}
	all := strings.Join(d.nodes, " ")
	devices := fence.FromCIB(root).For(x.victim)
	switch fault := d.rng.IntN(14); {
	case fault < 4 && len(devices) == 0:
	case fault == 0:
		id := pick(d, devices...).ID
		x.note("%s is disabled", id)
		doc = strings.Replace(doc, `<instance_attributes id="`+id+`-p">`, pairs("meta_attributes", id+"-m", "target-role", "Stopped")+`<instance_attributes id="`+id+`-p">`, 1)
	case fault == 1:
		x.note("a host list lacks %s", x.victim)
		doc = strings.Replace(doc, `value="`+all+`"`, `value="`+strings.Replace(all, x.victim, "other", 1)+`"`, 1)
	case fault == 2:
		id := pick(d, devices...).ID
		x.note("%s is allowed on %s only", id, x.victim)
		constrain(fmt.Sprintf(`<rsc_location id="only" rsc="%s"><rule id="only-r" score="-INFINITY"><expression id="only-e" attribute="#uname" operation="ne" value="%s"/></rule></rsc_location>`, id, x.victim))
	case fault == 3 || fault == 4:
		x.note("devices list their targets")
		doc = strings.ReplaceAll(doc, `name="pcmk_host_list" value="`+all+`"`, `name="comment" value="none"`)
	case fault == 5:
		x.note("resources require only quorum")
		doc = strings.Replace(doc, `<meta_attributes id="rd">`, `<meta_attributes id="rd"><nvpair id="rd-requires" name="requires" value="quorum"/>`, 1)
	case fault == 6:
		x.note("fencing is disabled")
		doc = strings.Replace(doc, `name="stonith-enabled" value="true"`, `name="stonith-enabled" value="false"`, 1)
	}
	return parse(doc)
}

// damage adds a fault to the running cluster.
func (x *trial) damage() {
	d, root := x.draw, x.State(x.victim).CIB
	others := slices.DeleteFunc(slices.Clone(d.nodes), func(n string) bool { return n == x.victim })
	some := others
	if d.rng.IntN(2) == 0 {
		some = []string{pick(d, others...)}
	}
	rsc, devices := pick(d, d.all...), fence.FromCIB(root).For(x.victim)
	top := intent.Outermost(intent.Resource(root, rsc)).Elem.ID()
	idle := slices.DeleteFunc(slices.Clone(some), func(n string) bool { return slices.Contains(x.holders(rsc, Started), n) })
	edit := func(edits ...cib.Edit) { x.Edit(x.victim, func(error) {}, edits...) }
	switch fault := d.rng.IntN(12); {
	case fault < 3 && len(devices) == 0:
	case fault < 2:
		id := pick(d, devices...).ID
		x.note("%s rejects %v", id, some)
		for _, n := range some {
			x.Agents.latent[latentFault{device: id, machine: n}] = true
		}
	case fault == 2:
		id := pick(d, devices...).ID
		x.note("%s has no plug for %s", id, x.victim)
		x.Agents.latent[latentFault{device: id, target: x.victim}] = true
	case fault == 3:
		x.note("the agent of %s is missing on %v", rsc, idle)
		for _, n := range idle {
			x.Agents.latent[latentFault{agent: "/usr/lib/ocf/resource.d/sim/" + rsc, machine: n}] = true
		}
	case fault == 4:
		x.note("the secret of %s is missing on %v", rsc, idle)
		for _, n := range idle {
			x.missingSecrets[[2]string{rsc, n}] = true
			x.Agents.Break(rsc, "start", n, OpFault{Times: -1, Code: int(agent.BadArgs)})
		}
	case fault == 5:
		x.note("%s is banned from %v", top, some)
		for _, n := range some {
			edit(intent.Put(root, intent.Ban(top, n, intent.Placing{})))
		}
	case fault == 6:
		x.note("%s has failed on %v", rsc, idle)
		for _, n := range idle {
			x.Ask(n, ops.SetAttribute{Name: "fail-count-" + rsc + "#start_0", Value: "INFINITY"}, func(engine.Reply) {})
		}
	case fault == 7:
		mode := pick(d, "standby", "maintenance")
		x.note("%s is in %s", some[0], mode)
		edit(intent.SetNode(intent.Node(root, some[0]), intent.Params, mode, "on").Edits...)
	case fault == 8 && len(others) > 1:
		x.note("%s is off", some[0])
		x.Inject(Fault{Kind: Dead, Node: some[0]})
		x.Run(x.Now + 20*time.Second)
	case fault == 9 && d.links > 1:
		x.note("link 0 of %s is cut", some[0])
		x.Inject(Fault{Kind: LinkCut, Node: some[0], Link: 0})
	case fault == 10:
		x.note("%s is unmanaged", top)
		edit(intent.SetResource(intent.Resource(root, top), intent.Meta, "is-managed", "false").Edits...)
	}
}

// holders lists the machines on which an instance of a primitive has at least a role.
func (x *trial) holders(rsc string, least Role) (out []string) {
	for service := range x.Agents.roles {
		if id, _, _ := strings.Cut(service, ":"); id == rsc {
			out = append(out, x.Agents.having(service, least)...)
		}
	}
	return out
}

// available lists the resources that serve clients, by the names that predictions use.
func (x *trial) available() (out []string) {
	for _, s := range Services(x.opts.CIB) {
		least, name := Started, s.ID
		if s.Clone != "" {
			name = s.Clone
		}
		if s.Promotable {
			least = Promoted
		}
		if len(x.holders(s.ID, least)) > 0 {
			out = append(out, name)
		}
	}
	return out
}

// run returns the prediction and the outcome in words.
func (x *trial) run(t *testing.T) string {
	x.Boot()
	if !x.Settle(upLimit) {
		t.Errorf("seed %d: the cluster does not come up", x.number)
		return "did not come up"
	}
	for range x.draw.between(0, 3) {
		x.damage()
	}
	if x.witness != nil && x.draw.rng.IntN(3) == 0 {
		x.note("the witness is off")
		x.LoseWitness(true)
		x.Run(x.Now + 30*time.Second)
	}
	x.Run(x.Now + 2*time.Second)
	x.Settle(20 * time.Second)
	reports := x.runChecks()
	if s := x.State(x.victim); s == nil || !x.Machine(x.victim).Powered() || !s.Synced || !s.Quorum.Quorate {
		return "not predicted: the faults alone took the node or quorum"
	}
	state, now := x.nodeState(), x.Machine(x.victim).Wall()
	state.Facts = doctor.Combine(state, now, reports, func(n string) fence.Arming { return x.State(x.victim).Arming[n].Arming })
	losses := insight.Survival(sched.Input{CIB: sched.Unreached(state.CIB), Now: now}, state, insight.PaceOf(state.CIB), x.victim).Nodes
	if len(losses) == 0 {
		return "not predicted: the faults alone took the node or quorum"
	}
	loss, findings, before := losses[0], doctor.Diagnose(state, now), x.available()
	if len(x.faults) == 0 && loss.Level == ops.LevelUnknown {
		t.Errorf("seed %d: no fault, but %q", x.number, loss.Sentence)
	}
	promised := slices.DeleteFunc(slices.Clone(before), func(id string) bool {
		return len(loss.Doubts) > 0 || slices.ContainsFunc(loss.Outages, func(o ops.Outage) bool { return o.Service == id && o.ForGood })
	})
	missing := func(of []string) []string {
		up := x.available()
		return slices.DeleteFunc(slices.Clone(of), func(id string) bool { return slices.Contains(up, id) })
	}

	x.Inject(Fault{Kind: Dead, Node: x.victim})
	x.Run(x.Now + 35*time.Second) // long enough for survivors to stop resources or reset themselves
	for limit := x.Now + 2*time.Minute; len(missing(promised)) > 0 && x.Now < limit; {
		x.Run(x.Now + time.Second)
	}
	if lost := missing(promised); len(lost) > 0 {
		t.Errorf("seed %d: %v did not recover from the loss of %s with faults %q; predicted: %s", x.number, lost, x.victim, x.faults, loss.Sentence)
	}
	if len(missing(before)) == 0 {
		if loss.Level == ops.LevelDown {
			t.Logf("seed %d: pessimistic with faults %q: %+v", x.number, x.faults, loss.Outages[0])
		}
		return fmt.Sprintf("predicted %s, recovered", loss.Level)
	}
	if findings.Severity != ops.SeverityCritical && findings.Severity != ops.SeverityUnknown {
		t.Errorf("seed %d: %v stayed down with faults %q, but doctor reported %s", x.number, missing(before), x.faults, findings.Severity)
	}
	return fmt.Sprintf("predicted %s, stayed down", loss.Level)
}

// runChecks has each running node check itself and, through its event loop, the fence devices.
func (x *trial) runChecks() doctor.Reports {
	reports := doctor.Reports{}
	for _, m := range x.Running() {
		s := x.State(m.Name)
		if s == nil || !s.Synced {
			continue
		}
		n, _ := x.conf.ByName(m.Name)
		required := doctor.Require(s.CIB, m.Wall())
		digests := required.DeviceDigests(s.CIB)
		report := doctor.Report{Requirements: required.Digest, Devices: map[string]doctor.DeviceResult{},
			Facts: ops.NodeFacts{Node: m.Name, Resources: required.Inspect(simulatedHost{x, m})}}
		run := func(call agent.Call) agent.Result {
			result, done := agent.Result{Status: agent.Cancelled}, false
			m.Inject(node.DeviceCheck{Call: call, Answer: func(r agent.Result) { result, done = r, true }})
			x.RunWhile(func() bool { return !done }, x.Now+call.Timeout)
			return result
		}
		for _, d := range required.Fencing.Devices {
			if !required.ShouldCheck(d, digests[d.ID], fence.Node{ID: n.ID, Name: n.Name}, reports) {
				continue
			}
			if result, finished := d.Check(d.Candidates(required.Targets), []string{x.victim}, run); finished {
				report.Devices[d.ID] = doctor.DeviceResult{Digest: digests[d.ID], CheckResult: result}
			}
		}
		reports[n.ID] = report
	}
	return reports
}

type simulatedHost struct {
	*trial
	m *Machine
}

func (h simulatedHost) CheckAgent(c agent.Call) (string, error) {
	cmd, err := runner.New(runner.Config{Exists: h.m.Exists}).Command(c)
	return cmd.Unit, err
}

func (simulatedHost) CheckUnit(string) (bool, error) { return false, nil }

func (h simulatedHost) CheckSecret(resource, _ string) error {
	if h.missingSecrets[[2]string{resource, h.m.Name}] {
		return errors.New("no secret")
	}
	return nil
}

// nodeState is what the victim's API would return.
func (x *trial) nodeState() *ops.State {
	s := x.State(x.victim)
	q := s.Quorum
	out := &ops.State{Self: x.victim, CIB: s.CIB, View: s.View, Quorum: ops.Quorum{Quorate: q.Quorate, Votes: q.Votes, Expected: q.Expected, Needed: q.Quorum}}
	if q.Flags.TwoNode {
		out.Quorum.Flags = []string{"2Node"}
	}
	if q.Device.Configured {
		out.Quorum.Device = &ops.Device{Votes: q.Device.Votes, Alive: q.Device.Alive, Cast: q.Device.Cast}
	}
	for _, v := range q.Members {
		out.Quorum.Voters = append(out.Quorum.Voters, ops.Voter{Node: v.Node, Votes: v.Votes, DeviceAlive: v.DeviceUp, Cast: v.Cast})
	}
	for _, n := range x.conf.Nodes {
		out.Peers = append(out.Peers, ops.Node{ID: n.ID, Name: n.Name, Member: s.View.Has(n.ID)})
	}
	return out
}

// A check must never hold a device that fencing may need.
func TestSimDeviceCheckYieldsToFencing(t *testing.T) {
	c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: Sample(3)})
	c.Boot()
	if !c.Settle(upLimit) {
		t.Fatal("the cluster does not come up")
	}
	d := fence.FromCIB(c.State("n1").CIB).For("n3")[0]
	var results []agent.Status
	check := node.DeviceCheck{Call: agent.Call{Name: d.Agent, Rsc: "checked", Op: "monitor", Timeout: time.Minute},
		Answer: func(r agent.Result) { results = append(results, r.Status) }}
	c.Agents.BreakDevice(d.ID, DeviceFault{Times: 1, Slow: 3 * time.Second})
	c.Machine("n1").Inject(check)
	c.Run(c.Now + time.Second)
	c.Machine("n1").Inject(check) // running when the request arrives
	c.Ask("n2", ops.Fence{Node: "n3", Action: "off"}, func(engine.Reply) {})
	c.Run(c.Now + time.Second)
	c.Machine("n1").Inject(check) // during the fencing
	c.Run(c.Now + 10*time.Second)
	if want := []agent.Status{agent.Done, agent.Cancelled, agent.Cancelled}; !slices.Equal(results, want) || c.Machine("n3").Powered() {
		t.Errorf("checks ended as %v, want %v; n3 has power: %t", results, want, c.Machine("n3").Powered())
	}
}
