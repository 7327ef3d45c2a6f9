package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/status"
)

const (
	// ServiceDelay is the time that a client gets to reconnect after a claim of service.
	ServiceDelay = 20 * time.Second
)

// ClaimsService reports whether an action says that clients are being served.
func (a Action) ClaimsService() bool {
	return a.Code == 0 && (a.Tags.Has("serves") || strings.Contains(a.Output, "PASSED"))
}

// ClaimsLimitedEffect reports whether an action may disturb only the resources in its tag "touches".
func (a Action) ClaimsLimitedEffect() bool {
	return a.Tags.Has("touches") || a.Code == 0 && strings.Contains(a.Output, "no resources are affected")
}

func (r *Record) judgeClaims() (violations []string) {
	for _, a := range r.Actions {
		for _, refute := range []func(Action) string{
			refuteResult, r.refuteRefusal,
			r.refuteStorage, r.refutePlacement, r.refuteService, r.refuteLimitedEffect,
			r.refuteOutage, r.refuteLatestReport,
		} {
			if text := refute(a); text != "" {
				violations = append(violations,
					fmt.Sprintf("%s (%s %s# %s)", text, a.Begin.Format(clock), a.Node, a.Command))
			}
		}
	}
	return violations
}

// refuteRefusal requires routine work to succeed in a round without faults and slips.
func (r *Record) refuteRefusal(a Action) string {
	isFault := func(s Step) bool { _, found := s.FindFault(); return found }
	isRoutine := (a.Tags.Has("touches") || a.Tags.Has("stores")) && !a.Tags.Has("may-fail")
	if a.Code == 0 || !isRoutine || r.Round.Tags.Has("slip") || slices.ContainsFunc(r.Round.Steps, isFault) {
		return ""
	}
	return fmt.Sprintf("needless refusal: exit code %d", a.Code)
}

func refuteResult(a Action) string {
	switch {
	case a.Command == AwaitService && a.Code != 0:
		return "no progress: clients are not served"
	case a.Command == CheckStatus && a.Code != 0:
		return "false status: " + a.Output
	case strings.Contains(a.Output, "\ngoroutine "):
		return "crash: the command panicked"
	}
	return ""
}

// IsUnknown reports whether the program lacks the command or one of its flags.
func (a Action) IsUnknown() bool {
	return strings.Contains(a.Output, "unknown command") || strings.Contains(a.Output, " flag: ")
}

func (r *Record) refuteStorage(a Action) string {
	if text := a.Tags.Get("stores"); a.Code == 0 && r.CIB != "" && !strings.Contains(r.CIB, text) {
		return "lost change: the CIB lacks " + text
	}
	return ""
}

func (r *Record) isDisturbed(before time.Time) bool { return len(r.listFaults(Disturbs, before)) > 0 }

func (r *Record) refutePlacement(a Action) string {
	samples := r.during(a.End, a.End)
	if a.Code != 0 || len(samples) == 0 || r.isDisturbed(a.End) {
		return ""
	}
	now := samples[0]
	if id, node, _ := strings.Cut(a.Tags.Get("runs"), "@"); id != "" {
		if on := now.Locate(id); len(on) == 0 || node != "" && !slices.Contains(on, node) {
			return fmt.Sprintf("false success: %s is active on %v", id, on)
		}
	}
	if id := a.Tags.Get("stopped"); len(now.Locate(id)) > 0 {
		return fmt.Sprintf("false success: %s is still active on %v", id, now.Locate(id))
	}
	if id := a.Tags.Get("starts"); len(now.Locate(id)) > 1 {
		return fmt.Sprintf("false success: %s is active on %v", id, now.Locate(id))
	}
	for _, id := range sortedKeys(now.Nodes[a.Tags.Get("empty")]) {
		if id != Daemon {
			return fmt.Sprintf("false success: %s is still active on %s", id, a.Tags.Get("empty"))
		}
	}
	return ""
}

func (r *Record) refuteService(a Action) string {
	limit := a.End.Add(ServiceDelay)
	served := func(w Write) bool { return w.Acknowledged && w.At.After(a.End) && w.At.Before(limit) }
	if !a.ClaimsService() || r.isDisturbed(limit) || slices.ContainsFunc(r.Writes, served) {
		return ""
	}
	return "false success: clients are not served"
}

func (r *Record) refuteLimitedEffect(a Action) string {
	if !a.ClaimsLimitedEffect() || a.Settled.IsZero() || r.isDisturbed(a.Settled) {
		return ""
	}
	failedBefore := func(b Action) bool { return b.IsCommand() && b.Code != 0 && b.End.Before(a.Begin) }
	if a.Tags.Has("touches") && slices.ContainsFunc(r.Actions, failedBefore) { // such as entering maintenance mode
		return ""
	}
	samples, allowed := r.during(a.Begin, a.Settled), append(a.Tags.List("touches"), Daemon)
	for _, s := range samples {
		for _, node := range sortedKeys(samples[0].Nodes) {
			before := samples[0].Nodes[node]
			for _, id := range sortedKeys(before) {
				if s.Nodes[node][id] != before[id] && !slices.Contains(allowed, id) {
					return fmt.Sprintf("needless stop: %s on %s at %s", id, node, s.At.Format(clock))
				}
			}
		}
	}
	return ""
}

// CompareStatus returns what a status claims and the nodes contradict. The cluster does not monitor
// what it does not manage, and knows nothing about a node that it has lost. It claims nothing either
// about an instance whose monitor is suspended, provided that the IDs of its findings say so.
func (s Setup) CompareStatus(c *status.Cluster, findings []string, now Sample) (differences []string) {
	if !c.Quorate || c.Maintenance {
		return nil
	}
	watched := map[string]bool{}
	for _, n := range c.Nodes {
		watched[n.Name] = n.Online && !n.Unclean && !n.Maintenance
		if _, powered := now.Nodes[n.Name]; watched[n.Name] && !powered {
			differences = append(differences, n.Name+" is shown online, but has no power")
		}
	}
	observed := append(s.ListSingles(), s.Workload.Server)
	c.Each(func(r *status.Resource) {
		waiting := s.Workload.AllPrimaries && r.Role == status.Unpromoted // Galera's promotion starts the server
		if !slices.Contains(observed, r.BaseID) || !r.Managed || r.Failed || r.Blocked || r.Pending != "" || waiting {
			return
		}
		for _, p := range r.Places {
			isUnknown := slices.Contains(findings, "monitor-suspended:"+r.BaseID+":"+p.Node)
			if watched[p.Node] && !isUnknown && now.Nodes[p.Node][r.BaseID] == "" {
				differences = append(differences, fmt.Sprintf("%s is shown %s on %s", r.BaseID, r.Role, p.Node))
			}
		}
	})
	return differences
}
