// Package daemon assembles the daemon of a real node around the event loop of package node: the
// machine, the API, the console, the configuration file and keys, the quorum device client, and
// the services in the neighbouring packages. services.go connects them to the loop. The package
// also runs the executor of a remote node.
package daemon

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/conf"
	"mainstay/engine"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/adapter/toollink"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/host"
	"mainstay/internal/host/hostcache"
	"mainstay/internal/host/linux"
	"mainstay/internal/node"
	"mainstay/internal/node/background"
	"mainstay/internal/node/notifier"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/sbdwatch"
	"mainstay/internal/node/versions"
	"mainstay/internal/ra/inprocess"
	"mainstay/internal/ra/shipped"
	"mainstay/ops"
)

// Config says where a node daemon finds its things.
type Config struct {
	ConfigFile string         // cluster.conf
	KeyFile    string         // authkey; "" for the one beside ConfigFile
	StateDir   string         // CIB and history
	RunDir     string         // state that ends with the boot
	SecretDir  string         // secret parameters of resources; "" for the usual place
	Socket     string         // of the API
	Group      string         // that may use the socket, "" for root only
	Name       string         // of this node; "" to find it by host name and addresses
	Version    string         // of the software
	EnrolPort  int            // for joining machines; 0: never open
	Tools      toollink.Names // the tools that this program provides to agents
	Log        *slog.Logger
	LogFile    string // to which Log writes, for the API; "" if there is none
	// ServeLibraries opens the sockets of Corosync's libraries, unless the node runs on Corosync.
	ServeLibraries bool
	// Tickets, if not nil, answers the requests about tickets between sites.
	Tickets func(context.Context, ops.Request) (any, error)
	// TicketWarning, if not nil, names a ticket whose lease is too short for the stall tolerance.
	TicketWarning func() string
	// HostCache resolves the names of remote nodes and of the quorum device; it may be nil.
	HostCache *hostcache.Cache

	find lookup // of addresses of host names; nil: as the system does
}

// likeness begins the dc-version that the CIB tells: which Pacemaker's configuration and
// tools this is like. Other programs compare it by numbers, and crmsh breaks down where
// there are none.
const likeness = "2.1.5-mainstay-"

// Run is a node daemon: it returns when the node has left the cluster. When ctx
// ends, the node first stops or hands over what it runs.
func Run(ctx context.Context, cfg Config) error {
	file, err := load(cfg)
	if err != nil {
		return err
	}
	self, err := FindSelf(file.conf, cfg.Name)
	if err != nil {
		return err
	}
	if err := cmp.Or(CheckNotRetired(cfg), prepare(cfg)); err != nil {
		return err
	}
	defer keepHosts(cfg, file.hosts)()
	settings, err := awaitSBDDelay(ctx, cfg)
	if err != nil {
		return unlessStopped(ctx, cfg, err)
	}
	m, err := openMachine(cfg, file.conf, ownAddresses(file.conf, self))
	if err != nil {
		return err
	}
	defer m.Close()
	boot, sameBoot := bootOf(cfg, m)
	endOrphans(filepath.Join(cfg.RunDir, runsName), cfg.StateDir, cfg.Log)
	watch, err := startSBDWatcher(ctx, cfg, settings, self.Name)
	if err != nil {
		return unlessStopped(ctx, cfg, err)
	}
	receivers := notifier.NewReceivers()
	c, libs := newCluster(m, cfg, file.conf, self, receivers), newLibraries(cfg, file.conf, self.ID, m)
	outside, links, bg := c.outside, c.links, c.background
	loop, err := node.NewLoop(node.Setup{Group: outside.group(), ProcessGroups: libs.groups(), Remotes: links, Notes: noteFiles{filepath.Join(cfg.RunDir, "running"), cfg.Log}, Journal: newJournalFile(cfg, boot), Removals: openRemovals(cfg, c.queue.Add),
		Self: self.ID, Conf: file.conf, ConfFile: file.path, Key: file.newest(), OldKeys: file.older(), Boot: boot, SameBoot: sameBoot, Version: likeness + cfg.Version,
		Parallel: 2 * runtime.NumCPU(), UUID: node.NewUUID(m), Log: cfg.Log, Host: m, DiskTime: watch.FenceTime(), SBDTimeout: settings.Timeout, NoSBD: watch.InitialState().Unwatched, ToolDir: linkTools(cfg, file.conf), Secrets: c.secrets, Inside: inside(cfg, file.conf),
		NewestVersion: versions.New(platform.Real{}, filepath.Join(cfg.StateDir, node.VersionsDir), cfg.Log).ReadNewest,
		EndBoot:       func() { unmarkBoot(cfg) }, HoldsLocks: mayHoldLocks, BuiltIn: builtIn(file.conf, m).Carrier, Planner: background.NewPlanner(m, bg), Env: []string{"MAINSTAY_SOCKET=" + cfg.Socket}, Inherited: ReadAgentEnvironment(cfg.Log, settings.Devices), Elapsed: readMonotonicClock})
	if err != nil {
		return err
	}
	createServices(c, m, file, self, loop, receivers)
	c.libraries, c.sbdTimeouts = libs, watch.Timeouts()
	libs.listen(c)
	defer libs.close()
	listener, err := listenAPI(cfg)
	if err != nil {
		loop.Abort()
		return err
	}
	server := c.api(links)
	defer server.Close()
	go answer(server, listener, cfg.Log)
	defer server.ServeMetrics(cfg.Socket)()
	defer context.AfterFunc(ctx, func() { m.Inject(node.Stop{}) })()
	logStart(cfg, file.conf, self, sameBoot)
	life, end := context.WithCancel(context.Background())
	defer end()
	loop.Stepped = bg.RaisePriority(file.conf)
	go bg.TrimMemory(life)
	c.startWatchers(life, watch)
	markBoot(cfg, boot)
	outside.start()
	why := loop.Run()
	end()
	libs.close() // the clients must not go on as members while the rest shuts down
	stopSBDWatcher(cfg, watch, loop.LeftCleanly())
	links.AwaitStops()
	c.stop()
	cfg.Log.Info("daemon stopped", "event", "end", "why", why)
	return CheckNotRetired(cfg)
}

