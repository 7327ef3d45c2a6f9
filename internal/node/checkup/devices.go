package checkup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/doctor"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/adapter/secret"
	"mainstay/member"
)

// Many fence devices accept one session at a time, so a member claims a device before it checks
// it. The first claim in the agreed order wins.
type claim struct {
	node  member.NodeID
	until time.Time
}

const (
	claimLifetime = 10 * time.Minute // in case its holder hangs
	claimWait     = 10 * time.Second
	// firstRetry is the pause after a failed check. It doubles up to the check interval, because
	// devices lock accounts after repeated failed logins.
	firstRetry = time.Minute
	// yieldPause is the pause after a check that yielded to fencing or to another member.
	yieldPause = 3 * time.Second
	// perDevice stretches the interval, so that hundreds of devices keep a node mostly idle.
	perDevice = time.Minute
)

// schedule is when a device is checked next. A check is due at once if its inputs change.
type schedule struct {
	inputs   string
	due      time.Time
	failures int
	ring     member.RingID   // a failure may be due to a node that has rejoined since
	failing  []member.NodeID // the other members on which the device is known to fail
}

// deviceChecker is the state of the goroutine that checks fence devices.
type deviceChecker struct {
	*Service
	schedules map[string]schedule
}

// pass is what one pass over the devices works with.
type pass struct {
	*doctor.Requirements
	state   engine.State
	self    fence.Node
	refresh string
}

// checkDevices is woken after each round of facts, and by the other members' messages.
func (s *Service) checkDevices(ctx context.Context) {
	c := deviceChecker{Service: s, schedules: map[string]schedule{}}
	for s.sleep(ctx, reportLifetime, s.wakeDevice) {
		for !c.checkDue(ctx) && s.sleep(ctx, s.jitter(yieldPause), nil) {
		}
		if !s.sleep(ctx, settleTime/4, nil) {
			return
		}
	}
}

// checkDue checks the devices that are due, and reports whether none had to be postponed.
func (c *deviceChecker) checkDue(ctx context.Context) bool {
	c.mu.Lock()
	p := pass{Requirements: c.required, state: c.state, self: c.cfg.Self, refresh: c.gathered}
	c.mu.Unlock()
	if p.Requirements == nil || !p.state.Synced {
		return true
	}
	if i := slices.IndexFunc(p.Fencing.Nodes, func(n fence.Node) bool { return n.ID == p.self.ID }); i >= 0 {
		p.self = p.Fencing.Nodes[i]
	}
	digests, wanted, complete := p.DeviceDigests(p.state.CIB), map[string]bool{}, true
	for _, d := range p.Fencing.At(c.now().Unix(), &p.self).Devices {
		if wanted[d.ID] = c.shouldCheck(p, d, digests[d.ID]); !wanted[d.ID] {
			continue
		}
		c.noteFailures(d.ID, digests[d.ID])
		inputs, last := digests[d.ID]+c.secretVersions(d)+p.refresh, c.schedules[d.ID]
		due := inputs != last.inputs || !c.now().Before(last.due) || last.failures > 0 && last.ring != p.state.View.Ring
		if due && !p.state.Reserved { // that may last, so a refresh does not wait for it
			complete = c.check(ctx, p, d, digests[d.ID], inputs) && complete
		}
	}
	maps.DeleteFunc(c.schedules, func(id string, _ schedule) bool { return !wanted[id] })
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.own.Report.Devices, func(id string, _ doctor.DeviceResult) bool { return !wanted[id] })
	if complete {
		c.checked = p.refresh
	}
	c.publish()
	return complete
}

func (c *deviceChecker) shouldCheck(p pass, d fence.Device, digest string) bool {
	c.mu.Lock()
	reports := c.currentReports()
	reports[p.self.ID] = *c.own.Report // only this goroutine changes its devices
	c.mu.Unlock()
	return p.ShouldCheck(d, digest, p.self, reports)
}

