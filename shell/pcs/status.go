package pcs

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// overview has the commands that show what goes on.
type overview struct{ *shell }

// statusCommands are those that tell how things stand.
func statusCommands() []command {
	return []command{
		{path: "status", options: "full hide-inactive request-timeout corosync_conf", usage: "[status] [--full] [--hide-inactive]", run: by(overview.status)},
		{path: "status status", options: "full hide-inactive request-timeout corosync_conf", usage: "-", run: by(overview.status)},
		{path: "status resources", maxArgs: 2, options: "hide-inactive", usage: "[<resource id | tag id>] [node=<node>] [--hide-inactive]", run: by(overview.resourceStatus)},
		{path: "status groups", usage: "-", run: by(building.groupList)},
		{path: "status cluster", options: "request-timeout", run: by(overview.clusterStatus)},
		{path: "status corosync", run: by(overview.corosyncStatus), apart: true},
		{path: "status quorum", run: by(overview.quorumStatus), apart: true},
		{path: "status nodes", maxArgs: 1, usage: "[corosync | both | config]", run: by(overview.nodesStatus)},
		{path: "status xml", options: "hide-inactive", run: by(overview.xmlStatus)},
		{path: "config", options: "corosync_conf", run: by(overview.config)},
		{path: "config show", options: "corosync_conf", usage: "-", run: by(overview.config)},
		{path: "resource restart", maxArgs: 2, options: "wait", usage: "<resource id> [node] [--wait=n]", run: by(resources.restart)},
		{path: "resource move", maxArgs: 2, options: "promoted master autodelete strict wait", usage: "<resource id> [destination node] [--promoted] [--strict] [--wait[=n]]", run: by(resources.move)},
		{path: "resource move-with-constraint", maxArgs: 3, options: "promoted master wait", usage: "<resource id> [destination node] [lifetime=<lifetime>] [--promoted] [--wait[=n]]", run: placing("--move", "resource move-with-constraint")},
		{path: "resource ban", maxArgs: 3, options: "promoted master wait", usage: "<resource id> [node] [--promoted] [lifetime=<lifetime>] [--wait[=n]]", run: placing("--ban", "resource ban")},
		{path: "resource clear", maxArgs: 2, options: "promoted master expired wait", usage: "<resource id> [node] [--promoted] [--expired] [--wait[=n]]", run: placing("--clear", "resource clear")},
		{path: "resource cleanup", maxArgs: 4, options: "strict full node", usage: "[<resource id | stonith id>] [node=<node>] [operation=<operation> [interval=<interval>]] [--strict]", run: by(resources.cleanup)},
		{path: "resource refresh", maxArgs: 2, options: "strict full node", usage: "[<resource id | stonith id>] [node=<node>] [--strict]", run: by(resources.refresh)},
		{path: "resource failcount", options: "full", usage: "[show [<resource id>] [node=<node>]] [--full]", run: by(resources.failcount)},
		{path: "resource failcount show", maxArgs: 4, options: "full", usage: "-", run: by(resources.failcount)},
		replaced("resource failcount reset", "resource cleanup", by(resources.cleanup)),
		{path: "resource debug-start", maxArgs: 1, options: "full", usage: "<resource id> [--full]", run: forced("start")},
		{path: "resource debug-stop", maxArgs: 1, options: "full", usage: "<resource id> [--full]", run: forced("stop")},
		{path: "resource debug-promote", maxArgs: 1, options: "full", usage: "<resource id> [--full]", run: forced("promote")},
		{path: "resource debug-demote", maxArgs: 1, options: "full", usage: "<resource id> [--full]", run: forced("demote")},
		{path: "resource debug-monitor", maxArgs: 1, options: "full", usage: "<resource id> [--full]", run: forced("check")},
	}
}

// tool runs a tool and passes on what it says; a failure of it is ours.
func (s *shell) tool(name string, args ...string) error {
	r := s.call(name, args...)
	s.out.WriteString(r.Out)
	if r.Code != 0 {
		return fmt.Errorf("%s", strings.TrimSpace(orElse(r.Err, name+" failed")))
	}
	s.err.WriteString(r.Err)
	return nil
}

func orElse(text, other string) string {
	if strings.TrimSpace(text) == "" {
		return other
	}
	return text
}

