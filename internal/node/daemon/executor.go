package daemon

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/adapter/toollink"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/host/linux"
	"mainstay/internal/node/background"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/sbdwatch"
)

// RemoteConfig says where the executor of a remote node finds its things.
type RemoteConfig struct {
	KeyFile  string
	StateDir string
	RunDir   string         // state that ends with the boot
	Socket   string         // for the cluster's tools
	Group    string         // that may use the socket, "" for root only
	Listen   string         // address and TCP port for the members
	Watchdog string         // device to feed, "": none
	SBD      bool           // use the SBD settings: watch their disks, or feed their watchdog
	Tools    toollink.Names // the tools that this program provides to agents
	Log      *slog.Logger
}

// remoteBoot stands for the ID of a boot, which a remote node does not need.
const remoteBoot = "remote"

// RunRemote runs the executor of a machine that is no member. When ctx ends, the node
// leaves in order.
func RunRemote(ctx context.Context, cfg RemoteConfig) error {
	keys := func() ([][]byte, error) { return readKeys(Config{KeyFile: cfg.KeyFile}, &conf.Config{}) }
	initial, err := keys()
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("authentication key %s not found; run \"mainstay invite\" on a cluster node to get a token, then \"mainstay join --remote TOKEN\" on this host", cfg.KeyFile)
	} else if err != nil {
		return err
	}
	l, err := net.Listen("tcp", cfg.Listen) // first of all: who has the port has the directories, too
	if err != nil {
		return fmt.Errorf("cannot listen for connections from cluster nodes: %w", err)
	}
	defer l.Close()
	if err := prepare(Config{StateDir: cfg.StateDir, RunDir: cfg.RunDir}); err != nil {
		return err
	}
	recordKeys(filepath.Join(cfg.RunDir, remoteKeyRecordFile), initial, cfg.Log)
	mark := "MAINSTAY_REMOTE=" + cfg.StateDir
	endOrphans(filepath.Join(cfg.RunDir, remoteRunsDir), cfg.StateDir, cfg.Log)
	if err := os.RemoveAll(filepath.Join(cfg.RunDir, remoteDisarmFile)); err != nil { // it was meant for the previous daemon
		return err
	}
	var watch *sbdwatch.Watcher
	if watch, cfg.Watchdog, err = startRemoteSBD(ctx, cfg); err != nil {
		return err
	}
	m, err := linux.New(linux.Config{StateDir: cfg.StateDir, Log: cfg.Log, Unit: "mainstay-remote.service", Runs: filepath.Join(cfg.RunDir, remoteRunsDir),
		Watchdog: cmp.Or(cfg.Watchdog, "off"), WatchdogMark: filepath.Join(cfg.RunDir, remoteWatchdogMark)})
	if err != nil {
		return err
	}
	defer m.Close()
	arming := func(s engine.SBDState) fence.Arming {
		return fence.Arming{NoWatchdog: cfg.Watchdog == "", NoSBD: s.Unwatched, LostDisks: s.LostDisks}
	}
	boot, restarted := rememberedBoot(cfg.StateDir)
	agents := runner.Config{Exists: m.Exists, Inherited: ReadAgentEnvironment(cfg.Log, nil), Env: []string{mark, "MAINSTAY_SOCKET=" + cfg.Socket},
		ToolDir: installTools(cfg.RunDir, cfg.Log, slices.Concat(cfg.Tools.Pacemaker, cfg.Tools.AgentsOnly, cfg.Tools.Corosync))}
	checks := newRemoteChecks(cfg, agents, m.Fork)
	secrets := &secret.Retrying{Disk: secret.Store{Dir: secret.Dir}, AfterFunc: platform.Real{}.AfterFunc}
	agents.Secrets = secrets
	s := remote.NewServer(remote.ServerConfig{
		Restarted: restarted && boot == remoteBoot, Begun: func() error { return rememberBoot(cfg.StateDir, remoteBoot) },
		Arming: arming(watch.InitialState()),
		Handle: handleRemoteRequests(newTaskExecutor(cfg.StateDir, "", "mainstay-remote.service", m.Fork), checks),
		Keys:   keys, TakeKeys: cfg.takeKeys, Secrets: secrets,
		Host: m, Parallel: 2 * runtime.NumCPU(), Log: cfg.Log, Watchdog: cfg.Watchdog != "",
		Records: remote.File(filepath.Join(cfg.RunDir, remoteRecordsFile)), Boot: lifeOf("/proc"),
		Runner: agents, Operating: checks.Operating, Stepped: cfg.raisePriority(), Operated: newRemoteRecorder(m).Observe,
	})
	relay, err := cfg.relayRequests(s)
	if err != nil {
		return err
	}
	defer relay.Close()
	cfg.Log.Info("remote node started; waiting for a cluster node to connect", "event", "start", "listen", l.Addr().String())
	defer context.AfterFunc(ctx, func() { m.Inject(remote.Leave{}) })()
	go watch.Supervise(ctx, func(s engine.SBDState) { m.Inject(arming(s)) })
	if err := s.Run(context.WithoutCancel(ctx), l); err != nil {
		return err
	}
	if isDisarmRequested(cfg.RunDir, time.Now()) {
		m.Disarm()
	}
	if watch.Stop(s.Idle()); !s.Idle() {
		return nil
	}
	return rememberBoot(cfg.StateDir, stoppedBoot)
}

// raisePriority gives a daemon that feeds a watchdog the default priority of a cluster node, so that
// load does not reset a healthy host. Any other daemon is only locked in memory: its node is fenced
// if it waits too long for a page from the disk. It returns the check for new threads, or nil.
func (cfg RemoteConfig) raisePriority() func() {
	if cfg.Watchdog == "" {
		if err := linux.Hasten(false, ""); err != nil {
			cfg.Log.Warn("swapping can delay this daemon", "error", err)
		}
		return nil
	}
	return background.NewRunner(cfg.Log).RaisePriority(&conf.Config{})
}

// relayRequests passes the requests of local tools to the member that holds the connection.
func (cfg RemoteConfig) relayRequests(s *remote.Server) (io.Closer, error) {
	api, err := apiserver.Listen(cfg.Socket, cfg.Group)
	if err != nil {
		return nil, err
	}
	relay := apiserver.PassOn(s.Members(), cfg.Log)
	go func() {
		if err := relay.Serve(api); !errors.Is(err, http.ErrServerClosed) {
			cfg.Log.Error("API proxy failed; cluster commands no longer work on this remote node", "error", err)
		}
	}()
	return relay, nil
}

// takeKeys stores the keys that a cluster node has sent.
func (cfg RemoteConfig) takeKeys(keys [][]byte) error {
	recordKeys(filepath.Join(cfg.RunDir, remoteKeyRecordFile), keys, cfg.Log)
	return storeKeys(cfg.KeyFile, keys)
}

// lifeOf names the present life of a machine or container: that of its first process. It is
// "" where that cannot be told.
func lifeOf(proc string) string {
	boot, err := os.ReadFile(filepath.Join(proc, "sys/kernel/random/boot_id"))
	if err != nil {
		return ""
	}
	stat, err := os.ReadFile(filepath.Join(proc, "1/stat"))
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if err != nil || len(fields) < 20 {
		return ""
	}
	return strings.TrimSpace(string(boot)) + "-" + fields[19] // when it started, in ticks since the boot
}
