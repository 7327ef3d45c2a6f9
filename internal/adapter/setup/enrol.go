package setup

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/fsnotify/fsnotify"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/adapter/settings"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/words"
	"mainstay/ops"
	"mainstay/reach"
)

// Times of the exchange.
const (
	joinTimeout = 90 * time.Second // adding a node waits for every member's disk
	deskPoll    = time.Second      // between two looks at the invitations, unless the kernel tells of changes
)

// Cluster is the running cluster as enrolment needs it.
type Cluster interface {
	Tell(ctx context.Context, r ops.Request) error
	CIB(ctx context.Context) (*cib.Elem, error)
}

// Enrolment answers machines that hold an invitation.
type Enrolment struct {
	Desk       *Desk
	Cluster    Cluster
	ConfigFile string
	KeyFile    string // "" for authkey beside the configuration file
	Log        *slog.Logger
	// Resolve looks up the host names of a nodelist. If it is nil, they are not checked.
	Resolve func(*conf.Config) reach.Facts

	one sync.Mutex // nodes are added one after the other
}

// readFiles returns the configuration and the path of the key, wherever they are by now.
func (e *Enrolment) readFiles() (config []byte, keyFile string, err error) {
	path := settings.Cluster().Follow(e.ConfigFile)
	config, err = ReadConfig(path)
	return config, cmp.Or(e.KeyFile, filepath.Join(filepath.Dir(path), "authkey")), err
}

// joinRequest is what a joining machine sends.
type joinRequest struct {
	Secret []byte   `json:"secret"`
	Name   string   `json:"name"`
	Addrs  []string `json:"addrs"`          // per link; the first may be missing: where it comes from
	Port   string   `json:"port,omitempty"` // of a remote node, if it is not the usual one
}

// joinReply is what it gets.
type joinReply struct {
	Config string `json:"config"`
	Key    []byte `json:"key"`
	ID     uint32 `json:"id"`
}

// Serve answers on the port of each valid invitation, until ctx ends. Port is the default for new
// invitations; with 0, it answers on none.
func (e *Enrolment) Serve(ctx context.Context, port int) error {
	if err := e.Desk.setDaemonPort(port); err != nil {
		e.Log.Warn("cannot record the join port; invitations will name the default port", "error", err)
	}
	var listeners sync.WaitGroup
	defer listeners.Wait()
	var serving sync.Map
	for port != 0 && ctx.Err() == nil {
		e.Desk.awaitOpen(ctx)
		for _, p := range e.Desk.Ports(port) {
			if _, busy := serving.LoadOrStore(p, true); busy {
				continue
			}
			listeners.Go(func() {
				defer serving.Delete(p)
				if err := e.serveWhile(ctx, p, func() bool { return slices.Contains(e.Desk.Ports(port), p) }); err != nil {
					e.Log.Warn("join listener failed; new nodes cannot join", "error", err)
				}
			})
		}
		select {
		case <-ctx.Done():
		case <-time.After(deskPoll):
		}
	}
	return nil
}

// awaitOpen waits for an invitation for as long as the desk's directory can be watched.
func (d *Desk) awaitOpen(ctx context.Context) {
	if d.Open() {
		return
	}
	w, err := fsnotify.NewWatcher()
	if err != nil {
		return
	}
	defer w.Close()
	_ = os.Mkdir(d.Dir, 0o700) // Add fails if it is still missing
	for w.Add(d.Dir) == nil && !d.Open() {
		select {
		case <-ctx.Done():
			return
		case <-w.Events:
		case <-w.Errors: // events were lost
		}
	}
}

// serveWhile listens on a port for as long as it is needed.
func (e *Enrolment) serveWhile(ctx context.Context, port int, needed func() bool) error {
	cert, err := e.Desk.certificate()
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", net.JoinHostPort("", fmt.Sprint(port)))
	if err != nil {
		return fmt.Errorf("listen for joining nodes: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		tick := time.NewTicker(deskPoll)
		defer tick.Stop()
		for needed() {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
		}
		cancel()
	}()
	return e.serveOn(ctx, l, cert)
}

// serveOn answers on a listener until ctx ends.
func (e *Enrolment) serveOn(ctx context.Context, l net.Listener, cert tls.Certificate) error {
	s := &http.Server{
		Handler:           e,
		TLSConfig:         &tls.Config{Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS13},
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       30 * time.Second,
		ErrorLog:          slog.NewLogLogger(e.Log.Handler(), slog.LevelDebug),
	}
	stop := context.AfterFunc(ctx, func() {
		// Answers under way are finished; an error means that they were cut off.
		_ = s.Shutdown(context.WithoutCancel(ctx))
	})
	defer stop()
	if err := s.ServeTLS(l, "", ""); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve join requests: %w", err)
	}
	return nil
}

// ServeHTTP implements http.Handler: POST /v1/join, and /v1/join-remote for remote nodes.
func (e *Enrolment) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	reply, err := e.join(r)
	if err != nil {
		p := apiserver.AsProblem(err)
		e.Log.Warn("join request rejected", "address", r.RemoteAddr, "error", p.Msg)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusForbidden)
		json.NewEncoder(w).Encode(p) // an error here means that the asker left
		return
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(reply) // an error here means that the asker left
}

