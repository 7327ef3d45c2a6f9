package linux

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/coreos/go-systemd/v22/dbus"

	"mainstay/internal/host/hostfs"
)

// At shutdown, systemd must stop the daemon before the units that the cluster runs. If they were
// ordered directly before the daemon, any job of theirs, such as a reload, would also hold back a
// restart of the daemon, and the node would be fenced.
//
// A target therefore stands between them. systemd orders only the jobs of adjacent units, and the
// target, once active, has no job until the shutdown.
const orderingTarget = `[Unit]
Description=Shutdown order of the resources of %[1]s
DefaultDependencies=no
Before=%[1]s shutdown.target
Conflicts=shutdown.target
IgnoreOnIsolate=yes
RefuseManualStop=yes
`

// pacemakerOrdering is in the drop-in of a unit that Pacemaker started.
const pacemakerOrdering = "Before=pacemaker.service pacemaker_remote.service\n"

func (u *units) target() string { return strings.TrimSuffix(u.own, ".service") + "-resources.target" }

// prepareOrdering returns the unit before which resources are to be ordered. An inactive target
// orders nothing, so the fallback is the daemon itself.
func (u *units) prepareOrdering(ctx context.Context, m *manager) string {
	if s, err := m.state(ctx, u.target()); err == nil && s.ActiveState == "active" && s.LoadState == "loaded" {
		return u.target()
	}
	// Agents do this concurrently, and systemd must not read half a file.
	err := hostfs.Save(filepath.Join(u.dir, u.target()), fmt.Appendf(nil, orderingTarget, u.own), 0o644)
	if err == nil && u.startTarget(ctx, m) != nil { // systemd may remember that it did not find the file
		err = errors.Join(u.reload(ctx, m), u.startTarget(ctx, m))
	}
	if err != nil {
		u.log.Warn("cannot start a systemd target; the jobs of resources can delay a restart of the daemon",
			"unit", u.target(), "error", err)
		return u.own
	}
	return u.target()
}

// startTarget need not wait: nothing can delay or fail this job.
func (u *units) startTarget(ctx context.Context, m *manager) error {
	return m.ask(ctx, func(ctx context.Context, conn *dbus.Conn) error {
		_, err := conn.StartUnitContext(ctx, u.target(), "ignore-dependencies", nil)
		return err
	})
}

// reorderInherited moves the units that release 0.1.0 or Pacemaker has ordered before the daemon
// to the target. It returns a function that gives Pacemaker's units their ordering back, which they
// need after a rollback.
func (u *units) reorderInherited() (restore func()) {
	direct, indirect := "Before="+u.own+"\n", "Before="+u.target()+"\n"
	replaced := "# " + pacemakerOrdering + indirect
	ctx, cancel := context.WithTimeout(context.Background(), unitTimeout)
	done := make(chan struct{})
	go func() {
		defer close(done)
		m := &manager{life: ctx}
		defer m.close()
		ours, theirs := u.findDropIns(dropInName, direct), u.findDropIns(pacemakerDropInName, pacemakerOrdering)
		if len(theirs) > 0 && !u.isPacemakerAlias(ctx, m) {
			theirs = nil
		}
		if len(ours)+len(theirs) > 0 && u.prepareOrdering(ctx, m) == u.target() {
			u.reportReordering(replaceLines(ours, direct, indirect), replaceLines(theirs, pacemakerOrdering, replaced),
				u.reload(ctx, m))
		}
	}()
	return func() {
		<-done
		cancel()
		if theirs := u.findDropIns(pacemakerDropInName, replaced); len(theirs) > 0 {
			m := &manager{life: context.Background()}
			defer m.close()
			u.reportReordering(replaceLines(theirs, replaced, pacemakerOrdering), u.reload(m.life, m))
		}
	}
}

func (u *units) reportReordering(errs ...error) {
	if err := errors.Join(errs...); err != nil {
		u.log.Warn("cannot update the ordering of running systemd units; restart these resources", "error", err)
	}
}

// isPacemakerAlias reports whether a migration has made Pacemaker's unit another name of the daemon's.
func (u *units) isPacemakerAlias(ctx context.Context, m *manager) bool {
	alias := "pacemaker_remote.service"
	if u.own == daemonUnit {
		alias = "pacemaker.service"
	}
	s, err := m.state(ctx, alias)
	return err == nil && s.Name == u.own
}

// findDropIns lists the drop-ins with a name that contain some lines.
func (u *units) findDropIns(name, lines string) (found []string) {
	paths, _ := filepath.Glob(filepath.Join(u.dir, "*.d", name)) // the pattern is valid
	for _, path := range paths {
		if text, _ := os.ReadFile(path); strings.Contains(string(text), "\n"+lines) {
			found = append(found, path)
		}
	}
	return found
}

// replaceLines edits files in place, so that it cannot bring back one that a stop has just removed.
func replaceLines(paths []string, from, to string) (failed error) {
	for _, path := range paths {
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			if !errors.Is(err, fs.ErrNotExist) {
				failed = errors.Join(failed, err)
			}
			continue
		}
		text, err := io.ReadAll(f)
		if err == nil {
			text = []byte(strings.Replace(string(text), "\n"+from, "\n"+to, 1))
			if _, err = f.WriteAt(text, 0); err == nil {
				err = f.Truncate(int64(len(text)))
			}
		}
		failed = errors.Join(failed, err, f.Close())
	}
	return failed
}
