package sbdtools

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/face"
	"mainstay/internal/text/bounded"
	"mainstay/sbd"
)

// wanted are the timeouts of a new disk. Where sbd would take a msgwait that is too
// short, "mainstay sbd" finds the right one, or says it.
func (c *call) wanted() (sbd.Timeouts, error) {
	t := sbd.DefaultTimeouts()
	for i, to := range []*time.Duration{&t.Watchdog, &t.Allocate, &t.Loop, &t.Msgwait} {
		if c.Timeouts[i] >= 0 {
			*to = time.Duration(c.Timeouts[i]) * time.Second
		}
	}
	like := c.env.Name == "sbd"
	if c.Timeouts[3] < 0 && !like {
		t.Msgwait = 2 * t.Watchdog
	}
	err := t.Check()
	if err != nil && like {
		c.env.Errorf("sbd: warning: %v\n", err)
		err = nil
	}
	return t, err
}

// create takes its disks from the command line or the environment only: those in use
// stand in the settings.
func (c *call) create(context.Context) error {
	paths := c.Devices
	if len(paths) == 0 {
		paths = sbd.Devices(c.env.Getenv("SBD_DEVICE"))
	}
	if len(paths) == 0 {
		c.env.Errorf("sbd: no SBD device specified; use -d\n")
	}
	t, err := c.wanted()
	if err != nil {
		return err
	}
	for _, p := range paths {
		c.env.Printf("Initializing device %s\n", p)
		err := disks.Create(p, t, c.limit(), func(h sbd.Header) {
			c.env.Printf("Creating version 2.%d header on device 3 (uuid: %s)\nInitializing %d slots on device 3\n", h.Minor, h.ID(), h.Slots)
		})
		if err != nil {
			c.env.Errorf("Failed to init device %s\n", p)
			return err
		}
		c.env.Printf("Device %s is initialized.\n", p)
	}
	c.env.Printf("Did you check sbd service down on all nodes before? If not do so now and restart afterwards.\n")
	return nil
}

