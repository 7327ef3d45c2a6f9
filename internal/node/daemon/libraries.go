package daemon

import (
	"context"
	"path/filepath"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/coroserver"
	"mainstay/internal/host"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/ops"
)

// libraries connects the server of Corosync's libraries to the daemon. It is nil on an installed Corosync.
type libraries struct {
	server  *coroserver.Server
	cluster *Cluster
	problem string // why the sockets are not served
}

func newLibraries(cfg Config, c *conf.Config, self member.NodeID, h host.Host) *libraries {
	if engine.OnCorosync(c) {
		return nil
	}
	l := &libraries{}
	grantsBeside := func(file string) string { return filepath.Join(filepath.Dir(file), "uidgid.d") }
	l.server = coroserver.New(coroserver.Config{Self: self, Log: cfg.Log, Node: l, Wake: func() { h.Inject(node.GroupsReady{}) },
		BufferDir: "/dev/shm", GrantDirs: []string{grantsBeside(node.DefaultConfig), grantsBeside(node.CorosyncConfig)}})
	return l
}

func (l *libraries) groups() node.ProcessGroups {
	if l == nil {
		return nil
	}
	return l.server
}

// listen opens the sockets. The daemon runs without them, because most clusters have no such clients.
func (l *libraries) listen(c *Cluster) {
	if l == nil || !c.config.ServeLibraries {
		return
	}
	l.cluster = c
	if err := l.server.Listen(); err != nil {
		l.problem = err.Error()
		c.config.Log.Warn("not serving Corosync's libraries; DLM cannot run on this node", "event", "libraries", "error", err)
	}
}

func (l *libraries) follow() {
	if l != nil {
		l.server.Changed()
	}
}

func (l *libraries) report(s *ops.State) {
	if l != nil {
		s.GroupMembers, s.LibrariesError = l.server.GroupMembers(), l.problem
	}
}

func (l *libraries) close() {
	if l != nil {
		l.server.Close()
	}
}

// Snapshot implements coroserver.Node.
func (l *libraries) Snapshot() coroserver.Snapshot {
	c := l.cluster
	s, file := c.bus.State(), c.file.Load()
	out := &ops.State{Self: c.static.self, SelfID: c.static.id, View: s.View, Quorum: c.votes(s.Quorum), Peers: c.peers()}
	for i, p := range out.Peers {
		out.Peers[i].Member = s.View.Has(p.ID)
	}
	return coroserver.Snapshot{State: out, Conf: file.conf, Text: file.text}
}

// Links implements coroserver.Node.
func (l *libraries) Links(ctx context.Context) (links []ops.Link) {
	c := l.cluster
	now, _ := look(ctx, c.host) // without an answer, the published state counts
	for _, link := range mergeLinks(c.bus.State().Links, now) {
		peer, _ := c.file.Load().conf.Node(link.Node)
		links = append(links, showLink(link, peer.Name))
	}
	return links
}

// Change implements coroserver.Node.
func (l *libraries) Change(ctx context.Context, r ops.Request) error {
	return l.cluster.change(ctx, "root", r)
}

// Outrank implements coroserver.Node.
func (l *libraries) Outrank(pid int) { l.cluster.background.Outrank(pid) }
