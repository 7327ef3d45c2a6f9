package fence

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/member"
)

// watchdogAuto is the least wait for a negative stonith-watchdog-timeout: twice
// sbd's default watchdog timeout of 5 s.
const watchdogAuto = 10 * time.Second

// Ask completes a request at its origin: with the members of its view, and with
// what the CIB says of the target and of where the fence devices run.
func Ask(r Request, root *cib.Elem, members []member.NodeID) Request {
	r.Members = slices.Clone(members)
	r.Prefer, r.Disarmed = nil, leftRunning(root.Child("status"), r.Target)
	r.Bans = nil
	for _, d := range read(root, time.Unix(r.Wall, 0).UTC(), nil, false).Devices {
		if d.ruledBans && d.mayFence(r.Target) {
			r.Bans = append(r.Bans, Preference{d.ID, d.Banned})
		}
		if nodes := started(root.Child("status"), d.ID); nodes != nil {
			r.Prefer = append(r.Prefer, Preference{d.ID, nodes})
		}
	}
	return r
}

// FromCIB reads the fencing configuration out of a whole <cib>: properties,
// nodes, fence devices and topology, and what was registered by hand besides. Date rules
// are evaluated at cib.LastWritten, on which all members agree.
func FromCIB(root *cib.Elem) Setup { return read(root, cib.LastWritten(root), nil, false) }

// ForOlderMembers is the setup by which members before message version 11 plan: they use only one
// storage device, and unfence only by the devices that the CIB names. All members must plan alike.
func (s Setup) ForOlderMembers() Setup {
	s.olderMembers = true
	return s
}

// StartedOn lists the members on which a device is started.
func StartedOn(root *cib.Elem, device string) []member.NodeID {
	return started(root.Child("status"), device)
}

// At is the setup as its rules have it at a time of day and, unless self is nil, at one
// of its nodes. Members that are to agree on it must not ask for their own.
func (s Setup) At(wall int64, self *Node) Setup {
	if s.source == nil {
		return s
	}
	at := read(s.source, time.Unix(wall, 0).UTC(), self, s.legacy)
	at.olderMembers = s.olderMembers
	at.Enabled, at.Watchdog = s.Enabled, s.Watchdog // the nodes armed their watchdogs by these
	return at
}

// forRequest returns the setup by which a request is planned.
func (s Setup) forRequest(r *Request) Setup {
	s = s.At(r.Wall, nil)
	if !s.Enabled {
		s.Watchdog = 0 // no node arms its watchdog while fencing is disabled
	}
	if s.legacy || len(r.Bans) == 0 {
		return s
	}
	s.Devices = slices.Clone(s.Devices)
	for _, ban := range r.Bans {
		if i := s.deviceIndex(ban.Device); i >= 0 {
			s.Devices[i].Banned = ban.Nodes
		}
	}
	return s
}

func read(root *cib.Elem, now time.Time, self *Node, legacy bool) Setup {
	conf, config := root.Child("configuration"), resolve.New(root, now)
	s, options := Setup{legacy: legacy, olderMembers: legacy}, config.Options()
	s.checkInterval = option.FencingCheckInterval.Get(options)
	s.readDevices(conf, config, self)
	if legacy {
		options = legacyOptions(conf)
		s.restrictLegacy(conf, config, now)
	}
	s.Enabled = option.FencingEnabled.Get(options)
	if _, set := option.Lookup(option.FencingAction, options); set {
		s.Action = option.FencingAction.Get(options)
	}
	if _, set := option.Lookup(option.FencingTimeout, options); set { // otherwise Config.DefaultTimeout applies
		s.Timeout = option.FencingTimeout.Get(options)
	}
	if s.Watchdog = option.FencingWatchdogTimeout.GetSigned(options); s.Watchdog < 0 {
		s.Watchdog, s.WatchdogAuto = watchdogAuto, true
	}
	for l := range conf.Child("fencing-topology").Named("fencing-level") {
		s.Levels = append(s.Levels, level(l))
	}
	if list := cib.Registered(root); list != nil {
		s.register(list)
	}
	if slices.ContainsFunc(s.Devices, func(d Device) bool { return d.ruled || d.ruledBans }) {
		s.source = root
	}
	return s
}

func level(e *cib.Elem) Level {
	l := Level{Target: e.Get("target"), Pattern: e.Get("target-pattern"), Attribute: e.Get("target-attribute"), Value: e.Get("target-value")}
	l.Index, _ = strconv.Atoi(e.Get("index"))
	l.Devices = strings.FieldsFunc(e.Get("devices"), isSeparator)
	return l
}

// leftRunning tells whether a member left in order without stopping everything: only then
// does a history outlive its node.
func leftRunning(status *cib.Elem, node string) bool {
	for ns := range status.Named("node_state") {
		if ns.Get("uname") == node && ns.Get("remote_node") != "true" {
			return ns.Get("expected") == "down" && len(ns.Path("lrm", "lrm_resources").Kids()) > 0
		}
	}
	return false
}

// started lists the members whose history says that the device runs there.
func started(status *cib.Elem, id string) []member.NodeID {
	var ids []member.NodeID
	for ns := range status.Named("node_state") {
		if ns.Get("remote_node") == "true" {
			continue
		}
		n, err := member.ParseNodeID(ns.ID())
		if err != nil {
			continue
		}
		for lr := range ns.Path("lrm", "lrm_resources").Named("lrm_resource") {
			name, _, _ := strings.Cut(lr.ID(), ":")
			if name == id && runs(lr) && !slices.Contains(ids, n) {
				ids = append(ids, n)
			}
		}
	}
	slices.Sort(ids)
	return ids
}

// runs tells by the latest operation of a history whether a device is started.
func runs(lr *cib.Elem) bool {
	latest, up := -1, false
	for op := range lr.Named("lrm_rsc_op") {
		call, err := strconv.Atoi(op.Get("call-id"))
		if err != nil || call < latest || op.Get("op-status") == "-1" {
			continue
		}
		latest, up = call, op.Get("operation") != "stop" && op.Get("rc-code") == "0" && op.Get("op-status") == "0"
	}
	return up
}

// For lists the devices that may fence a node, as far as the configuration
// knows, in document order (stonith_admin --list).
func (s Setup) For(target string) []Device {
	var out []Device
	for _, d := range s.Devices {
		if !d.Disabled && d.mayFence(target) {
			out = append(out, d)
		}
	}
	return out
}

// UsableFor is For without the devices that are banned from every member but the target.
func (s Setup) UsableFor(target string) []Device {
	return slices.DeleteFunc(s.For(target), func(d Device) bool {
		mayRun := func(n Node) bool { return n.ID != 0 && n.Name != target && !slices.Contains(d.Banned, n.ID) }
		return len(d.Banned) > 0 && !d.isWatchdog() && !slices.ContainsFunc(s.Nodes, mayRun)
	})
}
