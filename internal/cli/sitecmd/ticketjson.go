package sitecmd

import (
	"mainstay/internal/adapter/tickets"
	"mainstay/internal/cli/command"
	"mainstay/internal/workflow/ticketctl"
)

func convertStatus(state ticketctl.Status) command.Object {
	var list, members []command.Object
	for _, t := range state.Tickets {
		list = append(list, command.Object{"name": t.Name, "owner": t.Owner, "expires": t.Expires, "reason": t.Reason})
	}
	for _, m := range state.Members {
		members = append(members, command.Object{"host": m.Host, "site": m.Site, "owners": m.Owners,
			"error": formatError(m.Err), "configuration_differs": m.Differs})
	}
	return command.Object{"tickets": list, "members": members}
}

func convertLosses(losses []ticketctl.Loss) (out []command.Object) {
	for _, loss := range losses {
		var failovers []command.Object
		for _, f := range loss.Failovers {
			failovers = append(failovers, command.Object{"ticket": f.Ticket, "new_owner": f.To, "details": f.Details,
				"min_seconds": f.Least.Seconds(), "max_seconds": f.Most.Seconds()})
		}
		out = append(out, command.Object{"site": loss.Site, "failovers": failovers, "no_spare": loss.NoSpare})
	}
	return out
}

func formatError(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

type ticketCheck struct {
	Ticket   string           `json:"ticket"`
	Unmet    []command.Object `json:"unmet"`
	Programs []command.Object `json:"programs"`
}

// checkRecorder collects the findings of "ticket check".
type checkRecorder struct{ checks []ticketCheck }

func (r *checkRecorder) Begin(ticket string) {
	r.checks = append(r.checks, ticketCheck{ticket, []command.Object{}, []command.Object{}})
}

func (r *checkRecorder) Unmet(condition string, failover bool) {
	c := &r.checks[len(r.checks)-1]
	c.Unmet = append(c.Unmet, command.Object{"condition": condition, "failover": failover})
}

func (*checkRecorder) NoHandler() {}

func (r *checkRecorder) Ran(x tickets.Ran) {
	c := &r.checks[len(r.checks)-1]
	c.Programs = append(c.Programs,
		command.Object{"program": x.Program, "error": formatError(x.Err), "seconds": x.Took.Seconds(),
			"output": x.Said})
}
