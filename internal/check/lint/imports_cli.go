package lint

import (
	"maps"
	"slices"
)

// commandLine is the import table of internal/cli and of the packages that do its commands' work.
// Only internal/cli imports a command family.
func commandLine() map[string][]string {
	table := commandFamilies()
	table["internal/cli"] = slices.AppendSeq(family("internal/adapter/remote", "internal/adapter/runner", "internal/cli/manual", "internal/compat/boothtools", "internal/compat/corotools", "internal/compat/crmsimulate", "internal/compat/crmtools", "internal/compat/sbdtools", "internal/host/linux", "internal/lab/playground", "internal/node/process", "internal/plan", "internal/ra/shipped"), maps.Keys(table))
	maps.Copy(table, map[string][]string{
		"internal/workflow/backup":    commandLogic("engine", "internal/adapter/sbd", "internal/adapter/secret", "internal/adapter/tickets", "internal/node", "replica", "ticket"),
		"internal/adapter/handover":   {"internal/host/hostfs", "internal/host/systemd"},
		"internal/workflow/lifecycle": commandLogic("engine", "internal/workflow/provision", "internal/adapter/setup", "internal/host/systemd", "internal/node", "internal/node/daemon"),
		"internal/workflow/migrator":  commandLogic("engine", "internal/adapter/handover", "internal/adapter/sbd", "internal/adapter/setup", "internal/compat/sbdtools", "internal/node", "internal/workflow/change", "migration", "migration/cutover"),
		"internal/adapter/cloudkeys":  {"blueprint", "internal/adapter/secret", "ops"},
		"internal/workflow/openstack": commandLogic("fence", "insight", "internal/adapter/ssh", "internal/ra/nova", "internal/adapter/cloudkeys", "internal/adapter/secret", "internal/node", "internal/workflow/change"),
		"internal/workflow/provision": commandLogic("internal/adapter/handover", "internal/adapter/setup", "internal/host/systemd", "internal/node", "sbd"),
		"internal/adapter/replay":     {"cib", "graph", "internal/host/hostfs", "internal/text/textfile", "migration"},
		"internal/workflow/ticketctl": commandLogic("internal/adapter/tickets", "ticket", "ticket/outlook"),
		"internal/workflow/upgrade":   {"cib", "internal/api/client", "internal/face", "internal/host/linux", "internal/node", "internal/node/daemon", "internal/node/process", "lrm", "ops"},
		"internal/cli/command":        {"cib", "intent", "internal/face", "internal/face/session"},
		"internal/cli/manual":         {"conf", "internal/face", "internal/text/roff"},
		"internal/compat/bmft":        commandLogic("internal/workflow/provision", "internal/adapter/setup", "internal/node"),
		"internal/compat/crmshell":    commandLogic("engine", "insight", "internal/workflow/lifecycle", "internal/workflow/provision", "internal/adapter/runner", "internal/adapter/sbd", "internal/adapter/ssh", "internal/compat/crmtools", "internal/workflow/change", "internal/ra/catalog", "sbd"),
		"internal/compat/pcsshell":    commandLogic("internal/workflow/lifecycle", "internal/workflow/provision", "internal/adapter/setup", "internal/adapter/sbd", "internal/adapter/ssh", "internal/compat/crmsimulate", "internal/node", "ticket"),
		"internal/face/session":       {"cib", "intent", "internal/api/client", "internal/compat/crmtools", "internal/face", "internal/workflow/change", "internal/ra/catalog", "ops", "sched", "status"},
		"internal/host/hostcache":     {},
		"internal/host/hostfs":        {},
		"internal/host/systemd":       {"internal/host/hostfs", "packaging"},
		"internal/node/process":       {"conf", "internal/adapter/setup", "internal/api/client", "internal/face", "internal/host/hostfs", "internal/host/logging", "internal/host/systemd", "internal/node"},
		"internal/workflow/change":    {"cib", "intent", "internal/ra/catalog", "sched", "shell/crm"},
		"internal/ra/catalog":         {"agent", "cib", "internal/compat/sbdtools", "internal/host/hostfs", "internal/lab/playground"},
		"internal/text/roff":          {},
	})
	return table
}

func commandFamilies() map[string][]string {
	return map[string][]string{
		"internal/cli/backupcmd":    family("engine", "internal/workflow/backup", "internal/workflow/provision", "internal/adapter/secret", "internal/adapter/setup", "internal/host/linux", "internal/node", "internal/node/process", "replica"),
		"internal/cli/clustercmd":   family("internal/workflow/lifecycle", "engine", "internal/workflow/provision", "internal/adapter/setup", "internal/node", "internal/node/daemon"),
		"internal/cli/configurecmd": family("insight", "internal/workflow/change"),
		"internal/cli/consolecmd":   family("internal/api/access", "internal/console", "internal/console/dist", "internal/lab/rehearse", "internal/node/daemon", "internal/node/process", "internal/workflow/change"),
		"internal/cli/daemoncmd":    family("internal/workflow/provision", "internal/adapter/remote", "internal/adapter/setup", "internal/workflow/ticketctl", "internal/adapter/tickets", "internal/workflow/upgrade", "internal/host/hostcache", "internal/host/systemd", "internal/node", "internal/node/daemon", "internal/node/process"),
		"internal/cli/heartbeatcmd": family("internal/adapter/setup", "internal/compat/bmft"),
		"internal/cli/inspectcmd":   family("availability", "doctor", "drbd", "engine", "galera", "insight", "internal/compat/crmtools", "internal/plan", "internal/ra/inprocess"),
		"internal/cli/labcmd":       family("internal/workflow/provision", "internal/adapter/tickets", "internal/compat/crmsimulate", "internal/lab/playground", "internal/lab/rehearse", "internal/lab/sim", "internal/node/process", "internal/workflow/change", "internal/ra/catalog", "ticket"),
		"internal/cli/migratecmd":   family("engine", "internal/adapter/handover", "internal/workflow/migrator", "internal/adapter/replay", "internal/compat/corotools", "internal/compat/crmtools", "internal/compat/sbdtools", "migration", "migration/cutover"),
		"internal/cli/nodecmd":      family("insight", "internal/workflow/provision", "internal/workflow/change"),
		"internal/cli/openstackcmd": family("internal/workflow/openstack", "internal/node/process", "internal/ra/novafront"),
		"internal/cli/resourcecmd":  family("internal/compat/crmtools", "internal/workflow/change"),
		"internal/cli/shellcmd":     family("internal/compat/crmshell", "internal/compat/pcsshell", "internal/compat/sbdtools"),
		"internal/cli/sitecmd":      family("insight", "internal/workflow/ticketctl", "internal/adapter/tickets", "internal/node/process", "internal/workflow/change", "ticket/twin"),
		"internal/cli/storagecmd":   family("drbd", "galera", "internal/node/process", "internal/ra/shipped"),
		"internal/cli/witnesscmd":   family("internal/adapter/witness", "internal/node", "internal/node/process", "qdevice"),
	}
}

// commandLogic is the row of a package that works on behalf of a command.
func commandLogic(more ...string) []string {
	return append(face("internal/face", "internal/face/session", "internal/host/hostfs"), more...)
}

// family is the row of a package that defines commands.
func family(more ...string) []string { return append(commandLogic("internal/cli/command"), more...) }
