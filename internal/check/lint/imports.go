package lint

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// The layers that rows of the table speak of.
var (
	nouns    = []string{"member", "cib", "agent", "graph", "status", "conf", "ops"}
	deciders = []string{"sched", "transit", "ring", "group", "quorum", "qdevice", "replica", "lrm", "fence", "attr", "ticket", "colo", "control", "errand", "alert", "takeover", "journal"}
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
	maps.Copy(table, nodeRows())
	maps.Copy(table, scheduler())
	maps.Copy(table, commandLine())
	return table
}

// pure is the table of the packages that touch no machine, but for the scheduler, which has
// a house of its own.
func pure() map[string][]string {
	return map[string][]string{
		"member": {}, "cib/option": {}, "cib": {"cib/option", "editdist"}, "cib/resolve": {"cib"}, "heap": {}, "jsonread": {}, "editdist": {}, "promtext": {}, "agent": {"cib"},
		"graph":  {"cib", "agent"},
		"status": {"cib", "agent"},
		"conf":   {"member", "editdist"},
		"ops":    {"member", "cib", "graph", "status"},

		"ring": {"member"}, "group": {"member"}, "sbd": {}, "drbd": {"cib"}, "galera": {"cib"},
		"quorum":       {"member"},
		"qdevice":      {"member"},
		"replica":      {"cib", "member"},
		"sched/whatif": {"cib", "drbd", "editdist", "sched", "sched/report", "status"},
		"transit":      {"cib", "agent", "graph", "heap"},
		"lrm":          {"cib", "agent", "heap"},
		"fence":        {"member", "cib", "agent"},
		"takeover":     {"cib", "agent", "replica"},
		"journal":      {"cib", "agent", "lrm", "replica"},
		"attr":         {"member", "cib"},
		"ticket":       {"member", "cib"}, "ticket/outlook": {"agent", "cib", "graph", "sched", "status"}, "ticket/twin": {"cib"},
		"colo":    {"cib", "agent", "ops", "intent"},
		"alert":   {"cib", "agent"},
		"control": slices.Concat(nouns, []string{"sched", "transit", "replica", "lrm"}),
		"errand":  {"agent", "graph", "cib", "status", "sched", "intent"},
		"engine":  slices.Concat(nouns, deciders, []string{"jsonread", "galera"}),

		"migration/cutover": {"cib", "graph", "intent", "status"},

		"intent":    {"cib"},
		"view":      slices.Concat(nouns, []string{"promtext"}),
		"blueprint": nouns,
		"shell/crm": slices.Concat(nouns, []string{"intent", "view", "blueprint"}),
		"shell/pcs": slices.Concat(nouns, []string{"intent", "view", "blueprint"}),
		"insight":   slices.Concat(nouns, []string{"sched", "sched/report", "sched/whatif", "drbd", "galera", "errand", "fence", "intent", "shell/crm"}),

		"doctor":       slices.Concat(nouns, []string{"sched", "fence", "insight", "intent"}),
		"availability": {"cib", "ops", "status"},
		"migration":    {"cib", "conf", "graph", "sched", "sched/report"},

		"heartbeat": {},
	}
}

