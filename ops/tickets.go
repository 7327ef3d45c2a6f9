package ops

import "time"

// Requests about tickets between sites. The node asks the sites and arbitrators.
type (
	// ReadTickets asks which site has which ticket.
	ReadTickets struct{}
	// ChangeTicket grants, revokes or moves a ticket.
	ChangeTicket struct {
		Ticket string `json:"-" path:"name" doc:"ticket"`
		Action string `json:"-" path:"action" doc:"grant, revoke or move"`
		Site   string `json:"-" query:"site" doc:"that is to get the ticket; default: this one"`
		Force  bool   `json:"-" query:"force" doc:"true: do not wait for sites that are silent"`
	}
	// ForeseeTicket asks what the sites would do after such a change.
	ForeseeTicket ChangeTicket
)

// Tickets is what the sites and arbitrators say. Without a booth.conf both lists are empty.
type Tickets struct {
	Tickets []Lease        `json:"tickets"`
	Members []TicketMember `json:"members"`
}

// Lease says which site has a ticket.
type Lease struct {
	Ticket  string     `json:"ticket"`
	Site    string     `json:"site" doc:"empty if no member that answers knows of one"`
	Expires *time.Time `json:"expires" doc:"unless the site renews it; null for a manual ticket, or if this cluster has no record of the lease"`
	Why     string     `json:"why"`
}

// TicketMember is a site or an arbitrator.
type TicketMember struct {
	Host    string `json:"host"`
	Site    bool   `json:"site" doc:"false: an arbitrator"`
	Here    bool   `json:"here" doc:"it is this cluster"`
	Failure string `json:"failure" doc:"why it does not answer; empty if it does"`
}

// TicketPlan is what the sites would do after the change of a ticket.
type TicketPlan struct {
	Request  string          `json:"request" doc:"the change in words, with the sites that it concerns"`
	Actions  []PlannedAction `json:"actions"`
	Outages  []Outage        `json:"outages"`
	Warnings []string        `json:"warnings"`
}
