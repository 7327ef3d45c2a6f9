// Package keeper is the process that looks after one protected guest on one host. It joins
// the decider of package colo to QEMU, to the cluster and to the agent's operations, and
// goes on while the cluster's daemon is away.
package keeper

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"time"

	"mainstay/colo"
	"mainstay/internal/api/client"
	"mainstay/internal/ra/qemu"
)

// keeper is the state of the loop, which alone touches it.
type keeper struct {
	pair   *colo.Pair
	guest  *qemu.Guest
	log    *slog.Logger
	began  time.Time
	events chan colo.Event // has no buffer, so nothing that a QEMU said comes after its end
	posts  chan colo.Effect

	abandon context.CancelFunc // of the latest Do
	over    chan struct{}      // is closed when that has returned
	done    chan colo.Done     // gets its outcome
	asker   chan<- reply       // waits for the answer to the latest request
}

// Run keeps a guest until ctx ends, and then stops it.
func Run(ctx context.Context, cluster *client.Client, node string, guest *qemu.Guest) error {
	if err := errors.Join(os.RemoveAll(guest.Dir), os.MkdirAll(guest.Dir, 0o700)); err != nil {
		return err
	}
	l, err := net.Listen("unix", socket(guest.Dir))
	if err != nil {
		return err
	}
	defer l.Close()
	k := &keeper{guest: guest, log: slog.New(slog.NewTextHandler(guest.Log, nil)), began: time.Now(),
		events: make(chan colo.Event), posts: make(chan colo.Effect, 1), abandon: func() {}, over: make(chan struct{}),
		pair: colo.New(colo.Config{Node: node, Offer: 1 + rand.Uint64N(1e12), Disk: guest.HasDisk(), Stall: guest.Checkpoint + 2*guest.Patience})}
	close(k.over)
	guest.Tell = func(e colo.Event) { k.events <- e }

	life, end := context.WithCancel(context.WithoutCancel(ctx)) // a stop needs the cluster too
	defer end()
	questions := make(chan question)
	go serve(life, l, questions)
	go (&link{cluster: cluster, resource: guest.Name, log: k.log, events: k.events}).run(life, k.posts)
	k.loop(ctx.Done(), questions)
	return nil
}

func (k *keeper) loop(stop <-chan struct{}, questions <-chan question) {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for stopped := make(chan reply, 1); ; {
		select {
		case <-stop:
			stop, questions, k.asker = nil, nil, stopped
			k.step(colo.Stop)
		case <-stopped:
			return
		case q := <-questions:
			if q.request == "" {
				q.reply <- reply{Health: k.pair.Health()}
				continue
			}
			k.asker = q.reply
			k.step(q.request)
		case e := <-k.events:
			k.step(e)
		case d := <-k.done:
			k.step(d)
		case <-tick.C:
			k.step(colo.Tick{})
		}
	}
}

func (k *keeper) step(e colo.Event) {
	was := k.pair.Health()
	effects := k.pair.Step(time.Since(k.began), e)
	now := k.pair.Health()
	if now.Phase != was.Phase {
		k.log.Info(string(now.Phase), "was", was.Phase, "why", now.Why)
	}
	for _, effect := range effects {
		switch effect := effect.(type) {
		case colo.Do:
			k.do(effect)
		case colo.Answer:
			r := reply{Health: now}
			if effect.Err != nil {
				r.Refusal = effect.Err.Error()
			}
			k.asker <- r
		default:
			k.posts <- effect
		}
	}
}

// do begins an operation as soon as the one before has given up.
func (k *keeper) do(d colo.Do) {
	k.abandon()
	ctx, cancel := context.WithCancel(context.Background())
	before, over, done := k.over, make(chan struct{}), make(chan colo.Done, 1)
	k.abandon, k.over, k.done = cancel, over, done
	go func() {
		defer close(over)
		<-before
		done <- k.guest.Do(ctx, d)
	}()
}
