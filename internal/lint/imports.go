package lint

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// The layers that rows of the table speak of.
var (
	nouns    = []string{"member", "cib", "agent", "graph", "status", "conf", "ops"}
	deciders = []string{"sched", "transit", "ring", "group", "quorum", "qdevice", "replica", "lrm", "fence", "attr", "ticket", "colo", "control", "errand", "alert", "takeover"}
	speakers = []string{"intent", "view", "shell/crm", "shell/pcs", "blueprint", "heartbeat"}
)

// everyone, as a row, allows every package of the module but the commands.
const everyone = "*"

// allowed is the import graph of the house: who may import which of our own
// packages. A package without a row is a finding: give it one, with thought.
// Nouns first, then deciders, speakers and hands; see design and ARCHITECTURE.md.
func allowed() map[string][]string {
	table := house()
	maps.Copy(table, pure())
	maps.Copy(table, scheduler())
	return table
}

// pure is the table of the packages that touch no machine, but for the scheduler, which has
// a house of its own.
func pure() map[string][]string {
	return map[string][]string{
		"member": {}, "cib/option": {}, "cib": {"cib/option"}, "cib/resolve": {"cib"}, "heap": {}, "jsonread": {}, "agent": {"cib"},
		"graph":  {"cib", "agent"},
		"status": {"cib", "agent"},
		"conf":   {"member"},
		"ops":    {"member", "cib", "graph", "status"},

		"ring": {"member"}, "group": {"member"}, "sbd": {}, "drbd": {"cib"}, "galera": {"cib"},
		"quorum":       {"member"},
		"qdevice":      {"member"},
		"replica":      {"cib", "member"},
		"sched/whatif": {"cib", "drbd", "sched", "sched/report", "status"},
		"transit":      {"cib", "agent", "graph", "heap"},
		"lrm":          {"cib", "agent", "heap"},
		"fence":        {"member", "cib", "agent"},
		"takeover":     {"cib", "agent", "replica"},
		"attr":         {"member", "cib"},
		"ticket":       {"member", "cib"}, "ticket/outlook": {"agent", "cib", "graph", "sched", "status"}, "ticket/twin": {"cib"},
		"colo":    {"cib", "agent", "ops", "intent"},
		"alert":   {"cib", "agent"},
		"control": slices.Concat(nouns, []string{"sched", "transit", "replica", "lrm"}),
		"errand":  {"cib", "status", "sched", "intent"},
		"engine":  slices.Concat(nouns, deciders, []string{"jsonread"}),

		"intent":    {"cib"},
		"view":      nouns,
		"blueprint": nouns,
		"shell/crm": slices.Concat(nouns, []string{"intent", "view", "blueprint"}),
		"shell/pcs": slices.Concat(nouns, []string{"intent", "view", "blueprint"}),
		"insight":   slices.Concat(nouns, []string{"sched", "sched/report", "sched/whatif", "drbd", "galera", "errand", "fence", "intent", "shell/crm"}),

		"heartbeat": {},
	}
}

