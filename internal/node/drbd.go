package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"mainstay/drbd"
	"mainstay/ops"
)

// drbdTools are DRBD's programs below the root of a file system.
type drbdTools struct{ root string }

const (
	drbdPace     = 2 * time.Second  // between two steps of the keeper
	drbdProgress = 10 * time.Second // between two looks at amounts, which change without an event
	drbdAbsent   = 30 * time.Second // between two looks for the module while nothing happens
	drbdTimeout  = time.Minute      // after which a program is killed
)

// loaded tells whether the kernel has the module. Without it the programs would try to load it.
func (t drbdTools) loaded() bool {
	_, err := os.Stat(filepath.Join(t.root, "proc/drbd"))
	return err == nil
}

func (t drbdTools) run(ctx context.Context, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, drbdTimeout)
	defer cancel()
	var said bytes.Buffer
	c := exec.CommandContext(ctx, filepath.Join(t.root, "sbin", program), args...)
	c.Stderr = &said
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", program, strings.Join(args, " "), err, bytes.TrimSpace(said.Bytes()))
	}
	return string(out), nil
}

// resources lists those that are up. The list is nil after a failure only.
func (t drbdTools) resources(ctx context.Context) ([]drbd.Resource, error) {
	text, err := t.run(ctx, "drbdsetup", "events2", "--now", "--statistics")
	if err != nil {
		return nil, err
	}
	if !drbd.Complete(text) {
		return nil, errors.New("drbdsetup events2: the output is incomplete")
	}
	return drbd.Parse(text), nil
}

// drbdWatch knows the state of DRBD. It asks only when DRBD has told of a change, or for
// the progress of a resource that is not whole.
type drbdWatch struct {
	drbdTools
	listening, current atomic.Bool
	seen               []drbd.Seen
	at                 time.Time
}

// Write takes DRBD's events, each of which makes the last look old.
func (w *drbdWatch) Write(p []byte) (int, error) {
	w.current.Store(false)
	return len(p), nil
}

// listen follows DRBD's events until their program ends. It begins by printing the present state.
func (w *drbdWatch) listen(ctx context.Context) {
	c := exec.CommandContext(ctx, filepath.Join(w.root, "sbin/drbdsetup"), "events2")
	c.Stdout, c.SysProcAttr = w, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	_ = c.Run() // look starts it again, and finds what is wrong
	w.current.Store(false)
	w.listening.Store(false)
}

func (w *drbdWatch) look(ctx context.Context) ([]drbd.Seen, error) {
	if !w.listening.Swap(true) {
		go w.listen(ctx)
	}
	moving := slices.ContainsFunc(w.seen, func(s drbd.Seen) bool { return s.Moving() })
	if w.current.Swap(true) && (!moving || time.Since(w.at) < drbdProgress) {
		return w.seen, nil
	}
	list, err := w.resources(ctx)
	if err != nil {
		w.current.Store(false)
		return nil, err
	}
	w.seen, w.at = make([]drbd.Seen, len(list)), time.Now()
	for i, r := range list {
		if w.seen[i].Resource = r; r.Apart() {
			w.seen[i].Generations, _ = w.run(ctx, "drbdadm", "get-gi", r.Name) // without a disk there are none
		}
	}
	return w.seen, nil
}

// keepDRBD carries out what a drbd.Keeper decides, until ctx ends.
func (c *Cluster) keepDRBD(ctx context.Context, tools drbdTools, log *slog.Logger) {
	keeper, watch, told := drbd.Keeper{Self: c.static.self}, drbdWatch{drbdTools: tools}, ""
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(drbdPace):
		}
		if !tools.loaded() || c.CIB() == nil {
			if len(watch.seen) > 0 && c.tendDRBD(ctx, &keeper, nil, tools, log) == nil { // the module was unloaded
				watch.seen = nil
			}
			c.awaitEvent(ctx, drbdAbsent) // as a rule an agent loads the module
			continue
		}
		seen, err := watch.look(ctx)
		if err == nil {
			err = c.tendDRBD(ctx, &keeper, seen, tools, log)
		} else if ctx.Err() == nil {
			err = errors.Join(err, c.publishDRBD(ctx, keeper.Invalidate(c.CIB())))
		}
		if err != nil && ctx.Err() == nil && err.Error() != told {
			log.Warn("cannot update the state of DRBD", "error", err)
		}
		told = fmt.Sprint(err)
	}
}

func (c *Cluster) tendDRBD(ctx context.Context, keeper *drbd.Keeper, seen []drbd.Seen, tools drbdTools, log *slog.Logger) error {
	writes, calls := keeper.Step(c.CIB(), seen)
	if err := c.publishDRBD(ctx, writes); err != nil {
		return err
	}
	for _, args := range calls {
		_, err := tools.run(ctx, "drbdadm", args...)
		log.Warn("an operator mends a split brain of DRBD", "event", "drbd", "drbdadm", strings.Join(args, " "), "error", err)
	}
	return nil
}

func (c *Cluster) publishDRBD(ctx context.Context, writes []drbd.Write) error {
	for _, w := range writes {
		if _, err := c.ask(ctx, Call{User: "root", Body: ops.SetAttribute{Name: w.Name, Value: w.Value, Delete: w.Value == ""}}); err != nil {
			return err
		}
	}
	return nil
}
