package playground

import (
	"context"
	"fmt"
	"net/netip"
	"os/exec"
	"strconv"
	"sync"
	"time"
)

// Writer is a client outside of the cluster that keeps writing rows into the
// database behind an address, and remembers which ones were acknowledged.
type Writer struct {
	db   *database
	stop context.CancelFunc
	done sync.WaitGroup

	mu     sync.Mutex
	acks   []Ack
	failed int
	last   error
}

// Ack is a row that the database said it has.
type Ack struct {
	ID int64
	At time.Time
}

// StartWriter writes rows one after the other, step apart; Stop ends it.
func (r *Room) StartWriter(addr netip.AddrPort, step time.Duration) (*Writer, error) {
	return startWriter(r.hub.client, addr, step)
}

func startWriter(ns space, addr netip.AddrPort, step time.Duration) (*Writer, error) {
	if _, err := exec.LookPath(sqlClient); err != nil {
		return nil, fmt.Errorf("the write test requires the MariaDB client; install mariadb-client (%w)", err)
	}
	ctx, stop := context.WithCancel(context.Background())
	w := &Writer{db: &database{ns: ns, addr: addr}, stop: stop}
	w.done.Go(func() { w.write(ctx, step) })
	return w, nil
}

func (w *Writer) write(ctx context.Context, step time.Duration) {
	tick := time.NewTicker(step)
	defer tick.Stop()
	// Ids continue where no earlier writer can have been.
	for id := time.Now().UnixMicro(); ; id++ {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		_, err := w.db.ask(ctx, fmt.Sprintf("INSERT INTO line (id) VALUES (%d)", id), writeTimeout)
		w.mu.Lock()
		if err == nil {
			w.acks = append(w.acks, Ack{id, time.Now()})
		} else if ctx.Err() == nil {
			w.failed++
			w.last = err
		}
		w.mu.Unlock()
	}
}

// Acked returns the rows acknowledged so far, how many writes failed, and the last
// failure.
func (w *Writer) Acked() (acks []Ack, failed int, last error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return append([]Ack(nil), w.acks...), w.failed, w.last
}

// WaitAck waits for a row that is acknowledged after a moment.
func (w *Writer) WaitAck(ctx context.Context, after time.Time) (Ack, error) {
	tick := time.NewTicker(pollStep)
	defer tick.Stop()
	for {
		acks, _, last := w.Acked()
		for i := len(acks); i > 0 && acks[i-1].At.After(after); i-- {
			if i == 1 || !acks[i-2].At.After(after) {
				return acks[i-1], nil
			}
		}
		select {
		case <-ctx.Done():
			return Ack{}, fmt.Errorf("no row was acknowledged; the last error was: %v", last)
		case <-tick.C:
		}
	}
}

// Lost returns the acknowledged rows that the database does not have.
func (w *Writer) Lost(ctx context.Context) ([]Ack, error) {
	acks, _, _ := w.Acked()
	if len(acks) == 0 {
		return nil, nil
	}
	have, err := w.rows(ctx, acks[0].ID)
	if err != nil {
		return nil, err
	}
	var lost []Ack
	for _, a := range acks {
		if !have[a.ID] {
			lost = append(lost, a)
		}
	}
	return lost, nil
}

// rows reads the ids of the rows from one on.
func (w *Writer) rows(ctx context.Context, from int64) (map[int64]bool, error) {
	lines, err := w.db.ask(ctx, fmt.Sprintf("SELECT id FROM line WHERE id >= %d", from), readTimeout)
	if err != nil {
		return nil, fmt.Errorf("read the rows back: %w", err)
	}
	have := map[int64]bool{}
	for _, l := range lines {
		id, err := strconv.ParseInt(l, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("read the rows back: %w", err)
		}
		have[id] = true
	}
	return have, nil
}

// Pause ends the writing; Lost may still be asked. Stop must follow.
func (w *Writer) Pause() {
	w.stop()
	w.done.Wait()
}

// Stop ends the writer.
func (w *Writer) Stop() {
	w.Pause()
	_ = w.db.close() // the client was killed; nothing is lost with it
}