// house is the table of the hands, the faces and the checks.
func house() map[string][]string {
	return map[string][]string{
		"internal/text/textfile": {}, "internal/ra/neutron": {"blueprint"}, "internal/ra/nova": {}, "internal/ra/nova/novatest": {"internal/ra/nova"}, "internal/ra/address": hand(),
		"internal/ra/inprocess":     append(hand(), "internal/ra/address", "internal/adapter/secret"),
		"internal/host":             {},
		"internal/host/logging":     {},
		"internal/host/linux":       hand(),
		"internal/adapter/wire":     hand(),
		"internal/store":            hand(),
		"internal/adapter/runner":   append(hand(), "internal/adapter/secret", "internal/text/redact"),
		"internal/text/redact":      {"cib"},
		"internal/adapter/secret":   hand(),
		"internal/ra/shipped":       append(hand(), "blueprint", "internal/adapter/cloudkeys", "internal/adapter/secret", "internal/ra/neutron", "internal/ra/nova", "colo", "galera", "internal/api/client", "internal/ra/keeper", "internal/ra/qemu", "intent", "shell/crm"),
		"internal/ra/novafront":     {"cib", "colo", "internal/api/client", "internal/ra/nova"},
		"internal/adapter/qmp":      {},
		"internal/adapter/ssh":      {},
		"internal/ra/qemu":          {"colo", "internal/adapter/qmp"},
		"internal/ra/keeper":        {"colo", "ops", "internal/api/client", "internal/ra/qemu"},
		"internal/adapter/alerts":   append(hand(), "alert"),
		"internal/adapter/corosync": append(hand(), "group", "quorum"),
		"internal/adapter/device":   append(hand(), "qdevice", "quorum", "internal/text/token"),
		"internal/check/qnetd":      {"internal/check/need"},
		"internal/text/token":       {},
		"internal/adapter/remote":   append(hand(), "fence", "journal", "jsonread", "lrm", "internal/adapter/runner"),
		"internal/adapter/witness":  append(hand(), "qdevice", "internal/adapter/device"),
		"internal/adapter/sbd":      append(hand(), "sbd", "internal/text/textfile", "internal/host/linux", "internal/api/client"), "internal/compat/sbdtools": face("internal/face", "internal/adapter/sbd", "sbd", "internal/host/linux"),
		"internal/adapter/setup": face("internal/face", "internal/host", "internal/text/token"),
		"internal/api/access":    append(hand(), "internal/text/token"), "internal/api/apiserver": slices.Concat(nouns, []string{"view", "promtext", "drbd", "internal/api/access", "internal/text/redact"}),
		"internal/api/apiserver/fake": slices.Concat(nouns, []string{"internal/api/apiserver", "doctor"}),
		"internal/api/client":         slices.Concat(nouns, []string{"internal/api/apiserver", "jsonread"}),
		"internal/face":               face(),
		"internal/check/facetest":     face("internal/face", "internal/api/apiserver/fake", "internal/compat/crmsimulate"),
		"internal/compat/crmtools":    face("internal/face", "internal/adapter/runner", "internal/adapter/secret", "fence"),
		"internal/compat/corotools":   face("internal/face"),
		"internal/plan":               face("internal/face", "drbd", "insight", "internal/compat/crmsimulate"), "internal/console": face("internal/face", "insight", "internal/ra/inprocess", "internal/plan", "internal/api/access", "internal/console/archive"),
		"internal/console/dist": {}, "internal/console/archive": face(),
		"internal/compat/crmsimulate": slices.Concat(nouns, speakers, []string{"sched", "transit", "internal/face"}),
		"internal/check/conformance":  slices.Concat(nouns, speakers, []string{"sched", "transit", "internal/compat/crmsimulate", "internal/face"}),
		"internal/lab/playground":     face("internal/face", "blueprint", "internal/adapter/setup", "internal/host", "examples", "packaging", "internal/lab/playground/whole"), "internal/lab/playground/whole": {"internal/adapter/qmp"},
		"internal/lab/sim":      {everyone, "-internal/cli", "-internal/lab/playground", "-internal/lab/rehearse"},
		"internal/lab/rehearse": slices.Concat(nouns, []string{"sched", "sched/report", "control", "engine", "ticket", "insight", "internal/lab/sim"}),
		"cmd/mainstay":          {"internal/cli"},
		"test/e2e":              {everyone},
		"test/shells":           {everyone},
		"internal/check/need":   {},
		"test/messages":         {"internal/node", "internal/node/daemon", "member"},
		"bench/compare":         {"internal/lab/playground"},
		"packaging":             {}, "internal/check/lint": {"cib/option"}, "internal/adapter/tickets": append(hand(), "ticket", "ticket/outlook", "internal/api/client", "internal/text/textfile"), "internal/compat/boothtools": face("internal/face", "internal/adapter/tickets", "ticket"),
	}
}

