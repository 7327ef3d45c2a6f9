package openstack

import (
	"fmt"
	"os"
	"slices"

	"mainstay/blueprint"
	"mainstay/ops"
)

// detectRelease finds out for which release to generate. During an upgrade, that is the newest one.
func (s *site) detectRelease() {
	entries, _ := os.ReadDir(s.path("/usr/lib/python3/dist-packages")) // absent if nothing is installed
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	if s.releases = blueprint.FindReleases(names); len(s.releases) > 0 {
		s.cloud.Release = s.releases[len(s.releases)-1]
	}
}

// reportRelease names the installed release and its workarounds.
func (dep *Deployer) reportRelease(s *site) {
	if len(s.releases) == 0 {
		return
	}
	dep.Infof("OpenStack %s is installed", s.cloud.Release)
	workarounds := s.cloud.Workarounds()
	if s.detached {
		workarounds = append(workarounds, "copies replace the packaged units that would start a database or another service")
	}
	for _, w := range workarounds {
		dep.Infof("  workaround: %s", w)
	}
	dep.warnOfRelease(s)
}

func (dep *Deployer) warnOfRelease(s *site) {
	switch {
	case len(s.releases) > 1:
		dep.Warn(fmt.Sprintf("this node has packages of OpenStack %s and %s; the settings are for the latter", s.releases[0], s.cloud.Release),
			"complete the upgrade of the packages")
	case len(s.releases) == 1 && !s.cloud.Release.Tested():
		dep.Warn(fmt.Sprintf("OpenStack %s has not been tested with this version of Mainstay", s.cloud.Release),
			fmt.Sprintf("try it on a test system first; %s and %s are tested", blueprint.Zed, blueprint.Epoxy))
	}
}

// useOldestRelease generates the cluster's resources for the oldest release of any controller, so
// that none starts where its program is missing. Each node's files follow its own release.
func (dep *Deployer) useOldestRelease(s *site, all ops.Deployed) {
	if len(all.Releases) < 2 {
		return
	}
	s.cloud.Release = blueprint.Release(all.Releases[0])
	dep.Warn(fmt.Sprintf("the controllers have OpenStack %s and %s, whose services may not work together", s.cloud.Release, blueprint.Release(slices.Max(all.Releases))),
		"follow OpenStack's upgrade notes, and run this command again when all nodes are upgraded")
}
