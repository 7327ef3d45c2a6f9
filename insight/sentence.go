package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/ops"
)

// conclude says in one sentence how the cluster is, the most urgent first.
func conclude(o *ops.Overview) {
	down, busy, warn := byLevel(o.Resources)
	var gone, unclean, spared []string
	for _, n := range o.Nodes {
		switch {
		case n.Unclean:
			unclean = append(unclean, n.Name)
		case !n.Online && !n.Pending:
			gone = append(gone, n.Name)
		case n.Standby, n.Maintenance:
			spared = append(spared, n.Name+" is in "+map[bool]string{true: "standby", false: "maintenance mode"}[n.Standby])
		}
	}
	running := runningSentence(o.Resources)
	split, unmirrored := mirrorsAt(o, ops.LevelDown), mirrorsAt(o, ops.LevelWarn, ops.LevelBusy)
	switch {
	case !o.Quorum.Quorate:
		o.Level, o.Sentence = ops.LevelDown, noQuorum(o.Quorum)
	case len(o.Resources) == 0:
		o.Level, o.Sentence = ops.LevelUnknown, "no resources are configured, or you do not have permission to see them"
	case len(down) > 0 && len(unclean) == 0:
		o.Level, o.Sentence = ops.LevelDown, downSentence(o, down)
		o.Since, o.Next = firstDown(down), nextTry(o, down)
	case len(unclean) > 0:
		o.Level, o.Sentence = ops.LevelDown, lostSentence(o, unclean)
	case len(split) > 0:
		o.Level, o.Sentence = ops.LevelWarn, "DRBD has a split brain in "+few(split)
	case o.Maintenance:
		o.Level, o.Sentence = ops.LevelWarn, "the cluster is in maintenance mode: no resources are managed"
	case cutting(o) != "":
		o.Level, o.Sentence = ops.LevelBusy, cutting(o)+" is being fenced"
	case len(o.Running) > 0 || len(busy) > 0:
		o.Level, o.Sentence = ops.LevelBusy, "actions are in progress"
		if len(o.Running) > 0 {
			o.Sentence += ": " + few(each(o.Running, func(a ops.RunningAction) string { return a.Verb + " of " + a.Resource + " on " + a.Node }))
			o.Since = &o.Running[0].Since
		}
	case len(gone) > 0:
		o.Level, o.Sentence = ops.LevelWarn, running+"; "+few(gone)+isAre(len(gone))+" offline"
	case len(warn) > 0:
		o.Level, o.Sentence = ops.LevelWarn, running+"; "+troubled(warn)
	case len(spared) > 0:
		o.Level, o.Sentence = ops.LevelWarn, running+"; "+few(spared)
	case len(o.Alarms) > 0:
		o.Level, o.Sentence = ops.LevelWarn, running+"; "+o.Alarms[0].Text
	case len(unmirrored) > 0:
		o.Level, o.Sentence = ops.LevelWarn, running+"; DRBD is not fully replicating "+few(unmirrored)
	default:
		o.Level, o.Sentence = ops.LevelOK, running
	}
}

// runningSentence describes resources of which none is down: they run, or are stopped on purpose.
func runningSentence(list []ops.ResourceShown) string {
	stopped := disabledNames(list)
	if len(stopped) == 0 {
		return "all resources are running"
	}
	text := few(stopped) + isAre(len(stopped)) + " stopped (disabled)"
	if slices.ContainsFunc(list, func(r ops.ResourceShown) bool { return len(r.Places) > 0 }) {
		text += "; all other resources are running"
	}
	return text
}

// disabledNames lists the resources that are stopped on purpose. A group that is stopped as a
// whole stands for its members.
func disabledNames(list []ops.ResourceShown) (names []string) {
	for _, r := range list {
		if r.Disabled && len(r.Places) == 0 {
			names = append(names, r.ID)
		} else if r.Kind == "group" {
			names = append(names, disabledNames(r.Members)...)
		}
	}
	return names
}

// lostSentence tells of nodes that vanished, what ran there, and what is done about it.
func lostSentence(o *ops.Overview, unclean []string) string {
	text := few(unclean) + isAre(len(unclean)) + " unclean"
	var ran []string
	var walk func(list []ops.ResourceShown)
	walk = func(list []ops.ResourceShown) {
		for _, r := range list {
			if r.Kind != "primitive" {
				walk(r.Members)
			} else if !strings.HasPrefix(r.Agent, "stonith:") && slices.ContainsFunc(r.Places, func(p ops.PlaceShown) bool { return slices.Contains(unclean, p.Node) }) && !slices.Contains(ran, r.Configured) {
				ran = append(ran, r.Configured)
			}
		}
	}
	walk(o.Resources)
	if len(ran) > 0 {
		text += ", which affects " + few(ran)
	}
	for i, f := range o.Fencings {
		if f.State == "pending" && slices.Contains(unclean, f.Node) {
			o.Since = &o.Fencings[i].Started
			return text + "; " + f.Node + " is being fenced, after which other nodes take over"
		}
	}
	return text + "; other nodes take over once fencing is confirmed"
}

