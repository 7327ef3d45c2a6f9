//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/internal/check/chaos"
)

// ordealObserver reads the nodes' processes, mounts and addresses from the kernel, which also works
// while a node is frozen.
type ordealObserver struct {
	g *ordeal

	mu          sync.Mutex
	samples     []chaos.Sample
	lastPrimary string
	delay       time.Duration // the most by which a timer was late, which shows an overloaded host
}

func startOrdealObserver(t *testing.T, g *ordeal) *ordealObserver {
	const step = 250 * time.Millisecond
	o := &ordealObserver{g: g}
	var running sync.WaitGroup
	running.Go(func() {
		for ; g.ctx.Err() == nil; o.sample() {
			begin := time.Now()
			pauseFor(g.ctx, step)
			late := time.Since(begin) - step
			o.mu.Lock()
			o.delay = max(o.delay, late)
			o.mu.Unlock()
		}
	})
	t.Cleanup(running.Wait)
	return o
}

func (o *ordealObserver) takeSamples() (samples []chaos.Sample) {
	o.mu.Lock()
	defer o.mu.Unlock()
	samples, o.samples = o.samples, nil
	return samples
}

func (o *ordealObserver) takeDelay() (delay time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delay, o.delay = o.delay, 0
	return delay
}

func (o *ordealObserver) findLastPrimary() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.lastPrimary
}

// sample records and returns the present state.
func (o *ordealObserver) sample() chaos.Sample {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := o.readNodes()
	if len(o.g.setup.FindDoubles(now)) > 0 { // a slow look may see the old owner and then the new one
		now = o.readNodes()
	}
	if on := now.Locate(o.g.setup.Workload.Address); len(on) == 1 {
		o.lastPrimary = on[0]
	}
	if n := len(o.samples); n == 0 || !maps.EqualFunc(o.samples[n-1].Nodes, now.Nodes, maps.Equal) {
		o.samples = append(o.samples, now)
	}
	return now
}

func (o *ordealObserver) readNodes() chaos.Sample {
	nodes := map[string]chaos.Instances{}
	for _, n := range o.g.Nodes() {
		if root, err := o.g.Path(n, "/"); err == nil {
			nodes[n] = o.readNode(root)
		}
	}
	return chaos.Sample{At: time.Now(), Nodes: nodes}
}

// readIfPresent returns "" for a file of a process or node that has just ended.
func readIfPresent(file string) string {
	text, _ := os.ReadFile(file)
	return string(text)
}

func (o *ordealObserver) readNode(root string) chaos.Instances {
	w, processes := o.g.setup.Workload, findFirstProcesses(root+"proc/")
	active := chaos.Instances{
		w.Server: processes[o.g.recipe.process], chaos.Daemon: processes["mainstay"],
		"app": processes["ordeal-app"], "worker": processes["ordeal-worker"],
	}
	for _, id := range []string{"base", "solo"} {
		if info, err := os.Stat(root + "run/faulty/" + id + ".running"); err == nil {
			active[id] = info.ModTime().String()
		}
	}
	if strings.Contains(readIfPresent(root+"proc/1/net/fib_trie"), " "+o.g.recipe.address+"\n") {
		active[w.Address] = "assigned"
	}
	if w.Mount != "" && strings.Contains(readIfPresent(root+"proc/"+processes["systemd"]+"/mounts"), " /srv/data ") {
		active[w.Mount] = "mounted"
	}
	// Agents run the server's program for other purposes too, but those processes do not listen.
	listener := fmt.Sprintf(":%04X 00000000:0000 0A", o.g.recipe.port)
	if w.Mount == "" && active[w.Server] != "" && !strings.Contains(readIfPresent(root+"proc/1/net/tcp"), listener) {
		delete(active, w.Server)
	}
	maps.DeleteFunc(active, func(_, identity string) bool { return identity == "" })
	return active
}

// findFirstProcesses returns the lowest live process ID of each program. Of mainstay, only daemons count.
func findFirstProcesses(proc string) map[string]string {
	entries, _ := os.ReadDir(proc) // none if the node has just lost its power
	var pids []int
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	first := map[string]string{}
	for _, number := range pids {
		pid := strconv.Itoa(number)
		_, rest, _ := strings.Cut(readIfPresent(proc+pid+"/stat"), "(")
		name, state, _ := strings.Cut(rest, ") ")
		if first[name] != "" || strings.HasPrefix(state, "Z") {
			continue
		}
		if name == "mainstay" {
			args := strings.Split(readIfPresent(proc+pid+"/cmdline"), "\x00")
			if len(args) < 2 || args[1] != "run" && args[1] != "remote" {
				continue
			}
		}
		first[name] = pid
	}
	return first
}
