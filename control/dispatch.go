package control

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/replica"
	"mainstay/transit"
)

// dispatch turns an action into an order, a fencing request or an update.
func (c *Control) dispatch(d transit.Dispatch) {
	a := isolateProbe(c.root, d.Action, c.now.Wall.Unix())
	key := Key{a.ID, c.number, target(a), c.cfg.UUID}
	c.ledger.noteSent(a, key)
	switch {
	case premature(c.transit.Active(), a):
		c.run(transit.Completed{Action: a.ID, Status: agent.Done, RC: target(a)})
	case a.Kind == graph.Resource && (a.Router != "" || isRemote(c.root, a.Node)):
		c.route(a, key)
	case a.Kind == graph.Resource:
		c.rekeyQueued(a, key)
		c.emit(Order{Node: a.Node, Key: key, Action: a, After: c.sentAt(a), Urgency: c.urgency[a.ID]})
	case a.Task == "stonith" && neverMet(c.unfenced(), a.Node):
		c.run(transit.Fenced{Target: a.Node, OK: true})
	case a.Task == "stonith":
		c.countFencing(a)
		c.emit(c.fenceRequest(a))
	case a.Task == "do_shutdown":
		c.dispatchShutdown(a, key)
	case a.Task == "clear_failcount":
		c.clearFailCount(a, key)
	case a.Task == "lrm_delete" && a.Rsc != nil: // the node may be off: nobody is asked
		c.emit(Submit{replica.Update{Wall: c.now.Wall.Unix(), Completes: []string{key.String()}, Erasures: []replica.Erasure{{Node: a.Node, Rsc: a.Rsc.ID}}}})
	default:
		c.emit(Note{"warning", "treating an action unknown to this version as completed: " + a.Key})
		c.run(transit.Completed{Action: a.ID, Status: agent.Done, RC: target(a)})
	}
}

// premature tells a monitor of the promoted role that follows a start without a promotion. Like
// Pacemaker's, a plan that restarts a promoted instance for an order's sake may leave the promotion
// to the next plan. The monitor would count a failure against a healthy instance.
func premature(g *graph.Graph, a *graph.Action) bool {
	follows := func(task string) bool {
		return slices.ContainsFunc(g.Actions, func(b *graph.Action) bool { return b.Task == task && slices.Contains(a.Inputs, b.ID) })
	}
	return recurs(a) && target(a) == agent.RunningPromoted && follows("start") && !follows("promote")
}

func (c *Control) fenceRequest(a *graph.Action) Fence {
	action := a.Attr("CRM_meta_stonith_action")
	if action == "" {
		action = a.Attr("CRM_meta_fencing_action")
	}
	if action == "" {
		action = "reboot"
	}
	timeout := c.duration(option.FencingTimeout)
	delay := time.Duration(atoi(a.Attr("CRM_meta_priority_fencing_delay"))) * time.Second
	return Fence{Target: a.Node, Action: action, Timeout: timeout, Delay: delay, Reason: a.Reason,
		Digests: a.Attr("CRM_meta_digests_all"), Secure: a.Attr("CRM_meta_digests_secure"),
		EqualPriorities: a.EqualPriorities}
}

// clearFailCount forgets the failures of one resource on one node.
func (c *Control) clearFailCount(a *graph.Action, key Key) {
	if a.Rsc == nil {
		c.run(transit.Completed{Action: a.ID, Status: agent.Done, RC: target(a)})
		return
	}
	u := ClearFailures(c.root, a.Node, a.Rsc.ID)
	u.Wall, u.Completes = c.now.Wall.Unix(), []string{key.String()}
	c.emit(Submit{u})
}

// ClearFailures returns the update that carries out a clear_failcount action.
func ClearFailures(root *cib.Elem, node, rsc string) replica.Update {
	u := replica.Update{Erasures: []replica.Erasure{{Node: node, Rsc: rsc, Ops: []string{rsc + "_last_failure_0"}}}}
	for _, name := range failAttributes(root, node, rsc) {
		u.Attributes = append(u.Attributes, replica.Attribute{Node: node, Name: name, Delete: true})
	}
	return u
}

// failAttributes lists a node's failure attributes of one resource.
func failAttributes(root *cib.Elem, node, rsc string) []string {
	var out []string
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("uname") != node {
			continue
		}
		for set := range ns.Child("transient_attributes").Named("instance_attributes") {
			for nv := range set.Named("nvpair") {
				name := nv.Get("name")
				for _, p := range []string{"fail-count-", "last-failure-"} {
					if strings.HasPrefix(name, p+rsc+"#") {
						out = append(out, name)
					}
				}
			}
		}
	}
	return out
}

