package daemon

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/adapter/remote"
	"mainstay/internal/api/access"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node/admission"
	"mainstay/ops"
)

// ConsoleStart is what the console's process is told on its standard input.
type ConsoleStart struct {
	Node        string        `json:"node"`
	Version     string        `json:"version"`
	Certificate []byte        `json:"certificate"` // by the cluster's authority: PEM, with the key
	Own         []byte        `json:"own"`         // the operator's, if there is one
	Token       time.Duration `json:"token"`       // after which a silent node is lost
	Consoles    map[string]string
}

// Files that the console's process inherits, besides the standard ones.
const (
	ConsoleListener = 3 // the port
	ConsoleNode     = 4 // the way to the daemon, HTTP/2 without TLS
)

// console is the web console's port. Nothing is open before somebody made a link, and no
// process runs before somebody comes: then one without any rights serves the page, and ends
// when nobody looks any more. Its questions to the daemon carry its users' sessions.
type console struct {
	cluster *Cluster
	port    int
	gate    *access.Gate
	handler http.Handler // of what the process asks
	life    context.Context
	cancel  context.CancelFunc

	mu     sync.Mutex
	opened net.Listener // nil: closed
}

// newConsole makes the console of a node whose configuration has one, else nil.
func newConsole(c *Cluster) *console {
	port := c.file.Load().conf.System.Console
	if port == 0 {
		return nil
	}
	if c.file.Load().keys == nil {
		key, err := lonelyKey(c.config.StateDir)
		if err != nil {
			c.config.Log.Error("web console disabled: cannot create the key that signs sessions", "event", "console", "error", err)
			return nil
		}
		c.lonely = key
	}
	o := &console{cluster: c, port: port}
	o.life, o.cancel = context.WithCancel(context.Background())
	o.gate = access.New(access.Config{Self: c.static.self, Log: c.config.Log, Now: time.Now,
		Keys: c.sessionKeys, Account: apiserver.AccountOf, Group: c.config.Group, Owner: apiserver.Owner, Password: access.UnixPassword,
		Registry: c.audit.OpenRegistry(), Authority: c.authority, Consoles: c.consoles, Hash: hashApart, FindUser: c.users.Find,
		RootPassword: func() bool { return c.file.Load().conf.System.RootPassword },
		Nodes: func() []string {
			var out []string
			for _, p := range c.peers() {
				out = append(out, p.Name)
			}
			return out
		},
		Open: func() (string, error) {
			c.audit.OpenConsoles()
			return c.consoles()[c.static.self], o.open()
		},
		Tell: c.audit.EndSession})
	c.audit.OnSessionEnded = o.gate.Ended
	c.audit.OnConsoleOpened = func() { go o.reopen() }
	return o
}

// reopen opens the port after a start of the daemon. The console of the daemon before may
// still have it, for as long as it takes to notice that.
func (o *console) reopen() {
	for try := 1; ; try++ {
		err := o.open()
		if err == nil {
			return
		}
		if try == 5 {
			o.cluster.config.Log.Warn("cannot start the web console", "event", "console", "error", err)
			return
		}
		select {
		case <-o.life.Done():
			return
		case <-time.After(consolePause):
		}
	}
}

// lonelyKey is the key of a node whose cluster has none; the first call makes it.
func lonelyKey(dir string) ([]byte, error) {
	file := filepath.Join(dir, "console.key")
	key, err := os.ReadFile(file)
	if err == nil && len(key) >= minKey {
		return key, nil
	}
	if key, err = NewKey(); err != nil {
		return nil, err
	}
	return key, hostfs.WriteFile(file, key, keyMode)
}

// door is what the API asks about sessions; nil if there is no console.
func (o *console) door() *access.Gate {
	if o == nil {
		return nil
	}
	return o.gate
}

// api is what answers on the node's socket, to the console's process and to remote nodes.
func (c *Cluster) api(links *remote.Links) *apiserver.Server {
	server := apiserver.New(apiserver.Config{Cluster: c, Log: c.config.Log, LogFile: c.config.LogFile, Gate: c.console.door(), Probe: newProber(c).probe,
		Deeds: c.audit.Record, Compute: c.compute, ReadStatistics: c.background.ReadStatistics,
		AgentView: func(ctx context.Context, r ops.Request) (apiserver.AgentView, error) {
			// The loop responds to a write before it publishes the new state. After a round trip it has.
			_, _ = look(ctx, c.host)
			return admission.AwaitAgentView(ctx, c.bus, c.static.started, r)
		}})
	if c.console != nil {
		c.console.handler = server.ConsoleHandler()
	}
	links.API = server.RemoteHandler
	c.audit.Load() // it may say that the console is open
	return server
}

