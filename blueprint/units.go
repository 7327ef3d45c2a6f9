package blueprint

import (
	"slices"
	"strings"
)

// UnitOverrides is the directory whose systemd units replace those of the packages.
const UnitOverrides = "/etc/systemd/system/"

// unitCopy begins a copy of a packaged unit.
const unitCopy = "# Copied from the package by \"mainstay openstack apply\", without its dependencies on units that the cluster starts.\n"

// DetachUnit returns the file that keeps a service unit from starting a database, a broker or another
// service behind the cluster's back. It takes the packaged unit and the current replacement, which
// may be empty, and reports whether a file is needed.
//
// A drop-in cannot remove a dependency, so the file is a copy, which follows the package at each
// apply. An operator's own replacement is edited instead.
func DetachUnit(unit, packaged, replacement string) (File, bool) {
	original, header := packaged, unitCopy
	if replacement != "" && !strings.HasPrefix(replacement, unitCopy) {
		original, header = replacement, ""
	}
	detached := dropDependencies(original, listManagedUnits())
	f := whole(UnitOverrides+unit+".service", "root:root", 0o644, header+detached)
	f.Then = reloadUnits()
	if detached == original {
		f.Obsolete = true
		return f, strings.HasPrefix(replacement, unitCopy)
	}
	return f, true
}

// listManagedUnits names the units that only the cluster may start, with their aliases, and the
// other databases that Debian's units would start in MariaDB's place.
func listManagedUnits() []string {
	out := []string{"mariadb", "mysql", "mysqld", "postgresql", "mongodb", "rabbitmq-server", "memcached", "haproxy"}
	for _, s := range services() {
		for _, d := range s.daemons {
			out = slices.Concat(out, d.Units, d.otherUnits)
		}
	}
	return out
}

// dropDependencies removes services from the directives of a unit that would start them.
func dropDependencies(text string, names []string) string {
	var out strings.Builder
	directive := ""
	for line := range strings.Lines(text) {
		if directive += line; strings.HasSuffix(strings.TrimSpace(line), `\`) && !strings.HasPrefix(directive, "#") {
			continue
		}
		key, value, _ := strings.Cut(directive, "=")
		all := strings.Fields(strings.ReplaceAll(value, `\`+"\n", " "))
		kept := slices.DeleteFunc(slices.Clone(all), func(unit string) bool {
			name, isService := strings.CutSuffix(unit, ".service")
			return isService && slices.Contains(names, name)
		})
		switch {
		case len(kept) == len(all) || !slices.Contains([]string{"Wants", "Requires", "BindsTo", "Upholds"}, strings.TrimSpace(key)):
			out.WriteString(directive)
		case len(kept) > 0:
			out.WriteString(key + "=" + strings.Join(kept, " ") + "\n")
		}
		directive = ""
	}
	return out.String() + directive
}

// IsUnit reports whether a reload of systemd's units is all that puts the file into effect.
func (f File) IsUnit() bool { return slices.Equal(f.Then, reloadUnits()) }

func reloadUnits() []string { return []string{"systemctl", "daemon-reload"} }
