package node

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"

	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/ops"
	"mainstay/quorum"
	"mainstay/replica"
)

// saved reads what an earlier daemon left on disk. A file that cannot be read is an error:
// a node that went on without it might call a ring by a used name, or, when nobody else is
// there, put an empty configuration in the place of one that may be read next time.
func saved(s Setup) (engine.Config, []ops.Alarm, error) {
	var c engine.Config
	h, log := s.Host, s.Log
	alarms, err := loadCIB(s, &c)
	if err != nil {
		return c, nil, err
	}
	if err := savedLost(h, log, &c); err != nil {
		return c, nil, err
	}
	file, err := readSaved(h, engine.GuestFile)
	if err != nil {
		return c, nil, err
	}
	if c.Guests, err = engine.DecodeGuests(file); err != nil {
		log.Warn("ignoring a corrupt state file", "file", engine.GuestFile, "error", err)
	}
	if file, err = readSaved(h, engine.ArmingFile); err != nil {
		return c, nil, err
	}
	if c.Arming, err = engine.DecodeArming(file); err != nil {
		log.Warn("ignoring a corrupt state file", "file", engine.ArmingFile, "error", err)
	}
	if file, err = readSaved(h, engine.FencingFile); err == nil {
		c.Fencing, err = engine.DecodeFencing(file)
	}
	if err != nil { // no decision depends on it
		log.Warn("ignoring a corrupt state file", "file", engine.FencingFile, "error", err)
	}
	if c.RingSeq, err = reserveRings(h, log); err != nil {
		return c, nil, err
	}
	history, err := savedNumber(h, log, engine.TransitionFile, 0)
	if err != nil {
		return c, nil, err
	}
	c.History = int(history)
	c.Quorum, err = savedQuorum(h, log, s.Boot)
	return c, alarms, err
}

// reserved is how many rings a daemon may name before it has to write their numbers down.
const reserved = 64

// reserveRings returns a number after which no ring has a name, and writes down that this
// daemon uses those that follow. Where the disk does not tell, or does not take it, the
// time of day serves: rings are far fewer than seconds.
func reserveRings(h host.Host, log *slog.Logger) (uint64, error) {
	now := uint64(h.Wall().Unix())
	last, err := savedNumber(h, log, engine.RingFile, now)
	if err != nil {
		return 0, err
	}
	if err := h.Save(engine.RingFile, fmt.Appendf(nil, "%d\n", last+reserved)); err != nil {
		log.Warn("cannot save the ring sequence number; deriving it from the system clock", "file", engine.RingFile, "error", err)
		last = max(last, now)
	}
	return last, nil
}

// readSaved is the content of a state file, nil if there is none.
func readSaved(h host.Host, name string) ([]byte, error) {
	file, err := h.Read(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot read state file %s: %w; repair the disk, or move the file away and restart the daemon "+
			"to restore its contents from the other nodes, if any", name, err)
	case file == nil: // it is empty
		return []byte{}, nil
	}
	return file, nil
}

// savedNumber reads a file with a number; instead takes its place if the file is damaged.
func savedNumber(h host.Host, log *slog.Logger, name string, instead uint64) (uint64, error) {
	file, err := readSaved(h, name)
	if file == nil {
		return 0, err
	}
	n, err := engine.DecodeNumber(file)
	if err != nil {
		log.Warn("ignoring a corrupt state file", "file", name, "error", err)
		return instead, nil
	}
	return n, nil
}

func savedQuorum(h host.Host, log *slog.Logger, boot string) (quorum.Saved, error) {
	file, err := readSaved(h, engine.QuorumFile)
	if file == nil {
		return quorum.Saved{}, err
	}
	s, err := engine.DecodeQuorum(file, boot)
	if err != nil {
		log.Warn("ignoring a corrupt state file", "file", engine.QuorumFile, "error", err)
	}
	return s, nil
}

// savedLost reads what is left of times without quorum. Nothing but an operator's look
// at the past depends on it, so what is damaged is left out.
func savedLost(h host.Host, log *slog.Logger, c *engine.Config) error {
	file, err := readSaved(h, engine.LostIndex)
	if err != nil {
		return err
	}
	if c.Lost, err = engine.DecodeLost(file); err != nil {
		log.Warn("ignoring a corrupt state file", "file", engine.LostIndex, "error", err)
	}
	if c.Base = c.Unstored.Base; c.Base != nil {
		return nil
	}
	if file, err = readSaved(h, engine.BaseFile); err != nil || len(file) == 0 {
		return err
	}
	if c.Base, err = replica.DecodeFile(file); err != nil {
		log.Warn("ignoring a corrupt state file", "file", engine.BaseFile, "error", err)
	}
	return nil
}
