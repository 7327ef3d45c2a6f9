package agents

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
}

// database is a server of a Galera cluster. The members choose who founds it.
type database struct{ *program }

func (r *resource) attribute() string { return galera.StateAttribute(r.name) }

func (d *database) start(ctx context.Context) error {
	if err := d.stop(ctx); err != nil { // what is left of an earlier one
		return err
	}
	if err := d.directories(); err != nil {
		return err
	}
	me, err := d.Cluster.Node(ctx)
	if err != nil {
		return err
	}
	at, err := d.position(ctx)
	if err == nil {
		at, err = d.dropPassed(ctx, me, at)
	}
	if err != nil {
		return err
	}
	do, missing, err := d.elect(ctx, me, at)
	if err == nil && do == galera.Join { // the founder may have given this member up a moment before it spoke
		at, err = d.dropPassed(ctx, me, at)
	}
	if err != nil {
		return err
	}
	d.extra = []string{"--log-error=" + d.param("log")}
	if at.Usable() { // with it, a server that was away for short gets only what it missed
		d.extra = append(d.extra, "--wsrep-start-position="+at.String())
	}
	if do == galera.Found {
		return d.found(ctx, at, missing)
	}
	return d.program.start(ctx)
}

// found starts a cluster with this member's data, and notes so with the members that are missing.
func (d *database) found(ctx context.Context, at galera.Position, missing []string) error {
	note := func(ctx context.Context, value string) (err error) {
		for _, m := range missing {
			err = errors.Join(err, d.Cluster.Note(ctx, m, galera.PassedAttribute(d.name), value))
		}
		return err
	}
	d.extra = append(d.extra, "--wsrep-new-cluster")
	err := errors.Join(note(ctx, at.String()), d.allowFounding())
	if err == nil {
		err = d.program.start(ctx)
	}
	if _, gone := d.processes(ctx); err != nil && gone != nil { // nothing was written: their data still count
		return errors.Join(err, note(context.WithoutCancel(ctx), ""))
	}
	return err
}

// dropPassed gives up data that go beyond the position from which the cluster went on without
// this member. Other transactions have their numbers now, and Galera would add what follows
// them without a word.
func (d *database) dropPassed(ctx context.Context, me string, at galera.Position) (galera.Position, error) {
	name := galera.PassedAttribute(d.name)
	notes, err := d.Cluster.Noted(ctx, name)
	if err != nil || notes[me] == "" {
		return at, err
	}
	if from := galera.ParsePosition(notes[me]); at.Beyond(from) {
		if err := d.dropState(); err != nil {
			return at, fmt.Errorf("state of the data: %w", err)
		}
		fmt.Fprintf(d.Err, "%stransactions %d to %d are lost: the cluster was started without this node\n", reasonPrefix, from.Last+1, at.Last)
		at = galera.Position{History: galera.NoData, Last: -1}
	}
	return at, d.Cluster.Note(ctx, me, name, "")
}

// dropState has the server ask for a whole copy of the data, also after a power failure.
func (d *database) dropState() error {
	dir, err := os.Open(d.param("datadir"))
	if err != nil {
		return err
	}
	defer dir.Close()
	return errors.Join(os.Remove(d.stateFile()), dir.Sync())
}

// errLeaving ends a start that still waits when its node is asked to leave. That is no failure, which
// would bar the resource from the node after its return; the stop comes next.
var errLeaving = errors.New("the node is asked to leave")

// window is how long a member with newer data may take to boot.
func (r *resource) window() (time.Duration, error) {
	seconds, err := strconv.Atoi(r.param("master_timeout"))
	if err != nil || seconds < 0 {
		return 0, failf(agent.NotConfigured, "master_timeout is %q; it must be a number of seconds", r.param("master_timeout"))
	}
	return time.Duration(seconds) * time.Second, nil
}

