package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/internal/adapter/secret"
	"mainstay/shell/crm"
)

// ForSeed is the profile that "mainstay sim" gives a seed. About a quarter are Operated, half of
// them on two nodes. The period of 17 is independent of those in Usual.
func ForSeed(seed uint64) Profile {
	if seed%17 < 13 {
		return Usual(seed)
	}
	return Profile{Operated: true}
}

// drawSite draws a history of whole nodes; see site.
func drawSite(seed uint64) Scenario {
	d := &drawer{rng: rand.New(rand.NewPCG(seed, 0x73697465))}
	o := Options{Services: true, Nodes: 2 + int(seed%2), Links: 2, Token: time.Second, BootTime: d.time(0, 3*time.Second),
		Tolerance: pick(d, 3630*time.Millisecond, 8030*time.Millisecond, 15*time.Second)}
	o.Remotes = pick(d, nil, nil, []string{"far"})
	for i := range o.Nodes {
		d.nodes = append(d.nodes, fmt.Sprint("n", i+1))
	}
	hosts := slices.Concat(d.nodes, o.Remotes)
	d.all = []string{"db", "mount", "app", "vip"}
	o.CIB, o.Models = siteCIB(d.nodes, o.Remotes, pick(d, hosts...)), d.models()

	var steps []Step
	count := d.between(2, 3)
	lastingAt := d.rng.IntN(2 * count)
	for i := range count {
		if i == lastingAt {
			f := Fault{Kind: pick(d, Dead, Leave, DiskFull, DaemonKill), Node: pick(d, d.nodes...)}
			steps = append(steps, Step{Fault: f, Lasting: true})
		}
		if d.rng.IntN(3) == 0 {
			steps = append(steps, d.passingFault(hosts))
		}
		steps = append(steps, Step{Wish: d.runbook(hosts)})
	}
	if steps[0].Wish.Name == "upgrade" {
		o.Features = slices.Max(Releases())
	}
	for i := range steps {
		steps[i].Number = i + 1
	}
	return Scenario{Seed: seed, Options: o, Steps: steps}
}

func (d *drawer) passingFault(hosts []string) Step {
	st := Step{At: d.time(0, 30*time.Second), For: d.time(time.Second, 25*time.Second),
		Fault: Fault{Kind: pick(d, PowerLoss, PowerLoss, Pause, LinkCut, DaemonKill), Node: pick(d, hosts...)}}
	switch st.Fault.Kind {
	case LinkCut:
		st.Fault.Link = AllLinks
	case DaemonKill:
		st.For = d.time(daemonRestartTime, 3*time.Second)
	}
	return st
}

func (d *drawer) runbook(hosts []string) Wish {
	book := pick(d, runbooks()...)
	if !book.remotes {
		hosts = d.nodes
	}
	w := Wish{Kind: Runbook, Name: book.name, Node: pick(d, hosts...)}
	deviation := pick(d, "", omitted, omitted, repeated, interrupted, simultaneous)
	if deviation != "" {
		w.Value = fmt.Sprint(deviation, ":", d.between(1, len(book.steps)))
	}
	if deviation == interrupted {
		w.By, w.After = pick(d, d.nodes...), d.time(0, pick(d, 5*time.Millisecond, 200*time.Millisecond, 3*time.Second))
	}
	return w
}

const siteConfiguration = `property dc-deadtime=5s
rsc_defaults rd: resource-stickiness=100 failure-timeout=30s
primitive db ocf:heartbeat:redis op monitor interval=5s timeout=10s role=Promoted \
  op monitor interval=6s timeout=10s role=Unpromoted
clone dbs db meta promotable=true
primitive mount ocf:sim:Mount op monitor interval=10s
clone mounts mount meta interleave=true
primitive app ocf:sim:App params password="lrm://" meta client-probe=192.0.2.1:80 op monitor interval=5s
location app-needs-mount app rule -inf: not_defined mounted
primitive vip ocf:heartbeat:IPaddr2 params ip=192.0.2.1 meta failure-timeout=0 op monitor interval=5s
`

// siteCIB returns the site's configuration, in which app prefers one node.
func siteCIB(nodes, remotes []string, preferred string) *cib.Elem {
	text := siteConfiguration + "location app-prefers app 500: " + preferred
	root, _, problems := crm.Load(text, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		panic(fmt.Sprint("sim: the site's configuration is invalid: ", problems))
	}
	for _, name := range slices.Concat(nodes, remotes) {
		root = adding(root, "resources", device("fence-"+name, name, passwordParameter, secret.Mark))
	}
	for _, name := range remotes {
		root = adding(root, "resources", remoteNode(name, "reconnect_interval", "20s"))
	}
	return root
}
