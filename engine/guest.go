package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/lrm"
)

// The connection to a guest ends with the daemon, but the guest does not. A daemon that
// starts again in the same boot connects anew before anybody looks: a guest that is not
// connected counts as lost, and would be started again with all that runs in it. Nobody
// else can have started it meanwhile, since this node would have been fenced first.

// GuestFile lists the guests to which this node is connected.
const GuestFile = "guests.json"

// Guest is one that this node is connected to.
type Guest struct {
	Start  agent.Call // that connected it
	Record string     // what this node's history says of the connection, as XML
}

// DecodeGuests reads GuestFile.
func DecodeGuests(file []byte) ([]Guest, error) {
	var out []Guest
	if len(file) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(file, &out); err != nil {
		return nil, fmt.Errorf("list of connected guests: %w", err)
	}
	return out, nil
}

// guests are this node's connections to guests.
type guests struct {
	asked map[string]agent.Call // starts under way, by resource
	list  []Guest
	lost  bool // those of the daemon before are still to be connected
}

// regainTime is how long a guest may take to answer a daemon that started again.
const regainTime = 8 * time.Second

// inheritGuests begins with the connections of the daemon before.
func (e *Engine) inheritGuests() {
	e.guests.asked = map[string]agent.Call{}
	if !e.cfg.SameBoot {
		return
	}
	resources := cib.New("lrm_resources")
	for _, g := range e.cfg.Guests {
		if r, err := cib.Parse([]byte(g.Record)); err == nil {
			resources = resources.Append(r)
			e.guests.list = append(e.guests.list, g)
			e.connected[g.Start.Rsc] = true // soon: what is ordered meanwhile waits for it
		}
	}
	e.guests.lost = len(e.guests.list) > 0
	e.lrm.Step(e.now.Mono, lrm.Inherit{LRM: cib.New("lrm").Append(resources)})
}

// regainGuests connects to the guests of the daemon before.
func (e *Engine) regainGuests() {
	if !e.guests.lost {
		return
	}
	e.guests.lost = false
	for i, g := range e.cfg.Guests {
		call := g.Start
		call.Op, call.Timeout = "start", regainTime
		e.emit(Run{ofGuest | uint64(i), call})
	}
}

// regained takes the end of that: a guest that does not answer is lost.
func (e *Engine) regained(tag uint64, res agent.Result) {
	if res.RC != agent.OK {
		e.remoteDown(RemoteDown{Node: e.cfg.Guests[tag].Start.Rsc, Reason: res.Reason})
	}
}

// connectionCall notes that a connection to a guest is about to be made, or one to end.
func (e *Engine) connectionCall(c agent.Call) {
	if c.Name != agent.Connection() {
		return
	}
	switch c.Op {
	case "start", "migrate_from":
		if c.Param("CRM_meta_container") != "" {
			e.guests.asked[c.Rsc] = c
		} else {
			e.listing.connecting[c.Rsc] = true
		}
	case "stop":
		delete(e.connected, c.Rsc)
		e.keepGuests(c.Rsc)
	}
}

// guestRecord notes that a connection to a guest was made.
func (e *Engine) guestRecord(x lrm.Record) {
	call, ok := e.guests.asked[x.Rsc]
	if !ok || x.Pending || x.Elem.Get("operation") != call.Op {
		return
	}
	delete(e.guests.asked, x.Rsc)
	if !x.Failed {
		e.keepGuests(x.Rsc, Guest{call, string(x.Resource.Append(x.Elem).AppendXML(nil, false))})
	}
}

// keepGuests puts what is known of a connection in the place of what was.
func (e *Engine) keepGuests(rsc string, now ...Guest) {
	before := len(e.guests.list)
	e.guests.list = append(slices.DeleteFunc(slices.Clone(e.guests.list), func(g Guest) bool { return g.Start.Rsc == rsc }), now...)
	if before+len(e.guests.list) == 0 {
		return
	}
	text, err := json.Marshal(e.guests.list)
	if err != nil {
		panic("engine: cannot encode the list of guest nodes: " + err.Error())
	}
	e.emit(Write{Name: GuestFile, Data: text})
}