// each opens the disks one after the other; the failure of one does not hide the others.
func (c *call) each(do func(d *disks.Device) error, failed func(path string, opened bool)) error {
	paths, err := c.disks()
	if err != nil {
		return err
	}
	var errs []error
	for _, p := range paths {
		d, err := disks.Open(p, c.limit())
		opened := err == nil
		if opened {
			err = do(d)
			d.Close()
		}
		if err != nil {
			failed(p, opened)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (c *call) list(context.Context) error {
	return c.each(func(d *disks.Device) error {
		slots, err := d.Slots()
		for _, s := range slots {
			c.env.Printf("%d\t%s\t%s\t%s\n", s.Number, s.Name, s.Message, s.From)
		}
		return err
	}, func(path string, opened bool) {
		if !opened {
			c.env.Errorf("== disk %s unreadable!\n", path)
			return
		}
		c.env.Errorf("== Slots on disk %s NOT dumped\n", path)
	})
}

func (c *call) dump(context.Context) error {
	paths, err := c.disks()
	if err != nil {
		return err
	}
	c.Devices = paths
	var errs []error
	for _, p := range paths {
		c.env.Printf("==Dumping header on disk %s\n", p)
		c.Devices = []string{p}
		errs = append(errs, c.each(func(d *disks.Device) error {
			h, err := d.Header()
			if err == nil {
				c.env.Printf("%s==Header on disk %s is dumped\n", header(h), p)
			}
			return err
		}, func(path string, opened bool) {
			if !opened {
				c.env.Errorf("== disk %s unreadable!\n", path)
			}
			c.env.Errorf("==Header on disk %s NOT dumped\n", path)
		}))
	}
	return errors.Join(errs...)
}

func header(h sbd.Header) string {
	var b strings.Builder
	line := func(name string, value any) { fmt.Fprintf(&b, "%-19s: %v\n", name, value) }
	line("Header version", fmt.Sprintf("2.%d", h.Minor))
	if h.Minor > 0 {
		line("UUID", h.ID())
	}
	line("Number of slots", h.Slots)
	line("Sector size", h.SectorSize)
	for _, t := range []struct {
		name string
		time time.Duration
	}{{"watchdog", h.Timeouts.Watchdog}, {"allocate", h.Timeouts.Allocate}, {"loop", h.Timeouts.Loop}, {"msgwait", h.Timeouts.Msgwait}} {
		line("Timeout ("+t.name+")", int64(t.time/time.Second))
	}
	return b.String()
}

func (c *call) allocate(context.Context) error {
	name := "(null)"
	if len(c.args) > 1 {
		name = c.args[1]
	}
	paths, err := c.disks()
	if err != nil {
		return err
	}
	for _, p := range paths {
		c.env.Printf("Trying to allocate slot for %s on device %s.\n", name, p)
		if len(c.args) < 2 || name == "" {
			return errors.New("a node name is required")
		}
		d, err := disks.Open(p, c.limit())
		if err != nil {
			return err
		}
		_, err = d.Allocate(name, func(slot int) { c.env.Printf("slot %d is unused - trying to own\n", slot) })
		d.Close()
		if errors.Is(err, sbd.ErrFull) {
			c.env.Errorf("No more free slots.\n")
		}
		if err != nil {
			return err
		}
		c.env.Printf("Slot for %s has been allocated on %s.\n", name, p)
	}
	return nil
}

func (c *call) message(ctx context.Context) error {
	if len(c.args) < 3 {
		return errors.New("usage: message NODE MESSAGE")
	}
	m, err := sbd.ParseMessage(c.args[2])
	if err != nil {
		return err
	}
	paths, err := c.disks()
	if err != nil {
		return err
	}
	to := c.args[1]
	if to == "LOCAL" {
		to = c.Node
	}
	return disks.Tell(ctx, paths, to, sbd.Mail{Message: m, From: c.Node}, c.limit())
}

// watchdogs is where the kernel describes them; looking there arms none.
const watchdogs = "/sys/class/watchdog"

// query lists the watchdogs.
func (c *call) query(context.Context) error { return c.listDogs(watchdogs, "/dev") }

func (c *call) listDogs(class, dev string) error {
	about := func(path string) string {
		text, err := bounded.ReadFile(path)
		if err != nil {
			return "unknown"
		}
		return strings.TrimSpace(string(text))
	}
	found, err := filepath.Glob(filepath.Join(class, "watchdog[0-9]*"))
	if err != nil {
		return err
	}
	var out strings.Builder
	n := 0
	show := func(name, from string) {
		if _, err := os.Stat(filepath.Join(dev, name)); err != nil {
			return
		}
		n++
		driver := "unknown"
		if to, err := os.Readlink(filepath.Join(from, "device", "driver")); err == nil {
			driver = filepath.Base(to)
		}
		identity := about(filepath.Join(from, "identity"))
		if identity == "Software Watchdog" {
			driver = "softdog"
		}
		fmt.Fprintf(&out, "\n[%d] %s\nIdentity: %s\nDriver: %s\n", n, filepath.Join("/dev", name), identity, driver)
		if driver == "softdog" {
			out.WriteString("CAUTION: Not recommended for use with sbd.\n")
		}
	}
	for _, dir := range found {
		name := filepath.Base(dir)
		if name == "watchdog0" { // the first has two names
			show("watchdog", dir)
		}
		show(name, dir)
	}
	c.env.Printf("\nDiscovered %d watchdog devices:\n%s", n, out.String())
	return nil
}

// test would reset the machine.
func (c *call) test(context.Context) error {
	return face.Failf(face.Error, "test-watchdog is not supported, because it would reset this machine\n"+
		"  remedy: stop the cluster on this node, check the device with \"wdctl\", then arm it with \"echo 1 > /dev/watchdog\"; the machine should reset")
}
