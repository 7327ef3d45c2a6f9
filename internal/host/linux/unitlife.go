package linux

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/dbus"
	"golang.org/x/sys/unix"

	"mainstay/internal/host"
)

// watchLife waits, beside everything else, for the end of a service's main process, and
// tells about it, so that nobody waits for the next look at the unit. It begins anew after
// each start; a unit that has no such process is only looked at.
func (p *procs) watchLife(unit, about, action string) {
	if !strings.Contains(unit, ".") {
		unit += ".service"
	}
	if about == "" || !strings.HasSuffix(unit, ".service") || !p.units.guard(unit, action == "start") {
		return
	}
	go func() {
		m := &manager{life: context.Background()}
		defer m.close()
		pid := m.mainProcess(unit)
		if pid == 0 || !ended(m.life, pid) {
			return
		}
		// systemd has to have noticed, or the unit would still look well.
		tick := time.NewTicker(unitStep / 10)
		defer tick.Stop()
		for give := time.Now().Add(time.Second); m.mainProcess(unit) == pid && time.Now().Before(give); {
			<-tick.C
		}
		p.units.unguard(unit)
		p.put(host.Stirred{About: about})
	}()
}

// guard tells whether a unit's process is to be waited for from now on: it is not yet.
func (u *units) guard(unit string, anew bool) bool {
	u.changes.Lock()
	defer u.changes.Unlock()
	if u.guarded[unit] && !anew {
		return false
	}
	if u.guarded == nil {
		u.guarded = map[string]bool{}
	}
	u.guarded[unit] = true
	return true
}

func (u *units) unguard(unit string) {
	u.changes.Lock()
	defer u.changes.Unlock()
	delete(u.guarded, unit)
}

// mainProcess is the number of a service's main process, 0 if it has none.
func (m *manager) mainProcess(unit string) int {
	pid := uint32(0)
	err := m.ask(m.life, func(ctx context.Context, conn *dbus.Conn) error {
		p, err := conn.GetServicePropertyContext(ctx, unit, "MainPID")
		if err == nil {
			pid, _ = p.Value.Value().(uint32)
		}
		return err
	})
	if err != nil {
		return 0 // the next look at the unit tells
	}
	return int(pid)
}

// ended waits for the end of any process. It returns false if it cannot: before Linux 5.10,
// in a container that forbids pidfd_open(2), or once ctx has ended.
func ended(ctx context.Context, pid int) bool {
	fd, err := unix.PidfdOpen(pid, unix.PIDFD_NONBLOCK)
	if err != nil {
		return err == unix.ESRCH
	}
	f := os.NewFile(uintptr(fd), "process")
	defer f.Close()
	defer context.AfterFunc(ctx, func() { f.Close() })()
	conn, err := f.SyscallConn()
	if err != nil {
		return false
	}
	return conn.Read(func(fd uintptr) bool {
		n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
		return n > 0 || err != nil && err != unix.EINTR
	}) == nil
}
