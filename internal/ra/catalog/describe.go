package catalog

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/internal/api/failure"
)

// Describe is Metadata that also covers the agents that cannot describe themselves.
func (c Catalog) Describe(n agent.Name) *agent.Metadata {
	switch m := c.Metadata(n); {
	case m != nil:
		return m
	case n == agent.Connection():
		return describeConnection()
	case n.Class == "systemd" || n.Class == "lsb" || n.Class == "service":
		return describeService(n)
	}
	return nil
}

// Resolve completes an agent's name if the user left out its class. It never chooses between several.
func (c Catalog) Resolve(word string) (agent.Name, error) {
	switch _, isUnit := agent.TypeOfUnit(word); {
	case strings.Contains(word, "="):
		return agent.Name{}, failure.Newf(failure.Usage, "expected a name and an agent before the parameters")
	case strings.Contains(word, ":"):
		n, err := agent.ParseName(word)
		if err != nil {
			return n, failure.Wrap(failure.Usage, err)
		}
		return n, nil
	case strings.HasPrefix(word, "fence_"):
		return agent.Name{Class: "stonith", Type: word}, nil
	case isUnit:
		return agent.Name{Class: "systemd", Type: word}, nil
	}
	var found, types []string
	for _, n := range c.List() {
		if types = append(types, n.Type); strings.EqualFold(n.Type, word) && n.Class != "service" {
			found = append(found, n.String())
		}
	}
	switch usual := (agent.Name{Class: "ocf", Provider: "heartbeat", Type: word}); {
	case len(found) == 1:
		return agent.ParseName(found[0])
	case len(found) > 1:
		return agent.Name{}, failure.Newf(failure.Usage, "several agents are called %s", word).
			WithRemedy("specify %s", strings.Join(found, " or "))
	case usual.IsWellKnown(): // validation names its package
		return usual, nil
	}
	err := failure.Newf(failure.NotFound, "no agent %q is installed on this node", word)
	if near := closeTo(word, types); near != "" {
		return agent.Name{}, err.WithRemedy("did you mean %s?", near)
	}
	return agent.Name{}, err.WithRemedy("list the agents with \"mainstay resource agents\"")
}

// StartsAtBoot reports whether the agent is a systemd unit that is enabled on this host.
func (c Catalog) StartsAtBoot(n agent.Name) bool {
	unit := n.Type
	if _, hasSuffix := agent.TypeOfUnit(unit); !hasSuffix {
		unit += ".service"
	}
	return n.Class == "systemd" && slices.ContainsFunc(c.units, func(dir string) bool {
		links, _ := filepath.Glob(filepath.Join(dir, "*.target.wants", unit)) // an invalid name matches nothing
		return len(links) > 0
	})
}

// describeService returns the operations of a unit or init script, with the times that Pacemaker's tools give.
func describeService(n agent.Name) *agent.Metadata {
	m := &agent.Metadata{Name: n.Type, Short: n.Type}
	limit := 15 * time.Second
	if n.Class == "systemd" {
		limit = 100 * time.Second
	}
	for _, name := range []string{"start", "stop", "monitor", "force-reload", "restart"} {
		if n.Class == "systemd" && (name == "force-reload" || name == "restart") {
			continue
		}
		a := agent.Action{Name: name, Timeout: limit}
		switch {
		case name == "monitor" && n.Class == "systemd":
			a.Interval = time.Minute
		case name == "monitor":
			a.Interval = 15 * time.Second
		}
		m.Actions = append(m.Actions, a)
	}
	return m
}

// describeConnection returns the metadata of ocf:pacemaker:remote, whose work the daemon does.
func describeConnection() *agent.Metadata {
	m := &agent.Metadata{Name: "remote", API: "1.1", Short: "Connection to a remote node",
		Parameters: []agent.Parameter{{Name: "server", UniqueGroup: "address"}, {Name: "port", UniqueGroup: "address"},
			{Name: "reconnect_interval"}},
		Actions: []agent.Action{{Name: "monitor", Interval: time.Minute, Timeout: 30 * time.Second}}}
	for _, name := range []string{"start", "stop", "reload", "migrate_to", "migrate_from"} {
		m.Actions = append(m.Actions, agent.Action{Name: name, Timeout: time.Minute})
	}
	return m
}
