// Package coroserver serves Corosync 3's client libraries from the built-in ring: libcpg, libquorum,
// libvotequorum, libcmap and libcfg, and through them libsam.
//
// Each connection has a goroutine, which may wait for its client or for the cluster. The event loop
// calls Step, Outgoing and Changed. They only append to queues, and take no lock that is held during
// I/O or an access to shared memory, so no client can hold up the loop.
package coroserver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"mainstay/conf"
	"mainstay/cpg"
	"mainstay/internal/adapter/qb"
	"mainstay/member"
	"mainstay/ops"
)

// Node is the daemon that the clients query and control. It is never called from the event loop.
type Node interface {
	Snapshot() Snapshot
	Links(context.Context) []ops.Link
	Change(context.Context, ops.Request) error
	// Outrank keeps a client from taking the processor away from the daemon.
	Outrank(pid int)
}

// Snapshot is the published state of a node.
type Snapshot struct {
	State *ops.State   // with the node's identity, view, quorum and peers
	Conf  *conf.Config // with resolved addresses
	Text  []byte       // of the configuration file
}

// Config configures a Server.
type Config struct {
	Self member.NodeID
	Node Node
	Log  *slog.Logger
	// Wake asks the event loop to call Outgoing. It must not block.
	Wake      func()
	SocketDir string   // "" for libqb's usual addresses
	BufferDir string   // on a memory file system
	GrantDirs []string // with files of uidgid sections
}

// Server takes part in the process groups from its creation, and accepts clients after Listen.
type Server struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc

	groups   *groups
	quorum   *quorumTracker
	keys     *keyStore
	shutdown shutdownPoll
	access   *accessList

	bufferPrefix string
	budget       qb.Budget
	workers      sync.WaitGroup
}

// New creates a server. It starts no goroutine.
func New(cfg Config) *Server {
	s := &Server{cfg: cfg, groups: newGroups(cfg.Self, cfg.Wake), quorum: newQuorumTracker(), keys: newKeyStore(cfg.Node),
		budget: qb.Budget{PerClient: 64 << 20, Total: 256 << 20, Reserve: 1 << 20}}
	s.access = newAccessList(cfg, s.keys)
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s
}

// service is the protocol on one socket.
type service struct {
	name string
	// sizes are those of the fixed fields of each request, by ID and without the header.
	sizes []int
	open  func(*client) session
}

// session is the state of one connection.
type session interface {
	// handle gets a request whose fixed fields are complete. It returns nil if there is no response.
	handle(id uint32, r *decoder) *encoder
	close()
}

func (s *Server) services() []service {
	return []service{cmapService(s.keys), cfgService(&s.shutdown, s.groups), cpgService(s.groups), quorumService(s.quorum), votequorumService(s.quorum)}
}

// Listen serves all sockets, or none if another process has one of them.
func (s *Server) Listen() error {
	var listeners []*net.UnixListener
	for _, svc := range s.services() {
		l, err := qb.Listen(s.cfg.SocketDir, svc.name)
		if err != nil {
			for _, l := range listeners {
				l.Close()
			}
			if errors.Is(err, unix.EADDRINUSE) {
				return fmt.Errorf(`%w; if Corosync is running, run "systemctl disable --now corosync" and restart Mainstay`, err)
			}
			return err
		}
		listeners = append(listeners, l)
	}
	s.bufferPrefix = claimBufferPrefix(s.cfg.BufferDir)
	for i, svc := range s.services() {
		s.workers.Go(func() { s.accept(listeners[i], svc) })
	}
	s.workers.Go(func() { s.keys.follow(s.ctx) })
	return nil
}

// claimBufferPrefix removes the buffers of a server that was killed. Each network namespace has its
// own sockets, but several may share the directory.
func claimBufferPrefix(dir string) string {
	var namespace unix.Stat_t
	_ = unix.Stat("/proc/self/ns/net", &namespace) // a kernel without namespaces has one server
	prefix := filepath.Join(dir, fmt.Sprintf("qb-mainstay-%d-", namespace.Ino))
	stale, _ := filepath.Glob(prefix + "*")
	for _, path := range stale {
		_ = os.RemoveAll(path) // what remains only wastes memory
	}
	return prefix
}

// Close disconnects all clients.
func (s *Server) Close() {
	s.cancel()
	s.workers.Wait()
}

// Step passes an input to the process groups, and notifies the clients.
func (s *Server) Step(in cpg.Input) {
	for _, event := range s.groups.step(in) {
		s.quorum.observe(event)
	}
}

// Outgoing returns the next frame to multicast, or nil.
func (s *Server) Outgoing() []byte { return s.groups.outgoing() }

// Changed reports that the node has a new Snapshot.
func (s *Server) Changed() { s.keys.invalidate() }

// GroupMembers returns the local processes that have asked to join a group, and not to leave it.
func (s *Server) GroupMembers() []ops.GroupMember { return *s.groups.local.Load() }