// changed judges a change of the CIB.
func (c *Control) changed(in Changed) {
	u := in.Update
	if u != nil {
		c.ledger.noteAnswered(u.Completes)
	}
	if c.state == NotCoordinator {
		return
	}
	c.noteQuorum(in.CIB)
	c.moved(in)
	if u == nil {
		c.want(MembershipChanged)
		return
	}
	c.forgetDequeued(u)
	if c.notificationsDue() {
		c.want("the notifications of an earlier transition are due")
	}
	for _, k := range u.Completes {
		if key, err := ParseKey(k); err == nil && key.UUID == c.cfg.UUID && key.Transition == c.number {
			c.run(transit.Completed{Action: key.Action, Status: agent.Done, RC: key.Target})
		}
	}
	switch {
	case in.Config:
		c.reconfigured("the configuration changed" + by(u))
	case len(u.Edits) > 0:
		c.want("the status section was edited" + by(u))
	case u.Quorate != nil:
		c.reviewStartup()
		c.want("quorum changed")
	case len(u.Left) > 0 && c.transit.Active() == nil:
		c.want("node " + u.Left[0] + " left")
	case len(u.Gone) > 0 && c.transit.Active() == nil:
		c.want("node " + u.Gone[0] + " is confirmed to be running no resources")
	}
	for _, r := range u.Records {
		c.record(r)
	}
	for _, x := range u.Erasures {
		if len(x.Ops) == 0 && isRemote(c.root, x.Rsc) { // another member took the connection over, and has none of its orders
			c.run(transit.Lost{Node: x.Rsc})
		}
	}
	if u.Counts {
		c.counted = 0 // what failed has asked for a plan already
	} else if len(u.Attributes) > 0 && len(u.Completes) == 0 {
		c.reviewStartup()
		c.want(fmt.Sprintf("attribute %s of %s changed", u.Attributes[0].Name, u.Attributes[0].Node))
	}
	if len(u.Erasures) > 0 && len(u.Completes) == 0 && (c.transit.Active() == nil || c.outdated() && slices.ContainsFunc(u.Erasures, unplanned)) {
		c.want("operation history was cleaned up" + by(u))
	}
}

// outdated is false while the active plan is made of this very CIB. The updates that waited
// for a view are all applied before its first plan, and told afterwards.
func (c *Control) outdated() bool { return c.transit.Active() == nil || c.root != c.basis }

// unplanned tells an operator's cleanup from the single records that an executor drops when it
// cancels a monitor or ends a migration. Those of a remote node come apart from its answer.
func unplanned(x replica.Erasure) bool { return len(x.Ops) == 0 || x.FailCounts }

// moved lets a plan that was given up as repeating be tried again when something
// other than its own results changed, or an operator's attribute did.
func (c *Control) moved(in Changed) {
	if in.Update == nil || in.Config || len(in.Update.Records)+len(in.Update.Completes)+len(in.Update.Attributes)+len(in.Update.Gone) == 0 ||
		slices.ContainsFunc(in.Update.Attributes, func(a replica.Attribute) bool { return slices.Contains(wishes, a.Name) }) {
		c.rounds.begin()
	}
}

// wishes are the transient attributes that operators set, and no agent does.
var wishes = []string{"standby", "maintenance", "terminate"}

func by(u *replica.Update) string {
	switch {
	case u.User != "" && u.Client != "":
		return " by " + u.User + " using " + u.Client
	case u.User != "":
		return " by " + u.User
	case u.Client != "":
		return " by " + u.Client
	}
	return ""
}

