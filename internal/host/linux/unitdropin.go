package linux

import (
	"context"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/coreos/go-systemd/v22/dbus"
)

// units carries out actions on systemd's units.
type units struct {
	jobs string // directory that names the jobs under way, "" for none
	dir  string // of systemd's units that a boot forgets
	own  string // unit of the daemon
	log  *slog.Logger

	sharesReloads bool // with other processes

	changes sync.Mutex
	ours    map[string]bool // the units that this daemon runs
	guarded map[string]bool // those whose main process is waited for
	changed int             // how often a drop-in was written or removed
	read    int             // …by when systemd last read its units
	reading sync.Mutex
}

// The usual places.
const (
	runtimeUnits = "/run/systemd/system"
	daemonUnit   = "mainstay.service"
	dropInName   = "50-mainstay.conf" // it hides the drop-in that package handover gives dlm.service

	pacemakerDropInName = "50-pacemaker.conf"
)

// dropIn is what a unit has while the cluster runs it. The machine's shutdown stops
// the daemon before it, so that the cluster stops it and not systemd behind its back;
// so does no change to a target that does not know of it; and who starts it again when
// it died is the cluster's choice.
//
// The ordering is left out until the unit has started; before is then the result of prepareOrdering.
func dropIn(unit, before string) string {
	text := "# Written while the cluster runs this unit.\n[Unit]\n"
	if before != "" {
		text += "Before=" + before + "\n"
	}
	text += "IgnoreOnIsolate=yes\n"
	if strings.HasSuffix(unit, ".service") {
		text += "[Service]\nRestart=no\n"
	}
	return text
}

func (u *units) dropInFile(unit string) string { return filepath.Join(u.dir, unit+".d", dropInName) }

// adopt gives a unit its drop-in. While the daemon is being stopped it has none:
// systemd would hold its start and its stop back until the daemon has ended, which
// waits for them.
func (u *units) adopt(ctx context.Context, m *manager, unit string, started bool) {
	if st, err := os.Stat(u.dir); err != nil || !st.IsDir() {
		return
	}
	u.claim(unit, true)
	name, text := u.dropInFile(unit), dropIn(unit, "")
	have, _ := os.ReadFile(name) // a start may be repeated
	if s := string(have); s == dropIn(unit, u.target()) || s == dropIn(unit, u.own) || s == text && !started {
		return
	}
	if s, err := m.state(ctx, u.own); err == nil && (s.ActiveState == "deactivating" || s.JobType == "stop") {
		return
	}
	if started {
		text = dropIn(unit, u.prepareOrdering(ctx, m))
	}
	err := os.MkdirAll(filepath.Dir(name), 0o755)
	if err == nil {
		err = os.WriteFile(name, []byte(text), 0o644)
	}
	if err == nil {
		err = u.reload(ctx, m)
	}
	if err != nil {
		u.log.Warn("cannot install systemd drop-in; at shutdown, systemd may stop the unit before the cluster does", "unit", unit, "error", err)
	}
}

// disown takes adopt back. It comes before the stop, which would else wait for the end
// of a daemon that is being stopped.
func (u *units) disown(ctx context.Context, m *manager, units ...string) {
	removed := false
	for _, unit := range units {
		u.claim(unit, false)
		name := u.dropInFile(unit)
		removed = os.Remove(name) == nil || removed // it may not be there
		_ = os.Remove(filepath.Dir(name))           // others may have put something there
	}
	if !removed && !u.stale() {
		return
	}
	if err := u.reload(ctx, m); err != nil {
		u.log.Warn("systemd daemon-reload failed", "error", err)
	}
}

// removePacemakerDropIn precedes disown before a stop. A unit that Pacemaker started is ordered
// before pacemaker.service, which is the daemon after a migration, so its stop would wait for
// the end of the daemon too. The drop-in stays until then, because a rollback needs it.
func (u *units) removePacemakerDropIn(unit string) {
	if os.Remove(filepath.Join(u.dir, unit+".d", pacemakerDropInName)) != nil {
		return // most units have none
	}
	u.changes.Lock()
	defer u.changes.Unlock()
	u.changed++
}

// claim notes whether this daemon runs a unit.
func (u *units) claim(unit string, is bool) {
	u.changes.Lock()
	defer u.changes.Unlock()
	if !is {
		delete(u.ours, unit)
		return
	}
	if u.ours == nil {
		u.ours = map[string]bool{}
	}
	u.ours[unit] = true
}

// stale tells whether systemd has yet to read a change.
func (u *units) stale() bool {
	u.reading.Lock()
	defer u.reading.Unlock()
	u.changes.Lock()
	defer u.changes.Unlock()
	return u.read != u.changed
}

// reload has systemd read its units after a change. That takes a busy machine a second,
// so changes made at the same time share one. It is waited for even when the action that
// needs it is given up.
func (u *units) reload(ctx context.Context, m *manager) error {
	u.changes.Lock()
	u.changed++
	mine := u.changed
	u.changes.Unlock()
	u.reading.Lock()
	defer u.reading.Unlock()
	if u.read >= mine {
		return nil
	}
	u.changes.Lock()
	all := u.changed
	u.changes.Unlock()
	reload := func() error {
		return m.ask(context.WithoutCancel(ctx), func(ctx context.Context, conn *dbus.Conn) error { return conn.ReloadContext(ctx) })
	}
	var err error
	if u.sharesReloads {
		err = shareReload(filepath.Join(u.dir, reloadRecord), monotonicNanoseconds(), reload)
	} else {
		err = reload()
	}
	if err == nil {
		u.read = all
	}
	return err
}

// release gives the units that a daemon leaves running when it ends, those in
// maintenance, back to systemd.
func (u *units) release() {
	u.changes.Lock()
	left := slices.Sorted(maps.Keys(u.ours))
	u.changes.Unlock()
	if len(left) == 0 {
		return
	}
	ctx, stop := context.WithTimeout(context.Background(), cancelWithin)
	defer stop()
	m := &manager{life: ctx}
	defer m.close()
	u.disown(ctx, m, left...)
}
