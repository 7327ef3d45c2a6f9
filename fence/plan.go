package fence

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"mainstay/member"
)

// watchdogDevice is the name by which the topology calls self-fencing.
const watchdogDevice = "watchdog"

// step is one device that has to act.
type step struct {
	device   Device
	action   string
	run      []member.NodeID // who may run it, in order of preference
	limit    time.Duration   // for what the device's parameters set no timeout for
	least    time.Duration   // what it needs to cut a node off, whatever was set
	optional bool            // its failure does not matter
	watchdog bool

	ifListed    bool // it is passed over if the device does not list the target
	ifAutomatic bool // it is passed over unless the agent's metadata asks for unfencing
	mandatory   bool // no other level can make up for its failure

	reportedOff bool // the device has just reported the target as off; see evidence.go
}

// timeout is how long the agent may take for an operation, all tries together.
func (s step) timeout(op string) time.Duration {
	if s.watchdog {
		return s.limit
	}
	if cutsOff(op) {
		return max(s.device.timeout(op, s.limit), s.least)
	}
	return s.device.timeout(op, s.limit)
}

func cutsOff(op string) bool { return op == "reboot" || op == "off" }

// patience is how long the agent may take for the step's action; to reboot may turn
// out to mean off.
func (s step) patience() time.Duration {
	if s.action == "reboot" {
		return max(s.timeout("reboot"), s.timeout("off"))
	}
	return s.timeout(s.action)
}

// plan is what a request will try: level after level until all steps of one succeed.
type plan [][]step

// plan finds the ways to fence. It depends on agreed things only.
func (m *Machine) plan(r *Request, members []member.NodeID) plan {
	setup := m.setup.forRequest(r)
	maker := planner{setup: &setup, req: r, members: members, def: r.Timeout, disks: m.cfg.DiskTime}
	if maker.def <= 0 {
		maker.def = m.setup.Timeout
	}
	if maker.def <= 0 {
		maker.def = m.cfg.DefaultTimeout
	}
	for _, n := range m.setup.Nodes {
		if n.Name == r.Target {
			maker.target = n
		}
	}
	if r.Action == "on" {
		return maker.unfencing()
	}
	if levels := maker.topology(); levels != nil {
		return maker.byTopology(levels).only(r.Only)
	}
	return maker.anyDevice().only(r.Only)
}

// only keeps the level that consists of the given devices, or all levels if there are none.
func (p plan) only(devices string) plan {
	if devices == "" {
		return p
	}
	distinct := func(ids []string) []string { return slices.Compact(slices.Sorted(slices.Values(ids))) }
	want := distinct(strings.Split(devices, ","))
	return slices.DeleteFunc(p, func(level []step) bool { return !slices.Equal(distinct(deviceIDs(level)), want) })
}

type planner struct {
	setup   *Setup
	req     *Request
	members []member.NodeID
	target  Node // zero if it is not configured
	def     time.Duration
	disks   time.Duration
}

// topology lists the levels for the target, by index: those that name it, else
// those of the first pattern or attribute that fits.
func (p *planner) topology() []Level {
	var named, fitting []Level
	for _, l := range p.setup.Levels {
		switch {
		case l.Target != "":
			if strings.EqualFold(l.Target, p.req.Target) {
				named = append(named, l)
			}
		case p.fits(l) && (len(fitting) == 0 || fitting[0].Pattern == l.Pattern && fitting[0].Attribute == l.Attribute && fitting[0].Value == l.Value):
			fitting = append(fitting, l)
		}
	}
	if named == nil {
		named = fitting
	}
	slices.SortStableFunc(named, func(a, b Level) int { return cmp.Compare(a.Index, b.Index) })
	return named
}

func (p *planner) fits(l Level) bool {
	if l.Pattern != "" {
		re, err := regexp.Compile(l.Pattern)
		return err == nil && re.MatchString(p.req.Target)
	}
	v, ok := p.target.Attrs[l.Attribute]
	return ok && l.Attribute != "" && v == l.Value
}

// byTopology makes a way of each level. Levels of the same index are one.
func (p *planner) byTopology(levels []Level) plan {
	var out plan
	for i := 0; i < len(levels); {
		var ids []string
		index := levels[i].Index
		for ; i < len(levels) && levels[i].Index == index; i++ {
			ids = append(ids, levels[i].Devices...)
		}
		if steps := p.level(ids); slices.ContainsFunc(steps, func(s step) bool { return !s.device.advises() }) {
			out = append(out, steps)
		}
	}
	return out
}

