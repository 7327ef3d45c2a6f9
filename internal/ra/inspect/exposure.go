package inspect

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/doctor/inspection"
	"mainstay/internal/pure/exposure"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
)

const applyCloud = `run "mainstay openstack apply --all" on a controller`

// checkExposure finds the sockets of a generated cloud's services that its catalog does not list.
func checkExposure(policyFile string) (out []ops.ResourceProblem) {
	var policy exposure.Policy
	text, err := bounded.ReadFile(policyFile)
	if errors.Is(err, fs.ErrNotExist) { // the host is not part of such a cloud
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, &policy)
	}
	if err != nil {
		return []ops.ResourceProblem{{Kind: inspection.UnexpectedListener, Name: "unchecked",
			Detail: fmt.Sprintf("the listeners were not checked: %s: %v", policyFile, err),
			Fix:    "Restore the file, or delete it and " + applyCloud}}
	}
	open := map[string]netip.AddrPort{}
	for _, l := range append(readListeners("/proc/net/tcp"), readListeners("/proc/net/tcp6")...) {
		open[l.socket] = l.at
	}
	processes, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range processes {
		process := exposure.Identify(string(readStart(dir+"/cgroup", 4096)), string(readStart(dir+"/comm", 64)))
		if !policy.Covers(process) {
			continue
		}
		for _, socket := range socketsOf(filepath.Base(dir)) {
			if at, listens := open[socket]; listens && !policy.Permits(process, at) {
				out = append(out, describeExposure(policy, process, at))
			}
		}
	}
	slices.SortStableFunc(out, func(a, b ops.ResourceProblem) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(out, func(a, b ops.ResourceProblem) bool { return a.Name == b.Name })
}

func describeExposure(policy exposure.Policy, process exposure.Owner, at netip.AddrPort) ops.ResourceProblem {
	name, place := process.Program, at.String()
	if process.Unit != "" {
		name += " (" + process.Unit + ".service)"
	}
	if at.Addr().IsUnspecified() {
		place = fmt.Sprintf("port %d of all addresses", at.Port())
	}
	p := ops.ResourceProblem{Kind: inspection.UnexpectedListener, Name: at.String(),
		Detail: name + " listens on " + place,
		Fix:    "Remove the listener from the service's settings, or acknowledge the finding if it is intended"}
	if address, known := policy.FindAddress(process, at.Port()); known {
		p.Fix = fmt.Sprintf("To bind it to %s, remove any setting that overrides the address, %s, "+
			"and restart the service if that command does not", address, applyCloud)
	}
	return p
}
