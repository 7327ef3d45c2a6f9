// Package sbd reads and writes the disks by which nodes fence each other, and watches
// this node's own slot on them.
package sbd

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/sbd"
)

// Device is an open disk. Reads and writes go past the caches of this machine; one that
// takes longer than its patience is given up, and so is the device.
type Device struct {
	Path     string
	file     *os.File
	size     int // of a sector
	patience time.Duration
	block    bool
	stuck    bool
}

// errSlow is the error of a disk that does not answer.
var errSlow = errors.New("I/O timed out")

// Open opens a disk; a regular file will do. Patience bounds each reading and writing.
func Open(path string, patience time.Duration) (*Device, error) { return open(path, patience, 0) }

func open(path string, patience time.Duration, flags int) (*Device, error) {
	type opened struct {
		d   *Device
		err error
	}
	done := make(chan opened, 1)
	go func() {
		d, err := openNow(path, flags)
		done <- opened{d, err}
	}()
	late := time.NewTimer(patience)
	defer late.Stop()
	select {
	case o := <-done:
		if o.err != nil {
			return nil, o.err
		}
		o.d.patience = patience
		if err := o.d.awaitOthers(); err != nil {
			o.d.Close()
			return nil, err
		}
		return o.d, nil
	case <-late.C:
		returned := make(chan struct{})
		go func() {
			defer close(returned)
			if o := <-done; o.err == nil {
				o.d.file.Close()
			}
		}()
		return nil, hangError{path, returned}
	}
}

func openNow(path string, flags int) (*Device, error) {
	st, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	d := &Device{Path: path, size: sbd.MinSector}
	d.block = st.Mode()&os.ModeDevice != 0 && st.Mode()&os.ModeCharDevice == 0
	if !d.block && !st.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a block device or a regular file", path)
	}
	if d.block {
		flags |= unix.O_DIRECT
	} else {
		flags = 0
	}
	if d.file, err = os.OpenFile(path, os.O_RDWR|os.O_SYNC|flags, 0); errors.Is(err, unix.EBUSY) {
		return nil, fmt.Errorf("%s is in use: it is mounted, or part of a volume or a multipath device", path)
	} else if err != nil {
		return nil, err
	}
	if d.block {
		if d.size, err = unix.IoctlGetInt(int(d.file.Fd()), unix.BLKSSZGET); err != nil {
			return nil, errors.Join(fmt.Errorf("%s: read the sector size: %w", path, err), d.file.Close())
		}
	}
	return d, nil
}

// Close closes the disk; abandon has done so for one that hangs.
func (d *Device) Close() {
	if d.stuck {
		return
	}
	// Everything was written when it was written.
	_ = d.file.Close()
}

// do reads or writes sectors in memory that the kernel can pass to the disk as it is.
func (d *Device) do(first, count int, data []byte) ([]byte, error) {
	if d.stuck {
		return nil, fmt.Errorf("%s: %w", d.Path, errSlow)
	}
	type result struct {
		text []byte
		err  error
	}
	done, returned := make(chan result, 1), make(chan struct{})
	go func() {
		defer close(returned)
		text, err := d.move(int64(first*d.size), count*d.size, data)
		done <- result{text, err}
	}()
	late := time.NewTimer(d.patience)
	defer late.Stop()
	select {
	case r := <-done:
		return r.text, r.err
	case <-late.C:
		return nil, d.abandon(returned)
	}
}

func (d *Device) move(at int64, size int, data []byte) ([]byte, error) {
	page, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return nil, fmt.Errorf("allocate an I/O buffer for %s: %w", d.Path, err)
	}
	defer func() { _ = unix.Munmap(page) }() // it was mapped above
	if data != nil {
		copy(page, data)
		_, err = d.file.WriteAt(page, at)
		return nil, err
	}
	if _, err = d.file.ReadAt(page, at); err != nil {
		return nil, err
	}
	return append([]byte(nil), page...), nil
}

func (d *Device) read(first, count int) ([]byte, error) { return d.do(first, count, nil) }

func (d *Device) write(first int, data []byte) error {
	_, err := d.do(first, len(data)/d.size, data)
	return err
}

// Header reads the disk's header.
func (d *Device) Header() (sbd.Header, error) {
	b, err := d.read(0, 1)
	if err != nil {
		return sbd.Header{}, err
	}
	h, err := sbd.ParseHeader(b, d.size)
	if err != nil {
		return h, fmt.Errorf("%s: %w", d.Path, err)
	}
	return h, nil
}

// Slots lists the slots that nodes have.
func (d *Device) Slots() ([]sbd.Slot, error) {
	h, err := d.Header()
	if err != nil {
		return nil, err
	}
	b, err := d.read(0, h.Sectors())
	if err != nil {
		return nil, err
	}
	var out []sbd.Slot
	for i := range h.Slots {
		at := b[sbd.NameSector(i)*d.size:]
		if name, used := sbd.ParseName(at[:d.size]); used {
			out = append(out, sbd.Slot{Number: i, Name: name, Mail: sbd.ParseMail(at[d.size : 2*d.size])})
		}
	}
	return out, nil
}

// Slot finds the slot of a node.
func (d *Device) Slot(node string) (sbd.Slot, error) {
	slots, err := d.Slots()
	if err != nil {
		return sbd.Slot{}, err
	}
	for _, s := range slots {
		if sbd.Same(s.Name, node) {
			return s, nil
		}
	}
	return sbd.Slot{}, fmt.Errorf("%s: %s: %w", d.Path, node, sbd.ErrNoSlot)
}

// Send puts a message into a slot, over whatever is there.
func (d *Device) Send(slot int, m sbd.Mail) error {
	return d.write(sbd.NameSector(slot)+1, sbd.MailText(m, d.size))
}

// Create makes a new disk; begun is told its header before anything is written.
func Create(path string, t sbd.Timeouts, patience time.Duration, begun func(sbd.Header)) error {
	d, err := open(path, patience, unix.O_EXCL)
	if err != nil {
		return err
	}
	defer d.Close()
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		return err
	}
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80 // a random UUID (RFC 9562)
	h := sbd.NewHeader(id, d.size, t)
	begun(h)
	// The header comes last: a disk that is too small, or a cut of the power, leaves none.
	if err := d.write(0, make([]byte, h.Sectors()*d.size)); err != nil {
		return fmt.Errorf("%s: cannot write the SBD slots (%d bytes required): %w", path, h.Sectors()*d.size, err)
	}
	return d.write(0, h.Sector())
}

// Allocate gives a node a slot, unless it has one. Trying is told of each slot that it
// tries to take: another node may take it at the same moment, so it waits and looks.
func (d *Device) Allocate(node string, trying func(slot int)) (sbd.Slot, error) {
	h, err := d.Header()
	if err != nil {
		return sbd.Slot{}, err
	}
	for {
		slots, err := d.Slots()
		if err != nil {
			return sbd.Slot{}, err
		}
		free := 0
		for _, s := range slots {
			if sbd.Same(s.Name, node) {
				return s, nil
			}
			if s.Number == free {
				free++
			}
		}
		if free >= h.Slots {
			return sbd.Slot{}, fmt.Errorf("%s: %w", d.Path, sbd.ErrFull)
		}
		trying(free)
		// The message first: from the moment that the name is there, one may be sent.
		if err := d.Send(free, sbd.Mail{}); err != nil {
			return sbd.Slot{}, err
		}
		if err := d.write(sbd.NameSector(free), sbd.NameText(node, d.size)); err != nil {
			return sbd.Slot{}, err
		}
		time.Sleep(h.Timeouts.Allocate)
	}
}
