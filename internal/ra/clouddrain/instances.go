package clouddrain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"mainstay/agent"
	"mainstay/blueprint"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/ra/nova"
	"mainstay/procedure"
)

const (
	// allInstances is the key of a warning that no instance of a host can be migrated. Other keys are IDs.
	allInstances = "all instances"
	// reportWait is how long a host that is back may take to report to Nova.
	reportWait = 2 * time.Minute
	// parallelLists limits the load that a plan puts on Nova.
	parallelLists = 4
)

// compute is a session with Nova.
type compute struct {
	*nova.Cloud
	procedure.Work
	hosts        []nova.Host
	hasTransport bool
}

func (w *Worker) openCompute(ctx context.Context, work procedure.Work) (*compute, error) {
	password, err := w.secrets.Get(blueprint.Evacuator, "password")
	if err != nil {
		return nil, err
	}
	storage, err := cloudkeys.Node{Secrets: w.secrets.Dir}.Storage()
	if err != nil {
		return nil, err
	}
	a := work.Args
	cloud, err := nova.Open(ctx, nova.Account{URL: a["auth_url"], User: a["username"], Password: string(password.Value), Project: a["tenant_name"],
		UserDomain: cmp.Or(a["user_domain"], "Default"), ProjectDomain: cmp.Or(a["project_domain"], "Default"), Region: a["region_name"],
		Endpoint: cmp.Or(a["endpoint_type"], "internalURL"), Insecure: agent.IsTrue(a["insecure"])})
	if err != nil {
		return nil, err
	}
	hosts, err := cloud.Hosts(ctx)
	return &compute{cloud, work, hosts, storage.LiveMigration}, err
}

func (c *compute) findHost(node string) (nova.Host, error) {
	return nova.Naming{Domain: c.Args["domain"]}.Find(c.hosts, node)
}

// findBlocker says why no instance can leave a host, and the remedy.
func (c *compute) findBlocker(h nova.Host) (why, remedy string) {
	switch {
	case !c.hasTransport:
		return "the cloud has no live migration", "add \"live_migration: yes\" to the description and apply it"
	case !h.Up:
		return "its nova-compute is down", "start it"
	case !slices.ContainsFunc(c.hosts, func(other nova.Host) bool { return other.Name != h.Name && other.Up && other.Enabled }):
		return "no other compute host is up and enabled", "see \"openstack compute service list\""
	}
	return "", ""
}

func (w *Worker) assessInstances(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	c, err := w.openCompute(ctx, work)
	if err != nil {
		return procedure.Outcome{}, err
	}
	warnings, errs := make([][]procedure.Warning, len(work.Nodes)), make([]error, len(work.Nodes))
	slots := make(chan struct{}, parallelLists)
	var all sync.WaitGroup
	for i, node := range work.Nodes {
		slots <- struct{}{}
		all.Go(func() {
			warnings[i], errs[i] = c.assessHost(ctx, node)
			<-slots
		})
	}
	all.Wait()
	return procedure.Outcome{Warnings: slices.Concat(warnings...)}, cmp.Or(errs...)
}

func (c *compute) assessHost(ctx context.Context, node string) ([]procedure.Warning, error) {
	h, err := c.findHost(node)
	if errors.Is(err, nova.ErrNoHost) {
		return []procedure.Warning{{Node: node, Keys: []string{allInstances}, Problem: "the instances of " + node + " would not be migrated: " + err.Error(),
			Remedy: "see \"openstack compute service list\""}}, nil
	} else if err != nil {
		return nil, err
	}
	guests, err := c.Guests(ctx, h)
	if err != nil {
		return nil, err
	}
	if why, remedy := c.findBlocker(h); why != "" && len(guests) > 0 {
		return []procedure.Warning{{Node: node, Keys: []string{allInstances}, Problem: describeLeft(node, guests, why), Remedy: remedy + "; with --force, a reboot interrupts them"}}, nil
	}
	guests = slices.DeleteFunc(guests, func(g nova.Guest) bool { return g.IsMovable() || g.Task != "" })
	if len(guests) == 0 {
		return nil, nil
	}
	warning := procedure.Warning{Node: node, Problem: describeLeft(node, guests, describeStates(guests)), Remedy: "start, repair or cold-migrate them; with --force, they stay on the host"}
	for _, g := range guests {
		warning.Keys = append(warning.Keys, g.ID)
	}
	return []procedure.Warning{warning}, nil
}

func describeLeft(node string, guests []nova.Guest, why string) string {
	return fmt.Sprintf("%s cannot leave %s: %s", listSome(guests), node, why)
}

