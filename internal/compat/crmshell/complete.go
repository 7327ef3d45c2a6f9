package crmshell

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face/session"
	"mainstay/internal/ra/catalog"
	"mainstay/shell/crm"
)

// agentCache caches agent metadata for completion, so that each agent runs once.
type agentCache struct {
	installed catalog.Catalog
	known     map[agent.Name]*agent.Metadata
}

// Agents implements crm.Catalog.
func (s *agentCache) Agents() []agent.Name { return s.installed.List() }

// Metadata implements crm.Catalog.
func (s *agentCache) Metadata(n agent.Name) (*agent.Metadata, error) {
	m, ok := s.known[n]
	if !ok {
		m = s.installed.Metadata(n)
		s.known[n] = m
	}
	if m == nil {
		return nil, errors.New(n.String() + " has no metadata")
	}
	return m, nil
}

// newSession begins a session that knows this machine's agents.
func (s *Shell) newSession(root *cib.Elem) *crm.Session {
	if s.agents == nil {
		s.agents = &agentCache{installed: s.Catalog(), known: map[agent.Name]*agent.Metadata{}}
	}
	n := crm.NewSession(root)
	n.Catalog, n.Force = s.agents, s.force
	n.Obscure = s.preference("core.obscure_pattern")
	return n
}

// Complete returns the candidates for the last word of a line.
func (s *Shell) Complete(line string) []string {
	ctx, cancel := context.WithTimeout(context.Background(), session.CompletionTimeout)
	defer cancel()
	words := strings.Fields(line)
	last := ""
	if len(words) > 0 && !strings.HasSuffix(line, " ") {
		last, words = words[len(words)-1], words[:len(words)-1]
	}
	if len(words) == 1 && words[0] == "cd" {
		return tidy(s.cdTargets(), last)
	}
	path, rest := descend(s.level, words)
	for range len(words) - len(rest) {
		_, line = crm.CutWord(line)
	}
	if path == "configure" && len(rest) > 0 {
		pending := s.pending
		if pending == nil {
			root, err := s.CIB(ctx)
			if err != nil {
				return nil
			}
			pending = s.newSession(root)
		}
		return pending.Complete(strings.TrimLeft(spellOut(line), " "))
	}
	return tidy(s.words(ctx, path, rest), last)
}

// cdTargets are the levels that cd reaches from here.
func (s *Shell) cdTargets() []string {
	out := append([]string{".."}, sublevels(s.level)...)
	if parent, _ := splitPath(s.level); s.level != "" {
		for _, l := range sublevels(parent) {
			out = append(out, "../"+l)
		}
	}
	return out
}

// words are what may follow the words of a command at a path.
func (s *Shell) words(ctx context.Context, path string, before []string) []string {
	if len(before) == 0 || before[0] == "help" && len(before) == 1 {
		return namesAt(path)
	}
	_, level := splitPath(path)
	if before[0] == "report" || slices.Contains([]string{"script", "template"}, level) {
		return nil
	}
	if level == "cib" && before[0] == "use" {
		return []string{"live"}
	}
	var out []string
	for _, c := range allForms() {
		if form := strings.Fields(c.usage)[1:]; c.level == level && slices.Contains(c.names(), before[0]) && len(form) > 0 {
			at := min(len(before), len(form)) - 1
			if strings.Contains(form[0], "…") {
				at = 0
			}
			if part := strings.Trim(form[at], "[]…"); part != "OPTION" || level == "" {
				out = append(out, s.fitting(ctx, part)...)
			}
		}
	}
	return out
}

// fitting are the words that a part of a usage line stands for.
func (s *Shell) fitting(ctx context.Context, part string) []string {
	if part == "BOOLEAN" {
		return []string{"on", "off"}
	}
	if part == "OPTION" {
		return slices.Sorted(maps.Keys(statusWords))
	}
	if part != strings.ToUpper(part) {
		return strings.Split(part, "|")
	}
	if part == "CLASS" {
		return []string{"ocf", "lsb", "service", "stonith", "systemd"}
	}
	if part == "AGENT" {
		var out []string
		for _, n := range s.Catalog().List() {
			out = append(out, n.String())
		}
		return out
	}
	root, err := s.CIB(ctx)
	if err != nil {
		return nil
	}
	switch part {
	case "RESOURCE":
		return intent.Resources(root)
	case "NODE":
		return intent.Nodes(root)
	case "TICKET":
		var out []string
		for t := range root.Path("status", "tickets").Named("ticket_state") {
			out = append(out, t.ID())
		}
		for t := range root.Path("configuration", "constraints").Named("rsc_ticket") {
			out = append(out, t.Get("ticket"))
		}
		return out
	}
	return nil
}
