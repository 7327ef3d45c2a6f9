// Package removal decides which packages of Pacemaker's stack can be removed from a
// migrated host, and what must be arranged so that their removal takes nothing else along.
package removal

import (
	"maps"
	"path"
	"slices"
	"strings"

	"mainstay/cib"
)

// StandIn names the empty package that takes the place of the old ones in dependencies. It is
// made for each host, because pacemaker and pacemaker-remote conflict with each other's name.
const StandIn = "mainstay-migrated"

// Package is an installed package. Its relations list names, with every alternative.
type Package struct {
	Depends  []string
	Wants    []string // recommended and suggested
	Provides []string
	// Files are those of its files that match Patterns or a Use.
	Files []string
}

// Use is a file that the cluster needs.
type Use struct {
	Path  string
	Agent string // as the operator knows it
}

// Host is what a decision rests on.
type Host struct {
	Packages map[string]Package
	Uses     []Use
	// Corosync and QuorumDevice say that the cluster runs on the installed daemons.
	Corosync, QuorumDevice bool
}

// Plan is the decision for a host. All lists are sorted.
type Plan struct {
	// Removable are the old packages that can go.
	Removable []string `json:"removable,omitempty"`
	// Needed has the reason for each package that the cluster needs.
	Needed map[string]string `json:"needed,omitempty"`
	// Keep are the packages that apt must not remove automatically.
	Keep []string `json:"keep,omitempty"`
	// Provides and Depends are the relations of StandIn. Without any, it is not needed.
	Provides []string `json:"provides,omitempty"`
	Depends  []string `json:"depends,omitempty"`
}

// Old returns the packages that Mainstay replaces.
func Old() []string {
	return []string{"corosync", "corosync-qdevice", "crmsh", "pacemaker", "pacemaker-cli-utils", "pacemaker-remote", "pcs", "sbd"}
}

// Patterns returns the shell patterns of the files that Decide must know. "*" also matches "/".
func Patterns() []string {
	return []string{"/bin/*", "/sbin/*", "/usr/bin/*", "/usr/sbin/*", "/usr/lib/ocf/*", "/usr/lib/stonith/*", "/usr/share/pacemaker/alerts/*"}
}

// Decide makes the plan for a host.
func Decide(h Host) Plan {
	p := Plan{Needed: h.findNeeded()}
	old := slices.DeleteFunc(Old(), func(name string) bool { return !h.has(name) })
	for _, name := range old {
		if p.Needed[name] != "" {
			p.Depends = append(p.Depends, name)
		} else {
			p.Removable = append(p.Removable, name)
		}
	}
	// apt would remove a package that depends on a removed one, or install pacemaker-remote for it.
	for _, name := range Old() {
		replaced := slices.Contains(p.Removable, name) || slices.Contains(h.Packages[StandIn].Provides, name) && p.Needed[name] == ""
		if replaced && h.hasDependent(name) {
			p.Provides = append(p.Provides, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.Packages)) {
		if p.Needed[name] != "" || !slices.Contains(Old(), name) && h.mayServeAgents(name, old) {
			p.Keep = append(p.Keep, name)
		}
	}
	return p
}

func (h Host) has(name string) bool {
	_, ok := h.Packages[name]
	return ok
}

func (h Host) findNeeded() map[string]string {
	needed := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(h.Packages)) {
		var agents []string
		for _, u := range h.Uses {
			if slices.Contains(h.Packages[name].Files, u.Path) && !slices.Contains(agents, u.Agent) {
				agents = append(agents, u.Agent)
			}
		}
		if len(agents) > 0 {
			needed[name] = "it contains " + strings.Join(agents, ", ")
		}
	}
	need := func(name, reason string) {
		if h.has(name) && needed[name] == "" {
			needed[name] = reason
		}
	}
	if h.Corosync {
		need("corosync", "the cluster runs on top of Corosync")
		if h.QuorumDevice {
			need("corosync-qdevice", "Corosync uses it for the quorum device")
		}
	}
	return needed
}

// hasDependent reports whether a package that may stay depends on name. The operator is unlikely
// to name pacemaker-cli-utils in a removal, and may want to keep the shells.
func (h Host) hasDependent(name string) bool {
	for _, other := range slices.Sorted(maps.Keys(h.Packages)) {
		if other != StandIn && other != "corosync-qdevice" && slices.Contains(h.Packages[other].Depends, name) {
			return true
		}
	}
	return false
}

// mayServeAgents reports whether a package has agents, or programs that only an old package may
// have kept installed. Agents run such programs without declaring it: ping comes with crmsh.
func (h Host) mayServeAgents(name string, old []string) bool {
	files := h.Packages[name].Files
	if slices.ContainsFunc(files, isAgent) {
		return true
	}
	return slices.ContainsFunc(files, isProgram) && slices.ContainsFunc(old, func(o string) bool {
		return slices.Contains(h.Packages[o].Depends, name) || slices.Contains(h.Packages[o].Wants, name)
	})
}

func isProgram(file string) bool { return strings.HasSuffix(path.Dir(file), "bin") }

func isAgent(file string) bool {
	return slices.ContainsFunc([]string{"/usr/lib/ocf/", "/usr/lib/stonith/", "/usr/share/pacemaker/alerts/", "/usr/sbin/fence_"},
		func(prefix string) bool { return strings.HasPrefix(file, prefix) })
}

// ListUses returns the files in which the agents of a configuration may be. It leaves out the
// agents that Mainstay implements itself, although an old package has a file for them.
func ListUses(root *cib.Elem) []Use {
	var uses []Use
	root.Child("configuration").Walk(func(e *cib.Elem) bool {
		switch e.Name() {
		case "alert":
			uses = append(uses, Use{Path: e.Get("path"), Agent: "the alert agent " + e.Get("path")})
		case "primitive", "template":
			name := strings.Join(slices.DeleteFunc([]string{e.Get("class"), e.Get("provider"), e.Get("type")}, func(s string) bool { return s == "" }), ":")
			if slices.Contains([]string{"ocf:pacemaker:remote", "ocf:pacemaker:controld", "stonith:external/sbd", "stonith:fence_watchdog"}, name) {
				break
			}
			for _, file := range listPlaces(e.Get("class"), e.Get("provider"), e.Get("type")) {
				uses = append(uses, Use{Path: file, Agent: name})
			}
		}
		return true
	})
	return uses
}

func listPlaces(class, provider, name string) []string {
	switch class {
	case "ocf":
		return []string{"/usr/lib/ocf/resource.d/" + provider + "/" + name}
	case "stonith":
		return []string{"/usr/sbin/" + name, "/usr/lib/stonith/plugins/" + name}
	case "lsb", "service", "systemd":
		unit := name
		if template, _, ok := strings.Cut(name, "@"); ok {
			unit = template + "@.service"
		} else if !slices.Contains([]string{".service", ".socket", ".mount", ".timer", ".path"}, path.Ext(name)) {
			unit += ".service"
		}
		return []string{"/etc/init.d/" + name, "/lib/systemd/system/" + unit, "/usr/lib/systemd/system/" + unit}
	}
	return nil
}
