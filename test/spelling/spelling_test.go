// Package spelling tests that equivalent spellings of a configuration behave the same in the
// scheduler, the fencer, tickets, status and explain.
package spelling

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/fence"
	"mainstay/insight"
	"mainstay/sched"
	"mainstay/ticket/outlook"
)

const (
	nodeCount = 2
	seeds     = 300
)

func now() time.Time { return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC) }

// scenario is the meaning of a configuration. The site does not have the ticket.
type scenario struct {
	options   []setting
	resources []resource
}

// setting is an effective value, and another one that may be written where it has no effect.
type setting struct{ name, value, decoy string }

type resource struct {
	id, agent   string
	meta        []setting // target-role first
	banned      []int
	needsTicket bool
	runsOn      int // 0: stopped
}

func generate(random *rand.Rand) scenario {
	set := func(name, usual, rare string) setting {
		if random.IntN(4) == 0 {
			return setting{name, rare, usual}
		}
		return setting{name, usual, rare}
	}
	s := scenario{options: []setting{
		set("fencing-enabled", "true", "false"), set("fencing-action", "off", "reboot"), set("fencing-timeout", "120s", "7s"),
		set("fencing-watchdog-timeout", "120s", "0"), set("no-quorum-policy", "fence", "ignore"), set("maintenance-mode", "false", "true"),
	}}
	for _, id := range []string{"pdu", "db", "web"} {
		r := resource{id: id, agent: "class='ocf' provider='test' type='" + id + "'", needsTicket: random.IntN(2) == 0, runsOn: random.IntN(nodeCount + 1),
			meta: []setting{set("target-role", "Started", "Stopped"), set("is-managed", "true", "false"), set("resource-stickiness", "0", "100")}}
		if id == "pdu" {
			r.agent, r.needsTicket = "class='stonith' type='fence_apc'", false
		}
		for n := 1; n <= nodeCount; n++ {
			if random.IntN(3) == 0 {
				r.banned = append(r.banned, n)
			}
		}
		s.resources = append(s.resources, r)
	}
	return s
}

// observe describes what each component makes of a document.
func observe(t *testing.T, s scenario, text string) map[string]string {
	root, err := cib.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	in := sched.Input{CIB: root, Now: now()}
	plan, setup := sched.Schedule(in), fence.FromCIB(root)
	seen := map[string]string{
		"scheduler":       fmt.Sprint(plan.Summary),
		"status":          fmt.Sprint(plan.Status.FencingEnabled, plan.Status.NoQuorumPolicy, plan.Status.Maintenance),
		"fencing options": fmt.Sprint(setup.Action, setup.Timeout, setup.Watchdog),
		"fencer":          fmt.Sprintln(setup.Enabled, setup.Devices[0].Disabled, setup.Devices[0].Banned),
		"tickets":         fmt.Sprint(outlook.ReleaseBlockers(root, now(), "site")),
		"ticket outlook":  fmt.Sprint(outlook.Of(root, now(), "site", true).Steps),
	}
	for _, r := range plan.Status.Resources {
		seen["status of "+r.ID] = fmt.Sprint(r.Agent, r.Places, r.TargetRole, r.Disabled, r.Managed)
		seen["explain "+r.ID] = explain(t, in, r.ID)
	}
	if slices.ContainsFunc(s.resources, func(r resource) bool { return r.needsTicket }) {
		e, err := insight.Explain(in, "site", "", insight.Live{})
		seen["explain the ticket"] = fmt.Sprint(e.Answer, err)
	}
	return seen
}

// explain returns an explanation without the parts that quote the configuration.
func explain(t *testing.T, in sched.Input, id string) string {
	e, err := insight.Explain(in, id, "", insight.Live{})
	if err != nil {
		t.Fatal(err)
	}
	facts := []string{e.Headline}
	for _, n := range e.Nodes {
		facts = append(facts, n.Node+"="+n.Score)
	}
	if e.Why != nil {
		for _, o := range e.Why.List {
			if strings.Contains(o.Text, "-not-") { // the remedy for a ban depends on whether it has a rule
				o.Command = "lift a ban"
			}
			facts = append(facts, o.Command)
		}
	}
	slices.Sort(facts)
	return strings.Join(slices.Compact(facts), "; ") // of several bans, only those with the mildest remedy are listed
}

// expected derives the safety-critical results from the scenario itself, so that the test
// also fails if all spellings are misread in the same way.
func expected(s scenario) map[string]string {
	var active []string
	for _, r := range s.resources {
		if r.needsTicket && r.runsOn != 0 {
			active = append(active, fmt.Sprintf("%s is active on n%d", r.id, r.runsOn))
		}
	}
	device := s.resources[0]
	return map[string]string{
		"tickets": fmt.Sprint(active),
		"fencer":  fmt.Sprintln(s.options[0].value, device.meta[0].value == "Stopped", device.banned),
	}
}

func TestEquivalentSpellings(t *testing.T) {
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			s := generate(random)
			want := observe(t, s, new(writer).document(s))
			maps.Copy(want, expected(s))
			text := (&writer{rand: random}).document(s)
			got := observe(t, s, text)
			for _, part := range slices.Sorted(maps.Keys(want)) {
				if got[part] != want[part] {
					t.Fatalf("%s:\n got %s\nwant %s\n%s", part, got[part], want[part], text)
				}
			}
		})
	}
}
