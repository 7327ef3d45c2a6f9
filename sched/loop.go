package sched

import "mainstay/cib"

// finish goes through the phases behind unpack, and looks for actions that wait for each other. Orders that do are
// told of: as with the peer, what is in the loop never begins. Live migrations that
// wait for themselves are left to a second plan: what is to come to a resource's old
// node waits until it has left, and by its constraints it may not arrive before that
// has come. Such a resource is stopped first, as if it could not migrate. (Pacemaker
// makes the graph that nobody can carry out, and what it stopped stays stopped.) So is what
// moves to a guest that moves itself: it stops where it is without waiting for the guest.
func (p *planner) finish() *Result {
	res := p.plan()
	loop := res.Graph.Loop()
	if len(loop) == 0 {
		return res
	}
	if id, text := cib.OrderLoop(p.Conf, true); id != "" {
		p.Warn(id, text+": none of them can start", "remove one of these order constraints")
	}
	stay := map[string]bool{}
	for _, a := range loop {
		if a.Task == "migrate_to" || a.Task == "migrate_from" {
			stay[a.Rsc.ID] = true
			p.Warn(a.Rsc.ID, "live migration would cause an ordering loop; the resource is stopped and started instead", "check the order and colocation constraints between it and the resources that are moving to its node")
		}
	}
	res.Warnings = p.Warnings
	if len(stay) == 0 && !p.HaveRemote {
		return res
	}
	again := newPlan(p.in, p.memory, p.Scratch)
	again.maker.Stay, again.maker.AtOnce = stay, true
	again.adjusted = p.adjusted
	again.unpack()
	if other := again.plan(); len(other.Graph.Loop()) == 0 {
		other.Warnings = p.Warnings
		return other
	}
	return res
}
