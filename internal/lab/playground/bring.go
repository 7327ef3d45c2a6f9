package playground

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mainstay/internal/api/client"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
	"mainstay/status"
)

// Timeouts of bringing a cluster up. A noisy machine is slow; that is no failure.
const (
	formTimeout = time.Minute
	loadTimeout = 3 * time.Minute
	idleTimeout = 15 * time.Second // longer than the usual delays of node attributes
)

// patience stretches a timeout for processors that are emulated.
func (r *Room) patience(d time.Duration) time.Duration {
	if r.opts.Machines {
		return 5 * d
	}
	return d
}

// Bring powers all nodes on and, if they run the node daemon, waits for the cluster,
// loads the configuration and waits until what it wants is running.
func (r *Room) Bring(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // "playground down" need not wait for the minutes that whole machines may take
		select {
		case <-r.over:
			cancel()
		case <-ctx.Done():
		}
	}()
	data := make(chan error, 1)
	go func() { data <- r.fillStorage() }()
	err := r.PowerOn()
	if err == nil {
		r.step("power", "%d nodes powered on", len(r.machines))
	}
	if err := errors.Join(err, <-data); err != nil {
		return err
	}
	if r.opts.Payload[0] != programPath {
		return nil
	}
	formed := func(s *ops.Status) bool { return online(s) == r.opts.countMembers() }
	if err := r.WaitFor(ctx, r.patience(formTimeout), "all nodes to come online", formed); err != nil {
		return errors.Join(err, r.lastWords())
	}
	r.step("cluster", "all nodes are online and quorate")
	if r.cloud != nil {
		return r.raiseCloud(ctx)
	}
	if r.opts.Scenario == ScenarioDRBD {
		if err := r.raiseDRBD(ctx); err != nil {
			return err
		}
	}
	what, text := r.opts.Config, r.opts.Text
	if what != "" {
		if text, err = bounded.ReadFile(what); err != nil {
			return fmt.Errorf("configuration: %w", err)
		}
	} else if text == nil {
		return nil
	} else {
		what = pick(r.opts.Scenario == "", "the three-controller example", "scenario "+r.opts.Scenario)
	}
	if err := r.Load(ctx, text); err != nil {
		return err
	}
	r.step("loaded", "%s", what)
	return r.waitForResources(ctx)
}

// waitForResources waits until the loaded resources run. A user's configuration may contain some
// that cannot, for example without a ticket, so there it is enough that the cluster stays idle.
func (r *Room) waitForResources(ctx context.Context) error {
	var idle idleTimer
	started := false
	err := r.WaitFor(ctx, r.patience(loadTimeout), "all resources to start", func(s *ops.Status) bool {
		started = settled(s)
		return started || r.opts.Config != "" && idle.observe(s, time.Now()) >= r.patience(idleTimeout)
	})
	if err != nil {
		return err
	}
	r.step("running", "%s", r.summary(ctx))
	if !started {
		r.step("stopped", "some resources cannot start; run \"mainstay status\" in a node for the reasons")
	}
	return nil
}

// idleTimer measures how long a cluster has been idle.
type idleTimer struct{ since time.Time }

// observe records a status, and returns the time for which no action has been seen in progress.
func (t *idleTimer) observe(s *ops.Status, now time.Time) time.Duration {
	busy := !s.Cluster.Quorate || s.Cluster.DC == "" || s.Node.Transition.Busy
	s.Cluster.Each(func(res *status.Resource) { busy = busy || res.Pending != "" })
	if busy || t.since.IsZero() {
		t.since = now
	}
	return now.Sub(t.since)
}

// lastWords is the end of what each node's programs printed; their files go with the playground.
func (r *Room) lastWords() error {
	var errs []error
	for _, m := range r.machines {
		upper, _ := layerDirs(m.plan.Dir, "/")
		if text, _ := bounded.ReadFile(upper + consoleLog); len(text) > 0 {
			errs = append(errs, fmt.Errorf("console log of %s:\n%s", m.name, lastLines(text)))
		}
	}
	return errors.Join(errs...)
}

// fillStorage puts a fresh database on the shared storage.
func (r *Room) fillStorage() error {
	if r.opts.Plain {
		return nil
	}
	if !hasDatabase() {
		r.step("database", "skipped: MariaDB is not installed (apt-get install mariadb-server)")
		return nil
	}
	if err := makeDatabase(r.base); err != nil {
		return fmt.Errorf("database: %w", err)
	}
	r.step("database", "created on shared storage")
	return nil
}

