package sim

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// Step is one thing that happens in a scenario: a fault or an operator's wish.
type Step struct {
	Number int           // in the scenario as it was drawn, from 1; it tells the step in the story
	At     time.Duration // after the cluster came up
	For    time.Duration // until a fault is repaired; 0: at the end of the scenario
	Fault  Fault         // if its Kind is not ""
	Wish   Wish          // else
	// Lasting has the fault outlast all steps: Dead and Leave with a dead fence device, DiskFull, or a
	// DaemonKill in every operation. It needs Options.Services, with which At counts from the previous step.
	Lasting bool
}

// String tells the step in a line.
func (s Step) String() string {
	if s.Fault.Kind == "" {
		return fmt.Sprintf("%7.3f s  %s", s.At.Seconds(), s.Wish)
	}
	if s.Lasting {
		return fmt.Sprintf("%7.3f s  %s, lasting", s.At.Seconds(), s.Fault)
	}
	if s.For == 0 {
		return fmt.Sprintf("%7.3f s  %s", s.At.Seconds(), s.Fault)
	}
	return fmt.Sprintf("%7.3f s  %s, for %.3f s", s.At.Seconds(), s.Fault, s.For.Seconds())
}

// Scenario is a history in the making: a cluster, and what happens to it.
type Scenario struct {
	Seed    uint64
	Options Options
	Steps   []Step // by time
	// Without is a machine that stays off after the steps, until everything is seen to
	// run on the others; "": none.
	Without string
}

// Only keeps the steps with the given numbers, counted from 1.
func (s Scenario) Only(numbers []int) Scenario {
	var kept []Step
	for i, st := range s.Steps {
		if slices.Contains(numbers, i+1) {
			kept = append(kept, st)
		}
	}
	s.Steps = kept
	return s
}

// Result is how a scenario went.
type Result struct {
	Problems []string // what was wrong; nil: all laws held
	Virtual  time.Duration
	Events   int
	Up       time.Duration // when the cluster had come up: what the times of steps count from
	Story    string        // a line per thing that happened
	Timeline string        // the same with views, plans and their reasons
	Struck   Struck        // how often faults did something
	Met      map[engine.Met]int
	Hash     string // of the whole history: the same for the same scenario
}

// The limits within which a cluster has to become quiet.
const (
	upLimit     = 2 * time.Minute
	quietLimit  = 6 * time.Minute
	answerLimit = time.Minute
	learning    = 6 * time.Minute // until members that measure silence give a node up early
	expiry      = time.Minute     // failures expire meanwhile, and what they kept away may return
)

// Play runs a scenario to its end: the cluster comes up, the steps happen,
// everything is mended, the operator takes back what keeps services away, and the
// laws are looked at.
func (s Scenario) Play() Result {
	c, err := NewCluster(s.Seed, s.Options)
	if err != nil {
		return Result{Problems: []string{err.Error()}}
	}
	defer c.tasks.close()
	problems := c.play(s)
	sum := sha256.Sum256([]byte(c.Story()))
	return Result{Problems: problems, Virtual: c.Now, Events: c.handled, Up: c.up, Story: c.Story(), Timeline: c.Timeline(), Struck: c.struck, Met: c.shared.Met,
		Hash: fmt.Sprintf("%s-%d-%d", hex.EncodeToString(sum[:8]), c.handled, c.Now)}
}

// play tells what was wrong. A panic is a finding like any other: it has a story, and
// can be minimised.
func (c *Cluster) play(s Scenario) (problems []string) {
	defer func() {
		if p := recover(); p != nil {
			c.tell("panic: %v\n%s", p, debug.Stack())
			problems = []string{fmt.Sprint("panic: ", p)}
		}
	}()
	c.operator.heeds = true
	c.Boot()
	fail := func(what string) []string {
		if c.stopped() { // that is why it ended
			what = "a law was broken"
		}
		return append([]string{what}, texts(c.broken)...)
	}
	if !c.Settle(upLimit) {
		return fail("the cluster does not come up")
	}
	if c.opts.Measured {
		c.Run(c.Now + learning)
	}
	c.up, c.first = c.Now, cib.VersionOf(c.state[c.Running()[0].Name].CIB)
	c.perform(s.Steps)
	if c.stopped() {
		return fail("")
	}
	c.Mend()
	c.after(attended, c.switchOn)
	if c.opts.Stepwise {
		c.repairStepwise()
	}
	if s.Without != "" {
		if out := c.lack(s.Without); out != nil {
			return out
		}
	}
	if !c.Settle(quietLimit) {
		return fail("the cluster does not become quiet when all is mended")
	}
	if !c.Undo(answerLimit) {
		return fail("the operator gets no answer")
	}
	c.Run(c.Now + expiry)
	c.RunWhile(func() bool { return len(c.alarmed()) > 0 }, c.Now+expiry) // one of the last steps may have raised it
	if !c.Settle(quietLimit) {
		return fail("the cluster does not stay quiet")
	}
	out := c.Verify()
	if !c.rivals() && !c.linear() {
		out = append(out, "changes of the configuration did not happen one after the other")
	}
	if what := c.unexplained(); what != "" && !c.rivals() {
		out = append(out, what)
	}
	if out == nil {
		if what := c.checkStall(); what != "" {
			out = append(out, what)
		}
	}
	return out
}

