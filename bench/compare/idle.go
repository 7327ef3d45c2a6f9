package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// measureIdleCost yields CPU, memory and number of the daemons of each node. A daemon is
// any process but pid 1 that lives through the whole window, so agents do not count.
func measureIdleCost(ctx context.Context, c *cluster) ([][]float64, error) {
	if err := sleep(ctx, 5*time.Second); err != nil {
		return nil, err
	}
	var cpu, memory, processes []float64
	for i := 1; i <= c.reps; i++ {
		c.say("%d of %d: observing for %v", i, c.reps, c.idle)
		before, began := c.readUsage(), time.Now()
		if err := sleep(ctx, c.idle); err != nil {
			return nil, err
		}
		after, window := c.readUsage(), time.Since(began)
		for _, node := range c.room.Nodes() {
			var sum usage
			count := 0.0
			for pid, now := range after[node] {
				if then, ok := before[node][pid]; ok {
					sum.cpu += now.cpu - then.cpu
					sum.pssKiB += now.pssKiB
					count++
				}
			}
			if count == 0 {
				return nil, fmt.Errorf("no daemon on %s has readable schedstat and smaps_rollup files", node)
			}
			cpu = append(cpu, 100*sum.cpu.Seconds()/window.Seconds())
			memory = append(memory, float64(sum.pssKiB)/1024)
			processes = append(processes, count)
		}
	}
	return [][]float64{cpu, memory, processes}, nil
}

// usage is what a process has consumed.
type usage struct {
	cpu    time.Duration
	pssKiB int
}

// readUsage reads the usage of all processes but pid 1, by node and pid.
func (c *cluster) readUsage() map[string]map[int]usage {
	all := map[string]map[int]usage{}
	for _, h := range c.room.Report().Nodes {
		all[h.Name] = map[int]usage{}
		for _, pid := range c.room.Processes(h.Name, "") {
			if u, ok := readProcess(pid); ok && pid != h.PID {
				all[h.Name][pid] = u
			}
		}
	}
	return all
}

// readProcess reports false for a process that has ended.
func readProcess(pid int) (u usage, ok bool) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	for _, file := range threads {
		text, _ := os.ReadFile(file)
		var ns int64
		if _, err := fmt.Sscan(string(text), &ns); err == nil {
			u.cpu += time.Duration(ns)
		}
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid))
	_, rest, _ := strings.Cut(string(text), "\nPss:")
	_, err := fmt.Sscan(rest, &u.pssKiB)
	return u, err == nil && len(threads) > 0
}
