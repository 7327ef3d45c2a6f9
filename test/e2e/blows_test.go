//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/check/chaos"
)

// blow injects a fault into a node, and ends it.
type blow struct{ begin, end func(node string) error }

// scheduleFault lets a fault overlap the following steps. One without a delay begins before them.
func (r *ordealRound) scheduleFault(fault chaos.Fault, step chaos.Step, node string) {
	b, begun := r.findBlow(fault, step.Arguments()), make(chan struct{})
	r.timed.Go(func() {
		pauseFor(r.ctx, step.Tags.Duration("after"))
		begin := time.Now()
		err := b.begin(node) // it fails on a node that is off
		close(begun)
		pauseFor(r.ctx, step.Tags.Duration("for"))
		if b.end != nil && (!step.Tags.Has("for") || b.end(node) != nil) {
			r.lock.Lock()
			r.lasting = append(r.lasting, func() error { return b.end(node) })
			r.lock.Unlock()
		}
		r.noteResult(step, node, begin, err)
	})
	if !step.Tags.Has("after") {
		<-begun
	}
}

func (g *ordeal) findBlow(fault chaos.Fault, arguments string) blow {
	inShell := func(command string) func(string) error {
		return func(n string) error { return g.runShell(n, "set -- "+arguments+"; "+command) }
	}
	if fault.Begin != "" {
		return blow{inShell(fault.Begin), inShell(fault.End)}
	}
	switch fault.Name {
	case "power-cut":
		return blow{func(n string) error { return g.PowerOff(n) }, func(n string) error { return g.PowerOn(n) }}
	case "isolation":
		return blow{func(n string) error { return errors.Join(g.Cut(n, 0), g.Cut(n, 1)) }, g.Heal}
	case "service-link-cut":
		return blow{func(n string) error { return g.Cut(n, 0) }, g.Heal}
	case "spare-link-cut":
		return blow{func(n string) error { return g.Cut(n, 1) }, g.Heal}
	case "freeze", "stall":
		if arguments == "network" {
			return blow{g.dropUDP("-A"), g.dropUDP("-D")}
		}
		return blow{g.Freeze, g.Thaw}
	case "full-disk":
		return blow{g.fillDisk, func(n string) error { return os.Remove(g.fillerOf(n)) }}
	case "fencing-fails":
		return blow{g.failFencing(arguments), g.failFencing("0")}
	case "database-kill":
		return blow{begin: g.killDatabase}
	}
	panic(fmt.Sprintf("the fault %s is not implemented", fault.Name))
}

func (g *ordeal) failFencing(count string) func(string) error {
	return func(string) error {
		times, err := strconv.Atoi(count)
		g.FailFencing(times, 0)
		return err
	}
}

func (g *ordeal) killDatabase(node string) error { return g.killAtOnce(node, g.recipe.process) }

func (g *ordeal) fillerOf(node string) string { return filepath.Join(g.disks, node, "filler") }

// fillDisk fills a disk from outside, so it stays full when the node boots.
func (g *ordeal) fillDisk(node string) error {
	f, err := os.Create(g.fillerOf(node))
	if err != nil {
		return err
	}
	defer f.Close()
	for block := make([]byte, 1<<20); err == nil; {
		_, err = f.Write(block)
	}
	if errors.Is(err, unix.ENOSPC) {
		return nil
	}
	return err
}
