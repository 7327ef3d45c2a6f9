package fence

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/member"
)

// Pacemaker never acts on "status", so many agents say "off" for anything but "running": a guest
// that is suspended or on another hypervisor, a server in sleep mode, a reply that they cannot
// parse. Only agents that are known to be stricter may end the stall tolerance.

// trust is the meta-attribute trust-power-state.
type trust int

const (
	trustByAgent trust = iota
	trustAlways
	trustNever
)

// meansDead reports whether an agent's source, as of fence-agents 4.12 to 4.17, says "off" only
// when its device explicitly reports the machine as powered off.
func meansDead(agentType string) bool {
	switch strings.TrimPrefix(agentType, "fence_") {
	case "ipmilan", "ipmilanplus", "idrac", "ilo3", "ilo4", "ilo5", "imm", // one program
		"redfish", "ilo", "ilo2", "ilo_moonshot", "drac5", "rsa", "rsb", "amt_ws", "bladecenter", "hpblade",
		"apc", "eaton_snmp", "eps", "netio", "raritan",
		"aliyun", "aws", "azure_arm", "gce", "openstack",
		"playground", "sim": // Mainstay's own
		return true
	}
	return false
}

// readsOnePlug reports whether an agent resolves the first of several plugs, and then reports
// that one's state for all of them.
func readsOnePlug(agentType string) bool {
	return slices.Contains([]string{"fence_apc_snmp", "fence_tripplite_snmp", "fence_eaton_snmp", "fence_ipdu", "fence_raritan_px3"}, agentType)
}

// hasFlag reports whether a boolean parameter of the agent may be set. Its value may be a secret.
func (d *Device) hasFlag(name string) bool {
	value := cmp.Or(d.Param(name), d.Param(strings.ReplaceAll(name, "_", "-")))
	return agent.IsTrue(value) || strings.HasPrefix(value, "lrm://")
}

func (d *Device) hasSeveralPlugs(target string) bool {
	plugs := []string{d.plug(target), d.Param("plug"), d.Param("port"), d.Param(d.Param("pcmk_host_argument"))}
	return slices.ContainsFunc(plugs, func(p string) bool { return strings.Contains(p, cmp.Or(d.Param("plug_separator"), ",")) })
}

// whyUntrusted says why the configuration rules out a step's "off" as evidence, or "".
func (s step) whyUntrusted(target string) string {
	const optIn = " (see the meta-attribute trust-power-state)"
	d := &s.device
	switch {
	case s.hidesPower() || d.isStorage() || d.Agent.Type == "" || d.hasFlag("network_fencing"):
		return d.ID + " does not report the power state"
	case d.trust == trustNever:
		return d.ID + " has trust-power-state=false"
	case d.hasFlag("missing_as_off"):
		return d.ID + " has missing_as_off set"
	case readsOnePlug(d.Agent.Type) && d.hasSeveralPlugs(target):
		return d.Agent.Type + " reports only the first of several plugs"
	case d.trust == trustAlways:
		return ""
	case !meansDead(d.Agent.Type):
		return d.Agent.Type + ` may report "off" for a machine that is not dead` + optIn
	case d.ruled:
		return d.ID + " has rules, so it may control different machines from different nodes" + optIn
	}
	return ""
}

// powerDigest identifies the machines behind a device.
func (d *Device) powerDigest() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", d.Agent.Type, d.Params))
	return fmt.Sprintf("%x", sum[:8])
}

// statesPower reports whether the output of "status" names a state. The exit code is not enough:
// agents and their interpreters also exit with 2 after errors.
func statesPower(res agent.Result, state string) bool {
	for line := range strings.Lines(res.Output) {
		if strings.EqualFold(strings.TrimSpace(line), "Status: "+state) {
			return true
		}
	}
	return false
}

// readPower interprets the result of "status".
func readPower(res agent.Result) powerState {
	switch {
	case res.Status == agent.Done && res.RC == agent.NotRunning && statesPower(res, "OFF"):
		return powerOff
	case res.Status == agent.Done && res.RC == agent.OK:
		return powerOn
	}
	return powerUnknown
}

// powerLevels returns the levels of a plan whose "off" the configuration accepts as evidence,
// and the reasons against the others.
func powerLevels(ways plan, target string) (levels plan, objections []string) {
	for _, level := range ways {
		level = slices.DeleteFunc(level, func(s step) bool { return s.device.advises() })
		why := ""
		for _, s := range level {
			why = cmp.Or(why, s.whyUntrusted(target))
		}
		switch {
		case why != "":
			objections = append(objections, why)
		case len(level) > 0 && querierOf(level) == 0:
			objections = append(objections, "no other online node may use "+strings.Join(deviceIDs(level), " and "))
		case len(level) > 0:
			levels = append(levels, level)
		}
	}
	return levels, objections
}

func deviceIDs(level []step) (ids []string) {
	for _, s := range level {
		ids = append(ids, s.device.ID)
	}
	return ids
}

// powerLevelsOf is powerLevels for a member that has not failed, without evaluating rules again.
func (s Setup) powerLevelsOf(target string, members []member.NodeID) (plan, []string) {
	s.source = nil
	others := slices.DeleteFunc(slices.Clone(members), func(id member.NodeID) bool { return id == s.node(target).ID })
	return powerLevels((&Machine{setup: s}).plan(&Request{Target: target, Action: "off"}, others), target)
}

// EvidenceFor returns the devices whose "off" would end the stall tolerance for a member. If there
// are none, it says why. The states are those of Machine.PowerStates.
func (s Setup) EvidenceFor(target string, members []member.NodeID, states []PowerState) (devices []string, whyNot string) {
	if !s.Enabled {
		return nil, "fencing is disabled"
	}
	levels, objections := s.powerLevelsOf(target, members)
	var unconfirmed []string
	for _, level := range levels {
		why := s.whyUnconfirmed(level, target, states)
		if why == "" {
			return deviceIDs(level), ""
		}
		unconfirmed = append(unconfirmed, why)
	}
	return nil, cmp.Or(strings.Join(slices.Compact(append(unconfirmed, objections...)), "; "), s.whyNoPowerDevice(target))
}

func (s Setup) whyNoPowerDevice(target string) string {
	for _, d := range s.Devices {
		if d.Disabled && !d.advises() && !d.isStorage() && !d.isWatchdog() && d.mayFence(target) {
			return "its fence device " + d.ID + " is disabled"
		}
	}
	return "it has no power device"
}

// whyUnconfirmed says which device of a level has not reported the target as on, or "".
func (s Setup) whyUnconfirmed(level []step, target string, states []PowerState) string {
	if s.checkInterval == 0 {
		return "fencing-check-interval is 0"
	}
	for _, id := range deviceIDs(level) {
		i := slices.IndexFunc(states, func(p PowerState) bool { return p.Device == id && p.Target == target })
		switch at := s.deviceIndex(id); {
		case i < 0 || at < 0 || states[i].Digest != s.Devices[at].powerDigest():
			return id + " has not reported the node as on yet"
		case !states[i].On:
			return id + " " + states[i].Problem
		}
	}
	return ""
}
