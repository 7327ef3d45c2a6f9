package keeper

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"mainstay/colo"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// limit bounds one exchange with the daemon.
const limit = 10 * time.Second

// link is the keeper's connection to the cluster. One goroutine reads and writes, so the
// decider never gets a look that is older than a write it has heard of.
type link struct {
	cluster  *client.Client
	resource string
	log      *slog.Logger
	events   chan<- colo.Event
	problem  string // the last one that was logged
}

func (l *link) run(ctx context.Context, posts <-chan colo.Effect) {
	changed := make(chan struct{}, 1)
	go l.watch(ctx, changed)
	var rest <-chan time.Time
	var pace pace
	for news := changed; ; {
		var e colo.Event
		select {
		case <-ctx.Done():
			return
		case <-rest:
			news = changed
			continue
		case <-news:
			began := time.Now()
			e = colo.Seen{View: l.look(ctx)}
			news, rest = nil, time.After(pace.rest(time.Since(began)))
		case post := <-posts:
			e = colo.Posted{OK: l.fine(l.post(ctx, post)), View: l.look(ctx)}
		}
		select {
		case l.events <- e:
		case <-ctx.Done():
		}
	}
}

// pace leaves the daemon of a large and busy cluster time for other things than keepers.
type pace struct{ last time.Duration }

// rest is how long to wait after a look that took so long. One slow look alone means no load: it
// has waited for the members to give a dead host up, and the takeover needs the next one at once.
func (p *pace) rest(took time.Duration) time.Duration {
	usual := min(took, p.last)
	p.last = took
	return min(2*usual, time.Second)
}

// watch signals every change in the cluster. It also signals every few seconds, because
// nothing has to change after a look that failed.
func (l *link) watch(ctx context.Context, changed chan<- struct{}) {
	signal := func(ops.Event) bool {
		select {
		case changed <- struct{}{}:
		default:
		}
		return true
	}
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, 5*time.Second)
		if _ = l.cluster.Watch(round, signal); round.Err() == nil { // the daemon is away, as the next look logs
			signal(ops.Event{})
			time.Sleep(250 * time.Millisecond)
		}
		cancel()
	}
}

// look reads what the cluster agrees on. A host that cannot is as one without quorum.
func (l *link) look(ctx context.Context) colo.View {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var view colo.View
	root, err := l.cluster.Agreed(ctx, "", "")
	if err == nil {
		view, err = colo.Read(root, l.resource)
	}
	l.fine(err)
	return view
}

// fine tells whether there is no error, and logs one that is new.
func (l *link) fine(err error) bool {
	if err != nil && err.Error() != l.problem {
		l.problem = err.Error()
		l.log.Warn("cannot query the cluster", "error", err)
	}
	return err == nil
}

func (l *link) post(ctx context.Context, e colo.Effect) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if say, ok := e.(colo.Say); ok {
		return Say(ctx, l.cluster, l.resource, say)
	}
	for {
		root, err := l.cluster.Agreed(ctx, "", "")
		if err != nil {
			return err
		}
		edit, ok := e.(colo.Write).Edit(root, l.resource)
		if !ok {
			return errors.New("another host has changed the state record of the COLO pair")
		}
		// Other pairs write too, most of all when a host has died.
		if _, err = l.cluster.Edit(ctx, edit.Edits, edit.Base); !ops.IsStale(err) {
			return err
		}
	}
}

// Say sets this host's attributes; the zero value deletes them.
func Say(ctx context.Context, cluster *client.Client, resource string, say colo.Say) error {
	for _, a := range say.Attributes(resource) {
		if err := cluster.Tell(ctx, a); err != nil {
			return err
		}
	}
	return nil
}
