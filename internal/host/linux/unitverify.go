package linux

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/dbus"
	"golang.org/x/sys/unix"
)

// verifyStarted checks a start job that ended as "done". systemd also reports that for a unit
// that it skipped because of a Condition setting.
func (m *manager) verifyStarted(ctx context.Context, unit string) error {
	s, err := m.state(ctx, unit)
	if err != nil || !stopped(s) || changing(s) {
		return err
	}
	if p, err := m.serviceProperties(ctx, unit); err == nil && s.ActiveState == "inactive" && p["Type"] == "oneshot" && p["RemainAfterExit"] == false {
		return nil // such a unit never becomes active
	}
	return fmt.Errorf("%s is %s after being started; see \"systemctl status %[1]s\"", unit, s.ActiveState)
}

func (m *manager) serviceProperties(ctx context.Context, unit string) (p map[string]any, err error) {
	err = m.ask(ctx, func(ctx context.Context, conn *dbus.Conn) (err error) {
		p, err = conn.GetUnitTypePropertiesContext(ctx, unit, "Service")
		return err
	})
	return p, err
}

// awaitStopped waits until a unit is down and its processes are gone.
func (m *manager) awaitStopped(ctx context.Context, unit string) error {
	tick := time.NewTicker(unitStep)
	defer tick.Stop()
	var signaledAt time.Time
	for {
		s, err := m.settled(ctx, unit)
		if err != nil {
			return err
		}
		if !stopped(s) {
			return fmt.Errorf("%s is %s after being stopped; a socket, timer or other unit may have started it again", unit, s.ActiveState)
		}
		var survivors *survivorsError
		if err = m.checkProcessesGone(ctx, s); !errors.As(err, &survivors) {
			return err
		}
		switch {
		case len(survivors.pids) == 0:
		case signaledAt.IsZero(): // many servers take a second signal as a request to abort
			signaledAt = time.Now()
			survivors.send(survivors.signal)
			survivors.send(unix.SIGCONT)
		case uint64(time.Since(signaledAt).Microseconds()) >= survivors.timeoutMicros:
			survivors.send(survivors.finalSignal)
		}
		select {
		case <-ctx.Done():
			return err
		case <-tick.C:
		}
	}
}

// verifiedState returns the state of a unit, or an error if it is stopped but keeps processes.
// It looks several times, because those may be exiting, or belong to a start that has just begun.
func (m *manager) verifiedState(ctx context.Context, unit string) (dbus.UnitStatus, error) {
	const attempts = 5
	for attempt := 1; ; attempt++ {
		s, err := m.settled(ctx, unit)
		if err == nil {
			err = m.checkProcessesGone(ctx, s)
		}
		if attempt == attempts || !errors.As(err, new(*survivorsError)) {
			return s, err
		}
		select {
		case <-ctx.Done():
			return s, err
		case <-time.After(unitStep):
		}
	}
}

func stopped(s dbus.UnitStatus) bool { return s.ActiveState == "inactive" || s.ActiveState == "failed" }

// survivorsError reports a service that systemd considers stopped although it still runs.
type survivorsError struct {
	pids          []int       // those that systemd should have signaled
	signal        unix.Signal // KillSignal
	finalSignal   unix.Signal // FinalKillSignal, or 0 with SendSIGKILL=no
	timeoutMicros uint64      // between the two; "infinity" does not fit in a time.Duration
}

func (*survivorsError) Error() string {
	return "systemd gave up stopping the unit, and its processes are still running"
}

func (e *survivorsError) send(signal unix.Signal) {
	for _, pid := range e.pids {
		_ = unix.Kill(pid, signal) // the caller checks whether the process ends
	}
}

// findSurvivors lists the processes of a control group, with the kill settings of their service.
func findSurvivors(group string, service map[string]any) survivorsError {
	signal, _ := service["KillSignal"].(int32)
	found := survivorsError{pids: groupProcesses(groupDirectory(group)), signal: unix.Signal(signal)}
	if final, _ := service["FinalKillSignal"].(int32); service["SendSIGKILL"] == true {
		found.finalSignal = cmp.Or(unix.Signal(final), unix.SIGKILL) // systemd 239 lacks the setting
	}
	if service["KillMode"] != "mixed" { // which gives no time to the processes that outlive the main one
		found.timeoutMicros, _ = service["TimeoutStopUSec"].(uint64)
	}
	return found
}

// checkProcessesGone detects a stopped service that still runs. systemd marks it as failed with
// SendSIGKILL=no, as MariaDB has, or if a process is in uninterruptible sleep. If systemd cannot
// read the control group, it signals only the main process, and reports success.
func (m *manager) checkProcessesGone(ctx context.Context, s dbus.UnitStatus) error {
	failed, loaded := s.ActiveState == "failed", s.LoadState == "loaded" // without a file, the kill mode is unknown
	if !stopped(s) || !failed && !loaded || !strings.HasSuffix(s.Name, ".service") {
		return nil
	}
	p, err := m.serviceProperties(ctx, s.Name)
	if err != nil {
		return fmt.Errorf("read the properties of %s: %w", s.Name, err)
	}
	// systemd keeps a control group until it is empty. Other kill modes leave processes on purpose.
	group, _ := p["ControlGroup"].(string)
	if group == "" || p["KillMode"] != "control-group" && p["KillMode"] != "mixed" {
		return nil
	}
	var survivors survivorsError
	// With SendSIGKILL=no, a failed unit has had its only signal, and "mixed" signals only the main process.
	if loaded && (p["SendSIGKILL"] == true || !failed && p["KillMode"] != "mixed") {
		survivors = findSurvivors(group, p)
	}
	if len(survivors.pids) == 0 && (!failed || p["TasksCurrent"] == uint64(0)) {
		return nil
	}
	if now, err := m.state(ctx, s.Name); err != nil || !stopped(now) || changing(now) { // the processes may belong to a new start
		survivors.pids = nil
	}
	return &survivors
}