// nodeRows is the table of the event loop and the services around it. The loop and the services do
// not import each other; the daemon connects them.
func nodeRows() map[string][]string {
	const queue, lines = "internal/node/workqueue", "internal/node/linefile"
	return map[string][]string{
		"internal/node": {"agent", "cib", "conf", "engine", "journal", "lrm", "member", "ops", "qdevice", "quorum", "replica",
			"internal/host", "internal/adapter/remote", "internal/adapter/runner", "internal/adapter/wire"},
		queue:                      {},
		lines:                      {},
		"internal/node/audit":      {"engine", "member", "ops", "internal/api/access", queue, lines},
		"internal/node/background": {"conf", "engine", "internal/host", "internal/host/linux", queue},
		"internal/node/checkup":    {"agent", "cib", "doctor", "engine", "fence", "member", "ops", "internal/adapter/runner", "internal/adapter/secret"},
		"internal/node/confsync":   {"engine", "member"},
		"internal/node/drbdwatch":  {"cib", "drbd", "ops"},
		"internal/node/history":    {"cib", "engine", "member", "ops", queue, lines},
		"internal/node/sbdwatch":   {"cib", "engine", "fence", "sbd", "internal/adapter/sbd", "internal/compat/sbdtools"},
		"internal/node/secrets":    {"cib", "engine", "member", "ops", "internal/adapter/secret"},
		"internal/node/versions":   {"cib", "engine", "member", "ops", "replica"},
		"internal/node/outages":    {"availability", "cib", "engine", "member", "ops", "sched", "status", queue, lines},
		"internal/node/transfer":   {"member", "ops"},
		"internal/node/query":      {"control", "engine", "member", "ops"},
		"internal/node/users":      {"engine", "ops", "internal/api/access"},
		"internal/node/daemon": slices.Concat(hand(), []string{
			"alert", "attr", "drbd", "engine", "fence", "insight", "intent", "journal", "quorum", "replica", "sbd", "sched",
			"internal/adapter/alerts", "internal/adapter/corosync", "internal/adapter/device", "internal/adapter/remote",
			"internal/adapter/runner", "internal/adapter/sbd", "internal/adapter/setup", "internal/api/access", "internal/api/apiserver",
			"internal/compat/boothtools", "internal/compat/corotools", "internal/compat/crmtools", "internal/compat/sbdtools",
			"internal/host/linux", "internal/host/systemd", "internal/ra/inprocess", "internal/ra/shipped",
			"internal/node", "internal/node/audit", "internal/node/background", "internal/node/drbdwatch", "internal/node/history",
			"internal/node/sbdwatch", "internal/node/secrets", "internal/node/users", "internal/node/versions", queue,
			"doctor", "internal/adapter/secret", "internal/api/client", "internal/node/checkup", "internal/node/confsync", "internal/node/outages", "internal/node/transfer",
			"internal/node/addresswatch", "internal/node/linkcheck", "internal/node/query"}),
		"internal/node/linkcheck":    {"member"},
		"internal/node/addresswatch": {"cib", "ops", "internal/ra/address"},
	}
}

// hand is the row of a package that touches the machine and has no opinion.
func hand() []string {
	return slices.Concat(nouns, []string{"internal/host", "internal/host/hostcache", "internal/host/logging"})
}

// face is the row of a package that talks to a running cluster as its user does.
func face(more ...string) []string {
	return slices.Concat(nouns, speakers, []string{"sched", "errand", "internal/api/client", "internal/api/apiserver", "internal/text/textfile", "internal/host/logging", "internal/text/redact", "internal/adapter/ssh"}, more)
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
				"package %s has no row in the import table; give it one in internal/check/lint/imports.go", p.Path))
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
	if slices.Contains(row, "-"+to) || slices.Contains(row, "-"+path.Dir(to)) { // an exclusion covers the packages one level below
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
