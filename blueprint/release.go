package blueprint

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Release is an OpenStack release, numbered like Nova's major version. The zero value means that no
// OpenStack package was found, and is treated as Zed.
type Release int

// The releases at which the generated cloud changes.
const (
	Zed     Release = 26 // Debian 12
	Caracal Release = 29 // 2024.1
	Epoxy   Release = 31 // 2025.1, Debian 13

	newestRelease Release = math.MaxInt
)

// String returns the name of the release.
func (r Release) String() string {
	switch {
	case r < Zed:
		return "Yoga or earlier"
	case r == Zed:
		return "Zed"
	}
	n := int(r-Zed) - 1
	return fmt.Sprintf("%d.%d", 2023+n/2, 1+n%2)
}

// Tested reports whether the generated cloud has been tested with the release.
func (r Release) Tested() bool { return r == Zed || r == Epoxy }

// neutronBehindNova is the difference between the major versions of the two.
const neutronBehindNova = 5

// FindReleases returns the releases of the projects among the names of Python's installed
// distributions, such as "nova-31.0.0.egg-info", oldest first.
func FindReleases(names []string) []Release {
	behindNova := map[string]int{"nova": 0, "neutron": neutronBehindNova, "keystone": 4, "glance": 1, "cinder": 5}
	var out []Release
	for _, name := range names {
		project, version, _ := strings.Cut(name, "-")
		text, _, _ := strings.Cut(version, ".")
		major, err := strconv.Atoi(text)
		if offset, known := behindNova[project]; known && err == nil {
			out = append(out, Release(major+offset))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func (c *Cloud) release() Release {
	if c.Release == 0 {
		return Zed
	}
	return c.Release
}

// workaround avoids a defect in a range of releases.
type workaround struct {
	applies     func(*Cloud) bool
	first, last Release
	summary     string
}

// The generator asks needs for each of these, so plan lists exactly those that it applies.
var (
	neutronServerLauncher = workaround{hasNeutron, 0, Epoxy - 1, "neutron-server replaces uWSGI, under which Neutron loses notifications to its agents"}
	dhcpAgentLauncher     = workaround{hasNeutronAgents, Zed, Zed, "a launcher keeps the second DHCP server of a network without a router working"}
	l3AgentLauncher       = workaround{hasHARouters, Zed, Epoxy, "a launcher gives each node its own VRRP priority, and keeps backup routers silent"}
	neutronWorkerUnits    = workaround{hasNeutron, Epoxy, newestRelease, "generated units run Neutron's background workers, for which Debian has none"}
	scssScanner           = workaround{hasHorizon, 0, newestRelease, "Horizon initializes pyScss early, which keeps package upgrades from failing"}
)

func hasHorizon(c *Cloud) bool       { return c.Has("horizon") }
func hasNeutron(c *Cloud) bool       { return c.Has("neutron") }
func hasNeutronAgents(c *Cloud) bool { return hasNeutron(c) && usesAgents(c) }
func hasHARouters(c *Cloud) bool     { return hasNeutronAgents(c) && !c.Passive }

func (c *Cloud) needs(w workaround) bool {
	return w.applies(c) && w.first <= c.release() && c.release() <= w.last
}

// Workarounds describes the workarounds that the cloud's release needs.
func (c *Cloud) Workarounds() []string {
	var out []string
	for _, w := range []workaround{neutronServerLauncher, dhcpAgentLauncher, l3AgentLauncher, neutronWorkerUnits, scssScanner} {
		if c.needs(w) {
			out = append(out, w.summary)
		}
	}
	return out
}
