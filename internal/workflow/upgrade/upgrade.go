// Package upgrade replaces a running daemon with the installed program, and leaves the node's
// resources running. It proves that the new daemon can start, waits until the node has no operation
// in progress, and kills the old daemon; a shutdown would move the resources to other nodes.
// Only a node on which DLM depends on the daemon is drained first.
package upgrade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/internal/node/process"
	"mainstay/ops"
)

// Proof is what a daemon prints, as JSON, if it runs with --check and could start.
type Proof struct {
	Version string `json:"version"`
	Socket  string `json:"socket"`
	RunDir  string `json:"run_dir"`
	// Hosts are the addresses of the nodelist's host names that the daemon must start with.
	Hosts node.Hosts `json:"hosts,omitempty"`
}

// Service is a daemon under a service manager.
type Service interface {
	// PID returns the daemon's process ID, or 0 if it is not running. It fails if the daemon is
	// starting or stopping.
	PID(ctx context.Context) (int, error)
	// Program returns the path of the installed program.
	Program(ctx context.Context) (string, error)
	// Prove runs the command that starts the daemon with --check.
	Prove(ctx context.Context) (Proof, error)
	// Start starts the successor of a process that was killed.
	Start(ctx context.Context, killed int) error
}

// Options describe one replacement.
type Options struct {
	Service Service
	Remote  bool          // the daemon is that of a remote node
	Timeout time.Duration // for the node to become idle, and for each step of a drain
	// IfOutdated leaves a daemon alone that already runs the installed program.
	IfOutdated bool
	// Invoked is the program that runs the replacement, if known.
	Invoked  string
	Progress func(format string, args ...any)
}

// Errors of Replace.
var (
	ErrNotRunning = errors.New("the daemon is not running")
	ErrCrashed    = errors.New("the daemon has exited, and systemd is waiting to restart it")
	// ErrBusy, ErrCannotStart and ErrCannotDrain leave the old daemon running.
	ErrBusy        = errors.New("the node did not become idle")
	ErrCannotStart = errors.New("the new daemon could not take over")
	ErrCannotDrain = errors.New("DLM must stop first, and the node could not be drained")
	// ErrNotBack means that the old daemon is gone.
	ErrNotBack = errors.New("the old daemon has exited, but the new one is not in service")
	// ErrNotRestored means that the new daemon is running.
	ErrNotRestored = errors.New("the daemon was replaced, but the drained node is not back in service")
)

const (
	retryPause    = 50 * time.Millisecond
	proofLifetime = 15 * time.Second // files may change during a long wait
	reportPause   = 2 * time.Second
	// requestTimeout bounds one attempt, in case the daemon hangs.
	requestTimeout = 10 * time.Second
	returnTimeout  = time.Minute
)

// replacement is the state of Replace.
type replacement struct {
	Options
	old    *os.Process
	proof  Proof
	proved time.Time
	role   role
	drain  *drain
	cutOff []ops.GroupMember // the clients that the kill disconnects
}

// Replace replaces the daemon, and returns when the new one is in service.
func Replace(ctx context.Context, o Options) error {
	pid, err := o.Service.PID(ctx)
	if err != nil {
		return err
	}
	if pid == 0 {
		return ErrNotRunning
	}
	program, err := o.Service.Program(ctx)
	if err != nil {
		return err
	}
	o.Progress("the installed program is %s", program)
	if o.Invoked != "" && !isSameFile(o.Invoked, program) {
		o.Progress("warning: this command is %s, which the unit does not run; to switch to it, install it as %s", o.Invoked, program)
	}
	if o.IfOutdated && runsProgram(pid, program) {
		o.Progress("the daemon already runs the installed program")
		return resumeDrain(ctx, o)
	}
	r := &replacement{Options: o}
	if r.old, err = os.FindProcess(pid); err != nil {
		return err
	}
	defer r.old.Release()
	if err := r.prove(ctx); err != nil {
		return err
	}
	o.Progress("the new daemon (version %s) can start", r.proof.Version)
	unlock, err := lock(r.proof.RunDir)
	if err != nil {
		return err
	}
	defer unlock()
	if r.role, err = newRole(r.proof, o.Remote); err != nil {
		return err
	}
	defer r.role.close()
	r.drain = newDrain(o, r.proof)
	defer r.drain.api.Close()
	return r.drain.end(ctx, r.exchange(ctx))
}

func (r *replacement) exchange(ctx context.Context) error {
	err := r.killWhenIdle(ctx)
	if errors.Is(err, errRunsDLM) {
		if err := r.drain.begin(ctx); err != nil {
			return fmt.Errorf("%w: %w", ErrCannotDrain, err)
		}
		err = r.killWhenIdle(ctx)
	}
	if err != nil {
		return err
	}
	err = r.awaitSuccessor(ctx)
	for _, m := range r.cutOff {
		r.Progress("warning: process %d has lost its connection to the process group %q, and may need a restart", m.PID, m.Group)
	}
	return err
}

func (r *replacement) prove(ctx context.Context) error {
	proof, err := r.Service.Prove(ctx)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrCannotStart, err)
	case process.SocketOwner(proof.Socket) != r.old.Pid:
		return fmt.Errorf("%w: it would use the socket %s, on which the running daemon (pid %d) does not listen", ErrCannotStart, proof.Socket, r.old.Pid)
	case r.role != nil && proof.RunDir != r.proof.RunDir:
		return fmt.Errorf("%w: its run directory has changed to %s", ErrCannotStart, proof.RunDir)
	}
	r.proof, r.proved = proof, time.Now()
	return nil
}