// house is the table of the hands, the faces and the checks.
func house() map[string][]string {
	return map[string][]string{
		"internal/textfile": {}, "internal/nova": {}, "internal/nova/novatest": {}, "internal/address": hand(),
		"internal/builtin":      append(hand(), "internal/address", "internal/secret"),
		"internal/host":         {},
		"internal/logging":      {},
		"internal/host/linux":   hand(),
		"internal/wire":         hand(),
		"internal/store":        hand(),
		"internal/runner":       append(hand(), "internal/secret", "internal/redact"),
		"internal/redact":       {"cib"},
		"internal/secret":       hand(),
		"internal/agents":       append(hand(), "internal/nova", "colo", "galera", "internal/client", "internal/keeper", "internal/qemu", "intent", "shell/crm"),
		"internal/novafront":    {"cib", "colo", "internal/client", "internal/nova"},
		"internal/qemu":         {"colo"},
		"internal/keeper":       {"colo", "ops", "internal/client", "internal/qemu"},
		"internal/alerts":       append(hand(), "alert"),
		"internal/corosync":     append(hand(), "group", "quorum"),
		"internal/device":       append(hand(), "qdevice", "quorum", "internal/token"),
		"internal/device/qnetd": {},
		"internal/token":        {},
		"internal/remote":       append(hand(), "fence", "jsonread", "lrm", "internal/runner"),
		"internal/witness":      append(hand(), "qdevice", "internal/device"),
		"internal/sbd":          append(hand(), "sbd", "internal/textfile", "internal/host/linux", "internal/client"), "internal/sbdtools": face("internal/face", "internal/sbd", "sbd", "internal/host/linux"),
		"internal/setup":  face("internal/face", "internal/host", "internal/token"),
		"internal/access": append(hand(), "internal/token"), "internal/web": slices.Concat(nouns, []string{"view", "drbd", "internal/access", "internal/redact"}),
		"internal/web/fake":      slices.Concat(nouns, []string{"internal/web"}),
		"internal/client":        slices.Concat(nouns, []string{"internal/web", "jsonread"}),
		"internal/face":          face(),
		"internal/face/facetest": face("internal/face", "internal/web/fake", "internal/simulate"),
		"internal/tools":         face("internal/face", "internal/runner", "internal/secret", "fence"),
		"internal/corotools":     face("internal/face"),
		"internal/plan":          face("internal/face", "drbd", "insight", "internal/simulate"), "internal/console": face("internal/face", "insight", "internal/builtin", "internal/plan", "internal/access", "internal/console/archive"),
		"internal/console/dist": {}, "internal/console/archive": face(),
		"internal/simulate":    slices.Concat(nouns, speakers, []string{"sched", "transit", "internal/face"}),
		"internal/conformance": slices.Concat(nouns, speakers, []string{"sched", "transit", "internal/simulate", "internal/face"}),
		"internal/playground":  face("internal/face", "blueprint", "internal/setup", "internal/host", "examples", "packaging", "internal/playground/whole"), "internal/playground/whole": {},
		"internal/node":     {everyone, "-internal/cli", "-internal/playground", "-internal/sim"},
		"internal/sim":      {everyone, "-internal/cli", "-internal/playground", "-internal/rehearse"},
		"internal/rehearse": slices.Concat(nouns, []string{"sched", "sched/report", "control", "engine", "ticket", "insight", "internal/sim"}),
		"internal/cli":      {everyone},
		"cmd/mainstay":      {"internal/cli"},
		"test/e2e":          {everyone},
		"test/shells":       {everyone},
		"test/messages":     {"internal/node", "member"},
		"packaging":         {}, "internal/lint": {"cib/option"}, "internal/tickets": append(hand(), "ticket", "ticket/outlook", "internal/client", "internal/textfile"), "internal/boothtools": face("internal/face", "internal/tickets", "ticket"),
	}
}

// hand is the row of a package that touches the machine and has no opinion.
func hand() []string { return slices.Concat(nouns, []string{"internal/host", "internal/logging"}) }

// face is the row of a package that talks to a running cluster as its user does.
func face(more ...string) []string {
	return slices.Concat(nouns, speakers, []string{"sched", "errand", "internal/client", "internal/web", "internal/textfile", "internal/logging", "internal/redact"}, more)
}

// checkImports compares every import of our own packages, outside of tests, with
// the table.
func checkImports(m *Module) []Finding {
	table := allowed()
	var out []Finding
	for _, p := range m.Packages {
		code := p.Code()
		row, known := table[p.Path]
		if !known && len(code) > 0 && !strings.HasPrefix(p.Path, "examples") {
			out = append(out, m.at("imports", code[0].AST.Package,
				"package %s has no row in the import table; give it one in internal/lint/imports.go", p.Path))
			continue
		}
		for _, f := range code {
			for _, imp := range f.AST.Imports {
				to, ours := ownImport(imp.Path.Value)
				if ours && !permits(row, to) {
					out = append(out, m.at("imports", imp.Pos(), "%s must not import %s", p.Path, to))
				}
			}
		}
	}
	return out
}

// permits tells whether a row lets its package import another one.
func permits(row []string, to string) bool {
	if slices.Contains(row, "-"+to) {
		return false
	}
	if strings.HasPrefix(to, "cib/") && slices.Contains(row, "cib") { // they say what a CIB means
		return true
	}
	return slices.Contains(row, to) || slices.Contains(row, everyone)
}

// ownImport strips the quotes and the module's name off an import path and tells
// whether it is one of ours.
func ownImport(quoted string) (string, bool) {
	s, err := strconv.Unquote(quoted)
	if err != nil {
		return "", false
	}
	return strings.CutPrefix(s, ModuleName+"/")
}
