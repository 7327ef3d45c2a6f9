package crmtools

import (
	"slices"
	"strconv"
	"time"

	"mainstay/cib"
)

// ticketElem describes a ticket for --info, --details and --raw.
func (o *ticketOptions) ticketElem(state *cib.Elem) *cib.Elem {
	granted, _ := cib.ParseBool(state.Get("granted")) // false if unset or invalid
	standby, _ := cib.ParseBool(state.Get("standby"))
	status := "revoked"
	if granted {
		status = "granted"
	}
	e := element("ticket", "id", state.ID(), "status", status, "standby", yes(standby))
	if n, err := strconv.ParseInt(state.Get("last-granted"), 10, 64); err == nil && n > 0 {
		e = e.With("last-granted", time.Unix(n, 0).In(o.env.Now().Location()).Format(time.ANSIC))
	}
	for _, a := range state.Attrs() {
		if !slices.Contains([]string{"id", "status", "standby", "last-granted"}, a.Name) {
			e = e.With(a.Name, a.Value)
		}
	}
	return e
}

// addTickets adds a <tickets> element with one child for each element of list.
func (o *ticketOptions) addTickets(list []*cib.Elem, convert func(*cib.Elem) *cib.Elem) {
	var kids []*cib.Elem
	for _, e := range list {
		kids = append(kids, convert(e))
	}
	o.out.add(cib.New("tickets").WithKids(kids))
}

// addConstraints adds ticket constraints, grouped by ticket, and the resources that they name.
func (o *ticketOptions) addConstraints(constraints []*cib.Elem) {
	var tickets, resources []string
	byTicket := map[string][]*cib.Elem{}
	for _, c := range constraints {
		id := c.Get("ticket")
		if byTicket[id] == nil {
			tickets = append(tickets, id)
		}
		byTicket[id] = append(byTicket[id], c)
		c.Walk(func(e *cib.Elem) bool {
			name := e.Get("rsc")
			if e.Name() == "resource_ref" {
				name = e.ID()
			}
			if name != "" && !slices.Contains(resources, name) {
				resources = append(resources, name)
			}
			return true
		})
	}
	ticketList, resourceList := cib.New("tickets"), cib.New("resources")
	for _, id := range tickets {
		ticketList = ticketList.Append(element("ticket", "id", id).Append(cib.New("constraints").WithKids(byTicket[id])))
	}
	for _, id := range resources {
		resourceList = resourceList.Append(element("resource", "id", id))
	}
	o.out.add(ticketList, resourceList)
}