// mon runs crm_mon.
func (s overview) mon(args ...string) (string, error) {
	r := s.call("crm_mon", append([]string{"--one-shot"}, args...)...)
	if r.Code != 0 {
		return "", fmt.Errorf("error running crm_mon, is pacemaker running?\n  %s", strings.ReplaceAll(strings.TrimSpace(r.Out+r.Err), "\n", "\n  "))
	}
	return r.Out, nil
}

// inactive asks crm_mon for what does not run, unless the user does not want it.
func (s overview) inactive() []string {
	if s.opt.has("hide-inactive") {
		return nil
	}
	return []string{"--inactive"}
}

// status is the whole state: cluster, nodes, resources and daemons.
func (s overview) status(args []string) error {
	if len(args) > 0 {
		return usageError{"status"}
	}
	more := s.inactive()
	if s.opt.has("full") {
		more = append(more, "--show-detail", "--show-node-attributes", "--failcounts")
	}
	text, err := s.mon(more...)
	if err != nil {
		return err
	}
	name := s.clusterName()
	if s.opt.has("corosync_conf") {
		file := &clusterFile{shell: s.shell}
		if file.text, err = s.readClusterFile(); err != nil {
			return err
		}
		name = file.section("totem").Get("cluster_name")
	}
	s.print("Cluster name: %s\n%s%s", name, s.noFencing(), text)
	s.print("\nDaemon Status:\n%s", s.daemons())
	return nil
}

// clusterName is the name of the cluster, as its configuration has it.
func (s overview) clusterName() string { return option.ClusterName.Get(cib.OptionsAsWritten(s.root)) }

// noFencing warns of a cluster that cannot fence.
func (s overview) noFencing() string {
	config := resolve.AsWritten(s.root)
	if !option.FencingEnabled.Get(config.Options()) || config.HasFenceDevice() {
		return ""
	}
	return "\nWARNINGS:\nNo stonith devices and stonith-enabled is not false\n\n"
}

// daemons are the daemons of pcs' world and what became of them here.
func (s overview) daemons() string {
	state := "inactive/disabled"
	if r := s.call("crmadmin", "--pacemakerd"); r.Code == 0 {
		state = "active/enabled"
	}
	return "  corosync: " + state + "\n  pacemaker: " + state + "\n  mainstay: " + state + "\n"
}

// resourceStatus shows the resources but for fence devices, or those with a name.
func (s overview) resourceStatus(args []string) error { return s.listStatus(args, false) }

// stonithStatus shows the fence devices and their levels.
func (s overview) stonithStatus(args []string) error {
	if err := s.listStatus(args, true); err != nil || len(args) > 0 {
		return err
	}
	if levels := s.levelsText(" "); levels != "" {
		s.print("\nFencing Levels:\n%s", levels)
	}
	return nil
}

// listStatus shows resources or fence devices as crm_mon does.
func (s overview) listStatus(args []string, stonith bool) error {
	flags := append([]string{"--exclude", "all", "--include", "resources"}, s.inactive()...)
	name := ""
	for _, a := range args {
		switch node, ok := strings.CutPrefix(a, "node="); {
		case ok && slices.Contains(flags, "--node"):
			return unexpected(a)
		case ok:
			flags = append(flags, "--node", node)
		case name == "":
			if id, _, _ := strings.Cut(a, ":"); s.resource(id) == nil && s.conf("tags").ChildID("tag", a) == nil {
				return fmt.Errorf("resource or tag id '%s' not found", a)
			}
			name = a
			flags = append(flags, "--resource", a)
		default:
			return usageError{"resource status"}
		}
	}
	text, err := s.mon(flags...)
	if err != nil {
		return err
	}
	var keep []string
	hold, summary := "", false // above the resources crm_mon says if nobody coordinates
	for line := range strings.Lines(text) {
		switch {
		case strings.HasSuffix(line, "Resources:\n") && !strings.HasPrefix(line, " "):
			continue
		case strings.HasPrefix(line, "Cluster Summary:"):
			summary = true
			continue
		case strings.TrimSpace(line) == "":
			summary = false
			continue
		case summary:
			continue
		}
		if !strings.HasPrefix(line, "    ") {
			hold = line
		}
		if name != "" || strings.Contains(hold, "(stonith:") == stonith {
			keep = append(keep, line)
		}
	}
	if len(keep) == 0 || len(keep) == 1 && strings.Contains(keep[0], "No ") {
		switch {
		case stonith:
			s.print("NO stonith devices configured\n")
		case s.opt.has("hide-inactive"):
			s.print("NO active resources\n")
		default:
			s.print("NO resources configured\n")
		}
		return nil
	}
	s.print("%s", strings.Join(keep, ""))
	return nil
}

