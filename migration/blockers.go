// Package migration judges whether a Pacemaker cluster can move to Mainstay: what stands in the
// way, and where the two schedulers decide differently.
package migration

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/conf"
	"mainstay/internal/pure/workload"
	"mainstay/lockspace"
)

// Cluster is what is known of the cluster to be migrated.
type Cluster struct {
	CIB          *cib.Elem // nil if unknown
	Corosync     []byte    // corosync.conf; nil if unknown
	CorosyncName string    // its file name, for messages
	KeepCorosync bool      // Mainstay is to replace only Pacemaker
	Lockspaces   []string  // the DLM lockspaces that a node has joined
	RunsDLM      bool      // dlm_controld is running on that node
}

// Finding is something that the operator must know before the migration.
type Finding struct {
	Blocker bool   `json:"blocker"` // the cluster cannot migrate as it is; otherwise a warning
	Subject string `json:"subject"`
	Text    string `json:"text"`
	Remedy  string `json:"remedy,omitempty"`
}

// Blockers lists what prevents a migration, followed by the warnings.
func Blockers(c Cluster) []Finding {
	var all []Finding
	if c.CIB != nil {
		all = configurationFindings(c.CIB)
		for _, r := range resolve.AsWritten(c.CIB).Resources() {
			all = append(all, resourceFindings(r)...)
			all = append(all, leaseFindings(r)...)
		}
	}
	all = append(all, dlmFindings(c)...)
	if c.Corosync != nil {
		all = append(all, corosyncFindings(c)...)
	}
	warnings := slices.DeleteFunc(slices.Clone(all), func(f Finding) bool { return f.Blocker })
	return append(slices.DeleteFunc(all, func(f Finding) bool { return !f.Blocker }), warnings...)
}

// Blocked reports whether one of the findings is a blocker.
func Blocked(findings []Finding) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool { return f.Blocker })
}

// configurationFindings validates the CIB as loading it would.
func configurationFindings(root *cib.Elem) []Finding {
	var out []Finding
	for _, port := range []string{"remote-tls-port", "remote-clear-port"} {
		if value := root.Get(port); value != "" && value != "0" {
			out = append(out, Finding{Subject: port, Text: "Mainstay does not serve the CIB on a TCP port, so tools that set CIB_server stop working",
				Remedy: "run those tools over ssh, or use the web console"})
		}
	}
	root, err := upgrade(root)
	if err != nil {
		return append(out, Finding{Blocker: true, Subject: "CIB", Text: err.Error(), Remedy: `run "cibadmin --upgrade --force"`})
	}
	root, problems := cib.Convert(root)
	for _, p := range slices.Concat(problems, resolve.Validate(root)) {
		subject := "CIB"
		if p.ID != "" {
			subject = p.ID
		}
		out = append(out, Finding{Blocker: p.Severity == cib.Error, Subject: subject, Text: p.Msg, Remedy: p.Remedy})
	}
	return out
}

// upgrade converts a document of an older schema. One of pacemaker-3 is used as it is.
func upgrade(root *cib.Elem) (*cib.Elem, error) {
	if strings.HasPrefix(root.Get("validate-with"), "pacemaker-3.") {
		return root, nil
	}
	return cib.UpgradeTo(root, cib.ValidateWith)
}

func resourceFindings(r *resolve.Resource) []Finding {
	const replace = `Mainstay does not speak the protocol of pacemaker_remoted`
	e := r.Elem()
	switch class := e.Get("class"); {
	case isUnsupportedClass(class):
		return []Finding{{Blocker: true, Subject: e.ID(), Text: "Mainstay does not run agents of class " + class,
			Remedy: "replace the resource with an OCF or systemd resource"}}
	case e.Name() == "primitive" && option.RemoteNode.Get(r.Meta()) != "":
		return []Finding{{Blocker: true, Subject: e.ID(), Text: fmt.Sprintf("this is the guest node %s, and %s", option.RemoteNode.Get(r.Meta()), replace),
			Remedy: `move its resources away and unset remote-node; after the migration, run "mainstay remote" in the guest and set it again`}}
	case e.Name() == "bundle" && e.Child("primitive") != nil && !r.Disabled():
		return []Finding{{Blocker: true, Subject: e.ID(), Text: "the containers of this bundle must restart, because " + replace,
			Remedy: "stop the bundle before the migration, and start it afterwards"}}
	case e.Name() == "primitive" && restartsWithOptionalOrder(r):
		return []Finding{{Subject: e.ID(), Text: restartTypeIgnored, Remedy: restartTypeRemedy}}
	}
	return nil
}

