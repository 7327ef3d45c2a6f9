package pcs

import (
	"maps"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
)

// askAgent has an agent judge the parameters of a resource, if --agent-validation asks for
// that and nothing was wrong so far. Agents of other kinds than OCF judge nothing.
func (s *shell) askAgent(n agent.Name, ps []pair) {
	if !s.opt.has("agent-validation") || s.wrong > 0 {
		return
	}
	if n.Class != "ocf" {
		s.warn("Warning: '--agent-validation' has no effect: only OCF agents are validated")
		return
	}
	args := []string{"--validate", "--output-as=xml", "--class", n.Class, "--provider", n.Provider, "--agent", n.Type}
	for _, p := range ps {
		if p.value != "" {
			args = append(args, "--option", p.name+"="+p.value)
		}
	}
	r := s.call("crm_resource", args...)
	if r.Code == int(agent.OK) || r.Code == int(agent.Unimplemented) {
		return
	}
	said := ""
	for line := range strings.Lines(strings.TrimSpace(verdictOf(r))) {
		said += "\n  " + strings.TrimRight(line, "\n")
	}
	if s.opt.has("force") {
		s.warn("Warning: Validation result from agent:%s", said)
		return
	}
	s.fault("Validation result from agent (use --force to override):%s", said)
}

// verdictOf is what an agent said against its parameters, else what the tool said.
func verdictOf(r Called) string {
	doc, err := cib.ParseString(r.Out)
	if err != nil {
		return r.Out + r.Err
	}
	if text := doc.Path("resource-agent-action", "command", "output").Text(); text != "" {
		return text
	}
	if reason := doc.Path("resource-agent-action", "agent-status").Get("reason"); reason != "" {
		return reason
	}
	return doc.Path("status").Get("message")
}

// checkUnique reports other resources of an agent that have the same values for parameters
// that the agent declares unique. Only groups of parameters with a changed member count.
func (s *shell) checkUnique(id string, n agent.Name, m *agent.Metadata, all, changed []pair) {
	if m == nil {
		return
	}
	groups := map[string][]string{}
	for _, p := range m.Parameters {
		if p.UniqueGroup != "" || p.Unique && m.API == "1.0" {
			group := orElse(p.UniqueGroup, p.Name)
			groups[group] = append(groups[group], p.Name)
		}
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		names := groups[group]
		values := func(ps []pair) string {
			return joined(slices.DeleteFunc(slices.Clone(ps), func(p pair) bool { return p.value == "" || !slices.Contains(names, p.name) }))
		}
		twins := slices.DeleteFunc(allPrimitives(s.conf("resources")), func(e *cib.Elem) bool {
			return values(changed) == "" || e.ID() == id || agentOf(e) != n || values(pairsOf(e, "instance_attributes")) != values(all)
		})
		if len(twins) > 0 {
			s.doubt("Value %s is not unique across '%s' resources. Following resources are configured with the same value: %s", values(all), n, quote(idsOf(slices.Values(twins))))
		}
	}
}
