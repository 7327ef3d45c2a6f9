package resolve

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// TicketDependency is a ticket constraint applied to one resource.
type TicketDependency struct {
	Constraint, Ticket, Resource string // ids
	PromotedOnly                 bool   // only the promoted role needs the ticket
	LossPolicy                   string // stop, demote, fence or freeze
}

// TicketDependencies lists the resources that need tickets, in the order of the constraints.
func (c *Config) TicketDependencies() []TicketDependency {
	var out []TicketDependency
	for e := range c.conf.Child("constraints").Named("rsc_ticket") {
		for _, t := range c.targets(e) {
			role := e.Get("rsc-role")
			if t.set != nil {
				role = t.set.Get("role")
			}
			promoted := option.ParseRole(role) == option.Promoted
			out = append(out, TicketDependency{e.ID(), e.Get("ticket"), t.resource.ID, promoted, LossPolicy(e, promoted)})
		}
	}
	return out
}

// LossPolicy returns the loss-policy of a ticket constraint, or its default.
func LossPolicy(constraint *cib.Elem, promotedOnly bool) string {
	switch policy := strings.ToLower(constraint.Get("loss-policy")); policy {
	case "stop", "demote", "fence", "freeze":
		return policy
	}
	if promotedOnly {
		return "demote"
	}
	return "stop"
}

// TicketGranted reports whether a <ticket_state> says that this site has the ticket.
func TicketGranted(state *cib.Elem) bool {
	granted, err := cib.ParseBool(state.Get("granted"))
	return err == nil && granted
}