func (e *Enrolment) join(r *http.Request) (*joinReply, error) {
	admit, known := map[string]func(context.Context, joinRequest, string) (*joinReply, error){joinPath: e.admit, remotePath: e.admitRemote}[r.URL.Path]
	if r.Method != http.MethodPost || !known {
		return nil, ops.Problemf(ops.NotFound, "this port accepts only POST %s and %s", joinPath, remotePath)
	}
	var q joinRequest
	if err := json.NewDecoder(http.MaxBytesReader(nil, r.Body, 64<<10)).Decode(&q); err != nil {
		return nil, ops.Problemf(ops.Invalid, "invalid request: %v", err)
	}
	e.one.Lock()
	defer e.one.Unlock()
	if !e.Desk.known(q.Secret) {
		return nil, &ops.Problem{Kind: ops.Denied, Msg: "the invitation is unknown, already used or expired",
			Remedy: "run \"mainstay invite\" on a cluster node to create a new one"}
	}
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return nil, fmt.Errorf("address of the joining machine: %w", err)
	}
	return admit(r.Context(), q, host)
}

// admit adds the machine to the cluster and hands out configuration and key.
func (e *Enrolment) admit(ctx context.Context, q joinRequest, from string) (*joinReply, error) {
	text, keyFile, err := e.readFiles()
	if err != nil {
		return nil, fmt.Errorf("read this cluster node's configuration: %w", err)
	}
	c, problems := conf.Parse(text, e.ConfigFile)
	if conf.Failed(problems) {
		return nil, fmt.Errorf("this cluster node's configuration is invalid: %v", problems)
	}
	key, err := bounded.ReadFile(keyFile)
	if err != nil && !(errors.Is(err, fs.ErrNotExist) && (c.Totem.KeyOptional || !c.Totem.Encrypted)) {
		return nil, fmt.Errorf("read the authentication key: %w", err)
	}
	peer, err := newcomer(c, q, from)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if err := e.checkAddresses(ctx, c, peer); err != nil {
		return nil, err
	}
	if err := e.Cluster.Tell(ctx, ops.AddNode{Node: peer}); err != nil {
		return nil, fmt.Errorf("add node %s: %w", peer.Name, err)
	}
	// The file as AddNode writes it, whether it is on this member's disk by now or not.
	if text, err = conf.AddNode(text, conf.Node{ID: peer.ID, Name: peer.Name, Addrs: peer.Addrs, Votes: peer.Votes}); err != nil {
		return nil, fmt.Errorf("add node %s: %w", peer.Name, err)
	}
	if err := e.Desk.spend(q.Secret); err != nil {
		return nil, err
	}
	e.Log.Info("join request accepted", "node", peer.Name, "id", peer.ID, "addresses", peer.Addrs)
	return &joinReply{Config: string(text), Key: key, ID: uint32(peer.ID)}, nil
}

// checkAddresses refuses a node with which the members could never form a link.
func (e *Enrolment) checkAddresses(ctx context.Context, c *conf.Config, peer ops.Node) error {
	next := *c
	next.Nodes = slices.DeleteFunc(slices.Clone(c.Nodes), func(n conf.Node) bool { return n.ID == peer.ID })
	next.Nodes = append(next.Nodes, conf.Node{ID: peer.ID, Name: peer.Name, Addrs: peer.Addrs})
	var facts reach.Facts
	if e.Resolve != nil {
		facts = e.Resolve(&next)
	}
	if root, err := e.Cluster.CIB(ctx); err == nil && root != nil { // otherwise adding the node fails, and says why
		facts.Floating = reach.FloatingAddresses(root, e.Desk.Now())
	}
	for _, p := range reach.Classify(&next, facts) {
		// A member that listens on a loopback address is as bad, but its other problems are not new.
		if p.Node == peer.Name || p.Cause == reach.Loopback {
			return &ops.Problem{Kind: ops.Invalid, Msg: p.Message, Remedy: p.Remedy}
		}
	}
	return nil
}

// newcomer judges a joining machine and gives it an id: its old one if it comes
// back under the same name and addresses.
func newcomer(c *conf.Config, q joinRequest, from string) (ops.Node, error) {
	addrs := q.Addrs
	if len(addrs) == 0 {
		addrs = []string{from}
	}
	if q.Name == "" {
		return ops.Node{}, ops.Problemf(ops.Invalid, "the join request has no node name")
	}
	links := c.LinkNumbers()
	if len(addrs) != len(links) {
		return ops.Node{}, &ops.Problem{Kind: ops.Invalid, Msg: fmt.Sprintf("the cluster has %s, but node %s specified %d addresses", words.Plural(len(links), "link"), q.Name, len(addrs)),
			Remedy: "join with --addr and one address per link, separated by commas"}
	}
	addrs = c.OnLinks(addrs)
	id := nextID(c.Nodes)
	if n, there := c.ByName(q.Name); there {
		for i, a := range n.Addrs {
			if a != addrs[i] {
				return ops.Node{}, &ops.Problem{Kind: ops.Exists, Msg: fmt.Sprintf("node %q already exists with address %s", q.Name, a),
					Remedy: "join with a different --name, or remove the existing node: mainstay node remove " + q.Name}
			}
		}
		id = n.ID
	}
	for _, n := range c.Nodes {
		for i, a := range n.Addrs {
			if n.Name != q.Name && i < len(addrs) && a == addrs[i] {
				return ops.Node{}, ops.Problemf(ops.Exists, "address %s is already used by node %q", a, n.Name)
			}
		}
	}
	return ops.Node{ID: id, Name: q.Name, Addrs: addrs, Votes: 1}, nil
}
