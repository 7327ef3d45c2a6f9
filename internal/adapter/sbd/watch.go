package sbd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"mainstay/internal/api/failure"
	"mainstay/internal/host/linux"
	"mainstay/sbd"
)

// Watch is the daemon side: this node's slot on each disk, and what follows from it.
type Watch struct {
	Node     string
	Settings sbd.Settings
	Patience time.Duration // for one reading; 0: as the disk's timeouts allow
	Wait     time.Duration // for disks that are not there yet
	Button   Button
	// Resume says that this watcher replaces one that died while the node was a member. A fencing
	// message in the slot is then current, and must be obeyed instead of cleared.
	Resume bool
	// Crash is the watchdog's timeout while the machine writes a crash dump; 0: it is stopped.
	Crash time.Duration
	// Vouch asks the cluster whether it is whole; nil: it is not asked.
	Vouch func(context.Context) bool
	// Lost is called with the unreadable disks when they may have changed; it may be nil.
	Lost func(disks []string) error
	Log  *slog.Logger

	devices []*Device // nil: not open
	slots   []atomic.Int32
	healthy []atomic.Bool // the last read succeeded
	times   sbd.Timeouts
	pace    sbd.Pace
	dog     *linux.Dog
}

// startPatience bounds a reading while the disk's timeouts are not known.
const startPatience = 3 * time.Second

// Run watches until ctx ends or a message says so; then the node is unprotected, and the
// watchdog disarmed. Ready is called as soon as the cluster may start.
func (w *Watch) Run(ctx context.Context, ready func()) error {
	if err := w.Button.check(); err != nil {
		return err
	}
	if err := w.prepare(ctx); err != nil {
		return err
	}
	if err := w.arm(); err != nil {
		return err
	}
	defer func() {
		if w.dog != nil {
			w.dog.Disarm()
		}
	}()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	inputs := make(chan sbd.Input, 1)
	for i := range w.devices {
		go w.look(ctx, i, inputs)
	}
	if w.Vouch != nil {
		go w.ask(ctx, inputs)
	}
	w.Log.Info("monitoring SBD disks", "event", "start", "node", w.Node, "disks", w.Settings.Devices, "timeouts", w.times.String())
	ready()
	return w.loop(ctx, inputs)
}

// loop joins the decider and the machine.
func (w *Watch) loop(ctx context.Context, inputs <-chan sbd.Input) error {
	d := sbd.NewWatcher(sbd.Config{Devices: w.Settings.Devices, Pace: w.pace, Msgwait: w.times.Msgwait, Cluster: w.Vouch != nil, OnTimeout: w.Settings.OnTimeout}, linux.Monotonic())
	tick := time.NewTicker(w.pace.Beat())
	defer tick.Stop()
	notes := make(chan notice, 100) // the log may hang, and the watchdog must be fed
	defer close(notes)
	go func() {
		for n := range notes {
			w.note(n)
		}
	}()
	for {
		var in sbd.Input = sbd.Tick{}
		select {
		case <-ctx.Done():
			soon(func() {
				w.Log.Info("SBD monitoring stopped; this node can no longer be fenced through the disks", "event", "end")
			})
			return nil
		case in = <-inputs:
		case <-tick.C:
		}
		for _, e := range d.Step(linux.Monotonic(), in) {
			switch e := e.(type) {
			case sbd.Feed:
				if w.dog != nil {
					w.dog.Feed()
				}
			case sbd.Erase:
				go w.erase(e.Disk)
			case sbd.Note:
				select {
				case notes <- notice{e, d.Lost()}:
				default: // nobody has read the last hundred
				}
			case sbd.Leave:
				soon(func() { w.Log.Info("SBD monitoring stopped", "event", "end", "reason", e.Reason) })
				return nil
			case sbd.End:
				w.spare(e.How.Message)
				if w.dog != nil && !w.Button.Harmless {
					w.dog = nil // it goes on: if the button fails, the watchdog does not
				}
				return errors.Join(errors.New(e.Reason), w.Button.press(e))
			}
		}
	}
}

// spare keeps the watchdog from cutting a crash dump short.
func (w *Watch) spare(how sbd.Message) {
	if w.dog == nil || how != sbd.Crashdump {
		return
	}
	if w.Crash == 0 {
		w.dog.Disarm()
	} else if _, err := w.dog.Arm(w.Crash); err != nil {
		w.Log.Warn("the watchdog may interrupt the crash dump", "event", "watchdog", "error", err)
	}
}

// notice is a log entry, with the disks that were unreadable at the time.
type notice struct {
	sbd.Note
	lost []string
}

func (w *Watch) note(n notice) {
	if w.Lost != nil {
		if err := w.Lost(n.lost); err != nil {
			w.Log.Warn("cannot report unreadable disks to the cluster", "event", "disk", "error", err)
		}
	}
	if n.Bad {
		w.Log.Warn(n.Text, "event", "disk")
		return
	}
	w.Log.Info(n.Text, "event", "disk")
}

