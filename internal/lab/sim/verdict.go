package sim

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/pure/disruption"
	"mainstay/protocol"
	"mainstay/sched"
	"mainstay/status"
)

const (
	// progressLimit is how long a cluster may take to run what it safely can, while faults last.
	progressLimit = 5 * time.Minute
	// steadyTime is for how long it must then leave everything alone.
	steadyTime = 15 * time.Second
)

// judge requires progress, a true status and a steady state, without repairing anything.
func (s *site) judge() {
	s.Run(max(s.Now, s.faultsUntil))
	var problems []string
	for end, steadySince := s.Now+progressLimit, s.Now; s.Now < steadySince+steadyTime && !s.stopped(); {
		if s.Now > end {
			s.breakLaw("progress while faults last", "%s", strings.Join(problems, "; "))
			return
		}
		since := s.Now
		s.Run(s.Now + 3*time.Second)
		if found := append(s.findShortfalls(), s.listDisturbances(since)...); len(found) > 0 {
			problems, steadySince = found, s.Now
		}
	}
}

func (s *site) listDisturbances(since time.Duration) (out []string) {
	for _, x := range s.Changes(since) {
		out = append(out, fmt.Sprintf("%s was %s on %s", x.Service, x.Role, x.Machine))
	}
	for _, f := range s.Fencings(since) {
		if f.Done {
			out = append(out, f.Target+" was fenced")
		}
	}
	return out
}

func (s *site) checkUndisturbed(since time.Duration, when string) {
	if found := s.listDisturbances(since); len(found) > 0 && !s.stopped() {
		s.breakLaw("no needless disturbance", "%s, %s", when, found[0])
	}
}

// isCalm reports whether the cluster has no reason of its own to start, stop or fence anything.
func (s *site) isCalm() bool {
	view := s.findQuorate()
	if view == nil || s.hasRecentFault() || s.hasNodeBefore(protocol.Latest) || !s.Quiet() {
		return false
	}
	for _, m := range s.Physical() {
		if len(m.unplugged) > 0 || s.keepsCrashing(m) && m.powered || !m.awake() && !s.isKnownOff(m) && !m.left {
			return false
		}
	}
	return !s.isBlocked() && len(s.findShortfalls()) == 0
}

func (s *site) isDisrupting() bool {
	view := s.findQuorate()
	return view != nil && len(disruption.Active(view.cib())) > 0
}

func isInMaintenance(root *cib.Elem) bool {
	return option.MaintenanceMode.Get(cib.OptionsAsWritten(root))
}

func (s *site) unpack(view *nodeServices) *status.Cluster {
	return s.plan.Unpack(sched.Input{CIB: view.cib(), Now: view.Now()})
}

// isHealthy reports whether a machine could run resources.
func (s *site) isHealthy(m *Machine) bool {
	return m.awake() && !m.asked && !s.keepsCrashing(m) && len(m.unplugged) < len(m.Addrs)
}

// isKnownOff reports whether a node still knows that the dead machine runs nothing. That is on no disk.
func (s *site) isKnownOff(m *Machine) bool {
	return s.isGone(m) && s.knownOff && (s.witnesses == nil ||
		slices.ContainsFunc(s.Machines, func(o *Machine) bool { return o.awake() && s.witnesses[o] == o.boots+o.exits }))
}

// isBlocked reports whether recovery is unsafe, because a lost node cannot be fenced.
func (s *site) isBlocked() bool {
	return slices.ContainsFunc(s.Physical(), func(m *Machine) bool {
		suspect := !s.isHealthy(m) || m.stopFailed || m.post != nil
		return suspect && s.Agents.devices[deviceOf(m)] != nil && !s.isKnownOff(m)
	})
}

// deservesQuorum derives from the machines whether the healthy ones must have quorum.
func (s *site) deservesQuorum() bool {
	healthy := slices.DeleteFunc(slices.Clone(s.Machines), func(m *Machine) bool { return !s.isHealthy(m) })
	return 2*len(healthy) > len(s.Machines) ||
		len(s.Machines) == 2 && len(healthy) == 1 && healthy[0].sawAll && healthy[0].exits == 0 && len(s.removed) == 0
}

// findShortfalls compares the cluster with what the machines allow.
func (s *site) findShortfalls() []string {
	view := s.findQuorate()
	switch {
	case !s.deservesQuorum():
		return nil
	case view == nil:
		return []string{"no node has quorum"}
	case isInMaintenance(view.cib()): // nothing is monitored
		return nil
	}
	shown := s.unpack(view)
	out := s.findFalseClaims(shown)
	if s.isBlocked() {
		return out
	}
	if s.isDisrupting() {
		out = append(out, "a procedure has not ended")
	}
	var usable []string
	for _, m := range s.Physical() {
		standby := slices.ContainsFunc(shown.Nodes, func(n status.Node) bool { return n.Name == m.Name && n.Standby })
		if s.isHealthy(m) && !standby {
			usable = append(usable, m.Name)
		}
	}
	canConnect := func(n status.Node) bool { return n.Kind == status.Member && slices.Contains(usable, n.Name) }
	if !slices.ContainsFunc(shown.Nodes, canConnect) { // a remote node needs a member for its connection
		return out
	}
	return append(out, s.findMissing(usable)...)
}

func (s *site) findMissing(usable []string) (out []string) {
	for _, x := range s.Agents.services.list {
		for _, name := range usable {
			if owners := s.Agents.Owners(x.ID); len(owners) == 0 || x.Clone != "" && !slices.Contains(owners, name) {
				out = append(out, fmt.Sprintf("%s could run on %s", x.ID, name))
			}
			if x.Promotable && len(s.Agents.Promoted(x.ID)) == 0 && slices.Contains(s.inSync, name) {
				out = append(out, fmt.Sprintf("%s could be promoted on %s", x.ID, name))
			}
		}
	}
	return out
}

// findFalseClaims compares the status with the machines. It claims nothing about an unclean node.
func (s *site) findFalseClaims(shown *status.Cluster) (out []string) {
	var unclean []string
	for _, n := range shown.Nodes {
		switch m := s.Machine(n.Name); {
		case n.Unclean && s.isKnownOff(m):
			out = append(out, "the cluster has forgotten that "+n.Name+" is off")
		case n.Unclean:
			unclean = append(unclean, n.Name)
		case n.Online && !m.awake() && !s.keepsCrashing(m):
			out = append(out, n.Name+" is shown as online")
		}
	}
	if len(unclean) > 0 { // recovery waits, so failed resources are still listed
		return out
	}
	return append(out, s.mistakenIn(shown)...)
}

// verifyFiles compares what the services replicate, after all faults have ended.
func (s *site) verifyFiles() (out []string) {
	for _, name := range []string{confFile, secretPath("app", passwordParameter)} {
		for _, m := range s.Machines[1:] {
			if first := s.Machines[0]; !bytes.Equal(m.disk.files[name], first.disk.files[name]) {
				out = append(out, fmt.Sprintf("files converge: %s differs between %s and %s", name, first.Name, m.Name))
			}
		}
	}
	return out
}