// record judges one result.
func (c *Control) record(rec replica.Record) {
	r, err := readRecord(rec)
	if err != nil {
		c.emit(Note{"error", err.Error()})
		return
	}
	ordered := r.known && r.from.UUID == c.cfg.UUID && r.from.Transition == c.number
	if r.status == agent.Pending {
		if ordered {
			c.run(transit.Prolonged{Action: r.from.Action})
		}
		return
	}
	if connects(rec) && (r.failed() || r.op == "stop" && r.from.UUID != c.cfg.UUID && holder(c.root, r.rsc, "") == "") {
		c.run(transit.Lost{Node: r.rsc}) // nobody will answer what is under way there
	}
	mine := ordered && c.transit.Active() != nil
	if attrs := failCounts(c.root, r, c.now.Wall); attrs != nil {
		// The count ends a loop by migration-threshold, but not that of a stop with on-fail=restart.
		if r.op != "stop" || transient(c.root, r.node, attrs[0].Name) != infinity {
			c.rounds.begin()
		}
		c.recovering[primitiveID(r.rsc)] = true
		// The copy as the last failure comes in an update of its own if a remote node sent it.
		if isCopy := rec.Last != "" && r.op != "asyncmon"; isCopy || mine && c.ignoresFailure(r.from.Action) {
			attrs = attrs[1:] // only its time is recorded
		}
		c.count(attrs)
		c.want(fmt.Sprintf("%s failed on %s (%d)", r.key, r.node, r.rc))
	}
	if ordered && r.op == "stop" && r.status == agent.Done {
		c.rounds.stopped(r.key, r.node)
	}
	if mine {
		c.run(transit.Completed{Action: r.from.Action, Status: r.status, RC: r.rc})
		return
	}
	if r.status != agent.Cancelled && rec.Last == "" && c.outdated() && !c.probesAgain(r) {
		c.want(fmt.Sprintf("%s on %s returned a result (%d) outside the current transition", r.key, r.node, r.rc))
	}
}

// ignoresFailure reports whether an action in progress has on-fail=ignore.
func (c *Control) ignoresFailure(id int) bool {
	return slices.ContainsFunc(c.transit.InFlight(), func(a *graph.Action) bool {
		return a.ID == id && strings.EqualFold(a.Attr("CRM_meta_on_fail"), "ignore")
	})
}

// probesAgain tells whether a result is of a sound probe that the active plan has ordered anew,
// and waits for. An abort would make services wait for all of that plan's probes.
func (c *Control) probesAgain(r result) bool {
	sound := r.status == agent.Done && (r.rc == agent.OK || r.rc == agent.NotRunning || r.rc == agent.RunningPromoted)
	return sound && r.probe() &&
		slices.ContainsFunc(c.transit.InFlight(), func(a *graph.Action) bool { return a.Key == r.key && a.Node == r.node })
}

func (c *Control) fenced(in Fenced) {
	if c.state == NotCoordinator {
		return
	}
	c.noteFencingResult(in)
	if in.OK {
		c.holds = 0
		if c.retrying[in.Target] { // there is nothing to retry any more
			delete(c.retrying, in.Target)
			c.hold = 0
		}
		c.run(transit.Fenced{Target: in.Target, OK: true})
		if c.transit.Active() == nil {
			c.want("node " + in.Target + " was fenced")
		}
		return
	}
	if !slices.ContainsFunc(c.transit.InFlight(), func(a *graph.Action) bool { return a.Task == "stonith" && a.Node == in.Target }) {
		return // no transition requested it, so there is nothing to retry
	}
	c.holds++
	c.retrying[in.Target] = true
	wait := min(time.Duration(c.holds)*2*time.Second, time.Minute)
	c.hold = c.now.Mono + wait
	c.rounds.begin()
	c.emit(Note{"error", fmt.Sprintf("fencing of %s failed: %s; retrying in %v", in.Target, in.Reason, wait)})
	c.run(transit.Fenced{Target: in.Target, OK: false, Reason: in.Reason})
	c.want("fencing of " + in.Target + " failed")
}

// expired handles an action that nobody answered. An operation gets a record, so that the
// scheduler sees it as failed on that node.
func (c *Control) expired(e transit.Expired) {
	a := e.Action
	if a.Task == "stonith" {
		// The fencer has its own timeouts, which may be longer. The next plan waits for the same request.
		c.trigger = "fencing of " + a.Node + " has no result yet"
		c.emit(Note{"warning", fmt.Sprintf("fencing of %s has no result after %v; planning again", a.Node, e.After)})
		return
	}
	c.failed = append(c.failed, a.Key+" on "+a.Node)
	c.trigger = "node " + a.Node + " did not respond"
	c.emit(Note{"error", fmt.Sprintf("action %s on %s returned no result within %v", a.Key, a.Node, e.After)})
	if a.Kind != graph.Resource || a.Rsc == nil {
		return
	}
	c.emit(Submit{replica.Update{Wall: c.now.Wall.Unix(), Records: []replica.Record{
		lostRecord(a, Key{a.ID, c.number, target(a), c.cfg.UUID}, c.now.Wall.Unix())}}})
}