// elect waits until this member may start. It tells whether it joins or founds the cluster, and who is missing.
func (d *database) elect(ctx context.Context, me string, at galera.Position) (do galera.Choice, missing []string, err error) {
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
	if err := errors.Join(d.Cluster.Say(ctx, approval, ""), d.Cluster.Say(ctx, d.attribute(), at.String())); err != nil {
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
		e.Survey, e.Approved, e.Waited = galera.Ask(members, said), approvals[me] == at.String(), time.Since(began)
		if leaving, _ := d.Cluster.Said(ctx, "shutdown"); leaving[me] != "" && leaving[me] != "0" {
			return do, nil, errLeaving
		}
		do, why := e.Decide()
		switch do {
		case galera.Join:
			return do, nil, nil
		case galera.Found: // the result of the start keeps whose data were not seen
			fmt.Fprintf(d.Err, "%s%s\n", reasonPrefix, why)
			return do, e.Missing, d.Cluster.Say(ctx, approval, "")
		case galera.Fail:
			err = failf(agent.GenericError, "%s", why)
		case galera.Claim:
			err = d.Cluster.Say(ctx, d.attribute(), galera.Founding+at.String())
		case galera.Yield:
			err = d.Cluster.Say(ctx, d.attribute(), at.String())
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
			return fmt.Errorf("directory of the %s: %w", name, err)
		}
	}
	return nil
}

func (d *database) stop(ctx context.Context) error {
	err := d.program.stop(ctx)
	// A stop that fails gets the node fenced; others would only try in vain to join it.
	if err := d.Cluster.Say(ctx, d.attribute(), ""); err != nil {
		fmt.Fprintf(d.Err, "%s: %v\n", d.name, err)
	}
	return err
}

func (d *database) stateFile() string { return filepath.Join(d.param("datadir"), "grastate.dat") }

// position finds out how far the data of the stopped server go. After a crash its file
// does not know, and the server itself has to look.
func (d *database) position(ctx context.Context) (galera.Position, error) {
	text, err := os.ReadFile(d.stateFile())
	if errors.Is(err, os.ErrNotExist) {
		return galera.Position{History: galera.NoData, Last: -1}, nil
	}
	if err != nil {
		return galera.Position{}, fmt.Errorf("state of the data: %w", err)
	}
	at := galera.Position{Last: -1}
	for line := range strings.Lines(string(text)) {
		switch key, value, _ := strings.Cut(line, ":"); key {
		case "uuid":
			at.History = strings.TrimSpace(value)
		case "seqno":
			if n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64); err == nil {
				at.Last = n
			}
		}
	}
	if at.Usable() || at.History == galera.NoData {
		return at, nil
	}
	c, err := d.command("--wsrep-recover", "--disable-log-error")
	if err != nil {
		return galera.Position{}, err
	}
	stop := context.AfterFunc(ctx, func() { _ = c.Process.Kill() })
	defer stop()
	out, err := c.CombinedOutput()
	_, found, ok := strings.Cut(string(out), "WSREP: Recovered position:")
	if err != nil || !ok {
		return galera.Position{}, failf(agent.GenericError, "%s does not find out how far its data go (%v); try it with --wsrep-recover", d.param("binary"), err)
	}
	found, _, _ = strings.Cut(strings.TrimSpace(found), "\n")
	at = galera.ParsePosition(strings.SplitN(found, ",", 2)[0])
	return at, nil
}

// allowFounding takes back what a server notes when it stops before others: it was not
// the last one then, but its data are the newest now.
func (d *database) allowFounding() error {
	text, err := os.ReadFile(d.stateFile())
	if err == nil {
		err = os.WriteFile(d.stateFile(), []byte(strings.Replace(string(text), "safe_to_bootstrap: 0", "safe_to_bootstrap: 1", 1)), 0o660)
	}
	if err != nil {
		return fmt.Errorf("state of the data: %w", err)
	}
	return nil
}

// synced judges a running server by what it says of its cluster.
func (r *resource) synced(ctx context.Context, pids []int) error {
	s, err := GaleraServer{r.param("client_binary"), r.param("socket"), r.param("test_user"), r.param("test_passwd")}.State(ctx)
	switch {
	case s.Synced || s.Donor:
		return r.Cluster.Say(ctx, r.attribute(), galera.Serving)
	case slices.ContainsFunc(pids, copies): // which takes as long as the data are large
		return nil
	case err != nil:
		return failf(agent.GenericError, "%s runs, but does not answer: %v", r.name, err)
	}
	return failf(agent.GenericError, "%s runs, but is not in step with its cluster: %s", r.name, s.Words)
}

// copies tells whether a process gets the data of another server.
func copies(pid int) bool {
	name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	return strings.HasPrefix(string(name), "wsrep_sst_")
}