// noteFailures makes a passed check due again if the device has since failed on another member.
func (c *deviceChecker) noteFailures(device, digest string) {
	last, failing := c.schedules[device], c.listFailing(device, digest)
	if last.failures == 0 && slices.ContainsFunc(failing, func(id member.NodeID) bool { return !slices.Contains(last.failing, id) }) {
		c.withdrawResult(device)
		last.due = time.Time{}
	}
	last.failing = failing
	c.schedules[device] = last
}

// listFailing returns the other members whose current check of a device has failed.
func (c *deviceChecker) listFailing(device, digest string) (ids []member.NodeID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, report := range c.currentReports() {
		if x := report.Devices[device]; id != c.cfg.Self.ID && x.Digest == digest && x.Error != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// withdrawResult marks this node's result as out of date. A check that passed before the device
// failed on another member no longer shows that it works, and the next one may hang for a while.
func (c *deviceChecker) withdrawResult(device string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.own.Report.Devices[device]; ok {
		c.own.Report.Devices[device] = doctor.DeviceResult{}
		c.publish()
	}
}

func (c *deviceChecker) secretVersions(d fence.Device) (versions string) {
	for _, param := range secret.Of(d.Params) {
		versions += fmt.Sprint(c.cfg.SecretVersion(d.ID, param).UnixNano(), " ")
	}
	return versions
}

// check checks one device, and reports false if that has to be tried again shortly.
func (c *deviceChecker) check(ctx context.Context, p pass, d fence.Device, digest, inputs string) bool {
	if c.fencingLikely() || !c.claim(ctx, d.ID) {
		return false
	}
	defer c.topic.Send(message{Release: d.ID})
	c.noteFailures(d.ID, digest)      // the previous holder's check may have failed
	if !c.shouldCheck(p, d, digest) { // the previous holder may have covered its targets
		return true
	}
	var online []string
	for _, n := range p.Fencing.Nodes {
		if p.state.View.Has(n.ID) {
			online = append(online, n.Name)
		}
	}
	result, finished := d.Check(d.Candidates(p.Targets), online, func(call agent.Call) agent.Result { return c.cfg.RunAgent(ctx, call) })
	if !finished {
		return false
	}
	next, pause := schedule{inputs: inputs, ring: p.state.View.Ring, failing: c.listFailing(d.ID, digest)}, max(p.CheckInterval, time.Duration(len(p.Fencing.Devices))*perDevice)
	if !result.Passed() {
		next.failures = c.schedules[d.ID].failures + 1
		pause = min(pause, firstRetry<<min(next.failures-1, 10))
		c.cfg.Log.Warn("fence device check failed", "event", "doctor", "device", d.ID, "error", result.Error, "targets", result.Problems)
	}
	next.due = c.now().Add(c.jitter(pause))
	c.schedules[d.ID] = next

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.own.Report.Devices == nil {
		c.own.Report.Devices = map[string]doctor.DeviceResult{}
	}
	c.own.Report.Devices[d.ID] = doctor.DeviceResult{Digest: digest, CheckResult: result}
	c.publish()
	return true
}

// fencingLikely saves the messages of a check that the event loop would cancel.
func (c *deviceChecker) fencingLikely() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state.Reserved || len(c.state.Suspects) > 0 || slices.ContainsFunc(c.state.Fencing, func(e fence.Event) bool { return e.State == "pending" })
}

// claim reports whether this node may check a device now.
func (c *deviceChecker) claim(ctx context.Context, device string) bool {
	holder := func() member.NodeID {
		if x := c.claims[device]; c.now().Before(x.until) {
			return x.node
		}
		return 0
	}
	ctx, cancel := c.cfg.Bus.WithTimeout(ctx, claimWait)
	defer cancel()
	for c.await(ctx, func() bool { return holder() == 0 || holder() == c.cfg.Self.ID }) {
		// A claim of this node may be one whose release is still on its way, so it starts afresh.
		c.mu.Lock()
		before := c.claimsSeen
		c.mu.Unlock()
		c.topic.Send(message{Claim: device})
		won := false
		if !c.await(ctx, func() bool { won = holder() == c.cfg.Self.ID; return c.claimsSeen > before }) {
			c.topic.Send(message{Release: device})
			return false
		}
		if won {
			return true
		}
	}
	return false
}