func describeStates(guests []nova.Guest) string {
	var states []string
	for _, g := range guests {
		states = append(states, g.State)
	}
	return "Nova does not live-migrate in the state " + listSome(slices.Compact(slices.Sorted(slices.Values(states))))
}

func (w *Worker) migrateInstances(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	c, err := w.openCompute(ctx, work)
	if err != nil {
		return procedure.Outcome{}, err
	}
	h, err := c.findHost(work.Nodes[0])
	switch {
	case errors.Is(err, nova.ErrNoHost) && slices.Contains(work.Accepted, allInstances):
		return procedure.Outcome{Notes: []string{"no instance was migrated: " + err.Error()}}, nil
	case err == nil:
		err = c.Disable(ctx, h)
	}
	if err != nil {
		return procedure.Outcome{}, err
	}
	return poll(ctx, w.wait/3, w.wait, func() (procedure.Outcome, error) {
		d, err := c.ReadDrain(ctx, h, c.Since)
		if err != nil {
			return procedure.Outcome{}, err
		}
		out, err := c.migrateNext(ctx, h, d)
		out.Left = len(d.Guests)
		return out, err
	})
}

// migrateNext moves one instance at a time, as nova-compute does, so that a canceled procedure
// leaves no queue behind.
func (c *compute) migrateNext(ctx context.Context, h nova.Host, d nova.Drain) (procedure.Outcome, error) {
	node, left := c.Nodes[0], describeStates(d.Guests)
	blocker, _ := c.findBlocker(h)
	if i := slices.IndexFunc(d.Guests, func(g nova.Guest) bool { return g.Task == "migrating" }); i >= 0 {
		return waiting("%s is migrating; %d left", d.Guests[i], len(d.Guests)), nil
	}
	switch {
	case d.Moving > 0:
		return waiting("a migration from or to %s is in progress", node), nil
	case len(d.Guests) == 0:
		return procedure.Outcome{}, nil
	case blocker != "" && slices.Contains(c.Accepted, allInstances):
		return procedure.Outcome{Notes: []string{"left on the host: " + listSome(d.Guests) + ", because " + blocker}}, nil
	}
	var out procedure.Outcome
	var next []nova.Guest
	for _, g := range d.Guests {
		switch {
		case g.Task != "":
			out = waiting("%s has the task %s", g, g.Task)
		case g.IsOff(), !g.IsMovable() && (slices.Contains(c.Accepted, g.ID) || slices.Contains(c.Accepted, allInstances)):
		case !g.IsMovable():
			return failure(node, g, describeStates([]nova.Guest{g})), nil
		case g.HasFailed():
			return failure(node, g, fmt.Sprintf("%d live migrations have failed; other hosts may lack capacity, see \"openstack server event list %s\"", g.Failures, g.ID)), nil
		default:
			next = append(next, g)
		}
	}
	switch {
	case len(next) == 0 && out.Waiting == "":
		return procedure.Outcome{Notes: []string{"left on the host: " + listSome(d.Guests) + ", because " + left}}, nil
	case len(next) == 0:
		return out, nil
	case !c.hasTransport:
		return procedure.Outcome{Failure: describeLeft(node, next, blocker)}, nil
	case blocker != "": // Nova may only have missed some reports
		return waiting("%s", describeLeft(node, next, blocker)), nil
	}
	err := c.Migrate(ctx, next[0])
	if errors.Is(err, nova.ErrNotMigratable) {
		return failure(node, next[0], err.Error()), nil
	}
	return waiting("%s is migrating; %d left", next[0], len(d.Guests)), err
}

func failure(node string, g nova.Guest, why string) procedure.Outcome {
	return procedure.Outcome{Failure: describeLeft(node, []nova.Guest{g}, why) + "; move or stop it, and repeat the command"}
}

// enableHost waits until Nova sees the host as up. Otherwise Placement would learn of the change
// only a minute later, and the next host's instances could find no destination.
func (w *Worker) enableHost(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	c, err := w.openCompute(ctx, work)
	if err != nil {
		return procedure.Outcome{}, err
	}
	h, err := c.findHost(work.Nodes[0])
	if errors.Is(err, nova.ErrNoHost) {
		return procedure.Outcome{}, nil
	} else if err != nil {
		return procedure.Outcome{}, err
	}
	return poll(ctx, w.wait/3, w.wait, func() (_ procedure.Outcome, err error) {
		if h, err = c.Reload(ctx, h); err != nil || !h.IsInMaintenance() {
			return procedure.Outcome{}, err
		}
		if work.InService && !h.Up && time.Since(work.Since) < reportWait {
			return waiting("its nova-compute has not reported to Nova"), nil
		}
		return procedure.Outcome{}, c.Enable(ctx, h)
	})
}