func logStart(cfg Config, c *conf.Config, self conf.Node, sameBoot bool) {
	cfg.Log.Info("daemon starting", "event", "start", "node", self.Name, "id", self.ID, "cluster", c.Totem.ClusterName,
		"links", ownAddresses(c, self), "token_ms", c.Totem.Token.Milliseconds(),
		"stall_tolerance_ms", c.StallTolerance().Milliseconds(), "same_boot", sameBoot, "version", cfg.Version)
}

// ownAddresses are those of the node's links, which an installed Corosync binds itself.
func ownAddresses(c *conf.Config, self conf.Node) []string {
	if engine.OnCorosync(c) {
		return nil
	}
	return node.LinkAddresses(c, self)
}

// openMachine opens what the node has of its machine, on its own addresses.
func openMachine(cfg Config, c *conf.Config, own []string) (*linux.Machine, error) {
	jobs := filepath.Join(cfg.RunDir, "jobs")
	if n := linux.EndJobs(jobs, cfg.Log); n > 0 {
		cfg.Log.Warn("cancelled systemd jobs left over from the previous daemon", "count", n)
	}
	m, err := linux.New(linux.Config{StateDir: cfg.StateDir, Binds: own, Log: cfg.Log,
		Jobs: jobs, Runs: filepath.Join(cfg.RunDir, runsName), Watchdog: watchdogDevice(c), WatchdogMark: filepath.Join(cfg.RunDir, "watchdog")})
	if err != nil {
		return nil, portTaken(err)
	}
	return m, nil
}

// watchdogDevice returns "" for the default device, and "off" for none.
func watchdogDevice(c *conf.Config) string {
	return cmp.Or(c.Watchdog.Device, sbdwatch.FindWatchdog(os.Getenv, disks.Files()))
}

// answer serves the API until the server is closed.
func answer(s *apiserver.Server, l net.Listener, log *slog.Logger) {
	if err := s.Serve(l); err != nil {
		log.Error("API server failed", "error", err)
	}
}

// portTaken says what to do about a port of a link that another program has.
func portTaken(err error) error {
	if !errors.Is(err, unix.EADDRINUSE) {
		return err
	}
	return fmt.Errorf("%w\n"+
		"  remedy: if Corosync is still running on this node, run \"systemctl disable --now pacemaker corosync\"; otherwise find the process that uses the port with \"ss -lunp\"", err)
}

// prepare makes the directories that the daemon and its agents expect.
func prepare(cfg Config) error {
	for _, d := range []struct {
		path string
		mode fs.FileMode
	}{{cfg.StateDir, 0o750}, {cfg.RunDir, 0o755}, {"/run/resource-agents", 0o1755}} {
		if err := os.MkdirAll(d.path, d.mode); err != nil {
			return err
		}
	}
	return nil
}

// linkTools links the names of the tools that agents call to this program, in a
// directory of the daemon's own: on a machine that has Pacemaker's tools too,
// agents must reach those of the cluster that runs them.
func linkTools(cfg Config, c *conf.Config) string {
	names := slices.Concat(cfg.Tools.Pacemaker, cfg.Tools.AgentsOnly, cfg.Tools.Booth, cfg.Tools.SBD, []string{shipped.FenceCompute})
	if !engine.OnCorosync(c) { // an installed Corosync has its own tools
		names = append(names, cfg.Tools.Corosync...)
	}
	return installTools(cfg.RunDir, cfg.Log, names)
}

// installTools links names to this program, in a directory for agents.
func installTools(runDir string, log *slog.Logger, names []string) string {
	dir := filepath.Join(runDir, "tools")
	self, err := os.Executable()
	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err == nil {
		err = toollink.Install(dir, self, true, names)
	}
	if err != nil {
		log.Warn("cannot link the built-in cluster tools; agents will use the tools installed on the system", "error", err)
		return ""
	}
	return dir
}

// NewKey makes a cluster key.
func NewKey() ([]byte, error) {
	key := make([]byte, 2*minKey)
	_, err := rand.Read(key)
	return key, err
}

// readMonotonicClock reads the clock that measures how long planning takes.
func readMonotonicClock() time.Duration {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts)
	return time.Duration(ts.Nano())
}

// builtInAgents is the value of system.agents that prefers them.
const builtInAgents = "built-in"

// builtIn makes the agents that the daemon does the work of.
func builtIn(c *conf.Config, h host.Host) *inprocess.Agents {
	return inprocess.New(c.System.Agents == builtInAgents, func(rsc string) { h.Inject(host.Stirred{About: rsc}) },
		func(ctx context.Context, change ops.SetAttribute) error {
			_, err := callLoop(ctx, h, node.Call{User: "root", Body: change})
			return err
		})
}
