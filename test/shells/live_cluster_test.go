//go:build e2e

package shells

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/cib"
	"mainstay/internal/lab/playground"
)

var (
	//go:embed testdata/live-agent.sh
	liveAgent string
	//go:embed testdata/live-fence.sh
	liveFenceAgent string
)

const (
	stepTimeout  = 150 * time.Second
	pollInterval = 250 * time.Millisecond
	// quietPeriod exceeds the longest monitor interval.
	quietPeriod = 1300 * time.Millisecond
	// monitorGrace is how late a monitor may be before it counts as cancelled.
	monitorGrace = 4 * time.Second
)

// useUDP spares each Corosync the second of CPU time in which knet allocates its buffers.
const useUDP = "sed -i 's/transport: knet/transport: udpu/; /ring1_addr/d' /etc/mainstay/cluster.conf\n"

// liveCluster is three playground nodes that run one of the two cluster managers.
type liveCluster struct {
	room      *playground.Room
	pacemaker bool
	log       callLog
	dc        string      // as last seen
	last      observation // after the previous step
}

// runScenario takes a new cluster through a scenario. A step that does not end is the last of
// the trace, and has an Error.
func runScenario(ctx context.Context, s scenario, o playground.Options, pacemaker bool) (trace []observation, err error) {
	if pacemaker {
		o.Binary = "" // this program is smaller to copy, and serves as the power switch's agent too
		g := generator{}
		o.Payload = []string{"/bin/sh", "-c", useUDP + peerNode, "peer", `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
			g.set("cluster_property_set", append(baseProperties(), "stonith-enabled=false")...) + `</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`}
	}
	room, err := playground.Open(o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, room.Close()) }()
	c := &liveCluster{room: room, pacemaker: pacemaker, log: callLog{path: filepath.Join(room.Dir(), "san", "calls")}}
	if err := c.start(ctx); err != nil {
		return nil, fmt.Errorf("start the cluster: %w", err)
	}
	load := commandStep("cibadmin --replace -o configuration -X '%s'", s.Config)
	for _, step := range append([]liveStep{load}, s.Steps...) {
		seen, err := c.runStep(ctx, step)
		if err != nil {
			seen.Error = err.Error()
		}
		if trace = append(trace, seen); err != nil {
			break
		}
	}
	trace[0].Step = "load the configuration"
	trace[len(trace)-1].Logs = c.readLogs()
	return trace, ctx.Err()
}

// start boots the nodes, installs the agents and waits for the cluster to form.
func (c *liveCluster) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := errors.Join(os.WriteFile(c.log.path, nil, 0o666), c.room.PowerOn()); err != nil {
		return err
	}
	const install = `mkdir -p /usr/lib/ocf/resource.d/live && cd /usr/lib/ocf/resource.d/live && printf %s "$1" >modern && printf %s "$1" >legacy &&
		printf %s "$2" >/usr/sbin/fence_live && chmod +x modern legacy /usr/sbin/fence_live`
	for _, node := range c.room.Nodes() {
		if _, err := c.shell(ctx, node, install, liveAgent, liveFenceAgent); err != nil {
			return err
		}
	}
	return c.awaitIdle(ctx)
}

// shell runs a script in a node. Room.Exec would search all processes of the machine each time.
func (c *liveCluster) shell(ctx context.Context, node, script string, args ...string) ([]byte, error) {
	h, err := c.room.HealthOf(node)
	if err != nil || h.PID == 0 {
		return nil, errors.Join(err, fmt.Errorf("%s is off", node))
	}
	enter := []string{"--target", strconv.Itoa(h.PID), "--mount", "--pid", "--net", "--uts", "--ipc", "/bin/sh", "-c", script, "sh"}
	cmd := exec.CommandContext(ctx, "nsenter", append(enter, args...)...)
	cmd.Env, cmd.WaitDelay = []string{"PATH=/usr/sbin:/usr/bin", "HOME=/root"}, time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", node, err, &stderr)
	}
	return out, nil
}

// powered lists the nodes that are on, and those that are off.
func (c *liveCluster) powered() (up, down []string) {
	for _, node := range c.room.Nodes() {
		if h, err := c.room.HealthOf(node); err == nil && h.PID != 0 {
			up = append(up, node)
		} else {
			down = append(down, node)
		}
	}
	return up, down
}

// runStep performs a step and observes its consequences.
func (c *liveCluster) runStep(ctx context.Context, s liveStep) (observation, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	s, instance := c.adapt(s)
	seen := observation{Step: fmt.Sprintf("%s (%s)", s, s.Node)}
	err := c.injectFaults(s, instance)
	if err == nil {
		seen.Exit, seen.Output, err = c.perform(ctx, s)
	}
	if err == nil {
		err = pause(ctx, s.Hold)
	}
	if err == nil {
		err = c.settle(ctx, &seen)
	}
	seen.Calls = c.log.takeCalls()
	c.last = seen
	return seen, err
}

// adapt chooses the node and the resource instance of a step. It replaces a step that is not
// possible in the cluster's state.
func (c *liveCluster) adapt(s liveStep) (_ liveStep, instance string) {
	up, down := c.powered()
	if !slices.Contains(up, s.Node) && len(up) > 0 {
		s.Node = up[0]
	}
	best := -1
	for _, a := range c.last.Active {
		rank := 0
		if a.State == "8" {
			rank = 2
		} else if a.Node == s.Node {
			rank = 1
		}
		if base, _, _ := strings.Cut(a.Resource, ":"); base == s.Resource && rank > best {
			best, instance = rank, a.Resource+" "+a.Node
		}
	}
	if best >= 0 {
		instance, s.Node, _ = strings.Cut(instance, " ")
	}
	switch {
	case len(down) > 1, len(down) > 0 && (s.Power == nodeBoot || s.Fences):
		return liveStep{Power: nodeBoot, Node: down[0]}, ""
	case s.Power == nodeBoot:
		s.Power = ""
	case s.Power == nodeShutdown && strings.Contains(c.last.Status, `blocked="true"`):
		s.Power = nodePowerCut // a shutdown would wait for the blocked resource
	}
	return s, instance
}

// injectFaults replaces the faults of the previous step.
func (c *liveCluster) injectFaults(s liveStep, instance string) error {
	faults := filepath.Join(c.room.Dir(), "san", "faults")
	if err := errors.Join(os.RemoveAll(faults), os.Mkdir(faults, 0o755)); err != nil || instance == "" {
		return err
	}
	if action, rc, ok := strings.Cut(s.Fault, " "); ok {
		nodes, actions := []string{s.Node}, []string{action}
		switch action {
		case "migrate_from":
			nodes = c.room.Nodes()
		case "reload":
			actions = append(actions, "reload-agent")
		}
		for _, node := range nodes {
			for _, action := range actions {
				if err := os.WriteFile(filepath.Join(faults, instance+"."+node+"."+action), []byte(rc+"\n"), 0o644); err != nil {
					return err
				}
			}
		}
	}
	if s.State == "" {
		return nil
	}
	path, err := c.room.Path(s.Node, statePrefix+instance)
	if err != nil {
		return err
	}
	// A monitor must not see the file empty.
	return errors.Join(os.WriteFile(path+".new", []byte(s.State+"\n"), 0o644), os.Rename(path+".new", path))
}

// statePrefix begins the names of the files in which the agent keeps its state.
const statePrefix = "/run/resource-agents/live-"

// perform switches a node, or runs a command and returns its exit code and output.
func (c *liveCluster) perform(ctx context.Context, s liveStep) (exit, output string, err error) {
	switch s.Power {
	case nodeBoot:
		return "", "", c.room.PowerOn(s.Node)
	case nodePowerCut:
		return "", "", c.room.PowerOff(s.Node)
	case nodeShutdown:
		if err := c.room.StopDaemon(s.Node); err != nil {
			return "", "", fmt.Errorf("shut down %s: %w", s.Node, err)
		}
		if c.pacemaker {
			_, err = c.shell(ctx, s.Node, "corosync-cfgtool -H --force; while corosync-cmapctl -g totem.version; do sleep 0.1; done")
		}
		return "", "", errors.Join(err, c.room.PowerOff(s.Node))
	}
	if s.Command == "" {
		return "", "", nil
	}
	up, down := c.powered()
	if s.Fences {
		up = slices.DeleteFunc(up, func(node string) bool { return node == s.Node })
	}
	out, err := c.shell(ctx, up[0], `node=$1 down=$2; (`+s.Command+`) 2>&1; printf '\n%s' $?`, s.Node, append(down, s.Node)[0])
	end := bytes.LastIndexByte(out, '\n') + 1
	return string(out[end:]), string(out[:end]), err
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// settle waits until the cluster is idle before and after a period in which only the recurring
// monitors run, and then records its state.
func (c *liveCluster) settle(ctx context.Context, seen *observation) error {
	for {
		if err := c.awaitIdle(ctx); err != nil {
			return err
		}
		monitors, quiet, err := c.log.watchMonitors(ctx)
		for err == nil && !quiet {
			monitors, quiet, err = c.log.watchMonitors(ctx)
		}
		if err != nil {
			return err
		}
		if c.checkIdle(ctx, seen) != nil {
			continue
		}
		if changed, err := c.log.read(); err != nil {
			return err
		} else if !changed {
			seen.Monitors = monitors
			return c.readActive(seen)
		}
	}
}

// awaitIdle waits for checkIdle to succeed. It runs the tools only while the agents are quiet,
// and ever less often, because they cost more CPU time than the cluster does.
func (c *liveCluster) awaitIdle(ctx context.Context) error {
	state := errors.New("agents are being called")
	for delay := 2 * pollInterval; ; {
		if err := pause(ctx, delay); err != nil {
			return fmt.Errorf("the cluster did not become idle: %w", state)
		}
		changed, err := c.log.read()
		if err != nil {
			return err
		}
		if changed {
			continue
		}
		if err := c.checkIdle(ctx, nil); err == nil {
			return nil
		} else if ctx.Err() == nil {
			state = err
		}
		delay = min(2*delay, 3*time.Second)
	}
}

// checkIdle returns an error unless the members are the nodes with power and the DC is idle.
// It then records the CIB and the status in seen, unless that is nil.
func (c *liveCluster) checkIdle(ctx context.Context, seen *observation) error {
	up, _ := c.powered()
	if len(up) == 0 {
		return errors.New("all nodes are off")
	}
	if !slices.Contains(up, c.dc) {
		c.dc = up[0]
	}
	const separator = "\n====\n"
	script := `crmadmin --timeout 5000 --status "$2" 2>&1; printf "$1"; cibadmin --query && printf "$1"`
	if seen != nil {
		script += " && crm_mon --output-as=xml --inactive"
	}
	out, err := c.shell(ctx, c.dc, script, separator, c.dc)
	if err != nil {
		return err
	}
	parts := strings.SplitN(string(out), separator, 3)
	root, err := cib.Parse([]byte(parts[1]))
	if err != nil {
		return err
	}
	var members []string
	for state := range root.Child("status").Named("node_state") {
		if crmd := state.Get("crmd"); state.Get("join") == "member" && crmd != "offline" && crmd != "0" {
			members = append(members, state.Get("uname"))
		}
	}
	slices.Sort(members)
	c.dc = "node" + root.Get("dc-uuid")
	switch {
	case !slices.Equal(members, up):
		return fmt.Errorf("the members are %v, but %v have power", members, up)
	case !strings.Contains(parts[0], "S_IDLE"):
		return fmt.Errorf("the DC is not idle: %s", parts[0])
	case seen != nil:
		seen.CIB, seen.Status = parts[1], parts[2]
	}
	return nil
}

// readActive records where the agent has resources running.
func (c *liveCluster) readActive(seen *observation) error {
	up, _ := c.powered()
	for _, node := range up {
		prefix, err := c.room.Path(node, statePrefix)
		if err != nil {
			return err
		}
		files, err := filepath.Glob(prefix + "*")
		if err != nil {
			return err
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			if state := strings.TrimSpace(string(text)); state != "7" {
				seen.Active = append(seen.Active, activeResource{strings.TrimPrefix(file, prefix), node, state})
			}
		}
	}
	return nil
}

// readLogs returns the logs of the cluster manager by node, for whoever investigates a difference.
func (c *liveCluster) readLogs() map[string]string {
	name := "var/log/mainstay/mainstay.log"
	if c.pacemaker {
		name = "var/log/pacemaker/pacemaker.log"
	}
	logs := map[string]string{}
	for _, node := range c.room.Nodes() {
		text, err := os.ReadFile(filepath.Join(c.room.Dir(), node, "upper", "root", name))
		if err != nil {
			text = []byte(err.Error())
		}
		logs[node] = string(text)
	}
	return logs
}