// switchOn is an operator who finds machines off. A reboot by two devices that is called off
// halfway leaves one so: an "on" out of turn could undo the next fencing.
func (c *Cluster) switchOn() {
	for _, m := range c.Physical() {
		if !m.Rebooting() {
			m.PowerOn()
		}
	}
}

// lack takes a machine away for good and looks whether the others take over all
// that it ran; then it is given back.
func (c *Cluster) lack(name string) []string {
	dead := Fault{Kind: Dead, Node: name}
	c.Inject(dead)
	c.whole = false
	if c.struck[ClockStep] > 0 { // a failure may bear a time that is yet to come
		c.after(expiry/2, func() {
			for _, m := range c.Running() {
				c.Ask(m.Name, ops.Cleanup{}, func(engine.Reply) {})
			}
		})
	}
	c.Run(c.Now + expiry)
	// Another machine may be booting, or end a long shutdown while the cluster settles.
	booting := func() bool { return len(c.Running()) < len(c.Machines)-1 }
	for range len(c.Machines) {
		c.RunWhile(booting, c.Now+attended)
		if !c.Settle(quietLimit) {
			return append([]string{"the cluster does not become quiet without " + name}, texts(c.broken)...)
		}
		if !booting() {
			break
		}
	}
	for _, s := range c.Agents.services.list {
		if s.Max == 1 && s.Watched && len(c.Agents.Owners(s.ID)) == 0 {
			return []string{s.ID + " does not run without " + name}
		}
	}
	c.Repair(dead)
	c.whole = true
	return nil
}

// texts are breaches as text.
func texts(list []Breach) []string {
	var out []string
	for _, b := range list {
		out = append(out, b.String())
	}
	return out
}

// perform lets the steps happen at their times.
func (c *Cluster) perform(steps []Step) {
	if c.site != nil {
		c.site.operate(steps)
		return
	}
	began := c.Now
	end := began
	for _, s := range steps {
		end = max(end, began+s.At+time.Second)
		if s.Wish.Kind == Expel {
			end = max(end, began+s.At+s.Wish.After)
		}
		c.at(began+s.At, func() { c.step(s) })
	}
	c.Run(end)
}

// at plans something at a time.
func (c *Cluster) at(t time.Duration, do func()) { c.after(t-c.Now, do) }

func (c *Cluster) step(s Step) {
	c.stepping = s.Number
	defer func() { c.stepping = 0 }()
	if s.Fault.Kind == "" {
		c.wish(s.Wish)
		return
	}
	c.Inject(s.Fault)
	if s.For > 0 {
		c.after(s.For, func() {
			if !c.whole {
				c.stepping = s.Number
				c.Repair(s.Fault)
				c.stepping = 0
			}
		})
	}
}

// scene introduces what a scenario does in the story.
func (c *Cluster) scene() string {
	if c.stepping > 0 {
		return fmt.Sprintf("STEP %d: ", c.stepping)
	}
	return "scenario: "
}

// Mend ends all faults and brings every machine back.
func (c *Cluster) Mend() {
	c.tell("scenario: everything is mended")
	c.whole = true
	c.Heal()
	c.Net.Loss, c.Net.Duplicate, c.Net.Reorder, c.Net.Corrupt, c.Net.Latency = 0, 0, 0, 0, usualLatency
	for _, o := range c.outposts {
		o.silent = false
	}
	c.Agents.faults, c.Agents.devices = map[opKey]*OpFault{}, map[string]*DeviceFault{}
	for _, m := range c.Physical() {
		m.disk.fault, m.disk.unread, m.disk.slow, m.disk.tear = diskWell, false, 0, false
		m.disk.hung = false
		m.clock.run(c.Now, 1)
		m.alarm = 0
		m.Skew, m.nameless, m.planDelay = 0, false, 0
		m.Thaw()
		m.dead, m.breaks, m.restarts = false, nil, m.halting
		m.PowerOn()
		m.StartDaemon()
		if m.asked && m.back == 0 { // it is about to leave
			m.back = time.Second
		}
		m.poke()
	}
}

// List tells the steps with their numbers, a line each.
func (s Scenario) List() string {
	var b strings.Builder
	for _, st := range s.Steps {
		fmt.Fprintf(&b, "%3d  %s\n", st.Number, st)
	}
	return b.String()
}
