package sim

import (
	"context"
	"crypto/fips140"
	"fmt"
	"iter"
	"runtime/debug"
	"slices"
	"time"

	"mainstay/internal/node/platform"
)

// task is a goroutine of a service or an agent. It runs as a coroutine between two events, so the
// seed alone determines the order of everything.
type task struct {
	owner  *program
	ready  func() bool // nil before it starts
	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
	ended  bool
}

// killed unwinds a task whose program has ended.
type killed struct{}

type taskList struct {
	all     []*task
	current *task
}

// run resumes tasks until all of them wait.
func (l *taskList) run() {
	for progress := len(l.all) > 0; progress; {
		progress = false
		for i := 0; i < len(l.all); i++ { // tasks start others
			switch t := l.all[i]; {
			case !t.owner.alive():
				l.current, t.ended = t, true
				t.stop()
			case !t.owner.machine.frozen && (t.ready == nil || t.ready()):
				l.current, progress = t, true
				_, waits := t.resume()
				t.ended = !waits
			}
		}
		l.all = slices.DeleteFunc(l.all, func(t *task) bool { return t.ended })
	}
	l.current = nil
}

// close releases the goroutines of a history that has ended.
func (l *taskList) close() {
	for i := 0; i < len(l.all); i++ {
		l.current = l.all[i]
		l.current.stop()
	}
	*l = taskList{}
}

// program is the platform.Platform of a daemon or an agent.
type program struct {
	machine *Machine
	alive   func() bool
}

// daemonProgram ends with the machine's present daemon.
func (m *Machine) daemonProgram() *program {
	life := m.life
	return &program{m, func() bool { return m.life == life }}
}

// Now implements platform.Runtime.
func (p *program) Now() time.Time { return p.machine.Wall() }

// Go implements platform.Runtime.
func (p *program) Go(work func()) {
	t, list := &task{owner: p}, &p.machine.world.tasks
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer func() {
			if cause := recover(); cause != nil && cause != (killed{}) {
				p.machine.world.tell("a task panics:\n%s", debug.Stack())
				panic(cause)
			}
		}()
		t.yield = yield
		fips140.WithoutEnforcement(work) // as in World.Run
	})
	list.all = append(list.all, t)
}

// AfterFunc implements platform.Runtime.
func (p *program) AfterFunc(d time.Duration, work func()) { p.after(d, func() { p.Go(work) }) }

// after follows the machine's clock, which can stall.
func (p *program) after(d time.Duration, do func()) {
	due := p.machine.Now() + d
	p.machine.after(max(d, 0), func() {
		if left := due - p.machine.Now(); left > 0 {
			p.after(left, do)
		} else if p.alive() {
			do()
		}
	})
}

// WithTimeout implements platform.Runtime.
func (p *program) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	p.after(d, cancel)
	return ctx, cancel
}

// Wait implements platform.Runtime.
func (p *program) Wait(ctx context.Context, signal platform.Signal) (received bool) {
	p.await(func() bool {
		select {
		case <-signal:
			received = true
		default:
		}
		return received || ctx.Err() != nil
	})
	return received
}

func (p *program) await(ready func() bool) {
	t := p.machine.world.tasks.current
	if t == nil {
		panic("sim: a service waits on the event loop")
	}
	t.ready = ready
	if !t.yield(struct{}{}) {
		panic(killed{})
	}
}

func (p *program) sleep(d time.Duration) { platform.Sleep(context.Background(), p, d, nil) }

// NewID implements platform.Runtime.
func (p *program) NewID() string { return fmt.Sprintf("%x", p.machine.Uint64()) }