// erase takes a message off a disk; if that fails it is read, and told of, again.
func (w *Watch) erase(i int) {
	d, err := Open(w.Settings.Devices[i], w.pace.Fresh)
	if err == nil {
		defer d.Close()
		err = d.Send(int(w.slots[i].Load()), sbd.Mail{})
	}
	if err != nil {
		w.Log.Warn("cannot clear SBD message", "event", "disk", "error", err)
	}
}

// arm starts the watchdog, if one is wanted.
func (w *Watch) arm() error {
	if w.Settings.Watchdog == "" || w.Settings.Watchdog == sbd.NoWatchdog {
		w.Log.Warn("no watchdog configured: if this process hangs or is killed, this node cannot be fenced through the disks", "event", "watchdog")
		return nil
	}
	dog := linux.NewDog(w.Settings.Watchdog, w.Log)
	got, err := dog.Arm(w.pace.Watchdog)
	if err != nil {
		return failure.Wrap(failure.Failed, err).
			WithRemedy("set SBD_WATCHDOG_DEV to a watchdog device (\"modprobe softdog\" creates one), and set its timeout with \"sbd -1 SECONDS create\"")
	}
	w.dog, w.pace.Watchdog = dog, min(got, w.pace.Watchdog)
	return nil
}

// prepare opens the disks, takes a slot on each, and clears it.
func (w *Watch) prepare(ctx context.Context) error {
	n := len(w.Settings.Devices)
	if n == 0 || n > sbd.MaxDevices {
		return fmt.Errorf("%d SBD disks are configured, expected 1 to %d; list them in SBD_DEVICE, separated by semicolons", n, sbd.MaxDevices)
	}
	w.devices, w.slots, w.healthy = make([]*Device, n), make([]atomic.Int32, n), make([]atomic.Bool, n)
	headers, err := w.gather(ctx)
	if err != nil {
		return err
	}
	var names []string
	for _, d := range w.devices {
		if d != nil {
			names = append(names, d.Path)
		}
	}
	if w.times, err = sbd.Agree(names, headers); err != nil {
		return err
	}
	w.pace = w.times.Pace(w.Patience)
	if err := w.times.Check(); err != nil {
		if w.pace.Watchdog < time.Second || w.pace.Loop <= 0 {
			return err
		}
		w.Log.Warn("SBD timeouts are inconsistent; using a shorter watchdog timeout", "event", "disk", "error", err, "watchdog", w.pace.Watchdog.String())
	}
	// A fencing message that is still being waited for stays in the slot during the delay.
	if delay := w.Settings.Delay.Of(w.times.Msgwait); delay > 0 && !w.Resume {
		w.Log.Info(fmt.Sprintf("waiting %v, as SBD_DELAY_START requires", delay), "event", "start")
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(delay):
		}
	}
	return w.claimSlots(names)
}

// claimSlots allocates this node's slot on the open disks, which have these names, and clears it.
func (w *Watch) claimSlots(names []string) error {
	var mail []sbd.Mail
	for i, d := range w.devices {
		if d == nil {
			continue
		}
		s, err := d.Allocate(w.Node, func(int) {})
		if err != nil {
			return err
		}
		w.slots[i].Store(int32(s.Number))
		mail = append(mail, s.Mail)
	}
	if w.Resume && slices.ContainsFunc(mail, func(m sbd.Mail) bool { return m.Message.Fences() }) {
		return nil
	}
	if err := sbd.MayStart(w.Node, names, mail, w.Settings.Clean); err != nil {
		return err
	}
	for i, d := range w.devices {
		if d != nil {
			if err := d.Send(int(w.slots[i].Load()), sbd.Mail{}); err != nil {
				return err
			}
		}
	}
	return nil
}

// gather opens disks until there are enough, for as long as Wait; it returns the headers
// of those that it opened.
func (w *Watch) gather(ctx context.Context) ([]sbd.Header, error) {
	begin := time.Now()
	retry := time.NewTicker(time.Second)
	defer retry.Stop()
	for {
		var headers []sbd.Header
		var errs []error
		for i, path := range w.Settings.Devices {
			if w.devices[i] == nil {
				d, err := Open(path, max(startPatience, w.Patience))
				if err != nil {
					errs = append(errs, err)
					continue
				}
				w.devices[i] = d
			}
			h, err := w.devices[i].Header()
			if err != nil {
				w.devices[i].Close()
				w.devices[i], errs = nil, append(errs, err)
				continue
			}
			headers = append(headers, h)
		}
		if len(headers) >= sbd.Needed(len(w.devices)) {
			return headers, nil
		}
		if time.Since(begin) >= w.Wait {
			return nil, fmt.Errorf("only %d of %d disks are usable; %d required to start: %w", len(headers), len(w.devices), sbd.Needed(len(w.devices)), errors.Join(errs...))
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-retry.C:
		}
	}
}