// resourceShow is how 0.9 spells status and config.
func (s overview) resourceShow(args []string) error {
	if s.opt.has("groups") && len(args) == 0 {
		s.warn("Deprecation Warning: This command is deprecated and will be removed. Please use 'pcs resource group list' instead.")
		return errors.Join(s.opt.allow("f", "groups"), building(s).groupList(nil))
	}
	if len(args) > 0 || s.opt.has("full") {
		if err := s.opt.allow("f", "full", "output-format"); err != nil {
			return err
		}
		s.warn("Deprecation Warning: This command is deprecated and will be removed. Please use 'pcs resource config' instead.")
		return configOf(false)(s.shell, args)
	}
	if err := s.opt.allow("f", "hide-inactive"); err != nil {
		return err
	}
	s.warn("Deprecation Warning: This command is deprecated and will be removed. Please use 'pcs resource status' instead.")
	return s.resourceStatus(args)
}

// stonithShow is how 0.9 spells status and config of fence devices.
func (s overview) stonithShow(args []string) error {
	if len(args) > 0 || s.opt.has("full") {
		if err := s.opt.allow("f", "full", "output-format"); err != nil {
			return err
		}
		s.warn("Deprecation Warning: This command is deprecated and will be removed. Please use 'pcs stonith config' instead.")
		return configOf(true)(s.shell, args)
	}
	if err := s.opt.allow("f", "hide-inactive"); err != nil {
		return err
	}
	s.warn("Deprecation Warning: This command is deprecated and will be removed. Please use 'pcs stonith status' instead.")
	return s.stonithStatus(args)
}

// clusterStatus shows cluster and nodes.
func (s overview) clusterStatus(args []string) error {
	if len(args) > 0 {
		return usageError{"status cluster"}
	}
	text, err := s.mon("--exclude", "resources")
	if err != nil {
		return err
	}
	s.print("Cluster Status:\n")
	for line := range strings.Lines(strings.TrimRight(text, "\n")) {
		if strings.TrimSpace(line) != "" {
			s.print(" %s", strings.TrimRight(line, "\n")+"\n")
		}
	}
	return nil
}

// nodesStatus sorts the nodes by what they do.
func (s overview) nodesStatus(args []string) error {
	kind := ""
	if len(args) > 0 {
		kind = args[0]
	}
	switch kind {
	case "config":
		s.print("Corosync Nodes:\n%s\nPacemaker Nodes:\n%s", nameLine(s.memberNames()), nameLine(s.memberNames()))
		return nil
	case "", "both", "corosync":
	default:
		return usageError{"status nodes"}
	}
	r := s.call("crm_mon", "--one-shot", "--output-as=xml")
	if r.Code != 0 {
		return fmt.Errorf("error running crm_mon, is pacemaker running?\n  %s", strings.TrimSpace(r.Err))
	}
	doc, err := cib.Parse([]byte(r.Out))
	if err != nil {
		return fmt.Errorf("crm_mon: %w", err)
	}
	if kind != "" {
		s.print("Corosync Nodes:\n Online:%s\n Offline:%s\n", listOf(doc, "member", "online", true), listOf(doc, "member", "online", false))
		if kind == "corosync" {
			return nil
		}
	}
	s.print("Pacemaker Nodes:\n%s", nodeGroups(doc, false))
	s.print("Pacemaker Remote Nodes:\n%s", nodeGroups(doc, true))
	return nil
}

// memberNames are the names of the configured nodes, sorted.
func (s overview) memberNames() []string {
	var out []string
	for n := range s.conf("nodes").Named("node") {
		if n.Get("type") != "remote" {
			out = append(out, n.Get("uname"))
		}
	}
	slices.Sort(out)
	return out
}

func nameLine(names []string) string { return " " + strings.Join(names, " ") + "\n" }

