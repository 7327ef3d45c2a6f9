package shipped

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/colo"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/ra/nova"
	"mainstay/shell/crm"
)

// Nova cannot run a pair, so the cluster does: Nova makes a fault-tolerant instance as any
// other, NovaPairs has Nova stop it, and a resource of ocf:mainstay:colo boots a copy of its
// disk. Nova keeps the stopped instance, and with it the id, the port and the quota.

// pairsNote is the attribute that tells which instances cannot be paired, and why.
const pairsNote = "unpaired"

func defineNovaPairs() definition {
	return definition{names: []string{"mainstay/NovaPairs"},
		open: func(r *resource) driver { return duty{presence{r}, novaPairs{r}, pairsNote} },
		description: description{title: "Creates COLO pairs for Nova instances whose flavor has ft:enabled",
			params: selectParams(cloudAccount + "template instances_path disks"), renamed: accountNames(),
			actions: timing{start: 20, stop: 20, monitor: 60, interval: 10}.listActions()}}
}

// novaPairs is the task of NovaPairs.
type novaPairs struct{ *resource }

func (p novaPairs) validate() error {
	_, err := p.account()
	return err
}

// perform looks once after the fault-tolerant instances. It remembers nothing, so any member
// can go on at any time.
func (p novaPairs) perform(ctx context.Context) error {
	cloud, hosts, err := p.openCloud(ctx)
	if err != nil {
		return asDegraded(err)
	}
	instances, err := cloud.Tolerant(ctx)
	if err != nil {
		return asDegraded(err)
	}
	cluster := client.New(p.Env("MAINSTAY_SOCKET"), "NovaPairs")
	defer cluster.Close()
	root, err := cluster.Agreed(ctx, "", "")
	if err != nil {
		return err
	}
	if root.Path("configuration", "resources").ChildID("template", p.param("template")) == nil {
		return failf(agent.NotConfigured, "template %s not found; add: rsc_template %[1]s ocf:mainstay:colo params bridge=… network=…", p.param("template"))
	}
	base, edits := cib.VersionOf(root), dissolved(ctx, cloud, root, instances)
	var unpaired []string
	for _, i := range instances {
		if i.BootsFromVolume {
			unpaired = append(unpaired, i.ID+": the instance boots from a volume, but COLO requires a local root disk")
			continue
		}
		var more []cib.Edit
		next := root
		if intent.Resource(root, nova.PairPrefix+i.ID) == nil && (i.State == "active" || i.State == "stopped") {
			if next, more, err = p.pair(root, hosts, i); err != nil { // then Nova goes on running it
				unpaired = append(unpaired, fmt.Sprintf("%s: %v", i.ID, err))
				continue
			}
		}
		if i.State != "active" {
			root, edits = next, append(edits, more...)
		} else if err := cloud.Stop(ctx, i.ID); err != nil {
			unpaired = append(unpaired, err.Error())
		}
	}
	if len(edits) > 0 {
		if _, err := cluster.Edit(ctx, edits, &base); err != nil {
			return err
		}
	}
	return p.Cluster.Say(ctx, pairsNote, strings.Join(unpaired, "; "))
}

// An id from Nova goes into the configuration's text, and into a path.
var instanceID = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9-]+$`)
})

// pair adds the resource of an instance to a CIB.
func (p novaPairs) pair(root *cib.Elem, hosts []nova.Host, i nova.Tolerant) (*cib.Elem, []cib.Edit, error) {
	if i.OtherDisks {
		return nil, nil, errors.New("the instance has volumes or an ephemeral disk, but COLO replicates only the root disk")
	}
	if len(i.MACs) != 1 {
		return nil, nil, fmt.Errorf("the instance has %d network interfaces, but COLO requires exactly one", len(i.MACs))
	}
	mac, err := net.ParseMAC(i.MACs[0])
	if err != nil || !instanceID().MatchString(i.ID) {
		return nil, nil, errors.New("the instance's ID or MAC address is malformed")
	}
	first, second, err := pairOfHosts(root, hosts, i.Host, p.param("domain"))
	if err != nil {
		return nil, nil, err
	}
	text := fmt.Sprintf(`primitive %[1]s @%s params disk=%s image=%s mac=%s memory=%d cpus=%d
clone %[1]s-pair %[1]s meta promotable=true interleave=true
location %[1]s-hosts %[1]s-pair rule -inf: #uname ne %[8]s and #uname ne %s
`, nova.PairPrefix+i.ID, p.param("template"), crm.Quote(path.Join(p.param("disks"), i.ID+".qcow2")),
		crm.Quote(path.Join(p.param("instances_path"), i.ID, "disk")), mac, i.Memory, i.CPUs, first, second)
	next, edits, problems := crm.Load(text, root, crm.Update)
	if cib.HasErrors(problems) {
		return nil, nil, fmt.Errorf("the generated resource is invalid: %v", problems)
	}
	return next, edits, nil
}

// pairOfHosts takes the member that has the instance's disk, and of the other compute hosts
// that are up the one that is in the fewest pairs.
func pairOfHosts(root *cib.Elem, hosts []nova.Host, home, domain string) (first, second string, err error) {
	load := map[string]int{}
	for c := range root.Path("configuration", "constraints").Named("rsc_location") {
		if strings.HasPrefix(c.ID(), nova.PairPrefix) {
			for e := range c.Child("rule").Named("expression") {
				load[e.Get("value")]++
			}
		}
	}
	names := nova.Naming{Domain: domain}
	for n := range root.Path("configuration", "nodes").Named("node") {
		names.Nodes = append(names.Nodes, n.Get("uname"))
	}
	for n := range root.Path("configuration", "nodes").Named("node") {
		name := n.Get("uname")
		switch h, err := names.Find(hosts, name); {
		case err != nil || !cib.IsMember(n):
		case h.Name == home:
			first = name
		case h.Up && (second == "" || load[name] < load[second]):
			second = name
		}
	}
	switch {
	case first == "":
		err = fmt.Errorf("the instance's host %s is not a cluster node", home)
	case second == "":
		err = errors.New("no other cluster node is an available compute host")
	}
	return first, second, err
}

// dissolved removes the pairs of deleted instances. A record goes one look after its
// resource, because a primary writes it again for as long as it runs.
func dissolved(ctx context.Context, cloud *nova.Cloud, root *cib.Elem, instances []nova.Tolerant) (edits []cib.Edit) {
	remove := func(scope, tag, id string) {
		edits = append(edits, cib.Edit{Op: cib.OpDelete, Scope: scope, Elem: cib.New(tag, cib.Attr{Name: "id", Value: id})})
	}
	for c := range root.Path("configuration", "resources").Named("clone") {
		id, ours := strings.CutPrefix(c.Child("primitive").ID(), nova.PairPrefix)
		if !ours || c.ID() != nova.PairPrefix+id+"-pair" || c.Child("primitive").Get("template") == "" ||
			slices.ContainsFunc(instances, func(i nova.Tolerant) bool { return i.ID == id }) || !cloud.Deleted(ctx, id) {
			continue
		}
		for l := range root.Path("configuration", "constraints").Named("rsc_location") {
			if l.Get("rsc") == c.ID() {
				remove("constraints", l.Name(), l.ID())
			}
		}
		remove("resources", c.Name(), c.ID())
	}
	return append(edits, colo.Forget(root, nova.PairPrefix)...)
}
