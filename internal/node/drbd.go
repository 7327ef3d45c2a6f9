package node

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"mainstay/drbd"
	"mainstay/ops"
)

// drbdTools are DRBD's programs below the root of a file system.
type drbdTools struct{ root string }

const (
	drbdPace    = 2 * time.Second // between two looks
	drbdTimeout = time.Minute     // after which a program is killed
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
	return drbd.Parse(text), nil
}

// keepDRBD carries out what a drbd.Keeper decides, until ctx ends.
func (c *Cluster) keepDRBD(ctx context.Context, tools drbdTools, log *slog.Logger) {
	keeper, told := drbd.Keeper{Self: c.static.self}, ""
	tick := time.NewTicker(drbdPace)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if !tools.loaded() || c.CIB() == nil {
			continue
		}
		err := c.tendDRBD(ctx, &keeper, tools, log)
		if err != nil && ctx.Err() == nil && err.Error() != told {
			log.Warn("the state of DRBD in status and explain may be old", "error", err)
		}
		told = fmt.Sprint(err)
	}
}

func (c *Cluster) tendDRBD(ctx context.Context, keeper *drbd.Keeper, tools drbdTools, log *slog.Logger) error {
	list, err := tools.resources(ctx)
	if err != nil {
		return err
	}
	seen := make([]drbd.Seen, len(list))
	for i, r := range list {
		if seen[i].Resource = r; r.Apart() {
			seen[i].Generations, _ = tools.run(ctx, "drbdadm", "get-gi", r.Name) // without a disk there are none
		}
	}
	writes, calls := keeper.Step(c.CIB(), seen)
	for _, w := range writes {
		if _, err := c.ask(ctx, Call{User: "root", Body: ops.SetAttribute{Name: w.Name, Value: w.Value, Delete: w.Value == ""}}); err != nil {
			return err
		}
	}
	for _, args := range calls {
		_, err := tools.run(ctx, "drbdadm", args...)
		log.Warn("an operator mends a split brain of DRBD", "event", "drbd", "drbdadm", strings.Join(args, " "), "error", err)
	}
	return nil
}
