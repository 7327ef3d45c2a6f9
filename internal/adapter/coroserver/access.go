package coroserver

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/conf"
	"mainstay/internal/text/textfile"
)

const (
	// maxConnections applies to root and to all other users separately. Each takes 3 MiB of shared memory.
	maxConnections = 256
	grantsLifetime = time.Second
	refusalLogGap  = 10 * time.Second
)

// accessList admits user 0, group 0, and those that uidgid sections or cmap keys name.
type accessList struct {
	cfg         Config
	keys        *keyStore
	root, other chan struct{} // one element for each connection

	mu       sync.Mutex
	grants   map[string]bool // "uid.N" and "gid.N"
	problems []string        // of the files, as last read
	loaded   time.Time
	refusals map[string]bool // those logged since reported, by user and reason
	reported time.Time
}

func newAccessList(cfg Config, keys *keyStore) *accessList {
	return &accessList{cfg: cfg, keys: keys, root: make(chan struct{}, maxConnections), other: make(chan struct{}, maxConnections)}
}

// acquire reserves a connection for a process. An error wraps the errno for the client.
func (a *accessList) acquire(peer *unix.Ucred) (release func(), err error) {
	slots := a.other
	if peer.Uid == 0 {
		slots = a.root
	}
	switch {
	case peer.Uid != 0 && peer.Gid != 0 && !a.isGranted(fmt.Sprint("uid.", peer.Uid)) && !a.isGranted(fmt.Sprint("gid.", peer.Gid)):
		err = fmt.Errorf("%w: no uidgid section names the user or its primary group", unix.EACCES)
	case isPacemaker(peer.Pid):
		err = fmt.Errorf("%w: Pacemaker must not manage resources beside Mainstay", unix.EACCES)
	default:
		select {
		case slots <- struct{}{}:
			return func() { <-slots }, nil
		default:
			err = fmt.Errorf("%w: %d connections are open", unix.EAGAIN, maxConnections)
		}
	}
	a.logRefusal(peer, err)
	return nil, err
}

// isPacemaker guards against an accident. Pacemaker would take this server for Corosync, and start
// second copies of the resources.
func isPacemaker(pid int32) bool {
	name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	return err == nil && strings.HasPrefix(string(name), "pacemaker")
}

func (a *accessList) logRefusal(peer *unix.Ucred, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.reported) > refusalLogGap {
		a.refusals, a.reported = map[string]bool{}, time.Now()
	}
	key := fmt.Sprint(peer.Uid, err)
	if a.refusals[key] {
		return
	}
	a.refusals[key] = true
	a.cfg.Log.Warn("refused a library client", "event", "libraries", "pid", peer.Pid, "uid", peer.Uid, "gid", peer.Gid, "error", err)
}

func (a *accessList) isGranted(who string) bool {
	if v, _ := a.keys.get("uidgid." + who); v == (value{typeUint8, "\x01"}) {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.loaded) > grantsLifetime {
		a.load()
	}
	return a.grants[who]
}

func (a *accessList) load() {
	known := a.problems
	a.grants, a.problems, a.loaded = map[string]bool{}, nil, time.Now()
	a.parse(a.cfg.Node.Snapshot().Text, "the configuration file")
	for _, dir := range a.cfg.GrantDirs {
		paths, _ := filepath.Glob(filepath.Join(dir, "*"))
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				a.problems = append(a.problems, err.Error())
			}
			a.parse(textfile.Plain(text), path)
		}
	}
	for _, problem := range a.problems {
		if !slices.Contains(known, problem) {
			a.cfg.Log.Warn("invalid uidgid file or entry", "event", "libraries", "error", problem)
		}
	}
}

func (a *accessList) parse(text []byte, file string) {
	root, problems := conf.Outline(text, file)
	for _, p := range problems {
		a.problems = append(a.problems, p.String())
	}
	if conf.Failed(problems) {
		return
	}
	for _, section := range root.Sections {
		if section.Name != "uidgid" {
			continue
		}
		for _, key := range section.Keys {
			if id, err := lookUpID(key.Name, key.Value); err != nil {
				a.problems = append(a.problems, fmt.Sprintf("%s:%d: %v", file, key.Line, err))
			} else {
				a.grants[key.Name+"."+id] = true
			}
		}
	}
}

func lookUpID(kind, name string) (string, error) {
	if kind != "uid" && kind != "gid" {
		return "", fmt.Errorf("unknown key %q; use uid or gid", kind)
	}
	if id, err := strconv.ParseUint(name, 10, 32); err == nil {
		return fmt.Sprint(id), nil
	}
	if kind == "gid" {
		group, err := user.LookupGroup(name)
		if err != nil {
			return "", fmt.Errorf("%w; use the number of a group that is not in /etc/group", err)
		}
		return group.Gid, nil
	}
	account, err := user.Lookup(name)
	if err != nil {
		return "", fmt.Errorf("%w; use the number of a user who is not in /etc/passwd", err)
	}
	return account.Uid, nil
}
