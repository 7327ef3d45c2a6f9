package tickets

import (
	"cmp"
	"context"
	"log/slog"
	"path/filepath"

	"mainstay/ticket"
)

// StateDir is where an arbitrator keeps what it promised.
const StateDir = "/var/lib/mainstay/tickets"

// Arbitrator is a member that votes and never has a ticket.
type Arbitrator struct {
	Conf    *Conf
	Self    *ticket.Member
	Dir     string // "" is StateDir
	PidFile string // "" for the usual one
	Log     *slog.Logger
}

// Arbitrate serves as an arbitrator until ctx ends.
func Arbitrate(ctx context.Context, a Arbitrator) error {
	f := &File{Path: filepath.Join(cmp.Or(a.Dir, StateDir), a.Conf.Name+".json")}
	memory, blank, err := f.Load()
	if err != nil {
		a.Log.Warn("cannot read the saved votes; for one lease period, this arbitrator votes only for grants requested by an operator",
			"event", "ticket", "file", f.Path, "error", err)
	}
	s, err := Listen(ctx, Config{Conf: a.Conf, Self: a.Self, Memory: memory, Blank: blank, Place: f, Now: Local, Log: a.Log,
		PidFile: cmp.Or(a.PidFile, PidFile(a.Conf.Name))})
	if err != nil {
		return err
	}
	s.Serve()
	return nil
}
