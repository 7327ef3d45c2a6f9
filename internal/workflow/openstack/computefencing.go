package openstack

import (
	"slices"
	"strconv"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/fence"
)

const (
	topologyTag = "fencing-topology"
	// maxLevel is the highest index that a fencing level can have.
	maxLevel = 9
)

// recordFencing returns a configuration in which fence_compute is the last device of each fencing
// level that stops a compute host. Hosts without levels of their own get them.
func recordFencing(root *cib.Elem, hosts []string) *cib.Elem {
	setup := fence.FromCIB(root)
	configuration := root.Child("configuration")
	levels := slices.Clone(configuration.Child(topologyTag).Kids())
	for _, host := range hosts {
		ways := setup.Ways(host)
		if !slices.ContainsFunc(ways, setup.StopsMachine) {
			continue
		}
		for _, way := range ways[:min(len(ways), maxLevel)] {
			levels = putLevel(levels, way, setup.StopsMachine(way))
		}
	}
	if len(levels) == 0 {
		return root
	}
	topology := configuration.Child(topologyTag)
	if topology == nil {
		return root.Put(configuration.Append(cib.New(topologyTag).WithKids(levels)))
	}
	return root.Put(configuration.Put(topology.WithKids(levels)))
}

func listDevices(level *cib.Elem) []string {
	return strings.FieldsFunc(level.Get("devices"), func(c rune) bool { return c == ',' || c == ' ' })
}

// putLevel adds a level unless it exists. With record, its last device becomes fence_compute.
func putLevel(levels []*cib.Elem, way fence.Level, record bool) []*cib.Elem {
	index, at := strconv.Itoa(way.Index), -1
	for i, l := range levels {
		if strings.EqualFold(l.Get("target"), way.Target) && l.Get("index") == index {
			at = i
		}
	}
	if at < 0 {
		at, levels = len(levels), append(levels, cib.New("fencing-level", cib.Attr{Name: "id", Value: "compute-fencing-" + way.Target + "-" + index},
			cib.Attr{Name: "target", Value: way.Target}, cib.Attr{Name: "index", Value: index}, cib.Attr{Name: "devices", Value: strings.Join(way.Devices, ",")}))
	}
	if record && way.Devices[len(way.Devices)-1] != blueprint.FenceCompute {
		levels[at] = levels[at].With("devices", strings.Join(append(withoutRecorder(levels[at]), blueprint.FenceCompute), ","))
	}
	return levels
}

func withoutRecorder(level *cib.Elem) []string {
	return slices.DeleteFunc(listDevices(level), func(id string) bool { return id == blueprint.FenceCompute })
}

// stopRecordingFencing returns a configuration without fence_compute in the levels of some hosts.
// The levels of hosts that leave the cluster are removed.
func stopRecordingFencing(root *cib.Elem, hosts, leaving []string) *cib.Elem {
	configuration := root.Child("configuration")
	topology := configuration.Child(topologyTag)
	if topology == nil {
		return root
	}
	var levels []*cib.Elem
	for _, l := range topology.Kids() {
		switch target := l.Get("target"); {
		case !slices.Contains(hosts, target):
			levels = append(levels, l)
		case !slices.Contains(leaving, target) && len(withoutRecorder(l)) > 0:
			levels = append(levels, l.With("devices", strings.Join(withoutRecorder(l), ",")))
		}
	}
	return root.Put(configuration.Put(topology.WithKids(levels)))
}

// reviewFencing finds compute hosts whose instances could never be evacuated. For a host that is
// already deployed, or with force, that is only a warning.
func (s *site) reviewFencing(file string, force bool) (problems []conf.Problem) {
	setup := fence.FromCIB(s.root)
	for _, host := range s.cloud.ComputeHosts() {
		p := conf.Problem{File: file, Severity: conf.Warning, Key: "computes." + host}
		switch {
		case !slices.ContainsFunc(setup.Ways(host), setup.StopsMachine):
			p.Msg, p.Remedy = "no fence device can power off "+host+", so its instances cannot be evacuated",
				"configure a power fence device whose pcmk_host_list includes "+host
		case !setup.Enabled:
			p.Msg, p.Remedy = "fencing is disabled, so the instances of "+host+" cannot be evacuated", "run: mainstay crm configure property stonith-enabled=true"
		default:
			continue
		}
		if !force && slices.Contains(s.addedHosts, host) {
			p.Severity = conf.Error
		}
		problems = append(problems, p)
	}
	return problems
}