// listOf are the nodes of a kind for which an attribute is true, or is not.
func listOf(doc *cib.Elem, kind, name string, want bool) string {
	var out []string
	for n := range doc.Child("nodes").Named("node") {
		if n.Get("type") == kind && (n.Get(name) == "true") == want {
			out = append(out, n.Get("name"))
		}
	}
	slices.Sort(out)
	if len(out) == 0 {
		return ""
	}
	return " " + strings.Join(out, " ")
}

// nodeGroups sorts members, or remote nodes, into groups.
func nodeGroups(doc *cib.Elem, remote bool) string {
	groups := []string{"Online", "Standby", "Standby with resource(s) running", "Maintenance", "Offline"}
	in := map[string][]string{}
	for n := range doc.Child("nodes").Named("node") {
		if (n.Get("type") != "member") != remote {
			continue
		}
		group := "Offline"
		switch {
		case n.Get("online") != "true":
		case n.Get("maintenance") == "true":
			group = "Maintenance"
		case n.Get("standby") == "true" && n.Get("resources_running") != "0":
			group = "Standby with resource(s) running"
		case n.Get("standby") == "true":
			group = "Standby"
		default:
			group = "Online"
		}
		in[group] = append(in[group], n.Get("name"))
	}
	b := ""
	for _, g := range groups {
		slices.Sort(in[g])
		b += strings.TrimRight(" "+g+": "+strings.Join(in[g], " "), " ") + "\n"
	}
	return b
}

// xmlStatus is the state as XML.
func (s overview) xmlStatus([]string) error {
	return s.tool("crm_mon", append([]string{"--one-shot"}, append(s.inactive(), "--output-as=xml")...)...)
}

// corosyncStatus lists the members with their votes.
func (s overview) corosyncStatus([]string) error {
	r := s.call("corosync-quorumtool", "-l")
	if r.Code > 1 {
		return fmt.Errorf("corosync not running")
	}
	s.print("%s", r.Out)
	return nil
}

// quorumStatus tells how the votes stand. The tool's exit code tells of quorum, not of
// failure.
func (s overview) quorumStatus([]string) error {
	r := s.call("corosync-quorumtool", "-p")
	if strings.TrimSpace(r.Out) == "" {
		return fmt.Errorf("Unable to get quorum status: %s", strings.TrimSpace(r.Err))
	}
	s.print("%s", r.Out)
	return nil
}

// config is the whole configuration.
func (s overview) config([]string) error {
	s.print("Cluster Name: %s\nCorosync Nodes:\n%sPacemaker Nodes:\n%s\nResources:\n", s.clusterName(), nameLine(s.memberNames()), nameLine(s.memberNames()))
	for _, e := range byKind(s.configured(false)) {
		s.print("%s", resourceText(e, "  "))
	}
	s.print("\nStonith Devices:\n")
	for _, e := range s.configured(true) {
		s.print("%s", resourceText(e, "  "))
	}
	s.print("Fencing Levels:\n%s\n%s\n%s\n", s.levelsText("  "), s.constraintsText(true), s.alertsText())
	for _, d := range []struct{ section, title string }{{"rsc_defaults", "Resources Defaults"}, {"op_defaults", "Operations Defaults"}} {
		text := s.defaultsText(d.section)
		if text == "" {
			text = "No defaults set\n"
		}
		s.print("%s:\n", d.title)
		for line := range strings.Lines(text) {
			s.print("  %s", line)
		}
	}
	s.print("\n")
	if err := s.properties(nil); err != nil {
		return err
	}
	s.print("\nTags:\n")
	tags := slices.Collect(s.conf("tags").Named("tag"))
	for _, t := range tags {
		s.print(" %s\n", t.ID())
		for r := range t.Named("obj_ref") {
			s.print("   %s\n", r.ID())
		}
	}
	if len(tags) == 0 {
		s.print(" No tags defined\n")
	}
	file := &clusterFile{shell: s.shell}
	if s.opt.has("corosync_conf") || s.opt.set != nil && !s.opt.has("f") { // a checkpoint or a CIB file has no quorum settings
		var err error
		if file.text, err = s.readClusterFile(); err != nil && s.opt.has("corosync_conf") {
			return err
		} else if err != nil && !errors.Is(err, errNoHost) {
			s.warn("Warning: %v", err)
		}
	}
	s.print("\nQuorum:\n")
	for line := range strings.Lines(file.quorumText()) {
		s.print("  %s", line)
	}
	return nil
}
