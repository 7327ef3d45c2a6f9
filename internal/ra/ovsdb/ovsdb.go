// Package ovsdb runs one Raft member of OVN's northbound or southbound database. It collects the
// facts for package ovndb, and performs its decisions.
//
// Starts and recurring monitors run the same loop. A member that has to wait for other nodes
// therefore neither blocks a transition nor fails: it counts as started, is reported as degraded,
// and a later monitor carries on.
package ovsdb

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/internal/host/hostfs"
	"mainstay/ovndb"
)

// Cluster gives access to node attributes.
type Cluster interface {
	// Node returns this node's name.
	Node(ctx context.Context) (string, error)
	// Say sets a transient attribute of this node; "" deletes it.
	Say(ctx context.Context, name, value string) error
	// Said returns a transient attribute of all nodes.
	Said(ctx context.Context, name string) (map[string]string, error)
	// Note sets a permanent attribute of a node.
	Note(ctx context.Context, node, name, value string) error
	// Noted returns a permanent attribute of all nodes.
	Noted(ctx context.Context, name string) (map[string]string, error)
}

// ErrNotRunning means that the resource is stopped.
var ErrNotRunning = errors.New("not running")

// Degraded is a problem that a restart would not repair.
type Degraded string

// Error returns the problem and its remedy.
func (d Degraded) Error() string { return string(d) }

const (
	pollInterval = 500 * time.Millisecond
	// startPatience covers the leader's next monitor, and the other members' starts on a busy machine.
	startPatience = 90 * time.Second
	// attributeTimeout keeps a slow cluster manager from using up the time of an operation.
	attributeTimeout = 10 * time.Second
)

// Member is the local instance of the resource, for the duration of one operation.
type Member struct {
	config  Config
	cluster Cluster
	log     io.Writer
	db      Database
	server  server
	store   store
	node    string
}

// NewMember returns the local instance. Stop and Probe do not use config.
func NewMember(db Database, config Config, cluster Cluster, log io.Writer) *Member {
	db.tls = config.TLS
	return &Member{config: config, cluster: cluster, log: log, db: db, server: server{db}, store: store{Database: db}}
}

// CheckInstalled returns what this node lacks to run the database.
func (m *Member) CheckInstalled(ctx context.Context) error {
	for _, program := range []string{"ovsdb-server", "ovsdb-tool", "ovsdb-client"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("program %s not found; install ovn-central", program)
		}
	}
	if _, err := m.db.readInstalledVersion(); err != nil {
		return fmt.Errorf("%w; install ovn-central", err)
	}
	if _, err := m.db.tls.newDialer(); err != nil {
		return err
	}
	var usage strings.Builder
	if runTool(ctx, &usage, "ovsdb-server", "--help") == nil && !strings.Contains(usage.String(), "--config-file") {
		return errors.New("ovsdb-server is too old; install Open vSwitch 3.3 or later")
	}
	return nil
}

// Start starts the server as soon as that is safe.
func (m *Member) Start(ctx context.Context) error {
	if err := m.markWaiting(); err != nil {
		return err
	}
	return m.converge(ctx, true)
}

// Monitor checks the server, and takes the steps that have become possible or necessary.
func (m *Member) Monitor(ctx context.Context) error { return m.converge(ctx, false) }

// Probe finds out whether the resource is started, and changes nothing.
func (m *Member) Probe(ctx context.Context) error {
	status, err := m.server.readStatus(ctx)
	if err == nil && !m.isWaiting() && (status.Phase == ovndb.Down || status.Phase == ovndb.Unclustered) {
		return ErrNotRunning // a start replaces the package's standalone server
	}
	return err
}

// Stop fails only if the server may still run, because a failure gets the node fenced.
func (m *Member) Stop(ctx context.Context) error {
	limit := attributeTimeout
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/4)
	}
	brief, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	m.logError(m.cluster.Say(brief, m.db.reportAttribute(), ""))
	m.logError(m.clearWaiting())
	return m.server.stop(ctx)
}