// sessionKeys sign sessions: the cluster's keys. Where there are none, each node has its own,
// and a session is good there alone.
func (c *Cluster) sessionKeys() [][]byte { return c.sessionKeysOf(c.file.Load().keys) }

func (c *Cluster) sessionKeysOf(keys [][]byte) [][]byte {
	if len(keys) > 0 {
		return keys
	}
	if c.lonely == nil {
		return nil // an empty key would let everybody sign
	}
	return [][]byte{c.lonely}
}

// consoles are the addresses of the nodes' consoles.
func (c *Cluster) consoles() map[string]string {
	f, out := c.file.Load().conf, map[string]string{}
	for _, n := range f.Nodes {
		if addr := n.FirstAddr(); addr != "" {
			out[n.Name] = "https://" + net.JoinHostPort(addr, strconv.Itoa(f.System.Console))
		}
	}
	return out
}

// hosts are the names and addresses of all nodes.
func (c *Cluster) hosts() []string {
	var out []string
	for _, n := range c.file.Load().conf.Nodes {
		out = append(append(out, n.Name), n.Addrs...)
	}
	return out
}

// open opens the port, if it is not open.
func (o *console) open() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.opened != nil {
		return nil
	}
	l, err := net.Listen("tcp", net.JoinHostPort("", strconv.Itoa(o.port)))
	if err != nil {
		return &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("cannot listen on the console port: %v", err), Remedy: "find the process that uses the port with \"ss -ltnp\", or change console_port in the configuration file"}
	}
	o.opened = l
	o.cluster.config.Log.Info("web console listening", "event", "console", "port", o.port)
	go o.serve(l.(*net.TCPListener))
	return nil
}

// close ends the console with the daemon.
func (o *console) close() {
	if o == nil {
		return
	}
	o.cancel()
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.opened != nil {
		o.opened.Close()
	}
}

// consolePause is how long a console that failed is left alone.
const consolePause = 2 * time.Second

// consoleStreams is how many questions the console may have at once: a stream per user, and
// what all of them ask.
const consoleStreams = 4096

// serve starts the console's process whenever somebody comes and none runs.
func (o *console) serve(l *net.TCPListener) {
	log := o.cluster.config.Log
	port, err := l.File()
	if err != nil {
		log.Error("cannot serve the web console", "event", "console", "error", err)
		return
	}
	defer port.Close()
	defer context.AfterFunc(o.life, func() { port.SetDeadline(time.Now()) })()
	for o.life.Err() == nil {
		if err := await(port); err != nil {
			return
		}
		began := time.Now()
		if err := o.run(port); err != nil && o.life.Err() == nil {
			log.Warn("web console process failed", "event", "console", "error", err)
		}
		if time.Since(began) < consolePause {
			select {
			case <-o.life.Done():
			case <-time.After(consolePause):
			}
		}
	}
}

// await returns when somebody waits at a port.
func await(port *os.File) error {
	raw, err := port.SyscallConn()
	if err != nil {
		return err
	}
	return raw.Read(func(fd uintptr) bool {
		p := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
		n, err := unix.Poll(p, 0)
		return err == nil && n > 0
	})
}

