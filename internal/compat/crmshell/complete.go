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
	n.Catalog = s.agents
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
	level := s.level
	switch {
	case len(words) == 1 && words[0] == "cd":
		return tidy(s.cdTargets(), last)
	case level == "" && len(words) > 0 && slices.Contains(levels(), words[0]):
		level, words, line = words[0], words[1:], strings.TrimPrefix(strings.TrimLeft(line, " "), words[0]+" ")
	case level == "configure" && len(words) > 0 && (words[0] == "ra" || words[0] == "cib"):
		level, words = words[0], words[1:]
	}
	if level == "configure" {
		pending := s.pending
		if pending == nil {
			root, err := s.CIB(ctx)
			if err != nil {
				return nil
			}
			pending = s.newSession(root)
		}
		return pending.Complete(line)
	}
	return tidy(s.words(ctx, level, words), last)
}

// cdTargets are the levels that cd reaches from here.
func (s *Shell) cdTargets() []string {
	out := []string{".."}
	for _, l := range levels() {
		if isLevel(l) && s.level == "" {
			out = append(out, l)
		} else if isLevel(l) {
			out = append(out, "../"+l)
		}
	}
	return out
}

// words are what may follow the words of a command of a level.
func (s *Shell) words(ctx context.Context, level string, before []string) []string {
	if len(before) == 0 || before[0] == "help" && len(before) == 1 {
		out := []string{"help", "quit", "up", "cd", "ls"}
		if level == "" {
			out = append(out, levels()...)
		}
		for _, c := range allForms() {
			if c.level == level {
				out = append(out, c.names()...)
			}
		}
		return out
	}
	if before[0] == "report" {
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
			out = append(out, s.fitting(ctx, strings.Trim(form[at], "[]…"))...)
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
	if part == "CLASS:PROVIDER:TYPE" {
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
