package shipped

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"mainstay/galera"
	"mainstay/internal/host/hostfs"
)

// Files in a Galera server's data directory.
const (
	savedStateFile = "grastate.dat"
	sstMarkerFile  = "sst_in_progress"
	// joinMarkerFile is the agent's own. The suffix keeps mariabackup's SST from deleting it.
	joinMarkerFile = "mainstay_sst_in_progress"
)

func (d *database) dataFile(name string) string { return filepath.Join(d.param("datadir"), name) }

// inspect collects the evidence in the data directory. Failed crash recovery is no error:
// it leaves the position unknown.
func (d *database) inspect(ctx context.Context) (galera.DataDir, error) {
	var data galera.DataDir
	entries, err := os.ReadDir(d.param("datadir"))
	read := func(name string) string {
		text, failed := os.ReadFile(d.dataFile(name))
		err = errors.Join(err, failed)
		return string(text)
	}
	for _, e := range entries {
		switch name := e.Name(); name {
		case savedStateFile:
			data.HasState, data.Saved = true, galera.ParseSavedState(read(name))
		case joinMarkerFile:
			data.Joining, data.BeforeJoin = true, galera.ParsePosition(read(name))
		case sstMarkerFile:
			data.SSTMarker = true
		case "mysql", "performance_schema", "sys", "lost+found":
		default:
			data.HasTables = data.HasTables || mayHoldTables(d.dataFile(name))
		}
	}
	if err != nil {
		return data, fmt.Errorf("read the data directory: %w", err)
	}
	if !data.HasState && !data.HasTables && !isFile(d.dataFile("ibdata1")) { // recovery would create files
		data.Recovered = galera.Position{History: galera.NoData, Last: -1}
	} else if data.NeedsRecovery() {
		if data.Recovered, err = d.recoverPosition(ctx); err != nil {
			fmt.Fprintf(d.Err, "%s: %s --wsrep-recover: %v\n", d.name, d.param("binary"), err)
		}
	}
	if ctx.Err() != nil {
		return data, errors.New("crash recovery did not finish in time; raise the start timeout")
	}
	return data, nil
}

// hasConsistentState reports whether Galera still trusts the data. If a write set could not be
// applied, the next start overwrites the data, which an operator may first want to examine.
func (d *database) hasConsistentState() bool {
	text, err := os.ReadFile(d.dataFile(savedStateFile))
	return err == nil && galera.DataDir{Saved: galera.ParseSavedState(string(text))}.Consistent()
}

func mayHoldTables(schema string) bool {
	entries, err := os.ReadDir(schema)
	if err != nil {
		return !errors.Is(err, syscall.ENOTDIR)
	}
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != "db.opt" })
}

// recoverPosition runs InnoDB's crash recovery.
func (d *database) recoverPosition(ctx context.Context) (galera.Position, error) {
	c, err := d.command("--wsrep-recover", "--disable-log-error")
	if err != nil {
		return galera.Position{}, err
	}
	var log strings.Builder
	c.Stdout, c.Stderr = &log, &log
	c.SysProcAttr.Pdeathsig = syscall.SIGKILL // no pid file names it, so a stop would miss it
	if err := c.Start(); err != nil {
		return galera.Position{}, err
	}
	defer context.AfterFunc(ctx, func() { _ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) })()
	if err := c.Wait(); err != nil {
		_, cause, _ := strings.Cut(log.String(), "[ERROR]")
		cause, _, _ = strings.Cut(cause, "\n")
		return galera.Position{}, fmt.Errorf("%w;%s", err, cause)
	}
	return galera.ParseRecoveryLog(log.String()), nil
}

// removeLeftovers deletes files of a crashed server that would break the next one.
func (d *database) removeLeftovers(data galera.DataDir) error {
	// With gvwstate.dat, joiners could restore their old primary component beside the elected
	// one. The SST script refuses to run if a process has reused one of its old pids.
	names := []string{"gvwstate.dat", "wsrep_sst.pid", "rsync_sst.pid", "stunnel.pid"}
	if !data.Consistent() {
		// The cache may hold write sets whose numbers the cluster has reused. Galera would take
		// them for the donor's, fail the IST that follows the SST, and stay disconnected.
		names = append(names, "galera.cache")
	}
	return d.removeDataFiles(names...)
}

// removeDataFiles durably deletes those of the files that exist.
func (d *database) removeDataFiles(names ...string) error {
	names = slices.DeleteFunc(names, func(name string) bool {
		_, err := os.Lstat(d.dataFile(name))
		return errors.Is(err, fs.ErrNotExist)
	})
	if len(names) == 0 {
		return nil
	}
	var err error
	for _, name := range names {
		err = errors.Join(err, os.Remove(d.dataFile(name)))
	}
	return errors.Join(err, d.syncDataDir())
}

// writeDataFile atomically and durably replaces a file, owned by the server's user.
func (d *database) writeDataFile(name, text string) error {
	as, err := d.credential()
	if err != nil {
		return err
	}
	f, err := hostfs.Stage(d.dataFile(name), 0o660)
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	defer f.Cleanup()
	if _, err = f.WriteString(text); err == nil && as != nil {
		err = f.Chown(int(as.Uid), int(as.Gid))
	}
	if err == nil {
		err = f.CloseAtomicallyReplace()
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return d.syncDataDir()
}

func (d *database) syncDataDir() error {
	dir, err := os.Open(d.param("datadir"))
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}