// run runs the process until it ends.
func (o *console) run(port *os.File) error {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return fmt.Errorf("cannot create a socket for the console process: %w", err)
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "console"), os.NewFile(uintptr(pair[1]), "node")
	defer theirs.Close()
	conn, err := net.FileConn(ours)
	ours.Close()
	if err != nil {
		return fmt.Errorf("cannot create a socket for the console process: %w", err)
	}
	began, file := time.Now(), filepath.Join(filepath.Dir(o.cluster.config.configPath()), consoleCertificate)
	own, err := ownCertificate(file)
	if err != nil {
		o.cluster.config.Log.Warn("cannot load the custom console certificate; using one issued by the cluster CA", "event", "console", "error", err)
	}
	start, err := o.start(own)
	if err != nil {
		conn.Close()
		return err
	}
	ctx, cancel := context.WithCancel(o.life)
	defer cancel()
	go func() {
		defer cancel()
		tick := time.NewTicker(certificateCheck)
		defer tick.Stop()
		awaitRenewal(ctx, tick.C, began, file, own)
	}()
	c := unprivilegedChild(ctx, start, "console", "serve")
	c.Stdout, c.Stderr = nil, &lines{log: o.cluster.config.Log}
	c.ExtraFiles = []*os.File{port, theirs}
	if err := c.Start(); err != nil {
		conn.Close()
		return fmt.Errorf("cannot start the console process: %w", err)
	}
	theirs.Close()
	server := &http.Server{Handler: o.handler, Protocols: new(http.Protocols), ReadHeaderTimeout: 10 * time.Second,
		HTTP2: &http.HTTP2Config{MaxConcurrentStreams: consoleStreams}}
	server.Protocols.SetUnencryptedHTTP2(true)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = server.Serve(&single{conn: conn, done: make(chan struct{})}) // it ends with the process
	}()
	err = c.Wait()
	server.Close()
	<-ended
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// unprivilegedChild returns a subcommand of this program that runs as nobody.
func unprivilegedChild(ctx context.Context, input []byte, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, "/proc/self/exe", args...)
	c.Args[0] = "mainstay"
	c.Dir, c.Env, c.Stdin = "/", []string{"TZ=" + os.Getenv("TZ"), "GOMEMLIMIT=512MiB"}, bytes.NewReader(input)
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Credential: nobody()}
	return c
}

// hashApart hashes a password in a child process, so the daemon's memory does not grow.
func hashApart(ctx context.Context, s access.Salted) ([]byte, error) {
	input, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	hash, err := unprivilegedChild(ctx, input, "console", "hash").Output()
	if err != nil {
		return nil, &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("cannot hash the password: %v", err), Remedy: "try again, or use another node"}
	}
	return hash, nil
}

// start is what the process is told.
func (o *console) start(own []byte) ([]byte, error) {
	c := o.cluster
	cert, err := c.certificate()
	if err != nil {
		return nil, fmt.Errorf("cannot issue the console certificate: %w", err)
	}
	return json.Marshal(ConsoleStart{Node: c.static.self, Version: c.static.build, Certificate: cert, Own: own,
		Token: c.file.Load().conf.Totem.Token, Consoles: c.consoles()})
}

// authority is the cluster's own certificate authority.
func (c *Cluster) authority() (*access.Authority, error) {
	keys := c.sessionKeys()
	if c.console == nil || len(keys) == 0 {
		return nil, &ops.Problem{Kind: ops.Unavailable, Msg: "the web console is not enabled on this node", Remedy: "set \"console_port: 7630\" in the system section of the configuration file, and restart the daemon"}
	}
	return access.NewAuthority(keys[0], c.static.cluster, c.hosts())
}

func (c *Cluster) certificate() ([]byte, error) {
	a, err := c.authority()
	if err != nil {
		return nil, err
	}
	own, _ := c.file.Load().conf.Node(c.static.id)
	return a.Issue(c.static.self, append(slices.Clone(own.Addrs), own.Name), time.Now())
}

// nobody is the user without rights that the console runs as; nil if this daemon has none to
// give up.
func nobody() *syscall.Credential {
	if os.Geteuid() != 0 {
		return nil
	}
	id := uint32(65534)
	if u, err := user.Lookup("nobody"); err == nil {
		if n, err := strconv.ParseUint(u.Uid, 10, 32); err == nil {
			id = uint32(n)
		}
	}
	// In a playground without root, every user has ID 0, and the kernel forbids setgroups(2).
	return &syscall.Credential{Uid: id, Gid: id, Groups: []uint32{}, NoSetGroups: id == 0}
}

func (c *Cluster) readAuthority() (any, error) {
	a, err := c.authority()
	if err != nil {
		return nil, err
	}
	return ops.Authority{Certificate: string(a.PEM())}, nil
}

// lookUpLocalGroups returns the groups of a user whom this node's console accepts.
func (c *Cluster) lookUpLocalGroups(ctx context.Context, user string) ([]string, error) {
	if c.console == nil {
		return nil, nil
	}
	return c.console.gate.LocalGroups(ctx, user)
}
