package shipped

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/galera"
)

// Cluster is how agents on different nodes hear of each other.
type Cluster interface {
	// Say sets an attribute of this node that a reboot forgets; "" deletes it.
	Say(ctx context.Context, name, value string) error
	// Said returns the attribute of all nodes.
	Said(ctx context.Context, name string) (map[string]string, error)
	// Members lists the nodes of the cluster.
	Members(ctx context.Context) ([]string, error)
	// Node is this node's name.
	Node(ctx context.Context) (string, error)
	// Note sets an attribute of a node that stays until it is deleted, by "".
	Note(ctx context.Context, node, name, value string) error
	// Noted returns such an attribute of all nodes that have it.
	Noted(ctx context.Context, name string) (map[string]string, error)
	// Unclean lists the nodes that may still run something, though nobody hears of them.
	Unclean(ctx context.Context) ([]string, error)
	// Online maps every node, including remote nodes, to whether it is online.
	Online(ctx context.Context) (map[string]bool, error)
}

// database is a server of a Galera cluster. The members choose who founds it.
type database struct{ *program }

func (r *resource) attribute() string { return galera.StateAttribute(r.name) }

func (d *database) start(ctx context.Context) error {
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

// window is how long a member with newer data may take to boot.
func (r *resource) window() (time.Duration, error) {
	seconds, err := strconv.Atoi(r.param("master_timeout"))
	if err != nil || seconds < 0 {
		return 0, failf(agent.NotConfigured, "invalid master_timeout %q: expected a number of seconds", r.param("master_timeout"))
	}
	return time.Duration(seconds) * time.Second, nil
}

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
func (r *resource) shuttingDown(ctx context.Context, node string) bool {
	since, _ := r.Cluster.Said(ctx, "shutdown")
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

// directories makes those of the socket, which a boot forgets, and of the log.
func (d *database) directories() error {
	as, err := d.credential()
	if err != nil {
		return err
	}
	for _, name := range []string{"socket", "log"} {
		dir := filepath.Dir(d.param(name))
		if _, err := os.Stat(dir); err == nil {
			continue
		}
		err := os.MkdirAll(dir, 0o755)
		if err == nil && as != nil {
			err = os.Chown(dir, int(as.Uid), int(as.Gid))
		}
		if err != nil {
			return fmt.Errorf("create the %s directory: %w", name, err)
		}
	}
	return nil
}

func (d *database) stop(ctx context.Context) error {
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
func (r *resource) synced(ctx context.Context, pids []int) error {
	s, err := GaleraServer{r.param("client_binary"), r.param("socket"), r.param("test_user"), r.param("test_passwd")}.State(ctx)
	switch {
	case s.Synced || s.Donor:
		return errors.Join(r.removeDataFiles(sstMarkerFile, joinMarkerFile), r.Cluster.Say(ctx, r.attribute(), galera.Serving))
	case s.Disconnected():
		return fmt.Errorf("%w (%s); see %s", errDisconnected, s.Words, r.param("log"))
	case (err != nil || s.Primary()) && slices.ContainsFunc(pids, copies):
		if !r.starting {
			return nil
		}
		if me, err := r.Cluster.Node(ctx); err == nil && r.shuttingDown(ctx, me) {
			return nil
		}
		return errTransferring
	case err != nil:
		return failf(agent.GenericError, "%s is running but not responding: %v", r.name, err)
	}
	return failf(agent.GenericError, "%s is running but not synced with its Galera cluster: %s", r.name, s.Words)
}

// copies reports whether a process runs an SST script. Its name may be that of the shell.
func copies(pid int) bool {
	return slices.ContainsFunc(programNames(pid), func(name string) bool { return strings.HasPrefix(name, "wsrep_sst_") })
}
