package sim

import (
	"slices"
	"strings"
	"time"

	"mainstay/internal/host"
)

// DeviceFault is how a fence device misbehaves.
type DeviceFault struct {
	Times int           // how many presses; negative: all
	Lie   bool          // it says that it did, and did not
	Slow  time.Duration // how much longer it takes; without Fail it then does its work
	Fail  bool          // it says that it could not
}

// kind is what a fault counts as.
func (f DeviceFault) kind() Kind {
	switch {
	case f.Lie:
		return DeviceLies
	case f.Fail:
		return DeviceFails
	}
	return DeviceSlow
}

// BreakDevice makes the next presses of a fence device misbehave.
func (a *Agents) BreakDevice(id string, f DeviceFault) { a.devices[id] = &f }

// MendDevice ends BreakDevice.
func (a *Agents) MendDevice(id string) { delete(a.devices, id) }

// rebootTime is how long a machine is off when it is fenced with "reboot", unless
// Options.RebootTime says otherwise.
const rebootTime = 5 * time.Second

// pressTime is how long a fence device takes.
const pressTime = 100 * time.Millisecond

// beginFence presses the power switch of the machine that the parameters name.
func (a *Agents) beginFence(m *Machine, p *process) {
	w := m.world
	params := map[string]string{}
	for line := range strings.Lines(string(p.cmd.Stdin)) {
		if k, v, ok := strings.Cut(strings.TrimRight(line, "\n"), "="); ok {
			params[k] = v
		}
	}
	if slices.Contains(p.cmd.Args, "metadata") {
		params["action"] = "metadata"
	}
	b := press{bare: strings.HasSuffix(p.cmd.Path, bareAgent), action: params["action"], device: a.services.device(p.cmd.Path, params)}
	b.hypervisor = strings.HasSuffix(p.cmd.Path, hypervisorAgent)
	b.target = a.services.plug(b.device, params)
	if t := w.named(b.target); t != nil {
		b.needless = w.needless(t, m)
	}
	b.rejected = b.action != "metadata" && a.latent[latentFault{device: b.device, machine: m.Name}] || a.latent[latentFault{device: b.device, target: b.target}]
	took := pressTime
	f := a.devices[b.device]
	if f != nil && f.Times != 0 && b.switches() {
		f.Times--
		took += f.Slow
		b.fail, b.lie = f.Fail, f.Lie
		w.struck.add(f.kind(), 1)
	}
	act := func() int { return a.press(w, b) }
	if took > pressTime && !b.fail && !b.lie && !b.lacks() && b.action != "on" && b.device != foreignDevice {
		act = a.acceptCommand(m, b, took, p.cmd.Timeout)
	}
	timedOut := p.cmd.Timeout > 0 && took >= p.cmd.Timeout
	if timedOut {
		took = p.cmd.Timeout
	}
	m.after(took, func() {
		if p.ended {
			return
		}
		if timedOut {
			m.finish(p, host.Exited{Code: -1, Signal: 9, TimedOut: true})
			return
		}
		code := act()
		m.finish(p, host.Exited{Code: code, Stdout: []byte(a.listing(w, b) + b.statusLine(code))})
	})
}

// command is one that a slow device has accepted and not yet carried out.
type command struct {
	target    string
	executor  *Machine
	witnesses map[*Machine]int // the members of its partition, with the lives of their daemons
	at        time.Duration
}

// acceptCommand has a slow device act whether or not its agent lives to see it, as a BMC does.
// It returns what the agent finds at the end. A device that needs twice the timeout never acts.
func (a *Agents) acceptCommand(m *Machine, b press, took, timeout time.Duration) func() int {
	w, code := m.world, 1
	if timeout == 0 || took < 2*timeout {
		c := &command{target: b.target, executor: m, at: w.Now, witnesses: map[*Machine]int{}}
		for _, o := range w.members(m) {
			if o.awake() && o.view == m.view && w.reaches(m, o) {
				c.witnesses[o] = o.life
			}
		}
		w.commands = append(w.commands, c)
		w.after(took-time.Millisecond, func() {
			if i := slices.Index(w.commands, c); i >= 0 {
				w.commands = slices.Delete(w.commands, i, i+1)
				code = a.press(w, b)
			}
		})
	}
	return func() int { return code }
}

