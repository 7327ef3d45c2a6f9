package openstack

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/conf"
	"mainstay/internal/api/failure"
	"mainstay/internal/node"
	"mainstay/internal/text/bounded"
	"mainstay/internal/workflow"
)

// cloudFiles are where a node has what "check" reads without FILE, in the order in which
// services do.
var cloudFiles = []string{
	"/etc/haproxy/haproxy.cfg", "/etc/mysql/my.cnf", "/etc/mysql/conf.d/*.cnf", "/etc/mysql/mariadb.conf.d/*.cnf",
	"/etc/keystone/keystone.conf", "/etc/glance/glance-api.conf", "/etc/placement/placement.conf", "/etc/nova/nova.conf",
	"/etc/neutron/*.conf", "/etc/neutron/*.ini", "/etc/neutron/plugins/ml2/*.ini", "/etc/cinder/cinder.conf", "/etc/heat/heat.conf",
	"/etc/ceilometer/ceilometer.conf", "/etc/openstack-dashboard/local_settings.py", "/etc/openstack-dashboard/local_settings.d/*.py",
	"/etc/swift/*-server.conf", "/etc/swift/keystone-authtoken.conf",
	"/etc/default/keystone", "/etc/default/*-api", "/etc/default/nova-api-metadata", "/etc/default/neutron-server",
}

// listCloudFiles adds the files of the other services in the catalog.
func listCloudFiles() []string {
	patterns := slices.Clone(cloudFiles)
	for _, d := range blueprint.Daemons() {
		if d.ConfigFlag == "" && !slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, _ := filepath.Match(pattern, d.Config) // the patterns are valid
			return matches
		}) {
			patterns = append(patterns, d.Config)
		}
	}
	return patterns
}

// ProblemEvent returns the event that reports a problem in a file.
func ProblemEvent(p conf.Problem) workflow.Event {
	remedy := p.Remedy
	p.Remedy = ""
	return workflow.Event{Level: workflow.Diagnostic, Text: p.String(), Remedy: remedy}
}

// ReadSources reads the named files or, without names, the known service files below root.
func (dep *Deployer) ReadSources(root string, names []string) ([]blueprint.Source, error) {
	var out []blueprint.Source
	for _, name := range names {
		text, err := dep.operator.Input(name)
		if err != nil {
			return nil, err
		}
		out = append(out, blueprint.Source{Path: name, Text: string(text)})
	}
	if len(names) > 0 {
		return out, nil
	}
	unused := dep.listUnusedServices(root)
	for _, pattern := range listCloudFiles() {
		if slices.Contains(unused, strings.Split(pattern, "/")[2]) {
			continue
		}
		found, _ := filepath.Glob(filepath.Join(root, pattern)) // the patterns are sound
		for _, name := range found {
			text, err := bounded.ReadFile(name)
			if errors.Is(err, fs.ErrNotExist) {
				continue // a link to nowhere
			}
			if err != nil {
				return nil, failure.Wrap(failure.NoInput, err)
			}
			out = append(out, blueprint.Source{Path: name, Text: string(text), Sure: true})
		}
	}
	if len(out) == 0 {
		return nil, failure.Newf(failure.NoInput, "no OpenStack, HAProxy or MariaDB configuration files found on this host (%s …)", strings.Join(cloudFiles[:2], ", ")).
			WithRemedy("specify the files to check")
	}
	return out, nil
}

// listUnusedServices names the directories of /etc that belong to services which the node's
// generated cloud does not have. Their packages may be installed, with their default settings.
func (dep *Deployer) listUnusedServices(root string) []string {
	text, err := bounded.ReadFile(filepath.Join(root+"/", dep.statePath(node.CloudFile)))
	cloud, problems := blueprint.Parse(text, node.CloudFile)
	if err != nil || conf.Failed(problems) { // not a generated cloud, so everything is checked
		return nil
	}
	unused := slices.DeleteFunc(blueprint.ServiceNames(), cloud.Has)
	if !cloud.Has("horizon") {
		unused = append(unused, "openstack-dashboard")
	}
	return unused
}
