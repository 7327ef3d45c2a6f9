//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/internal/check/chaos"
)

// dialect drives a database's command-line client through its standard input.
type dialect struct {
	program []string
	write   string // stores a number, and then prints 1
	read    string // prints all numbers
}

func newSQLDialect(program ...string) dialect {
	return dialect{program, "insert into line values (%d);\nselect 1;\n", "select id from line;\n"}
}

// ordealClient writes numbers from outside the cluster.
type ordealClient struct {
	dialect
	rig  *rig
	next int

	mu     sync.Mutex
	writes []chaos.Write
	served time.Time // when the last acknowledged write was sent
}

func startOrdealClient(t *testing.T, g *rig, d dialect) *ordealClient {
	c := &ordealClient{dialect: d, rig: g}
	var running sync.WaitGroup
	running.Go(func() {
		for ; g.ctx.Err() == nil; pauseFor(g.ctx, time.Second) {
			if err := c.writeUntilFailure(); err != nil && g.ctx.Err() == nil {
				t.Errorf("run %s: %v", d.program[0], err)
				return
			}
		}
	})
	t.Cleanup(running.Wait)
	return c
}

// writeUntilFailure uses one process and connection for as long as they work.
func (c *ordealClient) writeUntilFailure() error {
	ctx, cancel := context.WithCancel(c.rig.ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.program[0], c.program[1:]...)
	requests, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, c.rig.StartOutside(cmd)); err != nil {
		return err
	}
	for replies, ok := bufio.NewScanner(out), true; ok; pauseFor(ctx, 200*time.Millisecond) {
		c.next++
		sent, timeout := time.Now(), time.AfterFunc(4*time.Second, cancel)
		_, err := fmt.Fprintf(requests, c.write, c.next)
		ok = err == nil && replies.Scan() && replies.Text() == "1"
		timeout.Stop()
		c.mu.Lock()
		if c.writes = append(c.writes, chaos.Write{ID: c.next, At: time.Now(), Acknowledged: ok}); ok {
			c.served = sent
		}
		c.mu.Unlock()
	}
	cancel()
	_ = cmd.Wait() // it has failed or was killed
	return nil
}

func (c *ordealClient) listWrites() []chaos.Write {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.writes)
}

// forgetLost keeps the losses of one round from being held against the next.
func (c *ordealClient) forgetLost(r *chaos.Record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes = append(slices.DeleteFunc(slices.Clone(r.Writes), r.IsLost), c.writes[len(r.Writes):]...)
}

func (c *ordealClient) checkServedSince(since time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.served.Before(since) {
		return fmt.Errorf("no write was acknowledged since %s", c.served.Format(time.TimeOnly))
	}
	return nil
}

func (c *ordealClient) readStored() (map[int]bool, error) {
	ctx, cancel := context.WithTimeout(c.rig.ctx, 20*time.Second)
	defer cancel()
	var out strings.Builder
	cmd := exec.CommandContext(ctx, c.program[0], c.program[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(c.read), &out, &out
	if err := errors.Join(c.rig.StartOutside(cmd), cmd.Wait()); err != nil {
		return nil, fmt.Errorf("%s: %w: %.200s", c.program[0], err, &out)
	}
	stored := map[int]bool{}
	for word := range strings.FieldsSeq(out.String()) {
		id, err := strconv.Atoi(word)
		if err != nil {
			return nil, fmt.Errorf("%s: %.200s", c.program[0], &out)
		}
		stored[id] = true
	}
	return stored, nil
}
