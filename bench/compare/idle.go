package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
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
		before, began := c.readCPU(), time.Now()
		if err := sleep(ctx, c.idle); err != nil {
			return nil, err
		}
		after, window := c.readCPU(), time.Since(began)
		for _, node := range c.room.Nodes() {
			var used time.Duration
			var daemons []string
			for dir, now := range after[node] {
				if then, ok := before[node][dir]; ok {
					used += now - then
					daemons = append(daemons, dir)
				}
			}
			if len(daemons) == 0 {
				return nil, fmt.Errorf("no daemon on %s has a readable schedstat file", node)
			}
			resident, err := residentBytes(daemons)
			if err != nil {
				return nil, err
			}
			cpu = append(cpu, 100*used.Seconds()/window.Seconds())
			memory = append(memory, float64(resident)/(1<<20))
			processes = append(processes, float64(len(daemons)))
		}
	}
	return [][]float64{cpu, memory, processes}, nil
}

// readCPU reads the CPU time of all processes but pid 1, by node and directory in /proc.
func (c *cluster) readCPU() map[string]map[string]time.Duration {
	all := map[string]map[string]time.Duration{}
	for _, h := range c.room.Report().Nodes {
		all[h.Name] = map[string]time.Duration{}
		for _, pid := range c.room.Processes(h.Name, "") {
			dir := fmt.Sprint("/proc/", pid)
			if used, ok := readProcessCPU(dir); ok && pid != h.PID {
				all[h.Name][dir] = used
			}
		}
	}
	return all
}

// readProcessCPU reports false for a process that has ended.
func readProcessCPU(dir string) (used time.Duration, ok bool) {
	threads, _ := filepath.Glob(dir + "/task/*/schedstat")
	for _, file := range threads {
		text, _ := os.ReadFile(file)
		var ns int64
		if _, err := fmt.Sscan(string(text), &ns); err == nil {
			used += time.Duration(ns)
		}
	}
	_, err := os.Readlink(dir + "/exe") // a zombie has none
	return used, err == nil && len(threads) > 0
}
