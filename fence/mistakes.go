package fence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
)

// Some configurations make an agent report success while its target keeps running. No check of
// the device can notice that, because the device carries out the request.

// Mistakes finds such configurations by comparing the devices of all nodes. The zero value finds
// only those that one level shows by itself.
type Mistakes struct {
	wrong map[[2]string]string // by device and target
	pdus  map[string][]Device  // by target
}

// outlet is what a device switches. The plug is empty if the controller belongs to one machine.
type outlet struct{ controller, plug string }

// FindMistakes examines the fencing of all targets. Lists reports whether a device without a
// static host list is known to list a target; it may be nil.
func (s Setup) FindMistakes(targets []string, lists func(device, target string) bool) Mistakes {
	s.source = nil
	m, out := &Machine{setup: s}, Mistakes{wrong: map[[2]string]string{}, pdus: map[string][]Device{}}
	type use struct {
		device, target string
		outlet
	}
	var uses []use
	users := map[outlet][]string{}
	for _, target := range targets {
		for _, level := range m.plan(&Request{Target: target, Action: "off"}, nil) {
			for _, x := range level {
				d := &x.device
				if d.isPDU() && d.check() == checkStatic && !d.Disabled {
					out.pdus[target] = append(out.pdus[target], *d)
				}
				if x.watchdog || !d.hasFixedOutlets() || asks(*d) != 0 && !d.controlsOneMachine() && (lists == nil || !lists(d.ID, target)) {
					continue
				}
				for _, o := range d.outlets(target) {
					uses, users[o] = append(uses, use{d.ID, target, o}), append(users[o], target)
				}
			}
		}
	}
	for _, u := range uses {
		other := slices.IndexFunc(users[u.outlet], func(n string) bool { return n != u.target })
		switch key := [2]string{u.device, u.target}; {
		case strings.EqualFold(u.plug, u.target): // whoever shares this plug is the one in error
		case slices.Contains(targets, u.plug):
			out.wrong[key] = fmt.Sprintf("device %s would switch plug %s, which is the name of another node", u.device, u.plug)
		case other >= 0 && u.plug == "":
			out.wrong[key] = fmt.Sprintf("device %s controls a single machine, but its address is also used to fence %s", u.device, users[u.outlet][other])
		case other >= 0:
			out.wrong[key] = fmt.Sprintf("device %s would switch plug %s, which is also the plug of %s", u.device, u.plug, users[u.outlet][other])
		}
	}
	return out
}

// inLevel returns why a level would succeed without stopping the target, or "".
func (m Mistakes) inLevel(level []step, target string) string {
	var switched []string
	cutsPower, onlyPDUs := false, true
	for _, s := range level {
		d := &s.device
		if s.optional || d.advises() {
			continue
		}
		if why := m.wrong[[2]string{d.ID, target}]; why != "" {
			return why
		}
		if !strings.EqualFold(d.Param("pcmk_"+s.action+"_action"), "on") {
			cutsPower, onlyPDUs, switched = true, onlyPDUs && d.isPDU(), append(switched, d.address())
		}
	}
	if !cutsPower {
		return "device " + level[0].device.ID + " would switch it on instead of off"
	}
	for _, d := range m.pdus[target] {
		if onlyPDUs && !slices.Contains(switched, d.address()) {
			return fmt.Sprintf("device %s would leave its power supply on %s running, because they are not in one fencing level", level[0].device.ID, d.ID)
		}
	}
	return ""
}

// address is that of the device's controller, or "" if the configuration does not show it.
func (d *Device) address() string {
	return strings.TrimPrefix(strings.ToLower(cmp.Or(d.Param("ip"), d.Param("ipaddr"))), "lrm://")
}

func (d *Device) isOneOf(agents ...string) bool {
	return slices.Contains(agents, strings.TrimPrefix(d.Agent.Type, "fence_"))
}

// isPDU reports whether the device switches sockets, so that a node on two of them has two supplies.
func (d *Device) isPDU() bool {
	return d.address() != "" && !d.ruled && d.isOneOf("apc", "apc_snmp", "cyberpower_ssh", "eaton_snmp", "eaton_ssh", "emerson", "eps", "ipdu",
		"netio", "raritan", "raritan_px3", "tripplite_snmp", "wti")
}