// converge takes steps until none is left, or until it has waited long enough.
func (m *Member) converge(ctx context.Context, starting bool) error {
	began := time.Now()
	limit := time.Duration(1<<63 - 1)
	if deadline, ok := ctx.Deadline(); ok {
		limit = deadline.Sub(began) / 2 // leaves the last step time to finish
	}
	for {
		f, err := m.observe(ctx)
		if err != nil {
			return err
		}
		d := ovndb.Decide(f)
		if f.Reports != nil && f.Reports[f.Node].String() != d.Report.String() {
			m.logError(m.publish(ctx, d.Report))
		}
		if err := m.perform(ctx, f, d); err != nil {
			return err
		}
		patience := limit
		if d.Action == ovndb.Wait && starting && !d.Outage {
			patience = min(limit, startPatience)
		} else if d.Action == ovndb.Wait {
			patience = min(limit, 3*m.config.ElectionTimer) // enough for an election with a split vote
		}
		done := d.Action == ovndb.Rest || time.Since(began) >= patience || starting && d.Action == ovndb.Wait && m.isShuttingDown(ctx)
		if done || !pause(ctx, pollInterval) {
			if d.Problem != "" {
				return Degraded(d.Problem)
			}
			return nil
		}
	}
}

// observe collects the facts. Without attributes, Reports is nil: a server can still run, and
// nothing else is decided.
func (m *Member) observe(ctx context.Context) (f ovndb.Facts, err error) {
	f = ovndb.Facts{Members: m.config.Members, ElectionTimer: m.config.ElectionTimer, Path: m.db.file()}
	if f.Status, err = m.server.readStatus(ctx); err != nil {
		return f, err
	}
	if f.Status.Phase == ovndb.Down && !m.isWaiting() {
		return f, ErrNotRunning
	}
	if f.Node, err = m.findNode(ctx, f.Status); err != nil {
		return f, err
	}
	f.Installed, err = m.db.readInstalledVersion()
	m.logError(err) // the package may be being upgraded
	if f.Status.Connected() {
		host := m.findHost(f)
		m.logError(errors.Join(m.clearWaiting(), m.server.reconfigure(ctx, host, m.config.InactivityProbe)))
		f.Schema = m.server.readSchemaVersion(ctx, host)
	} else {
		c, err := m.store.inspect()
		if err != nil {
			return f, err
		}
		f.File = c.File
	}
	m.logError(m.readAttributes(ctx, &f))
	return f, nil
}

// findNode falls back on the members' list, so that a healthy server does not fail with the cluster manager.
func (m *Member) findNode(ctx context.Context, status ovndb.Status) (string, error) {
	if m.node != "" {
		return m.node, nil
	}
	brief, cancel := context.WithTimeout(ctx, attributeTimeout)
	defer cancel()
	node, err := m.cluster.Node(brief)
	if listed := m.config.Members.NodeAt(status.Self.Address); err != nil && listed != "" {
		return listed, nil
	}
	m.node = node
	return node, err
}

// findHost returns the address for clients. A server that is no longer listed keeps its own.
func (m *Member) findHost(f ovndb.Facts) netip.Addr {
	if host, listed := f.Members.Address(f.Node); listed {
		return host
	}
	return f.Status.Self.Address
}

func (m *Member) readAttributes(ctx context.Context, f *ovndb.Facts) error {
	ctx, cancel := context.WithTimeout(ctx, attributeTimeout)
	defer cancel()
	said, err := m.cluster.Said(ctx, m.db.reportAttribute())
	if err != nil {
		return err
	}
	if f.File.CanFound() {
		holders, err := m.cluster.Noted(ctx, m.db.holderAttribute())
		if err != nil {
			return err
		}
		f.Holders = slices.Sorted(maps.Keys(holders))
	}
	f.Reports = map[string]ovndb.Report{}
	for node, text := range said {
		f.Reports[node] = ovndb.ParseReport(text)
	}
	return nil
}

