package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/internal/lab/playground"
)

// timeColdStarts shuts a configured cluster down, and measures from the start of its
// daemons until the address answers and every Dummy resource runs.
func timeColdStarts(ctx context.Context, c *cluster) ([][]float64, error) {
	return c.repeat(ctx, func(bool) (time.Duration, error) {
		if err := c.shutDown(ctx); err != nil {
			return 0, err
		}
		began, err := c.boot(ctx)
		if err != nil {
			return 0, err
		}
		if _, err := c.awaitReply(ctx, began, ""); err != nil {
			return 0, err
		}
		if err := await(ctx, "all resources to start", probeInterval, c.checkDummies); err != nil {
			return 0, err
		}
		took := time.Since(began)
		return took, c.settle(ctx)
	})
}

// shutDown stops the stack cleanly on all nodes at once, and then powers them off.
func (c *cluster) shutDown(ctx context.Context) error {
	// An interrupt ends the wait for the daemons by cutting the power; close reports errors.
	defer context.AfterFunc(ctx, func() { _ = c.room.PowerOff() })()
	errs := make([]error, c.setup.nodes)
	var wg sync.WaitGroup
	for i, node := range c.room.Nodes() {
		wg.Go(func() { errs[i] = c.room.StopDaemon(node) })
	}
	wg.Wait()
	return errors.Join(errors.Join(errs...), c.room.PowerOff())
}

// checkDummies fails unless every Dummy resource runs on some node.
func (c *cluster) checkDummies() error {
	var roots []string
	for _, h := range c.room.Report().Nodes {
		roots = append(roots, fmt.Sprintf("/proc/%d/root", h.PID))
	}
	for i := 1; i <= c.setup.dummies; i++ {
		if !slices.ContainsFunc(roots, func(root string) bool { _, err := os.Stat(root + dummyFile(i)); return err == nil }) {
			return fmt.Errorf("d%d is not running", i)
		}
	}
	return nil
}

// timeStandbyOutages puts the address's node in standby, and measures from its last ARP reply
// to the first one of another node.
func timeStandbyOutages(ctx context.Context, c *cluster) ([][]float64, error) {
	return c.repeat(ctx, func(bool) (time.Duration, error) {
		began := time.Now()
		node, err := c.holder(ctx)
		if err != nil {
			return 0, err
		}
		standby := "crm_attribute --node " + node + " --name standby --update "
		if err := c.shell(ctx, node, standby+"on"); err != nil {
			return 0, err
		}
		if _, err := c.awaitReply(ctx, began, node); err != nil {
			return 0, err
		}
		replies := c.probe.Answers(began)
		first := slices.IndexFunc(replies, func(a playground.Answer) bool { return a.Node != node })
		if first < 1 {
			return 0, fmt.Errorf("%s did not hold the address alone", node)
		}
		outage := replies[first].At.Sub(replies[first-1].At)
		return outage, errors.Join(c.settle(ctx), c.shell(ctx, node, standby+"off"), c.settle(ctx))
	})
}

// toolRuns is how often each command runs in a row.
const toolRuns = 100

// tool is a command line to time; $i is the number of the run.
type tool struct {
	name, command string
	query         string // prints the value that the command changes; "" if it changes nothing
}

func tools() []tool {
	return []tool{
		{"cibadmin", `cibadmin --modify --scope crm_config --xml-text "<cluster_property_set id='cib-bootstrap-options'><nvpair id='bench-a' name='bench-a' value='$i'/></cluster_property_set>"`,
			"crm_attribute --name bench-a --query"},
		{"crm_attribute", "crm_attribute --name bench-b --update $i", "crm_attribute --name bench-b --query"},
		{"attrd_updater", "attrd_updater --name bench-c --update $i", "attrd_updater --name bench-c --query"},
		{"crm_mon -1", "crm_mon -1", ""},
		{"cibadmin -Q", "cibadmin -Q", ""},
		{"crm_attribute -G", "crm_attribute --name bench-b -G", ""},
	}
}

func toolFigures() (list []figure) {
	for _, t := range tools() {
		if t.query != "" {
			list = append(list, figure{fmt.Sprintf("%d changes by `%s`, one after the other", toolRuns, t.name), "s", 2})
		} else {
			list = append(list, figure{"`" + t.name + "`", "ms", 1})
		}
	}
	return list
}

// timeTools runs each command on the DC and on another node. It yields the total time of
// the changes, and the mean time of a query.
func timeTools(ctx context.Context, c *cluster) ([][]float64, error) {
	s, err := c.status(ctx, "node1")
	if err != nil {
		return nil, err
	}
	values := make([][]float64, len(tools()))
	for range c.reps {
		for _, node := range []string{s.DC.Name, c.otherThan(s.DC.Name)} {
			for i, t := range tools() {
				took, err := c.timeTool(ctx, node, t)
				if err != nil {
					return nil, err
				}
				c.say("%d runs of %s on %s: %.2f s", toolRuns, t.name, node, took.Seconds())
				value := took.Seconds()
				if t.query == "" {
					value *= 1000.0 / toolRuns
				}
				values[i] = append(values[i], value)
			}
		}
	}
	return values, nil
}

func (c *cluster) timeTool(ctx context.Context, node string, t tool) (time.Duration, error) {
	began := time.Now()
	if err := c.shell(ctx, node, fmt.Sprintf("for i in $(seq %d); do %s; done >/dev/null", toolRuns, t.command)); err != nil {
		return 0, err
	}
	took := time.Since(began)
	if t.query != "" {
		text, err := c.output(ctx, node, t.query)
		if err != nil {
			return 0, err
		}
		if !strings.Contains(strings.ReplaceAll(string(text), `"`, ""), fmt.Sprint("value=", toolRuns)) {
			return 0, fmt.Errorf("the last change by %s is missing: %s", t.name, text)
		}
	}
	return took, c.settle(ctx)
}
