package shipped

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/galera"
)

func galeraAgents() []definition {
	return []definition{{names: []string{"mainstay/galera", "fuel/mysql-wss"}, description: describeMariaDB(),
		open: func(r *resource) driver { return openGalera(r) }}}
}

// database is the driver of a server of a Galera cluster. The members choose who founds it.
type database struct {
	mariaDB
	starting bool // the operation is a start
}

func openGalera(r *resource) *database { return &database{mariaDB: openMariaDB(r)} }

// Start tries twice if the server disconnects. Galera requires a restart after a failed incremental
// transfer, whereas a failed start would ban the member until an operator cleans it up.
func (d *database) Start(ctx context.Context) error {
	err := d.startOnce(ctx)
	if !errors.Is(err, errDisconnected) || !d.hasConsistentState() {
		return err
	}
	fmt.Fprintf(d.Err, "%s: restarting once: %v\n", d.name, err)
	if err := d.program.stop(ctx); err != nil {
		return err
	}
	return openGalera(d.resource).startOnce(ctx)
}

func (d *database) startOnce(ctx context.Context) error {
	if _, err := d.processes(ctx); err != nil {
		if err := d.Validate(ctx); err != nil {
			return err
		}
		if err := d.startMember(ctx); errors.Is(err, errLeaving) {
			return nil
		} else if err != nil {
			return err
		}
	}
	d.starting = true
	err := d.awaitStart(ctx, d.healthCheck())
	if errors.Is(err, errTransferring) {
		d.explain("%v", err)
		return nil
	}
	return err
}

func (d *database) Monitor(ctx context.Context) error { return d.awaitHealth(ctx, d.healthCheck()) }

// healthCheck is slow to repeat, because it runs a client each time.
func (d *database) healthCheck() healthCheck { return healthCheck{d.processes, d.synced, time.Second} }

func (d *database) attribute() string { return galera.StateAttribute(d.name) }

// startMember joins or bootstraps the cluster.
func (d *database) startMember(ctx context.Context) error {
	// Crash recovery may take longer than the others wait for a silent member.
	if err := d.Cluster.Say(ctx, d.attribute(), galera.Undetermined); err != nil {
		return err
	}
	if err := d.program.stop(ctx); err != nil { // what is left of an earlier one
		return err
	}
	if err := d.directories(); err != nil {
		return err
	}
	me, err := d.Cluster.Node(ctx)
	if err != nil {
		return err
	}
	found, err := d.inspect(ctx)
	if err != nil {
		return err
	}
	data, _, err := d.checkDivergence(ctx, me, found)
	if err != nil {
		return err
	}
	do, missing, err := d.elect(ctx, me, data.Report())
	if err != nil {
		return err
	}
	// Another member may have bootstrapped without this one a moment before it reported.
	data, discard, err := d.checkDivergence(ctx, me, found)
	if err != nil {
		return err
	}
	d.extra = []string{"--log-error=" + d.param("log")}
	if do == galera.Join {
		return d.join(ctx, me, data, discard)
	}
	if discard {
		return failf(agent.GenericError, "the data of this node was given up while it was elected to bootstrap")
	}
	if err := d.clearRecord(ctx, me); err != nil {
		return err
	}
	return d.bootstrap(ctx, data, missing)
}

// join starts a server that receives the state of a running one.
func (d *database) join(ctx context.Context, me string, data galera.DataDir, discard bool) error {
	at, known := data.Position()
	if !known && !data.Incomplete() {
		return failf(agent.GenericError, "%s --wsrep-recover found no position; repair the data, or remove %s so that a state transfer overwrites it",
			d.param("binary"), d.dataFile(savedStateFile))
	}
	if !known {
		at = galera.Position{History: galera.NoData, Last: -1}
	}
	if discard {
		if err := d.requestTransfer(); err != nil {
			return err
		}
	}
	if err := errors.Join(d.writeDataFile(joinMarkerFile, at.String()), d.removeLeftovers(data)); err != nil {
		return err
	}
	if err := d.clearRecord(ctx, me); err != nil {
		return err
	}
	if data.Consistent() { // allows an IST; a half-applied schema change needs an SST
		d.extra = append(d.extra, "--wsrep-start-position="+at.String())
	}
	d.extra = append(d.extra, d.spareWriter(ctx, me)...)
	return d.program.start(ctx)
}

// bootstrap starts a cluster with this member's data, and records the position on the missing members.
func (d *database) bootstrap(ctx context.Context, data galera.DataDir, missing []string) error {
	at, _ := data.Position()
	undo, err := d.recordPassed(ctx, at, missing)
	if err == nil {
		err = errors.Join(d.removeLeftovers(data), d.removeDataFiles(sstMarkerFile, joinMarkerFile))
	}
	if err == nil {
		err = d.writeDataFile(savedStateFile, galera.BootstrapState(at))
	}
	if err == nil {
		d.extra = append(d.extra, "--wsrep-start-position="+at.String(), "--wsrep-new-cluster")
		err = d.program.start(ctx)
	}
	if len(d.ended) > 0 {
		_, err = d.processes(ctx)
	}
	if err != nil { // no server runs, so their data still counts
		err = errors.Join(err, undo())
	}
	return err
}

// errLeaving ends a start that still waits when its node is asked to leave. That is no failure, which
// would bar the resource from the node after its return; the stop comes next.
var errLeaving = errors.New("the node is shutting down")