func (m *Member) publish(ctx context.Context, r ovndb.Report) error {
	ctx, cancel := context.WithTimeout(ctx, attributeTimeout)
	defer cancel()
	return m.cluster.Say(ctx, m.db.reportAttribute(), r.String())
}

// perform takes one step. A change that a working server refuses is no reason to restart it.
func (m *Member) perform(ctx context.Context, f ovndb.Facts, d ovndb.Decision) error {
	var what string
	var err error
	switch d.Action {
	case ovndb.Fail:
		return errors.New(d.Problem)
	case ovndb.Run:
		return m.run(ctx, f)
	case ovndb.Stop:
		return errors.Join(m.markWaiting(), m.server.stop(ctx))
	case ovndb.Found:
		what = "create the cluster"
		if err = m.recordHolder(ctx); err == nil {
			err = m.store.found(ctx, m.findHost(f), f.ElectionTimer)
		}
	case ovndb.Join:
		what = "join cluster " + d.Cluster
		if err = m.recordHolder(ctx); err == nil {
			err = m.store.prepareJoin(d.Cluster, newServerID(), m.findHost(f), f.ListContacts())
		}
	case ovndb.Kick:
		what = fmt.Sprintf("remove server %s at %s", d.Server.ID, d.Server.Address)
		_, err = m.server.control(ctx, "cluster/kick", m.db.name, d.Server.ID)
	case ovndb.SetTimer:
		what = fmt.Sprint("set the election timer to ", d.Timer)
		_, err = m.server.control(ctx, "cluster/change-election-timer", m.db.name, fmt.Sprint(d.Timer.Milliseconds()))
	case ovndb.Convert:
		what = fmt.Sprintf("convert the schema from %s to %s", f.Schema, f.Installed)
		err = m.store.convert(ctx, f.Installed)
	default:
		return nil
	}
	if err != nil {
		return Degraded(fmt.Sprintf("cannot %s: %v", what, err))
	}
	fmt.Fprintf(m.log, "%s: %s: done\n", m.db.name, what)
	return nil
}

func (m *Member) run(ctx context.Context, f ovndb.Facts) error {
	c, err := m.store.inspect()
	if err == nil && c.State == ovndb.Joining {
		// The members may have changed, and ovsdb-server refuses a copy that does not list it yet.
		err = m.store.prepareJoin(c.Cluster, c.header.ServerID, m.findHost(f), f.ListContacts())
	} else if err == nil && !strings.HasPrefix(c.header.Local, m.db.tls.scheme()) {
		err = m.store.changeScheme()
	}
	if err == nil {
		err = m.server.start(ctx, m.findHost(f), m.config.InactivityProbe)
	}
	if err != nil {
		return err
	}
	m.logError(m.recordHolder(ctx)) // the file may be older than the resource
	return m.clearWaiting()
}

func (m *Member) recordHolder(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, attributeTimeout)
	defer cancel()
	return m.cluster.Note(ctx, m.node, m.db.holderAttribute(), "true")
}

func (m *Member) isShuttingDown(ctx context.Context) bool {
	since, _ := m.cluster.Said(ctx, "shutdown") // the caller polls
	return since[m.node] != "" && since[m.node] != "0"
}

// markWaiting records that the resource is started although its server may not run yet.
func (m *Member) markWaiting() error {
	if err := os.MkdirAll(filepath.Dir(m.db.runFile("")), 0o755); err != nil {
		return err
	}
	return os.WriteFile(m.db.runFile(".waiting"), nil, 0o644)
}

func (m *Member) isWaiting() bool { return hostfs.Exists(m.db.runFile(".waiting")) }

func (m *Member) clearWaiting() error {
	if err := os.Remove(m.db.runFile(".waiting")); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (m *Member) logError(err error) {
	if err != nil {
		fmt.Fprintf(m.log, "%s: %v\n", m.db.name, err)
	}
}
