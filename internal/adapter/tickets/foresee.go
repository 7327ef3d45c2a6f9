package tickets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// Prospect is what a site says would happen if it got a ticket, or had to give it up.
type Prospect struct {
	outlook.Outlook
	Unmet   string `json:"unmet,omitempty"`   // why it would not take the ticket
	Handler string `json:"handler,omitempty"` // the program that would be asked first
}

// ErrNoProspect says that a member cannot tell: it runs an installed booth daemon.
var ErrNoProspect = errors.New("the site runs booth, which does not support previews")

// foresee has the cluster answer a client.
func (s *Server) foresee(f ticket.Foresee) {
	ctx, cancel := context.WithTimeout(s.life, requestTime)
	defer cancel()
	answer := func(text string, err error) { s.Take(ticket.Foreseen{Conn: f.Conn, Text: text, Err: err}) }
	select {
	case s.foresees <- struct{}{}:
		defer func() { <-s.foresees }()
	case <-ctx.Done():
		answer("", errBusy)
		return
	}
	o, err := s.place.Foresee(ctx, f.Ticket, f.Granted)
	if err != nil {
		answer("", err)
		return
	}
	text, err := json.Marshal(Prospect{*o, f.Unmet, strings.Join(f.Handler, " ")})
	answer(string(text), err)
}

// SameRules tells whether a member decides by the same configuration as this one; ok is false
// if it does not tell.
func (c *Conf) SameRules(ctx context.Context, m *ticket.Member) (same, ok bool) {
	err := c.Ask(ctx, m, ticket.Message{Cmd: ticket.AskRules, Body: ticket.TicketBody}, func(a *ticket.Message, text string) bool {
		same, ok = text == c.Rules(), a.Cmd == ticket.AnswerSealed
		return true
	})
	return same, ok && err == nil
}

// Foresee asks a site; options are those of ticket.AskOutlook.
func (c *Conf) Foresee(ctx context.Context, site *ticket.Member, name string, options uint32) (*Prospect, error) {
	var out *Prospect
	var wrong error
	err := c.Ask(ctx, site, ticket.Message{Cmd: ticket.AskOutlook, Ticket: name, Options: options, Body: ticket.TicketBody}, func(a *ticket.Message, text string) bool {
		switch {
		case a.Cmd == ticket.AnswerSealed:
			out = &Prospect{}
			if wrong = json.Unmarshal([]byte(text), out); wrong != nil {
				wrong = fmt.Errorf("cannot parse the response: %w", wrong)
			}
		case a.Result == ticket.BadArgument:
			wrong = ErrNoProspect
		default:
			wrong = errors.New(Tell(a.Result))
		}
		return true
	})
	return out, errors.Join(err, wrong)
}