// elect waits until this member may start. It tells whether it joins or founds the cluster, and who is missing.
func (d *database) elect(ctx context.Context, me, report string) (do galera.Choice, missing []string, err error) {
	members := strings.Fields(d.param("members"))
	if len(members) == 0 {
		if members, err = d.Cluster.Members(ctx); err != nil {
			return do, nil, err
		}
	}
	window, err := d.window()
	if err != nil {
		return do, nil, err
	}
	e := galera.Election{Me: me, Window: min(window, d.limit*2/3)} // the server itself needs time, too
	approval := galera.ApprovalAttribute(d.name)
	if err := errors.Join(d.Cluster.Say(ctx, approval, ""), d.Cluster.Say(ctx, d.attribute(), report)); err != nil {
		return do, nil, err
	}
	began := time.Now()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		said, err := d.Cluster.Said(ctx, d.attribute())
		if err != nil {
			return do, nil, err
		}
		approvals, _ := d.Cluster.Said(ctx, approval) // the next look will do
		survey := galera.Ask(members, said)
		e.Survey, e.Approved, e.Waited = d.withoutDiverged(ctx, survey), approvals[me] == report, time.Since(began)
		if d.shuttingDown(ctx, me) {
			return do, nil, errLeaving
		}
		if e.Waited >= e.Window {
			e.Unfenced = d.unfenced(ctx, e.Missing)
		}
		do, why := e.Decide()
		switch do {
		case galera.Join:
			return do, nil, nil
		case galera.Found: // the result of the start keeps whose data were not seen
			fmt.Fprintf(d.Err, "%s%s\n", reasonPrefix, why)
			return do, survey.Unaccounted(), d.Cluster.Say(ctx, approval, "")
		case galera.Fail:
			err = failf(agent.GenericError, "%s", why)
		case galera.Claim:
			err = d.Cluster.Say(ctx, d.attribute(), galera.Founding+report)
		case galera.Yield:
			err = d.Cluster.Say(ctx, d.attribute(), report)
		case galera.Wait:
			if said[me] == "" { // a lost attribute would make this member look missing
				err = d.Cluster.Say(ctx, d.attribute(), report)
			}
		}
		if err != nil {
			return do, nil, err
		}
		select {
		case <-ctx.Done():
			return do, nil, failf(agent.GenericError, "not started yet: %s", why)
		case <-tick.C:
		}
	}
}

// shuttingDown reports whether a node was asked to shut down. Callers poll, so errors can wait.
func (d *database) shuttingDown(ctx context.Context, node string) bool {
	since, _ := d.Cluster.Said(ctx, "shutdown")
	return since[node] != "" && since[node] != "0"
}

// unfenced returns those of the nodes that are unclean, or all of them if that is unknown.
func (d *database) unfenced(ctx context.Context, nodes []string) []string {
	if len(nodes) == 0 {
		return nil
	}
	unclean, err := d.Cluster.Unclean(ctx)
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return err == nil && !slices.Contains(unclean, n) })
}

func (d *database) Stop(ctx context.Context) error {
	err := d.program.stop(ctx)
	// A stop that fails gets the node fenced; others would only try in vain to join it.
	if err := d.Cluster.Say(ctx, d.attribute(), d.reportAfterStop(ctx)); err != nil {
		fmt.Fprintf(d.Err, "%s: %v\n", d.name, err)
	}
	return err
}

// reportAfterStop keeps a member whose start failed from looking missing: the others would
// bootstrap without its data once master_timeout has passed.
func (d *database) reportAfterStop(ctx context.Context) string {
	me, nodeErr := d.Cluster.Node(ctx)
	said, err := d.Cluster.Said(ctx, d.attribute())
	if nodeErr == nil && err == nil && (said[me] == "" || said[me] == galera.Serving) {
		return ""
	}
	return galera.Undetermined
}

// errDisconnected ends the wait for a server that cannot become healthy without a restart.
var errDisconnected = errors.New("the server has disconnected from its Galera cluster")

// errTransferring makes a start wait for a state transfer. It is no failure when the start's
// time is over, because the transfer takes as long as the data is large.
var errTransferring = errors.New("a state transfer is in progress")

// synced judges a running server by what it says of its cluster.
func (d *database) synced(ctx context.Context, pids []int) error {
	s, err := GaleraServer{d.param("client_binary"), d.param("socket"), d.param("test_user"), d.param("test_passwd")}.State(ctx)
	switch {
	case s.Synced || s.Donor:
		return errors.Join(d.removeDataFiles(sstMarkerFile, joinMarkerFile), d.Cluster.Say(ctx, d.attribute(), galera.Serving))
	case s.Disconnected():
		err := fmt.Errorf("%w (%s); see %s", errDisconnected, s.Words, d.param("log"))
		if d.starting {
			return fmt.Errorf("%w%w", err, errPermanent)
		}
		return err
	case (err != nil || s.Primary()) && slices.ContainsFunc(pids, copies):
		if !d.starting {
			return nil
		}
		if me, err := d.Cluster.Node(ctx); err == nil && d.shuttingDown(ctx, me) {
			return nil
		}
		return errTransferring
	case err != nil:
		return failf(agent.GenericError, "%s is running but not responding: %v", d.name, err)
	}
	return failf(agent.GenericError, "%s is running but not synced with its Galera cluster: %s", d.name, s.Words)
}

// copies reports whether a process runs an SST script. Its name may be that of the shell.
func copies(pid int) bool {
	return slices.ContainsFunc(programNames(pid), func(name string) bool { return strings.HasPrefix(name, "wsrep_sst_") })
}