// checkPendingFencing checks that nothing is activated on a node that a device is about to
// fence, if a member of its partition can know that. Operations ordered earlier get a second.
func (w *World) checkPendingFencing(m *Machine, op call) {
	for _, c := range w.commands {
		if c.target != m.Name || w.Now-c.at < time.Second || w.hasNodeBefore(sinceAwaitedDevices) {
			continue
		}
		knows := func(o *Machine) bool { return c.witnesses[o] == o.life }
		if slices.ContainsFunc(w.members(m.Governor()), knows) {
			w.breakLaw("no start during fencing", "%s: %s of %s, %.1f s after a device got the command", m.Name, op.op, op.service, (w.Now - c.at).Seconds())
		}
	}
}

// press is one run of a fence agent.
type press struct {
	action, target, device string
	fail, lie, bare        bool
	hypervisor             bool
	rejected               bool   // by a latent fault
	needless               string // why there was no reason to, when it began
}

// switches tells whether it is about power and not about the device.
func (b press) switches() bool {
	return b.action == "off" || b.action == "reboot" || b.action == "on"
}

// fenceMetadata is what the simulated fence agents say of themselves.
const fenceMetadata = `<resource-agent name="fence"><actions><action name="on"/><action name="off"/><action name="reboot"/><action name="status"/><action name="list"/><action name="monitor"/></actions></resource-agent>`

// bareAgent is a fence agent that can switch off and on, and nothing else that it need not.
const (
	bareAgent    = "fence_bare"
	bareMetadata = `<resource-agent name="fence"><actions><action name="on"/><action name="off"/><action name="monitor"/></actions></resource-agent>`
)

// lacks tells whether the device's agent has no such action.
func (b press) lacks() bool {
	return b.bare && (b.action == "reboot" || b.action == "status" || strings.HasPrefix(b.action, "list"))
}

// statusLine is what the fence-agents library prints besides the exit code of "status".
func (b press) statusLine(code int) string {
	if b.action != "status" {
		return ""
	}
	return map[int]string{0: "Status: ON\n", 2: "Status: OFF\n"}[code]
}

// listing is what the actions that only tell something answer with.
func (a *Agents) listing(w *World, b press) string {
	if b.action == "metadata" && b.bare {
		return bareMetadata
	}
	if b.action == "metadata" {
		return fenceMetadata
	}
	if b.lacks() || b.action != "list" && b.action != "list-status" {
		return ""
	}
	var out strings.Builder
	for _, m := range w.Physical() {
		if !a.latent[latentFault{device: b.device, target: m.Name}] {
			out.WriteString(m.Name + ",\n")
		}
	}
	return out.String()
}

// press does what a fence agent is asked for; it returns its exit code.
func (a *Agents) press(w *World, b press) int {
	t := w.named(b.target)
	switch code, lies := b.misreports(t); {
	case lies:
		return code
	case b.lacks() || b.rejected:
		return 1
	case b.action == "status" && t != nil && !t.powered:
		return 2
	case !b.switches():
		return 0
	}
	f := Fencing{At: w.Now, Target: b.target, Action: b.action, Device: b.device, OK: !b.fail && t != nil, Done: !b.fail && !b.lie && t != nil}
	w.fencing = append(w.fencing, f)
	if !f.OK {
		w.tell("the fence device %s fails to switch %s", b.device, b.target)
		return 1
	}
	if !f.Done {
		w.tell("the fence device %s lies about %s", b.device, b.target)
		return 0
	}
	if b.action == "on" {
		if !t.foundOff {
			t.PowerOn()
		} else if !t.powered {
			t.restart()
		}
		return 0
	}
	t.foundOff = !t.powered && w.laws.tolerance > 0
	if b.needless != "" && t.powered {
		w.breakLaw("fenced without need", "%s", b.needless)
	}
	w.checkRefencing(t, f)
	t.PowerOff("fenced")
	t.reboots, t.returns = t.reboots+1, 0 // what was under way is over
	if b.action == "reboot" || b.bare {   // what only cuts off leaves the rest to somebody who comes and looks
		t.restart()
	}
	return 0
}
