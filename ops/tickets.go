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
		Site   string `json:"-" query:"site" doc:"site that receives the ticket; default: this site"`
		Force  bool   `json:"-" query:"force" doc:"do not wait for unreachable sites"`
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
	Site    string     `json:"site" doc:"site that owns the ticket; empty if no reachable booth member knows of an owner"`
	Expires *time.Time `json:"expires" doc:"time at which the lease expires unless the site renews it; null for a manual ticket, or if this cluster has no record of the lease"`
	Why     string     `json:"why"`
}

// TicketMember is a site or an arbitrator.
type TicketMember struct {
	Host    string `json:"host"`
	Site    bool   `json:"site" doc:"true for a site, false for an arbitrator"`
	Here    bool   `json:"here" doc:"this booth member is the local cluster"`
	Failure string `json:"failure" doc:"reason why the booth member is unreachable; empty if it responds"`
}

// TicketPlan is what the sites would do after the change of a ticket.
type TicketPlan struct {
	Request  string          `json:"request" doc:"description of the change, including the affected sites"`
	Actions  []PlannedAction `json:"actions"`
	Outages  []Outage        `json:"outages"`
	Warnings []string        `json:"warnings"`
}
