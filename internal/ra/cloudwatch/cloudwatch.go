// Package cloudwatch performs the health checks of a generated cloud's catalog on one node. It gathers
// the evidence for package hang, and kills a hung process. The cluster or systemd then recovers from
// that as from a crash, so no stop has to wait for a process that does not respond.
package cloudwatch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/pure/hang"
)

// Times in samples.
const (
	censusEvery  = 3
	requestEvery = 10
	retryEvery   = 5  // a restart that was not permitted
	noticeFor    = 40 // a kill stays in the report, which must outlast the interval of the monitor
)

const requestTimeout = 20 * time.Second

// Config is what a Watcher needs.
type Config struct {
	Checks []blueprint.HealthCheck
	// FindListener returns the address at which the processes themselves listen on a port.
	FindListener func(pids []int, port int) (netip.AddrPort, error)
	// PrepareRestart makes sure that a service is started again after a kill, or says why it is not.
	PrepareRestart func(ctx context.Context, check blueprint.HealthCheck, reason string) error
	Log            *slog.Logger
}

// Watcher follows the services of a node.
type Watcher struct {
	cfg      Config
	services []*service
	samples  int
}

// service is the state of one check.
type service struct {
	check     blueprint.HealthCheck
	detector  hang.Detector
	processes []process

	asked    int             // the main process to which the following fields refer
	listener netip.AddrPort  // kept, because finding it reads all sockets of the node
	pending  chan hang.Reply // nil unless a request is open
	reply    hang.Reply

	handled                         hang.Finding // the last hang
	requestAt, retryAt, noticeUntil int
}

// New returns a Watcher that has not looked at anything yet.
func New(cfg Config) *Watcher {
	w := &Watcher{cfg: cfg}
	for _, check := range cfg.Checks {
		w.services = append(w.services, &service{check: check, detector: hang.Detector{Dependent: check.Dependent}})
	}
	return w
}

// Sample examines all services once, without waiting for their replies. Call it every hang.Interval.
func (w *Watcher) Sample(ctx context.Context, now time.Duration) (report hang.Report) {
	if w.samples%censusEvery == 0 {
		c := takeCensus()
		for _, s := range w.services {
			s.processes = c.find(s.check)
		}
	}
	w.samples++
	for _, s := range w.services {
		if f := w.examine(ctx, s, now); f.Condition != hang.Unsuspected {
			report = append(report, f)
		} else if w.samples < s.noticeUntil {
			report = append(report, s.handled)
		}
	}
	return report
}

func (w *Watcher) examine(ctx context.Context, s *service, now time.Duration) hang.Finding {
	var pids []int
	var stopped []process
	for _, p := range s.processes {
		state := p.readState()
		if state != "" {
			pids = append(pids, p.pid)
		}
		if state == "T" {
			stopped = append(stopped, p)
		}
	}
	sample, suspects := hang.Sample{At: now}, s.processes
	if len(pids) > 0 { // a request would start a service that has socket activation
		sample.Main, sample.Reply = pids[0], w.pollReply(ctx, s, pids)
	}
	if len(stopped) > 0 { // the other workers can finish their requests
		sample.Stopped, suspects = hang.Progress{PID: stopped[0].pid, CPU: readDemand(stopped[0].dir())}, stopped
	}
	if len(stopped) > 0 || sample.Reply == hang.Awaited {
		sample.Activity = readActivity(s.processes)
	}
	f := hang.Finding{Name: s.check.Name, Resources: s.check.Resources, Dependent: s.check.Dependent,
		Condition: s.detector.Observe(sample)}
	if !f.Condition.IsHung() {
		return f
	}
	if w.samples >= s.retryAt {
		s.handled, s.retryAt, s.noticeUntil = f, w.samples+retryEvery, 0
		if err := w.kill(ctx, s, suspects, f.String()); err != nil {
			s.handled.Outcome = "not restarted: " + err.Error()
		} else {
			s.handled.Outcome, s.noticeUntil = "killed for a restart", w.samples+noticeFor
		}
	}
	return s.handled
}

func (w *Watcher) kill(ctx context.Context, s *service, processes []process, reason string) (err error) {
	if s.detector.IsExhausted() {
		return fmt.Errorf("%d restarts have not helped", hang.MaxKills)
	}
	if err := w.cfg.PrepareRestart(ctx, s.check, reason); err != nil {
		return err
	}
	s.detector.RecordKill()
	for _, p := range processes {
		err = errors.Join(err, p.kill())
	}
	w.cfg.Log.Warn("killed a hung service", "reason", reason, "pid", processes[0].pid, "error", err)
	return err
}

// pollReply collects the open request, and sends the next one when it is due.
func (w *Watcher) pollReply(ctx context.Context, s *service, pids []int) hang.Reply {
	if s.asked != pids[0] { // the reply of its predecessor would make a starting server look ready
		s.asked, s.pending, s.reply, s.requestAt = pids[0], nil, hang.Untested, 0
	}
	if s.pending != nil {
		select {
		case s.reply = <-s.pending:
			s.pending = nil
		default:
			return hang.Awaited
		}
	}
	if s.check.Protocol == "" || w.samples < s.requestAt {
		return s.reply
	}
	s.requestAt = w.samples + requestEvery
	network, address := "unix", strings.Replace(s.check.Socket, "PID", strconv.Itoa(pids[0]), 1)
	if s.check.Port != 0 {
		if s.reply == hang.Untested {
			var err error
			if s.listener, err = w.cfg.FindListener(pids, s.check.Port); err != nil {
				return hang.Untested
			}
		}
		network, address = "tcp", s.listener.String()
	}
	result := make(chan hang.Reply, 1)
	s.pending = result
	go func() {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		result <- ask(ctx, s.check, network, address)
	}()
	return s.reply
}
