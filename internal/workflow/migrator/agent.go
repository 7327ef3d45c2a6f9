package migrator

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/adapter/handover"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/migration/cutover"
)

// JournalFile is where every node stores the journal.
const JournalFile = handover.Dir + "/journal.json"

// pollInterval is how often a step looks whether the cluster has reached a state.
const pollInterval = 500 * time.Millisecond

// Agent executes a coordinator's requests on this node.
type Agent struct {
	Host    *handover.Host
	Client  *client.Client // of the Mainstay daemon
	Tools   []string       // names of the tools to switch
	Version string
	Now     func() time.Time
}

// Handle executes a request. The response carries any error.
func (a *Agent) Handle(ctx context.Context, r Request) Response {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	var out Response
	if err := a.dispatch(ctx, r, &out); err != nil {
		return Response{Error: err.Error()}
	}
	return out
}

func (a *Agent) dispatch(ctx context.Context, r Request, out *Response) error {
	a.Host.Remote = r.Remote != nil
	switch r.Step {
	case inspect:
		return a.inspect(ctx, r, &out.Facts)
	case readKey:
		var err error
		out.Key, err = readClusterKey()
		return err
	}
	j := r.Journal
	if j == nil || j.Target != cutover.Mainstay && j.Target != cutover.Pacemaker {
		return errors.New("the request has no valid journal")
	}
	switch r.Step {
	case check:
		return a.check(ctx, r, out)
	case probe:
		return a.probe(ctx, r, out)
	}
	unlock, err := lockNode(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	stored, err := loadJournal()
	if err != nil {
		return err
	}
	if !j.Supersedes(stored) || r.Step != record && (stored == nil || stored.Owner != j.Owner) {
		return errors.New("another \"mainstay migrate\" command has taken over")
	}
	switch {
	case r.Step == record:
		return storeJournal(j)
	case r.Remote != nil:
		return remoteNode{a, *r.Remote}.execute(ctx, r)
	}
	return a.execute(ctx, r, out)
}

// execute runs a step on a member.
func (a *Agent) execute(ctx context.Context, r Request, out *Response) error {
	switch j := r.Journal; r.Step {
	case cutover.Hold:
		return a.hold(ctx, j)
	case cutover.Save:
		return a.save(ctx, j, out)
	case cutover.Disarm:
		return a.disarm(ctx)
	case cutover.Detach:
		_, err := a.findSafeToStop(ctx) // the remote nodes cannot check this themselves
		return err
	case cutover.Stop:
		return a.stopManager(ctx)
	case cutover.Switch:
		return a.switchNode(ctx, j)
	case cutover.Start:
		return a.startManager(ctx, j)
	case cutover.Connect:
		return a.connectRemotes(ctx, j)
	case cutover.Load:
		return a.load(ctx, j, r.Boots)
	case cutover.Verify:
		return a.verify(ctx, j, out)
	case cutover.Release:
		return a.release(ctx, j, out)
	}
	return fmt.Errorf("unknown step %q", r.Step)
}

func (a *Agent) inspect(ctx context.Context, r Request, f *cutover.Facts) (err error) {
	if !hostfs.Exists("/run/systemd/system") {
		return failure.Newf(failure.Failed, "systemd is not running").WithRemedy("follow the manual procedure in migrate.md")
	}
	if hostfs.Exists(JournalFile) { // the facts are valid only when no step is running
		unlock, err := lockNode(ctx)
		if err != nil {
			return err
		}
		defer unlock()
	}
	f.Version, f.PacemakerKey = a.Version, identifyPacemakerKey()
	if f.Boot, err = identifyBoot(); err != nil {
		return err
	}
	if f.Journal, err = loadJournal(); err != nil {
		return err
	}
	if f.Running, err = a.findRunning(ctx); err != nil {
		return err
	}
	if r.Remote != nil {
		return remoteNode{a, *r.Remote}.inspect(ctx, f)
	}
	if f.Running == "" {
		return nil
	}
	// A manager that does not respond is not in charge. The steps that need it report the error.
	root, err := a.connect(f.Running).query(ctx)
	if f.Configured = err == nil && cutover.IsLoaded(root); f.Configured {
		f.Remotes = &cutover.RemoteFacts{All: cutover.FindRemotes(root), Connected: cutover.ListConnected(a.readStatus(root))}
		f.SelfFencing = cutover.ReadOriginal(root, f.Running, a.Now()).SelfFencing
		f.Unchanged = f.Journal.IsUnchanged(root, a.Now())
	}
	return nil
}

// findRunning returns the manager that is running or starting on this node, or "".
func (a *Agent) findRunning(ctx context.Context) (cutover.Manager, error) {
	if a.Host.FindPacemaker() != 0 {
		return cutover.Pacemaker, nil
	}
	running, err := a.Host.IsMainstayRunning(ctx)
	if running {
		return cutover.Mainstay, nil
	}
	return "", err
}

// identifyBoot includes the start time of PID 1, because a container keeps the kernel's boot ID.
func identifyBoot() (string, error) {
	id, errID := os.ReadFile("/proc/sys/kernel/random/boot_id")
	stat, errStat := os.ReadFile("/proc/1/stat")
	_, rest, _ := strings.Cut(string(stat), ") ")
	const startTime = 19 // index after the process name; see proc(5)
	fields := strings.Fields(rest)
	if err := errors.Join(errID, errStat); err != nil || len(fields) <= startTime {
		return "", fmt.Errorf("cannot identify this boot: %w", cmp.Or(err, fs.ErrInvalid))
	}
	return strings.TrimSpace(string(id)) + "/" + fields[startTime], nil
}

// lockNode waits for a step that an interrupted command has left running.
func lockNode(ctx context.Context) (unlock func(), err error) {
	if err := os.MkdirAll(handover.Dir, 0o700); err != nil {
		return nil, err
	}
	dir, err := os.Open(handover.Dir)
	if err != nil {
		return nil, err
	}
	if err := await(ctx, func() error {
		if err := unix.Flock(int(dir.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
			return fmt.Errorf("a step of another \"mainstay migrate\" command is still running: %w", err)
		}
		return nil
	}); err != nil {
		dir.Close()
		return nil, err
	}
	return func() { dir.Close() }, nil
}

func loadJournal() (*cutover.Journal, error) {
	text, err := os.ReadFile(JournalFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	j := &cutover.Journal{}
	if err == nil {
		err = json.Unmarshal(text, j)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", JournalFile, err)
	}
	return j, nil
}

// storeJournal also writes the snapshot as a plain file, for a recovery by hand.
func storeJournal(j *cutover.Journal) error {
	text, err := json.MarshalIndent(j, "", "  ")
	if err != nil {
		return err
	}
	if j.Snapshot != nil {
		if err := hostfs.WriteFile(handover.Dir+"/cib.xml", []byte(j.Snapshot.String()), 0o600); err != nil {
			return err
		}
	}
	if err := hostfs.WriteFile(JournalFile, append(text, '\n'), 0o600); err != nil {
		return err
	}
	return hostfs.SyncDir(handover.Dir)
}

// await repeats try until it succeeds. At the timeout it returns the last error that was not
// caused by the timeout itself.
func await(ctx context.Context, try func() error) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	var last error
	for {
		err := try()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("timed out: %w", last)
		case <-tick.C:
		}
	}
}

// awaitBriefly is await with a limit of its own.
func awaitBriefly(ctx context.Context, limit time.Duration, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return await(ctx, try)
}