// controlsOneMachine reports whether the device is a BMC, which ignores the plug.
func (d *Device) controlsOneMachine() bool {
	return d.address() != "" && d.isOneOf("ipmilan", "ipmilanplus", "idrac", "imm", "ilo", "ilo2", "ilo3", "ilo4", "ilo5", "ilo_mp",
		"ilo_ssh", "ilo3_ssh", "ilo4_ssh", "ilo5_ssh", "redfish", "rsa", "rsb", "amt", "amt_ws", "alom")
}

// hasFixedOutlets reports whether the configuration shows what the device would switch.
func (d *Device) hasFixedOutlets() bool {
	return d.Agent.Type != "" && !d.Disabled && !d.ruled && !d.advises() && !d.Agent.IsGluePlugin() && !d.isOneOf("kdump", "dummy")
}

// outlets follows the runner: a plug among the parameters overrides the host map.
func (d *Device) outlets(target string) (out []outlet) {
	controller, argument := d.controller(), cmp.Or(d.Param("pcmk_host_argument"), "port")
	plugs := d.Param(argument)
	if argument == "port" || argument == "plug" {
		plugs = cmp.Or(d.Param("plug"), d.Param("port"))
	}
	if plugs == "" || plugs == "dynamic" {
		plugs = d.plug(target)
	}
	switch {
	case d.controlsOneMachine():
		return []outlet{{controller: controller}}
	case argument == "none" || plugs == "lrm://":
		return nil
	}
	for plug := range strings.SplitSeq(plugs, cmp.Or(d.Param("plug_separator"), ",")) {
		if plug = strings.TrimSpace(plug); plug != "" {
			out = append(out, outlet{controller, plug})
		}
	}
	return out
}

// controller identifies what the agent talks to, by all parameters that are not known to be irrelevant.
func (d *Device) controller() (id string) {
	irrelevant := []string{"plug", "port", "action", "delay", "method", "power_wait", "retry_on", "verbose", "debug_file"}
	if id = d.address(); id != "" {
		irrelevant = append(irrelevant, "ip", "ipaddr", "login", "username", "passwd", "password", "passwd_script", "password_script",
			"identity_file", "community", "lanplus", "privlvl", "cipher", "auth", "ssl", "ssl_insecure", "ssl_secure", "secure", "ssh")
	} else {
		id = d.Agent.Type
	}
	var rest []string
	for _, p := range d.Params {
		if strings.HasPrefix(p.Name, "pcmk_") || strings.HasSuffix(p.Name, "_timeout") || slices.Contains(irrelevant, p.Name) {
			continue
		}
		if p.Value == "lrm://" { // secrets with the same name may differ
			id = d.ID
		}
		rest = append(rest, p.Name+"="+p.Value)
	}
	slices.Sort(rest)
	return fmt.Sprint(id, rest)
}

// RaceDelay returns the delay that two nodes both wait before they fence each other, and whether
// the delays that are configured fail to decide the race for that reason.
func (s Setup) RaceDelay(a, b string) (delay string, tied bool) {
	s.source = nil
	var delays []string
	for _, target := range []string{a, b} {
		levels := (&Machine{setup: s}).plan(&Request{Target: target, Action: "off"}, nil)
		i := slices.IndexFunc(levels, func(l []step) bool { return !l[0].device.isOneOf("kdump") })
		if i < 0 {
			return "", false
		}
		d := &levels[i][0].device
		base, limit := d.delays(target)
		fixed := base + span(d.Param("delay"))
		if limit > base || fixed == 0 || d.ruled || d.advises() || d.isStorage() {
			return "", false
		}
		delays = append(delays, formatDelay(fixed))
	}
	return delays[0], delays[0] == delays[1]
}

// formatDelay writes a delay as a parameter takes it, which Go's "2m0s" is not.
func formatDelay(d time.Duration) string {
	if d%time.Second != 0 {
		return fmt.Sprintf("%dms", d.Milliseconds())
	}
	return fmt.Sprintf("%ds", d/time.Second)
}

// IsIgnoredDelay reports whether a parameter is a fencing delay, of which some part is not a duration.
func IsIgnoredDelay(name, value string) bool {
	values := []string{value}
	switch {
	case name == "pcmk_delay_base" && strings.ContainsAny(value, ":="):
		values = nil
		for _, pair := range splitMap(value) {
			values = append(values, pair[1])
		}
	case name != "pcmk_delay_base" && name != "pcmk_delay_max":
		return false
	}
	return slices.ContainsFunc(values, func(v string) bool {
		d, err := cib.ParseDuration(v)
		return err != nil || d < 0
	})
}