// lock keeps a second replacement from thawing the daemon that this one has frozen.
func lock(runDir string) (unlock func(), err error) {
	f, err := os.OpenFile(filepath.Join(runDir, "replace.lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		f.Close()
		return nil, fmt.Errorf("another command is already replacing the daemon (%s: %w)", f.Name(), err)
	}
	return func() { f.Close() }, nil
}

func (r *replacement) killWhenIdle(ctx context.Context) error {
	deadline, reported, reportedAt := time.Now().Add(r.Timeout), "", time.Time{}
	for {
		if time.Since(r.proved) > proofLifetime {
			if err := r.prove(ctx); err != nil {
				return err
			}
		}
		busy, err := r.attempt(ctx)
		switch {
		case err != nil || busy == "":
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case time.Now().After(deadline):
			return fmt.Errorf("%w within %v: still waiting for %s", ErrBusy, r.Timeout, busy)
		case busy != reported && time.Since(reportedAt) > reportPause:
			r.Progress("waiting for %s", busy)
			reported, reportedAt = busy, time.Now()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(retryPause):
		}
	}
}

// attempt kills the daemon if the node is idle. Otherwise it returns what to wait for.
func (r *replacement) attempt(ctx context.Context) (busy string, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	busy = r.role.inspect(ctx)
	// systemd does not restart a daemon that it is stopping.
	if pid, err := r.Service.PID(ctx); err != nil {
		return "", err
	} else if pid != r.old.Pid {
		return "", errors.New("the daemon was stopped or restarted meanwhile")
	}
	if busy != "" {
		return busy, nil
	}
	if !r.Remote { // after inspect, so that confirm notices a later start of DLM
		state, err := r.drain.readState(ctx)
		if err != nil {
			return unanswered(err), nil
		}
		if r.cutOff = state.GroupMembers; runsDLM(state) {
			return "", errRunsDLM
		}
	}
	agents := newAgentScanner(r.old.Pid)
	if busy = agents.findBusy(); busy != "" {
		return busy, nil
	}
	return r.killIfUnchanged(ctx, agents)
}

// gapSearch is how long one attempt looks for a moment in which no monitor ends.
const gapSearch = 250 * time.Millisecond

// killIfUnchanged closes the gap between the last look at the node and the kill. An operation that
// began before role.confirm is known to it. One that began later is still a child of the frozen
// daemon, or has left a trace.
func (r *replacement) killIfUnchanged(ctx context.Context, agents *agentScanner) (busy string, err error) {
	for end := time.Now().Add(gapSearch); ; {
		before := r.role.traces(r.old.Pid)
		if busy := r.role.confirm(ctx); busy != "" {
			return busy, nil
		}
		const unsettled = "a moment in which no agent finishes"
		if ctx.Err() == nil && r.role.traces(r.old.Pid) == before {
			return killFrozen(r.old, func() string {
				if r.role.traces(r.old.Pid) != before {
					return unsettled
				}
				return agents.findBusy()
			}, func() (func(), error) { return r.handOver(agents) })
		}
		if time.Now().After(end) {
			return unsettled, nil
		}
	}
}

// handOver writes what an older daemon does not store for its successor: the monitors that are
// running, the state of absent nodes, and the history if it has no journal.
func (r *replacement) handOver(agents *agentScanner) (undo func(), err error) {
	for _, pid := range agents.listMonitors() {
		if err := daemon.RecordAgent(r.proof.RunDir, r.Remote, pid); err != nil {
			return nil, fmt.Errorf("cannot record a running monitor: %w", err)
		}
	}
	undoAbsences, err := r.role.handOverAbsences()
	if err != nil {
		return nil, err
	}
	undoHistory, err := r.handOverHistory()
	if err != nil {
		undoAbsences()
		return nil, err
	}
	return func() { undoAbsences(); undoHistory() }, nil
}

func (r *replacement) handOverHistory() (undo func(), err error) {
	history := r.role.history()
	if history == nil {
		return func() {}, nil
	}
	if err := daemon.WriteHosts(r.proof.RunDir, r.proof.Hosts); err != nil {
		return nil, fmt.Errorf("cannot save the addresses of the nodelist: %w", err)
	}
	path := filepath.Join(r.proof.RunDir, handoverFile)
	// Unlike hostfs.WriteFile, this does not wait for a disk if the directory is on one.
	if err = os.WriteFile(path+".new", history, 0o600); err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		_ = os.Remove(path + ".new")
		return nil, fmt.Errorf("cannot save the operation history: %w", err)
	}
	return func() { _ = os.Remove(path) }, nil
}

// awaitSuccessor ignores cancellation until the new daemon is started: a stop of the unit before
// that would only cancel the start, and the other nodes would fence this one.
func (r *replacement) awaitSuccessor(ctx context.Context) error {
	limit, cancel := context.WithTimeout(context.WithoutCancel(ctx), returnTimeout)
	defer cancel()
	if err := r.Service.Start(limit, r.old.Pid); err != nil {
		return fmt.Errorf("%w: %w", ErrNotBack, err)
	}
	for {
		missing := "it does not listen on " + r.proof.Socket
		if pid := process.SocketOwner(r.proof.Socket); pid != 0 && pid != r.old.Pid {
			if missing = r.role.checkReturned(limit); missing == "" {
				r.Progress("the new daemon is running (pid %d)", pid)
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %s", ErrNotBack, missing)
		case <-limit.Done():
			return fmt.Errorf("%w after %v: %s", ErrNotBack, returnTimeout, missing)
		case <-time.After(retryPause):
		}
	}
}
