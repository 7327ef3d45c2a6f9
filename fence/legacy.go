package fence

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/member"
)

// FromCIBLegacy reads the configuration as software before message version 9 does. Every
// member chooses the device and executor by itself, and all must choose the same, so this
// reading applies until the last such member is upgraded. Its faults must not be fixed.
func FromCIBLegacy(root *cib.Elem) Setup { return read(root, time.Unix(0, 0).UTC(), nil, true) }

// legacyOptions takes the first pair of each option, regardless of its name and set.
func legacyOptions(conf *cib.Elem) map[string]string {
	options := map[string]string{}
	for set := range conf.Child("crm_config").Named("cluster_property_set") {
		for nv := range set.Named("nvpair") {
			spec, _ := option.Cluster.Find(nv.Get("name"))
			if _, ok := options[spec.Name]; !ok {
				options[spec.Name] = nv.Get("value")
			}
		}
	}
	return options
}

// restrictLegacy disables and bans devices. It recognizes only constraints that name the
// device itself, and only one spelling of the stopped role.
func (s *Setup) restrictLegacy(conf *cib.Elem, config *resolve.Config, now time.Time) {
	locations := map[string][]*cib.Elem{}
	for l := range conf.Child("constraints").Named("rsc_location") {
		locations[l.Get("rsc")] = append(locations[l.Get("rsc")], l)
	}
	facts := cib.Facts{Now: now, Find: cib.Finder(conf)}
	for i := range s.Devices {
		d, meta := &s.Devices[i], map[string]string{}
		for r := config.Resource(d.ID); r != nil; r = r.Parent {
			facts.MergeValues(meta, r.Elem(), "meta_attributes", "")
		}
		facts.MergeValues(meta, conf.Child("rsc_defaults"), "meta_attributes", "")
		d.Disabled = option.Raw(option.TargetRole, meta) == option.Stopped
		d.Banned, d.ruledBans = legacyBans(s.Nodes, locations[d.ID]), false
	}
}

func legacyBans(nodes []Node, locations []*cib.Elem) []member.NodeID {
	var ids []member.NodeID
	for _, n := range nodes {
		if n.ID == 0 {
			continue
		}
		score := 0
		for _, l := range locations {
			score = cib.AddScores(score, scoreOn(l, n.Name))
		}
		if score < 0 {
			ids = append(ids, n.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// scoreOn is what a location constraint says about a node, 0 if nothing.
func scoreOn(l *cib.Elem, node string) int {
	value := func(e *cib.Elem) int {
		n, err := cib.ParseScore(e.Get("score"))
		if err != nil {
			return 0
		}
		return n
	}
	if l.Get("node") == node {
		return value(l)
	}
	for rule := range l.Named("rule") {
		if unameRule(rule, node) {
			return value(rule)
		}
	}
	return 0
}

// unameRule evaluates a rule that speaks of node names only; any other rule does not hold here.
func unameRule(rule *cib.Elem, node string) bool {
	all, any := true, false
	for e := range rule.Named("expression") {
		if e.Get("attribute") != "#uname" {
			return false
		}
		holds := e.Get("value") == node
		switch e.Get("operation") {
		case "eq":
		case "ne":
			holds = !holds
		default:
			return false
		}
		all, any = all && holds, any || holds
	}
	if rule.Get("boolean-op") == "or" {
		return any
	}
	return all && rule.Child("expression") != nil
}
