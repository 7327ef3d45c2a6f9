package playground

import (
	"context"
	"sync"
	"time"
)

// Asker is a client that asks a service at even intervals, whether or not its earlier
// requests have ended.
type Asker struct {
	stop context.CancelFunc
	work sync.WaitGroup

	mu   sync.Mutex
	done []question
	open map[time.Time]int // requests that have not ended, by when they were asked
}

// question is one request of an Asker, and its end.
type question struct {
	asked, ended time.Time
	err          error
}

// askLimit is how long an Asker waits for one answer.
const askLimit = 20 * time.Second

// StartAsker asks every step; Stop ends it.
func StartAsker(step time.Duration, ask func(context.Context) error) *Asker {
	ctx, stop := context.WithCancel(context.Background())
	a := &Asker{stop: stop, open: map[time.Time]int{}}
	a.work.Go(func() {
		tick := time.NewTicker(step)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				a.work.Go(func() { a.once(ctx, ask) })
			}
		}
	})
	return a
}

func (a *Asker) once(ctx context.Context, ask func(context.Context) error) {
	limit, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	r := question{asked: time.Now()}
	a.mu.Lock()
	a.open[r.asked]++
	a.mu.Unlock()
	r.err = ask(limit)
	r.ended = time.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.open[r.asked]--; a.open[r.asked] == 0 {
		delete(a.open, r.asked)
	}
	if ctx.Err() == nil {
		a.done = append(a.done, r)
	}
}

// Stop ends the asker.
func (a *Asker) Stop() {
	a.stop()
	a.work.Wait()
}

// Steady tells whether the service answered lately, and all that was asked, and whether
// nothing has been waiting for longer than that.
func (a *Asker) Steady(span time.Duration) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	for asked := range a.open { //order: each is looked at for itself
		if time.Since(asked) > span {
			return false
		}
	}
	answered := 0
	for _, q := range a.done {
		if time.Since(q.ended) < span {
			if q.err != nil {
				return false
			}
			answered++
		}
	}
	return answered > 2
}

// Service is how a client was served.
type Service struct {
	Wait     time.Duration // longest time from a question to the first answer to it or a later one
	From     time.Time     // when that question was asked
	Answered int
	Failed   int
	Last     error // of the failed ones
}

// Since tells how a client was served that asked after a moment.
func (a *Asker) Since(begin time.Time) Service {
	a.mu.Lock()
	defer a.mu.Unlock()
	return served(a.done, begin)
}

func served(done []question, begin time.Time) Service {
	var s Service
	for _, r := range done {
		if r.asked.Before(begin) {
			continue
		}
		if r.err != nil {
			s.Failed, s.Last = s.Failed+1, r.err
		} else {
			s.Answered++
		}
		var first time.Time
		for _, other := range done {
			if other.err == nil && !other.asked.Before(r.asked) && (first.IsZero() || other.ended.Before(first)) {
				first = other.ended
			}
		}
		if wait := first.Sub(r.asked); !first.IsZero() && wait > s.Wait { // else it still waits
			s.Wait, s.From = wait, r.asked
		}
	}
	return s
}