// level has all of its devices act. To reboot by several devices, all have to
// be off at the same time before the first is on again; then the node is
// fenced, and a device that will not go on is no reason to call that off.
func (p *planner) level(ids []string) []step {
	var steps []step
	if p.req.Action != "reboot" || len(ids) < 2 {
		for _, id := range ids {
			steps = append(steps, p.named(id, p.req.Action))
		}
		return steps
	}
	for _, id := range ids {
		steps = append(steps, p.named(id, "off"))
	}
	for _, id := range ids {
		if id != watchdogDevice {
			s := p.named(id, "on")
			s.optional = true
			steps = append(steps, s)
		}
	}
	return steps
}

// named makes the step of a device; one that is not there can be run by nobody, and
// neither can one whose list of hosts does not have the target: it would press the
// wrong plug, or none, and call that fenced.
func (p *planner) named(id, action string) step {
	for _, d := range p.setup.Devices {
		if d.ID == id && d.mayFence(p.req.Target) {
			return p.step(d, action)
		}
	}
	if id == watchdogDevice && p.setup.Watchdog > 0 {
		return p.watchdog(action)
	}
	return step{device: Device{ID: id}, action: action}
}

func (p *planner) step(d Device, action string) step {
	if d.isWatchdog() {
		s := p.watchdog(action)
		s.device = d
		if d.Disabled || p.setup.Watchdog <= 0 {
			s.run = nil
		}
		return s
	}
	s := step{device: d, action: action, limit: p.def}
	if d.writesDisks() {
		s.least = p.disks
	}
	if !d.Disabled {
		s.run = p.executors(d)
	}
	return s
}

// remoteReset is how long after its last contact the watchdog of a remote node has surely reset it;
// internal/adapter/remote has the arithmetic. The silence before the wait does not count, because a
// connection that was dropped has had none, and a new daemon cannot tell that from a lost one.
const remoteReset = 17 * time.Second

func (p *planner) watchdog(action string) step {
	s := step{device: Device{ID: watchdogDevice}, action: action, limit: p.setup.Watchdog, watchdog: true}
	if p.target.remote() {
		s.limit = max(s.limit, remoteReset)
	}
	for _, n := range p.members {
		if n != p.target.ID {
			s.run = append(s.run, n)
		}
	}
	return s
}

// preferred tells whether the origin saw a device running on a member.
func (r *Request) preferred(device string, n member.NodeID) bool {
	for _, p := range r.Prefer {
		if p.Device == device {
			return slices.Contains(p.Nodes, n)
		}
	}
	return false
}

// executors lists the members that may run a device: where it is monitored
// first, since there it is known to work, then the others; the target itself
// only if it is alone.
func (p *planner) executors(d Device) []member.NodeID {
	var first, rest []member.NodeID
	for _, n := range p.members {
		switch {
		case slices.Contains(d.Banned, n), n == p.target.ID && len(p.members) > 1:
		case p.req.preferred(d.ID, n):
			first = append(first, n)
		default:
			rest = append(rest, n)
		}
	}
	return append(first, rest...)
}

// anyDevice tries each device that may know the target, the one with the highest
// priority first; then, if there is a watchdog, its patience. Members have one where the
// others count on that; of a remote node a device has to say so.
func (p *planner) anyDevice() plan {
	var out plan
	devices := slices.Clone(p.setup.Devices)
	slices.SortStableFunc(devices, func(a, b Device) int {
		// a device that has to be asked comes after those that are sure, patience last
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Priority, a.Priority), cmp.Compare(asks(a), asks(b)), cmp.Compare(a.ID, b.ID))
	})
	implied := p.setup.Watchdog > 0 && !p.target.remote()
	for _, d := range devices {
		implied = implied && !d.isWatchdog() // a device says which nodes have one
		if !d.Disabled && !d.advises() && d.mayFence(p.req.Target) {
			out = append(out, []step{p.step(d, p.req.Action)})
		}
	}
	if implied {
		out = append(out, []step{p.watchdog(p.req.Action)})
	}
	if p.setup.olderMembers {
		return out
	}
	return joinStorage(out)
}

func rank(d Device) int {
	if d.isWatchdog() {
		return 1
	}
	return 0
}

func asks(d Device) int {
	if c := d.check(); c == checkStatic || c == checkNone {
		return 0
	}
	return 1
}
