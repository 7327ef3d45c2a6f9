package catalog

import (
	"slices"
	"strings"
	"unicode"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/fence"
	"mainstay/internal/ra/address"
)

const (
	booleanWords = "true false yes no on off y n 1 0 ja"
	// fencerParameters decide which nodes a device fences, and when. They are not in its metadata.
	fencerParameters = "pcmk_host_list pcmk_host_map pcmk_host_check pcmk_host_argument pcmk_delay_base " +
		"pcmk_delay_max pcmk_reboot_action pcmk_reboot_timeout pcmk_off_timeout pcmk_monitor_timeout"
	// mistypedParameters take any text, although neither their type nor their default says so.
	mistypedParameters = "rabbitmq-server-ha:erlang_cookie rabbitmq-server-ha:host_ip gcp-pd-move:device_name " +
		"drbd:unfence_extra_args ocivip:interface_alias jboss:rotate_logsuffix " +
		"pingd:set pingd:name pingd:section pingd:host_list"
	// numberUnits may follow a number, because agents also declare times and sizes as integers.
	numberUnits = "ms msec s sec m min h hr d w k g t kb mb gb tb %"
)

// checkParameters checks one set of instance attributes.
func (r *review) checkParameters(set *cib.Elem) {
	var given []cib.Attr
	before := len(r.problems)
	for pair := range set.Named("nvpair") {
		name, value := pair.Get("name"), strings.TrimSpace(pair.Get("value"))
		if value == "" || value == "#default" || value == "lrm://" { // the last stands for a secret
			continue
		}
		given = append(given, cib.Attr{Name: name, Value: value})
		if r.agent.Class == "stonith" && fence.IsIgnoredDelay(name, value) {
			r.warn(pair, "use one number with a unit, such as 90s",
				"%s=%s is not a duration, so it delays nothing", name, value)
		}
		if r.metadata == nil || len(r.metadata.Parameters) == 0 {
			continue
		}
		if p := r.metadata.Parameter(name); p != nil {
			r.checkValue(pair, p, value)
		} else {
			r.checkUnknownName(pair)
		}
	}
	if r.agent == (agent.Name{Class: "ocf", Provider: "heartbeat", Type: "IPaddr2"}) && len(r.problems) == before {
		if err := address.CheckParameters(given); err != nil {
			r.warn(set, "correct the value; the address cannot start with it", "%v", err)
		}
	}
}

// checkUnknownName finds misspelt parameters where validateParameters accepts any name.
func (r *review) checkUnknownName(pair *cib.Elem) {
	var known []string
	if r.agent.Class == "stonith" {
		known = strings.Fields(fencerParameters)
	} else if r.resource.Name() == "primitive" && r.resource.Get("template") == "" {
		return
	}
	for _, p := range r.metadata.Parameters {
		known = append(known, p.Name)
	}
	// Fence agents treat hyphens and underscores alike.
	name := strings.ReplaceAll(pair.Get("name"), "-", "_")
	if near := closeTo(name, known); near != "" && (r.agent.Class != "stonith" || !slices.Contains(known, name)) {
		r.warn(pair, "did you mean "+near+"?", "agent %s has no parameter %s", r.agent, pair.Get("name"))
	}
}

// checkValue compares a value with the type of its parameter. Many agents declare wrong types, so
// a type counts only if the default has it, and any word of the description is accepted.
func (r *review) checkValue(pair *cib.Elem, p *agent.Parameter, value string) {
	if slices.Contains(strings.Fields(mistypedParameters), r.agent.Type+":"+p.Name) {
		return
	}
	if hasType(p, value) || p.Default != "" && !hasType(p, p.Default) ||
		containsFold(strings.FieldsFunc(p.Long+" "+p.Short, isWordBreak), value) {
		return
	}
	remedy := "use a number"
	switch p.Type {
	case "select":
		remedy = "use one of " + strings.Join(p.Options, ", ")
	case "boolean":
		remedy = "use true or false"
	}
	// The value is not shown, because it may be a password with a wrong type.
	r.warn(pair, remedy, "parameter %s has a value that agent %s does not expect", p.Name, r.agent)
}

func hasType(p *agent.Parameter, value string) bool {
	switch p.Type {
	case "boolean":
		return containsFold(strings.Fields(booleanWords), value)
	case "select":
		return len(p.Options) == 0 || containsFold(p.Options, value)
	case "integer", "second":
		unit := strings.TrimLeft(value, "+-0123456789.,: ")
		return unit == "" || strings.HasPrefix(value, "0x") || strings.EqualFold(unit, "INFINITY") ||
			unit != value && containsFold(strings.Fields(numberUnits), unit)
	}
	return true
}

func isWordBreak(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' && r != '-'
}

func containsFold(words []string, word string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, word) })
}
