package linux

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/dbus"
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
	for {
		s, err := m.settled(ctx, unit)
		if err != nil {
			return err
		}
		if !stopped(s) {
			return fmt.Errorf("%s is %s after being stopped; a socket, timer or other unit may have started it again", unit, s.ActiveState)
		}
		if err = m.checkProcessesGone(ctx, s); !errors.Is(err, errProcessesRemain) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-tick.C:
		}
	}
}

func stopped(s dbus.UnitStatus) bool { return s.ActiveState == "inactive" || s.ActiveState == "failed" }

var errProcessesRemain = errors.New("systemd gave up stopping the unit, and its processes are still running")

// checkProcessesGone detects a service that systemd marked as failed although it still runs:
// with SendSIGKILL=no, as MariaDB has, or with a process in uninterruptible sleep.
func (m *manager) checkProcessesGone(ctx context.Context, s dbus.UnitStatus) error {
	if s.ActiveState != "failed" || !strings.HasSuffix(s.Name, ".service") {
		return nil
	}
	p, err := m.serviceProperties(ctx, s.Name)
	if err != nil {
		return fmt.Errorf("read the properties of %s: %w", s.Name, err)
	}
	// systemd keeps a control group until it is empty. Other kill modes leave processes on purpose.
	killsAll := p["KillMode"] == "control-group" || p["KillMode"] == "mixed"
	if killsAll && p["ControlGroup"] != "" && p["TasksCurrent"] != uint64(0) {
		return errProcessesRemain
	}
	return nil
}