// Load loads a configuration (crm syntax or CIB XML) by the first node that is on.
func (r *Room) Load(ctx context.Context, text []byte) error {
	node, err := r.anyNode()
	if err != nil {
		return err
	}
	_, err = r.ExecInput(ctx, node, text, programPath, "configure", "load", "--missing-agents", "-")
	return err
}

// anyNode names a node that is on and not frozen.
func (r *Room) anyNode() (string, error) {
	for _, m := range r.machines {
		if h := m.health(); h.PID != 0 && !h.Frozen {
			return m.name, nil
		}
	}
	return "", errors.New("no node is powered on")
}

// Client talks to the daemon of a node.
func (r *Room) Client(node string) (*client.Client, error) {
	h, err := r.HealthOf(node)
	if err != nil {
		return nil, err
	}
	if h.PID == 0 || h.Frozen {
		return nil, fmt.Errorf("%s is powered off or frozen", node)
	}
	return client.New(h.inside(apiSocket), "playground"), nil
}

// statusTimeout bounds one look at a node.
const statusTimeout = 3 * time.Second

// StatusOf asks one node for the state of the cluster.
func (r *Room) StatusOf(ctx context.Context, node string) (*ops.Status, error) {
	h, err := r.HealthOf(node)
	if err != nil {
		return nil, err
	}
	if h.PID == 0 || h.Frozen {
		return nil, fmt.Errorf("%s is powered off or frozen", node)
	}
	return h.status(ctx)
}

// Look asks the nodes in turn until one answers that is part of a quorate cluster;
// failing that, it returns any answer.
func (r *Room) Look(ctx context.Context) (*ops.Status, error) {
	return outsider{dir: r.base.dir}.look(ctx)
}

// lookStep is how often WaitFor looks.
const lookStep = 50 * time.Millisecond

// WaitFor waits until the state of the cluster is as wanted.
func (r *Room) WaitFor(ctx context.Context, timeout time.Duration, what string, ok func(*ops.Status) bool) error {
	o := outsider{dir: r.base.dir}
	if r.cloud != nil { // its large status would take processor time from the services
		o.step = 8 * lookStep
	}
	return o.wait(ctx, timeout, what, ok)
}

// online counts the nodes that a quorate cluster shows as online.
func online(s *ops.Status) int {
	n := 0
	if !s.Cluster.Quorate {
		return 0
	}
	for _, node := range s.Cluster.Nodes {
		if node.Online && !node.Pending {
			n++
		}
	}
	return n
}

// settled tells whether the cluster has nothing to do, and everything that should
// run and can does.
func settled(s *ops.Status) bool {
	if !s.Cluster.Quorate || s.Cluster.DC == "" || s.Node.Transition.Known && s.Node.Transition.Busy {
		return false
	}
	failed := map[string]bool{} // resources that failed: their agents may not be installed
	for _, f := range s.Cluster.Failures {
		failed[f.Resource] = true
	}
	for _, res := range s.Cluster.Resources {
		if !resting(res, failed) {
			return false
		}
	}
	return true
}

// resting tells whether nothing is under way for a resource, and whether it runs if
// it is a primitive that should and did not fail.
func resting(res *status.Resource, failed map[string]bool) bool {
	if res.Pending != "" {
		return false
	}
	for _, c := range res.Children {
		if c.Pending != "" {
			return false
		}
		if failed[c.ID] || failed[c.BaseID] {
			return true
		}
	}
	if failed[res.ID] {
		return true
	}
	if res.Kind == status.Primitive {
		return len(res.Places) == 1 || res.Disabled || res.Failed || res.Blocked
	}
	return res.NodesRunning > 0 || res.Disabled || res.Failed || anyActive(res.Children)
}

func anyActive(list []*status.Resource) bool {
	for _, c := range list {
		if len(c.Places) > 0 || anyActive(c.Children) {
			return true
		}
	}
	return false
}

// summary tells in one line what runs where.
func (r *Room) summary(ctx context.Context) string {
	s, err := r.Look(ctx)
	if err != nil || s.Cluster == nil {
		return "no node is responding"
	}
	out := ""
	for _, res := range s.Cluster.Resources {
		if res.Kind == status.Primitive && len(res.Places) == 1 {
			out += fmt.Sprintf("%s on %s, ", res.ID, res.Places[0].Node)
		}
	}
	return fmt.Sprintf("%sDC %s", out, s.Node.Coordinator)
}