// leaseFindings warns of a server that depends on monitors, which maintenance mode suspends.
func leaseFindings(r *resolve.Resource) []Finding {
	w, _ := workload.Find(r.Elem().Get("provider") + ":" + r.Elem().Get("type"))
	if w.LeaseParam == "" || r.Disabled() {
		return nil
	}
	return []Finding{{Subject: r.ID,
		Text: "no monitor runs during the migration, so a primary that has a write lease may stop accepting writes",
		Remedy: "lengthen the lease: raise the monitor's timeout, or " + w.LeaseParam + " if it is set;" +
			" changing that parameter restarts the resource"}}
}

func isUnsupportedClass(class string) bool { return class == "upstart" || class == "nagios" }

const (
	restartTypeIgnored = "Mainstay ignores the deprecated restart-type=restart, so an optional order does not restart the resource"
	restartTypeRemedy  = "make its order constraints mandatory"
)

func restartsWithOptionalOrder(r *resolve.Resource) bool {
	return r != nil && option.RestartType.Get(r.Meta()) == "restart"
}

// dlmFindings blocks the end of a Corosync that DLM uses, or is about to use.
func dlmFindings(c Cluster) []Finding {
	var users []string
	if c.CIB != nil {
		users = listLockUsers(resolve.AsWritten(c.CIB))
	}
	for _, name := range c.Lockspaces {
		users = append(users, "lockspace "+name)
	}
	if len(users) == 0 && c.RunsDLM {
		users = []string{"dlm_controld"}
	}
	if len(users) == 0 || c.KeepCorosync {
		return nil
	}
	return []Finding{{Blocker: true, Subject: "DLM (" + strings.Join(users, ", ") + ")",
		Text: "dlm_controld cannot move from Corosync to Mainstay's ring while it is running",
		Remedy: "migrate with --keep-corosync, which needs Corosync 3.1 and leaves the file systems mounted; " +
			"or stop DLM and its users on all nodes, and start them after the migration"}}
}

// listLockUsers returns the resources that run DLM or take its locks, unless they or DLM are disabled.
func listLockUsers(config *resolve.Config) (users []string) {
	configured, enabled := false, false
	for _, r := range config.Resources() {
		use := lockspace.UseOf(r)
		if use == lockspace.ControlDaemon {
			configured, enabled = true, enabled || !r.Disabled()
		}
		if use != lockspace.Unrelated && !r.Disabled() {
			users = append(users, r.Elem().ID())
		}
	}
	if configured && !enabled {
		return nil
	}
	return users
}

func corosyncFindings(c Cluster) []Finding {
	var out []Finding
	_, problems := parseCorosync(c)
	for _, p := range problems {
		if p.Severity == conf.Info {
			continue
		}
		subject := p.File
		if p.Line > 0 {
			subject = fmt.Sprintf("%s:%d", p.File, p.Line)
		}
		if p.Key == "nodelist.node.nodeid" && strings.Contains(p.Msg, "has no nodeid") {
			p.Msg, p.Remedy = `the node has no nodeid; "mainstay migrate run" adds the ID that Corosync derives`, ""
		}
		text := p.Msg
		if p.Key != "" {
			text = p.Key + ": " + text
		}
		out = append(out, Finding{Blocker: p.Severity == conf.Error, Subject: subject, Text: text, Remedy: p.Remedy})
	}
	return out
}

// parseCorosync reads corosync.conf as the daemon will after the migration.
func parseCorosync(c Cluster) (*conf.Config, []conf.Problem) {
	parsed, problems := conf.Parse(c.Corosync, c.CorosyncName)
	if !c.KeepCorosync || parsed != nil && parsed.Engine == "corosync" {
		return parsed, problems
	}
	return conf.Parse(slices.Concat(c.Corosync, []byte("\nsystem {\n engine: corosync\n}\n")), c.CorosyncName)
}

// Tolerance is how long a node may stall before it is fenced, before and after the migration.
type Tolerance struct{ Corosync, Mainstay time.Duration }

// CompareTolerance derives both tolerances from corosync.conf. It fails if that is unknown or invalid.
func CompareTolerance(c Cluster) (Tolerance, bool) {
	if c.Corosync == nil {
		return Tolerance{}, false
	}
	ours, problems := parseCorosync(c)
	if conf.Failed(problems) {
		return Tolerance{}, false
	}
	theirs := *ours
	theirs.Engine = "corosync"
	return Tolerance{Corosync: theirs.StallTolerance(), Mainstay: ours.SurvivedStall()}, true
}