func each[T any](list []T, say func(T) string) []string {
	out := make([]string, len(list))
	for i, x := range list {
		out[i] = say(x)
	}
	return out
}

func isAre(n int) string {
	if n == 1 {
		return " is"
	}
	return " are"
}

func noQuorum(q ops.QuorumShown) string {
	text := fmt.Sprintf("no quorum: %d of %d votes, %d needed", q.Votes, q.Expected, q.Needed)
	if len(q.Missing) > 0 {
		text += "; " + few(q.Missing) + isAre(len(q.Missing)) + " missing"
	}
	return text
}

// byLevel sorts out services that need a look: of a group its members, of a clone itself.
func byLevel(list []ops.ResourceShown) (down, busy, warn []ops.ResourceShown) {
	for _, r := range list {
		if r.Kind == "group" && len(r.Members) > 0 {
			d, b, w := byLevel(r.Members)
			down, busy, warn = append(down, d...), append(busy, b...), append(warn, w...)
			continue
		}
		switch r.Level {
		case ops.LevelDown:
			down = append(down, r)
		case ops.LevelBusy:
			busy = append(busy, r)
		case ops.LevelWarn:
			warn = append(warn, r)
		}
	}
	return down, busy, warn
}

// cutting is a node that is being fenced, "" if none is.
func cutting(o *ops.Overview) string {
	for _, f := range o.Fencings {
		if f.State == "pending" {
			return f.Node
		}
	}
	return ""
}

// troubled says of services that run what is the matter with them.
func troubled(warn []ops.ResourceShown) string {
	names := few(each(warn, func(r ops.ResourceShown) string { return r.ID }))
	switch {
	case !slices.ContainsFunc(warn, func(r ops.ResourceShown) bool { return !r.Blocked }):
		return names + isAre(len(warn)) + " blocked"
	case !slices.ContainsFunc(warn, func(r ops.ResourceShown) bool { return !r.Orphan }):
		return names + isAre(len(warn)) + " no longer configured"
	}
	return names + " failed recently"
}

// abandoned tells whether something failed and the cluster leaves it so: it is blocked, or
// nobody manages it.
func abandoned(r ops.ResourceShown) bool {
	return r.Kind == "primitive" && r.Failed && (r.Blocked || !r.Managed)
}

// abandonedSentence tells of a service that failed and is left so.
func abandonedSentence(o *ops.Overview, r ops.ResourceShown) string {
	text := r.ID + " has failed and is unmanaged"
	if r.Blocked {
		text = r.ID + " has failed and is blocked until the failure is cleaned up"
	}
	for _, f := range o.Failures {
		if f.Resource == r.Configured {
			return text + ": " + f.Task + " on " + f.Node + ": " + cmp.Or(f.Reason, f.Text)
		}
	}
	return text
}

func downSentence(o *ops.Overview, down []ops.ResourceShown) string {
	if len(down) == 1 && abandoned(down[0]) {
		return abandonedSentence(o, down[0])
	}
	text := few(each(down, func(r ops.ResourceShown) string { return r.ID })) + isAre(len(down)) + " down"
	if why := firstWhy(down[0]); why != "" && len(down) == 1 {
		text += ": " + why
	}
	return text
}

// firstWhy is why something does not run, or a part of it.
func firstWhy(r ops.ResourceShown) string {
	if r.Why != "" {
		return r.Why
	}
	for _, k := range r.Members {
		if why := firstWhy(k); why != "" {
			return why
		}
	}
	return ""
}

// firstDown is since when the first of some services is down.
func firstDown(down []ops.ResourceShown) *time.Time {
	var first *time.Time
	for _, r := range down {
		if r.DownSince != nil && (first == nil || r.DownSince.Before(*first)) {
			first = r.DownSince
		}
	}
	return first
}

// nextTry is when the first failure of a service that is down expires.
func nextTry(o *ops.Overview, down []ops.ResourceShown) *time.Time {
	var first *time.Time
	for _, f := range o.Failures {
		for _, r := range down {
			if holds(r, f.Resource) && f.ForgetAt != nil && f.ForgetAt.After(o.At) && (first == nil || f.ForgetAt.Before(*first)) {
				first = f.ForgetAt
			}
		}
	}
	return first
}

// holds tells whether a resource is the configured one of that id, or has it inside.
func holds(r ops.ResourceShown, id string) bool {
	return r.Configured == id || slices.ContainsFunc(r.Members, func(k ops.ResourceShown) bool { return holds(k, id) })
}

// briefly tells once what holds on each node: "node1: it is full; node2: it is full".
func briefly(why string) string {
	parts, reason := strings.Split(why, "; "), ""
	for i, p := range parts {
		_, text, ok := strings.Cut(p, ": ")
		if !ok || i > 0 && text != reason {
			reason = ""
			continue
		}
		reason = text
	}
	if reason == "" || len(parts) < 2 {
		return why
	}
	return reason
}
