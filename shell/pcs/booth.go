package pcs

import (
	"errors"
	"strings"
)

// boothCommands are those of "pcs booth" that ask members.
func boothCommands() []command {
	ticket := func(path, tool string, options ...string) command {
		return command{path: path, maxArgs: 1, options: "f", usage: "<ticket>", apart: true, run: func(s *shell, args []string) error {
			if len(args) != 1 {
				return usageError{path}
			}
			return s.told(tool, append(options, args[0])...)
		}}
	}
	return []command{
		{path: "booth status", run: (*shell).boothStatus, apart: true},
		{path: "status booth", run: (*shell).boothStatus, apart: true},
		{path: "booth ticket grant", maxArgs: 2, usage: "<ticket> [<site address>]", run: boothTicket("grant"), apart: true},
		{path: "booth ticket revoke", maxArgs: 2, usage: "<ticket> [<site address>]", run: boothTicket("revoke"), apart: true},
		ticket("booth ticket standby", "crm_ticket", "--standby", "--ticket"),
		ticket("booth ticket unstandby", "crm_ticket", "--activate", "--ticket"),
	}
}

// told runs a tool whose errors are the command's.
func (s *shell) told(tool string, args ...string) error {
	r := s.call(tool, args...)
	if r.Code != 0 {
		return errors.New(strings.TrimSpace(r.Err + r.Out))
	}
	s.print("%s", r.Out)
	return nil
}

func boothTicket(verb string) func(s *shell, args []string) error {
	return func(s *shell, args []string) error {
		switch len(args) {
		case 1:
			return s.told("booth", verb, args[0])
		case 2:
			return s.told("booth", verb, "-s", args[1], args[0])
		}
		return usageError{"booth ticket " + verb}
	}
}

func (s *shell) boothStatus(args []string) error {
	if len(args) != 0 {
		return usageError{"booth status"}
	}
	for _, part := range [][2]string{{"TICKETS:", "list"}, {"PEERS:", "peers"}, {"DAEMON STATUS:", "status"}} {
		r := s.call("booth", part[1])
		if r.Code != 0 && part[1] != "status" { // which is about this machine alone
			return errors.New("unable to get status of booth tickets: " + strings.TrimSpace(r.Err+r.Out))
		}
		s.print("%s\n%s\n", part[0], r.Out)
	}
	return nil
}
