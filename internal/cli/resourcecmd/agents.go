package resourcecmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mainstay/agent"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
)

func (a *app) agentsCommand() *cobra.Command {
	return a.JSONFlag(&cobra.Command{
		Use: "agents [AGENT|WORD]", Short: "List the resource and fence agents, or show an agent's parameters",
		Long: "List the agents and systemd units on this node, or those whose name contains\n" +
			"WORD. With the name of one agent, show its parameters.",
		Example: "  mainstay resource agents fence\n  mainstay resource agents IPaddr2",
		Args:    cobra.MaximumNArgs(1),
		RunE:    func(_ *cobra.Command, args []string) error { return a.showAgents(strings.Join(args, "")) },
	})
}

// showAgents runs only an agent that the user has named.
func (a *app) showAgents(word string) error {
	n, err := a.Catalog().Resolve(word)
	if _, installed := a.Catalog().Find(n); err == nil && installed {
		if m := a.Catalog().Describe(n); m != nil {
			return a.describeAgent(n, m)
		}
		return face.Failf(face.Error, "agent %s provides no valid metadata", n)
	}
	var names []string
	for _, n := range a.Catalog().List() {
		if n.Class != "service" && strings.Contains(strings.ToLower(n.String()), strings.ToLower(word)) {
			names = append(names, n.String())
		}
	}
	if len(names) > 0 {
		return a.PrintLines(names)
	}
	return cmp.Or(err, face.Failf(face.NoSuch, "agent %s is not installed on this node\n  remedy: %s", n,
		cmp.Or(n.InstallHint(), "list the agents with \"mainstay resource agents\"")))
}

func (a *app) describeAgent(n agent.Name, m *agent.Metadata) error {
	parameters := slices.DeleteFunc(slices.Clone(m.Parameters), func(p agent.Parameter) bool {
		return p.Deprecated || n.Class == "stonith" && slices.Contains([]string{"action", "help", "version"}, p.Name)
	})
	if n.Class == "stonith" {
		for i, p := range parameters { // the cluster supplies the target
			parameters[i].Required = p.Required && p.Name != "plug" && p.Name != "port"
		}
		parameters = append(parameters,
			agent.Parameter{Name: "pcmk_host_list", Short: "Nodes that the device can fence, if it cannot list them"},
			agent.Parameter{Name: "pcmk_host_map", Short: "The device's names for the nodes: node1:vm1;node2:vm2"},
			agent.Parameter{Name: "pcmk_delay_max", Short: "Random delay that keeps two nodes from fencing each other"})
	}
	if a.JSON {
		return a.PrintJSON(convertAgent(n, m, parameters))
	}
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	a.Printf("%s: %s\n", n, oneLine(m.Short))
	if len(parameters) == 0 {
		a.Printf("no parameters\n")
		return nil
	}
	table := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PARAMETER\tDEFAULT\tDESCRIPTION")
	for _, p := range parameters {
		if p.Required && p.Default == "" {
			p.Default = "(required)"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", p.Name, cmp.Or(oneLine(p.Default), "-"), oneLine(cmp.Or(p.Short, p.Long)))
	}
	return table.Flush()
}

func convertAgent(n agent.Name, m *agent.Metadata, shown []agent.Parameter) command.Object {
	var parameters, actions []command.Object
	for _, p := range shown {
		parameters = append(parameters, command.Object{"name": p.Name, "type": cmp.Or(p.Type, "string"),
			"required": p.Required, "default": p.Default, "options": p.Options,
			"summary": p.Short, "description": p.Long})
	}
	for _, x := range m.Actions {
		actions = append(actions, command.Object{"name": x.Name, "role": x.Role,
			"timeout_ms": x.Timeout.Milliseconds(), "interval_ms": x.Interval.Milliseconds()})
	}
	return command.Object{"agent": n.String(), "summary": m.Short, "description": m.Long,
		"parameters": parameters, "actions": actions}
}
