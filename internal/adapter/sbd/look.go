package sbd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mainstay/internal/host/linux"
	"mainstay/sbd"
)

// look reads this node's slot on one disk again and again.
func (w *Watch) look(ctx context.Context, i int, to chan<- sbd.Input) {
	tick := time.NewTicker(w.pace.Loop)
	defer tick.Stop()
	d, known := w.devices[i], w.devices[i] != nil
	for {
		r := sbd.Read{Disk: i, Began: linux.Monotonic()}
		if d == nil {
			d, r.Err = w.reopen(i, known)
			r.Began, known = linux.Monotonic(), known || r.Err == nil
		}
		if r.Err == nil {
			d.patience = w.pace.Fresh
			r.Mail, r.Err = d.own(int(w.slots[i].Load()), w.Node)
		}
		w.healthy[i].Store(r.Err == nil)
		if r.Err != nil && d != nil {
			d.Close()
			d = nil
		}
		if !pass(ctx, to, r) || !awaitReturn(ctx, r.Err) || !wait(ctx, tick.C) {
			break
		}
	}
	if d != nil {
		d.Close()
	}
}

// reopen opens a disk that was lost. One that was missing from the start may hold a
// message that ended this node before; on any other a message is for now. A new disk in
// its place has no slot for this node yet.
func (w *Watch) reopen(i int, known bool) (*Device, error) {
	d, err := Open(w.Settings.Devices[i], w.pace.Fresh)
	if err != nil {
		return nil, err
	}
	h, err := d.Header()
	if err == nil && h.Timeouts != w.times {
		err = fmt.Errorf("this disk has timeouts %s, but the other disks have %s", h.Timeouts, w.times)
	}
	var s sbd.Slot
	if err == nil {
		s, err = d.Slot(w.Node)
	}
	if errors.Is(err, sbd.ErrNoSlot) {
		s, err = d.Allocate(w.Node, func(int) {})
	} else if err == nil && !known {
		err = w.clearStale(d, s)
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	w.slots[i].Store(int32(s.Number))
	return d, nil
}

// clearStale empties this node's slot on a disk that was missing at the start. A fencing message
// there is stale only if no other disk has one: its sender needed a majority.
func (w *Watch) clearStale(d *Device, s sbd.Slot) error {
	if s.Message == sbd.Clear {
		return nil
	}
	for i := range w.healthy {
		if other := w.Settings.Devices[i]; s.Message.Fences() && other != d.Path && !w.healthy[i].Load() {
			return fmt.Errorf("the SBD slot contains message %q, which may still be valid; cannot verify the message while %s is unreadable", s.Message, other)
		}
	}
	return d.Send(s.Number, sbd.Mail{})
}

// own reads the message in a node's slot, and sees that the slot is still the node's.
func (d *Device) own(slot int, node string) (sbd.Mail, error) {
	if _, err := d.Header(); err != nil {
		return sbd.Mail{}, err
	}
	b, err := d.read(sbd.NameSector(slot), 2)
	if err != nil {
		return sbd.Mail{}, err
	}
	if name, used := sbd.ParseName(b[:d.size]); !used || !sbd.Same(name, node) {
		return sbd.Mail{}, fmt.Errorf("slot %d no longer belongs to this node; it now belongs to %q", slot, name)
	}
	return sbd.ParseMail(b[d.size:]), nil
}

// ask has the cluster's word again and again.
func (w *Watch) ask(ctx context.Context, to chan<- sbd.Input) {
	tick := time.NewTicker(w.pace.Loop)
	defer tick.Stop()
	for {
		began := linux.Monotonic()
		limited, stop := context.WithTimeout(ctx, w.pace.Fresh)
		word := sbd.Word{Began: began, Whole: w.Vouch(limited)}
		stop()
		if !pass(ctx, to, word) || !wait(ctx, tick.C) {
			return
		}
	}
}

func pass(ctx context.Context, to chan<- sbd.Input, in sbd.Input) bool {
	select {
	case <-ctx.Done():
		return false
	case to <- in:
		return true
	}
}

func wait(ctx context.Context, c <-chan time.Time) bool {
	select {
	case <-ctx.Done():
		return false
	case <-c:
		return true
	}
}
