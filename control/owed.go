package control

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/graph"
)

// operation is the start, stop, promotion or demotion of one clone instance.
type operation struct {
	task, node string
	rsc        string // as in the node's history
}

// announcement is an operation as a notification lists it.
type announcement struct {
	operation
	instance string // with its number, which may differ between transitions
	since    int    // the transition that planned it
}

// owedNotification is a post-notification that a transition did not deliver.
type owedNotification struct {
	notify    *graph.Action
	announces []announcement
	key       string // of an order that may still be answered; "" if none was sent
}

// ledger keeps the post-notifications that outlive their transition.
type ledger struct {
	owed []owedNotification
	// succeeded holds the announced operations that have been seen to succeed. The CIB forgets them
	// when a node rejoins.
	succeeded map[operation]bool
	sent      map[int]string // the keys of the active graph's dispatched post-notifications, by action
}

func isPostNotification(a *graph.Action) bool {
	return a.Kind == graph.Resource && a.Task == "notify" && a.Rsc != nil && a.Attr("CRM_meta_notify_type") == "post"
}

func notifiedTask(a *graph.Action) string { return a.Attr("CRM_meta_notify_operation") }

func deactivates(task string) bool { return task == "stop" || task == "demote" }

func sameNotification(a, b *graph.Action) bool {
	return sameResourceAndNode(a, b) && notifiedTask(a) == notifiedTask(b)
}

// readAnnouncements returns the operations that a post-notification of a transition reports.
func readAnnouncements(notify *graph.Action, transition int) []announcement {
	task := notifiedTask(notify)
	instances := strings.Fields(notify.Attr("CRM_meta_notify_" + task + "_resource"))
	nodes := strings.Fields(notify.Attr("CRM_meta_notify_" + task + "_uname"))
	var out []announcement
	for i := range min(len(instances), len(nodes)) {
		rsc := instances[i]
		if !strings.Contains(notify.Rsc.ID, ":") { // an anonymous clone
			rsc = primitiveID(rsc)
		}
		out = append(out, announcement{operation{task, nodes[i], rsc}, instances[i], transition})
	}
	return out
}

// withAnnouncements returns a copy of a post-notification that reports other operations.
func withAnnouncements(notify *graph.Action, list []announcement) *graph.Action {
	var instances, nodes []string
	for _, x := range slices.SortedStableFunc(slices.Values(list), func(a, b announcement) int { return cmp.Compare(a.instance, b.instance) }) {
		instances, nodes = append(instances, x.instance), append(nodes, x.node)
	}
	out, prefix := *notify, "CRM_meta_notify_"+notifiedTask(notify)
	out.Attrs = slices.Clone(notify.Attrs)
	for i, a := range out.Attrs {
		switch a.Name {
		case prefix + "_resource":
			out.Attrs[i] = cib.Attr{Name: a.Name, Value: strings.Join(instances, " ")}
		case prefix + "_uname":
			out.Attrs[i] = cib.Attr{Name: a.Name, Value: strings.Join(nodes, " ")}
		}
	}
	return &out
}

func lists(list []announcement, op operation) bool {
	return slices.ContainsFunc(list, func(x announcement) bool { return x.operation == op })
}

func union(older, newer []announcement) []announcement {
	return slices.Concat(older, slices.DeleteFunc(slices.Clone(newer), func(x announcement) bool { return lists(older, x.operation) }))
}

func (l *ledger) noteSent(a *graph.Action, key Key) {
	if !isPostNotification(a) {
		return
	}
	if l.sent == nil {
		l.sent = map[int]string{}
	}
	l.sent[a.ID] = key.String()
}

// noteAnswered drops the notifications that a node has run although their transition had ended.
func (l *ledger) noteAnswered(keys []string) {
	l.owed = slices.DeleteFunc(l.owed, func(o owedNotification) bool { return o.key != "" && slices.Contains(keys, o.key) })
}

// collect keeps the undelivered post-notifications of a graph that has ended. Those in flight count
// as undelivered, because a new membership voids orders that have not begun. Starts and promotions
// that an ordinary abort has cut short are not announced, as in Pacemaker.
func (l *ledger) collect(g *graph.Graph, inFlight []*graph.Action, abandoned bool) {
	var batch []owedNotification
	for _, a := range g.Actions {
		key, sent := l.sent[a.ID]
		if !isPostNotification(a) || sent && !slices.Contains(inFlight, a) {
			continue
		}
		o := owedNotification{a, readAnnouncements(a, g.ID), key}
		if abandoned || deactivates(notifiedTask(a)) || slices.ContainsFunc(o.announces, l.hasSucceeded) {
			batch = append(batch, o)
		}
	}
	order := []string{"demote", "stop", "start", "promote"}
	slices.SortStableFunc(batch, func(a, b owedNotification) int {
		return slices.Index(order, notifiedTask(a.notify)) - slices.Index(order, notifiedTask(b.notify))
	})
	for _, o := range batch {
		if i := slices.IndexFunc(l.owed, func(old owedNotification) bool { return sameNotification(old.notify, o.notify) }); i >= 0 {
			l.owed[i] = owedNotification{notify: o.notify, announces: union(l.owed[i].announces, o.announces)}
		} else {
			l.owed = append(l.owed, o)
		}
	}
	l.sent = nil
	l.forgetUnlisted(nil)
}

func (l *ledger) hasSucceeded(x announcement) bool { return l.succeeded[x.operation] }

// forgetUnlisted forgets the success of operations that neither an owed notification nor one of
// the given ones reports. The same operation may be planned again later.
func (l *ledger) forgetUnlisted(handedOver []owedNotification) {
	listed := map[operation]bool{}
	for _, o := range slices.Concat(l.owed, handedOver) {
		for _, x := range o.announces {
			listed[x.operation] = true
		}
	}
	maps.DeleteFunc(l.succeeded, func(op operation, _ bool) bool { return !listed[op] })
}
