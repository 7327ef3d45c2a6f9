package upgrade

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/host"
	"mainstay/lrm"
	"mainstay/ops"
)

// handoverFile, in the run directory, passes the history of a daemon without a journal to its successor.
const handoverFile = "handover.xml"

// role is what differs between a cluster node and a remote node. Methods that return a string
// return what to wait for, or "".
type role interface {
	// inspect looks for anything that a restart would disturb.
	inspect(ctx context.Context) string
	// confirm checks quickly that no operation has begun since inspect.
	confirm(ctx context.Context) string
	// traces returns what changes when an operation begins or ends.
	traces(pid int) traces
	// history returns the <lrm> element as of confirm, or nil if the daemon stores its own.
	history() []byte
	// handOverAbsences stores the state of absent nodes, unless the daemon does that itself.
	handOverAbsences() (undo func(), err error)
	// checkReturned says why the new daemon is not in service yet.
	checkReturned(ctx context.Context) string
	close()
}

func newRole(p Proof, remote bool) (role, error) {
	if remote {
		files, err := watchFiles(p.RunDir, remoteState)
		return remoteNode{p.RunDir, files}, err
	}
	mark, err := os.Lstat(filepath.Join(p.RunDir, "booted"))
	if err != nil {
		return nil, fmt.Errorf("%w: %s is not the run directory of the running daemon: %w", ErrCannotStart, p.RunDir, err)
	}
	// A command that was killed may have left it, and it is out of date.
	if err := os.Remove(filepath.Join(p.RunDir, handoverFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	files, err := watchFiles(p.RunDir, "jobs", "running", "journal")
	return &clusterNode{api: client.New(p.Socket, host.Program), runDir: p.RunDir, files: files, hasJournal: mark.Mode()&fs.ModeSymlink != 0}, err
}

type clusterNode struct {
	api        *client.Client
	runDir     string
	files      *fileWatch
	hasJournal bool
	notices    notificationWatch
	absent     absenceHandover

	state *ops.State  // as of inspect
	lrm   client.Text // likewise
}

func (n *clusterNode) inspect(ctx context.Context) string {
	state, err := n.api.Node(ctx)
	if err != nil {
		return unanswered(err)
	}
	n.state = state
	if busy := findClusterActivity(state); busy != "" {
		return busy
	}
	if busy := n.notices.findBusy(ctx, n.api, state); busy != "" {
		return busy
	}
	if busy := n.absent.read(ctx, n.api, n.runDir, state.View); busy != "" {
		return busy
	}
	if n.lrm, err = n.readHistory(ctx, false); err != nil {
		return unanswered(err)
	}
	history, err := cib.Parse(n.lrm)
	if err != nil {
		return unanswered(err)
	}
	return findPending(history)
}

func unanswered(err error) string { return fmt.Sprintf("the daemon to report its state (%v)", err) }

// findClusterActivity returns what the cluster is doing that a change of membership would disturb.
func findClusterActivity(s *ops.State) string {
	for _, f := range s.Fencing {
		if !f.Done {
			return "the fencing of " + f.Node
		}
	}
	switch {
	case len(s.Suspects) > 0:
		return s.Suspects[0] + " to respond or be fenced"
	case s.Quorum.Pending:
		return "the vote of the quorum device"
	case slices.ContainsFunc(s.Attributes, func(a ops.Attribute) bool { return a.Node == s.Self && a.Name == "shutdown" && a.Value != "0" }):
		return "this node to shut down"
	}
	return ""
}

// findPending returns an operation in an <lrm> element that has begun and not ended.
func findPending(history *cib.Elem) string {
	for rsc := range history.Child("lrm_resources").Named("lrm_resource") {
		for op := range rsc.Named("lrm_rsc_op") {
			if op.Get("op-status") == "-1" {
				return describe(op.Get("operation"), rsc.ID())
			}
		}
	}
	return ""
}

func describe(op, rsc string) string { return "the " + op + " operation of " + rsc }

func (n *clusterNode) readHistory(ctx context.Context, agreed bool) (client.Text, error) {
	return client.Do[client.Text](ctx, n.api, ops.ReadCIB{Agreed: agreed, XPath: fmt.Sprintf("/cib/status/node_state[@id='%d']/lrm", n.state.SelfID)})
}

// confirm uses a linearizable read, which is ordered behind every record that the daemon has made.
func (n *clusterNode) confirm(ctx context.Context) string {
	if n.state.Transition.Known { // another transition may have begun
		state, err := n.api.Node(ctx)
		if err != nil {
			return unanswered(err)
		}
		if busy := n.notices.findBusy(ctx, n.api, state); busy != "" {
			return busy
		}
	}
	if busy := n.absent.confirm(ctx, n.api); busy != "" {
		return busy
	}
	now, err := n.readHistory(ctx, true)
	if refusal := new(ops.Problem); errors.As(err, &refusal) && strings.Contains(refusal.Msg, "quorum") && !n.state.Quorum.Quorate {
		// Without quorum the read is ordered all the same, and refused only then. The second
		// request passes through the event loop, which has published its CIB by that time.
		if _, err = n.api.Node(ctx); err == nil {
			now, err = n.readHistory(ctx, false)
		}
	}
	switch {
	case err != nil:
		return unanswered(err)
	case !bytes.Equal(now, n.lrm): // parsing it would widen the gap before the kill
		return "the operation history to stop changing"
	}
	// A change of membership removes pending stops from the CIB.
	if jobs, _ := filepath.Glob(filepath.Join(n.runDir, "jobs", "*")); len(jobs) > 0 {
		unit, _ := os.ReadFile(jobs[0])
		return "the systemd job of " + string(bytes.TrimSpace(unit))
	}
	return ""
}

func (n *clusterNode) traces(pid int) traces {
	if n.hasJournal { // an operation that has ended is in it
		return traces{writes: n.files.count()}
	}
	return traces{n.files.count(), readReaped(pid)}
}

func (n *clusterNode) history() []byte {
	if n.hasJournal {
		return nil
	}
	return n.lrm
}

func (n *clusterNode) handOverAbsences() (func(), error) { return n.absent.write(n.runDir) }

func (n *clusterNode) checkReturned(ctx context.Context) string {
	s, err := n.api.Node(ctx)
	switch {
	case err != nil:
		return err.Error()
	case len(s.View.Members) < min(len(n.state.View.Members), 2):
		return "it has not rejoined the other nodes"
	case n.state.Quorum.Quorate && !s.Quorum.Quorate:
		return "it has no quorum"
	case n.state.Coordinator != "" && s.Coordinator == "":
		return "there is no DC"
	}
	return ""
}

func (n *clusterNode) close() {
	n.api.Close()
	n.files.close()
}

// remoteNode reads the state that the daemon stores for its successor. Its API would need a
// connection to the cluster.
type remoteNode struct {
	runDir string
	files  *fileWatch
}

const remoteState = "remote.json"

func (n remoteNode) inspect(context.Context) string {
	var stored struct{ LRM struct{ Begun []lrm.Order } }
	text, err := os.ReadFile(filepath.Join(n.runDir, remoteState))
	if errors.Is(err, fs.ErrNotExist) { // no cluster node has connected yet
		return ""
	}
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		return unanswered(err)
	}
	if begun := stored.LRM.Begun; len(begun) > 0 {
		return describe(begun[0].Op, begun[0].Rsc)
	}
	return ""
}

func (n remoteNode) confirm(ctx context.Context) string { return n.inspect(ctx) }
func (n remoteNode) traces(int) traces                  { return traces{writes: n.files.count()} }
func (remoteNode) history() []byte                      { return nil }
func (remoteNode) handOverAbsences() (func(), error)    { return func() {}, nil }
func (remoteNode) checkReturned(context.Context) string { return "" }
func (n remoteNode) close()                             { n.files.close() }
