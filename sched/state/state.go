// Package state works out from the status section of the information base which nodes are
// up, what runs on them and what failed there.
package state

import (
	"mainstay/cib"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/report"
	"mainstay/sched/setting"
	"mainstay/sched/unpack"
	"mainstay/sched/value"
	"mainstay/status"
)

// Judge works out from the status section which nodes are up, what runs on them,
// and what failed.
type Judge struct {
	*model.World
	settings *setting.Reader
	agenda   *agenda.Agenda
	prefs    *preference.Preferences
	unpacker *unpack.Unpacker
	Records  Records

	Failures   []*cib.Elem       // failed operations in the order met
	Watches    []Watch           // to start or cancel
	meanings   []meaning         // of the names in records
	histories  []History         // the last piece of memory for histories being judged
	judging    []*History        // the list of those of one record
	CheckLater []func()          // comparisons that need to know where things will be
	arrivals   []func()          // judge migrations to remote nodes once it is known which are up
	stranded   []func()          // judge those to nodes that are lost, once all histories are read
	stopLater  []*model.Resource // containers whose stop a failure inside of them requires
}

// New judges the status of a world; its records come from r.
func New(w *model.World, settings *setting.Reader, a *agenda.Agenda, prefs *preference.Preferences, u *unpack.Unpacker, r Records) *Judge {
	return &Judge{World: w, settings: settings, agenda: a, prefs: prefs, unpacker: u, Records: r}
}

// ReadStatus reads the status section: which nodes are up, then what each
// node's history says of the resources, round by round, because the history of
// a remote node counts only once its connection is known to be active.
func (p *Judge) ReadStatus() {
	p.unpackTickets()
	p.applyFenceLoops()
	st := p.Root.Child("status")
	for e := range st.Named("node_state") {
		p.unpackNodeState(e)
	}
	for _, n := range p.Nodes {
		if n.Kind == status.Member && n.State == nil {
			n.Online = false
			if p.Options.Fencing && p.Options.StartupFencing {
				p.agenda.Condemn(n, report.Peril{Kind: report.DangerNeverSeen}, false)
				n.Peril.Kind = report.DangerNeverSeen // it counted as unclean before
			} else {
				n.Unclean = false
			}
		}
	}
	if !p.Quorate && p.Options.NoQuorum == "fence" && value.True(p.Root.Get("no-quorum-panic")) {
		for _, n := range p.Nodes {
			if n.Kind == status.Member && n.Online && n.State.Get("no-quorum-panic") != "0" {
				p.agenda.Condemn(n, report.Peril{Kind: report.DangerNoQuorum}, false)
			}
		}
	}
	for p.unpackHistories(false) {
	}
	for _, judge := range p.arrivals {
		judge()
	}
	p.unpackHistories(true)
	for _, judge := range p.stranded {
		judge()
	}
	for _, n := range p.Nodes {
		if !n.IsRemote() {
			continue
		}
		holdDeparted(n)
		if !n.Unpacked {
			remoteOnline(n)
			resetUnknown(n)
		}
	}
	for _, n := range p.Nodes {
		if n.HistoryLost && p.Options.Fencing && value.True(n.State.Get(cib.HistoryUnknown)) {
			p.agenda.Condemn(n, report.Peril{Kind: report.DangerHistoryUnknown}, false)
		}
	}
}

// resetUnknown: anything may run in a guest of which there is no history, as
// after a restart of all daemons. If its connection fails, nothing starts elsewhere before it has ended.
func resetUnknown(n *model.Node) {
	if c := n.RemoteRsc; n.IsGuest() && n.State == nil && c != nil && c.Container != nil && c.Failed && len(c.Container.RunningOn) > 0 {
		n.ResetNeeded = true
	}
}

// unpackTickets reads the tickets in the status section.
func (p *Judge) unpackTickets() {
	p.TicketNamed = map[string]*model.Ticket{}
	for e := range p.Root.Path("status", "tickets").Named("ticket_state") {
		t := p.Ticket(e.ID())
		t.Elem = e
		t.Granted = value.True(e.Get("granted"))
		t.Standby = value.True(e.Get("standby"))
	}
}

// unpackHistories reads the histories that can be judged now, and tells whether
// that gave new knowledge, so that another round may find more.
func (p *Judge) unpackHistories(last bool) bool {
	again := false
	for e := range p.Root.Child("status").Named("node_state") {
		n := p.StateNode(e)
		if n == nil || n.Unpacked {
			continue
		}
		r := n.RemoteRsc
		switch {
		case last && (p.Options.Fencing || keepsResources(n)): // whatever is left
		case n.IsGuest():
			if r == nil || r.Role != model.RoleStarted || r.Container == nil || r.Container.Role != model.RoleStarted {
				continue
			}
		case n.Kind == status.Remote:
			if r == nil || !p.Options.ShutdownLock && r.Role != model.RoleStarted {
				continue
			}
		case !p.Options.Fencing && !p.Options.ShutdownLock && !n.Online:
			continue
		}
		if n.IsRemote() {
			if n.State == nil { // its connection was removed: it is known since that was met
				p.unpackNodeState(e)
			}
			remoteOnline(n)
			p.remoteAttributes(n)
		}
		n.Unpacked = true
		p.unpackHistory(n, e)
		again = true
	}
	return again
}

// StopContainers stops the containers in which something failed that only their
// restart can mend.
func (p *Judge) StopContainers() {
	for _, c := range p.stopLater {
		for _, n := range c.RunningOn {
			p.agenda.Stop(c, n, false)
		}
	}
}
