package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/renameio/v2"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/intent"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/adapter/wire"
	"mainstay/internal/host"
	"mainstay/internal/host/linux"
	"mainstay/member"
	"mainstay/ops"
)

// newCluster ties a loop to its API.
func newCluster(h *linux.Machine, cfg Config, file configFile, self conf.Node, loop *Loop) *Cluster {
	c := &Cluster{host: h, config: cfg, find: cfg.lookup(), ended: make(chan struct{}), static: static{cluster: file.conf.Totem.ClusterName, self: self.Name, build: cfg.Version, builtIn: file.conf.System.Agents == builtInAgents,
		id: self.ID, started: h.Wall()}}
	c.watch, c.alerts = newWatchers(c.static.started), newAlerts(cfg, h.Fork)
	c.secrets, c.chronicle, c.ledger = newKeeper(c), newChronicle(c), newLedger(c)
	c.users = newUserFinder(c)
	// A program of this process (Config.Program) has the members' messages for itself;
	// then secrets and history stay on their node.
	loop.Deliver = func(from member.NodeID, payload []byte) {
		c.secrets.deliver(from, payload)
		c.chronicle.deliver(payload)
		c.ledger.deliver(payload)
		c.users.deliver(payload)
	}
	c.file.Store(&file)
	c.console = newConsole(c)
	loop.Publish = func(s engine.State, events []engine.Event) {
		c.publish(s, events)
		c.learnNames(loop, s)
	}
	loop.Adopted = func(now *conf.Config) {
		have := *c.file.Load()
		have.conf = now
		c.file.Store(&have)
	}
	loop.Reconfigure = func(text string) { c.reconfigured(loop, text) }
	loop.Rekey = c.rekeyed
	loop.Beside = func(x host.Completion) {
		switch x := x.(type) {
		case settled:
			c.settled(loop, x)
		case keyed:
			c.keyed(loop, x)
		}
	}
	c.arbiter = &arbiter{config: cfg, host: h, self: self.ID}
	loop.Standing = c.arbiter.standing
	c.arbiter.configure(func() configFile { return file })
	c.publish(loop.engine.State(), nil)
	return c
}

// stop ends what goes on beside the loop when that has ended.
func (c *Cluster) stop() {
	close(c.ended)
	c.console.close()
	c.outside.stop()
	c.arbiter.stop()
	c.alerts.close()
	ctx, cancel := context.WithTimeout(context.Background(), diskTimeout)
	defer cancel()
	c.chores.wait(ctx)
}

// peers are the configured nodes.
func (c *Cluster) peers() []ops.Node {
	var out []ops.Node
	for _, n := range c.file.Load().conf.Nodes {
		out = append(out, ops.Node{ID: n.ID, Name: n.Name, Addrs: n.Addrs, Votes: n.Votes})
	}
	return out
}

// learnNames has nodes that the file does not name be called as they said. It runs in
// the loop.
func (c *Cluster) learnNames(loop *Loop, s engine.State) {
	have := *c.file.Load()
	if next := called(have.conf, c.static.id, namesIn(s.CIB)); next != have.conf {
		have.conf = next
		c.file.Store(&have)
		loop.Configure(next)
	}
}

// reconfigured takes over a configuration file that the cluster agreed on. It runs in
// the loop, so what may wait is done beside it: the file is written, host names that
// were not there before are looked up, and the key is read again. See settled.
func (c *Cluster) reconfigured(loop *Loop, text string) {
	parsed, problems := engine.ParseConfig([]byte(text), c.config.ConfigFile)
	if conf.Failed(problems) {
		c.config.Log.Error("the cluster agreed on a configuration that this node cannot read; it keeps its own", "problems", fmt.Sprint(problems))
		return
	}
	have := *c.file.Load()
	if parsed.Engine != have.conf.Engine {
		c.config.Log.Warn("the provider of membership changes when the daemon is restarted", "key", "system.engine")
		parsed.Engine = have.conf.Engine
	}
	parsed = called(parsed, 0, namesOf(have.conf))
	have.text, have.conf = []byte(text), have.hosts.Place(parsed, have.conf)
	c.file.Store(&have)
	loop.Configure(have.conf)
	c.config.Log.Info("the configuration was changed", "event", "config", "nodes", len(parsed.Nodes))
	c.chores.do(func() { c.settle(have) })
	if len(HostNames(parsed)) > 0 {
		go c.search(have, parsed)
	}
}

// settled is what was found for a configuration file while the loop went on; injected
// into the loop.
type settled struct {
	text  []byte       // the file that it is about
	raw   *conf.Config // what it says, if its host names were looked up
	hosts Hosts
	keys  [][]byte // nil: as they were
}

// searchAgain is the pause after host names were looked up in vain.
const searchAgain = 5 * time.Second

// search looks up the host names of a configuration, as long as some have no address and
// it is in force; raw is what the file says.
func (c *Cluster) search(f configFile, raw *conf.Config) {
	for {
		var err error
		f.hosts, err = resolve(raw, f.hosts, c.find)
		c.host.Inject(settled{text: f.text, raw: raw, hosts: f.hosts})
		if err == nil {
			return
		}
		c.config.Log.Error("until their names have addresses, nodes are reached at those that they had, and new ones not at all", "error", err)
		select {
		case <-c.ended:
			return
		case <-time.After(searchAgain):
		}
		if !bytes.Equal(c.file.Load().text, f.text) {
			return
		}
	}
}

// unwritten is the kind of the alarm about a configuration file that is not on the disk.
const unwritten = "configuration file"

// settle does for a configuration file what may take a while.
func (c *Cluster) settle(f configFile) {
	if err := renameio.WriteFile(c.config.ConfigFile, f.text, 0o644); err != nil {
		c.config.Log.Error("the new configuration could not be written", "error", err, "file", filepath.Base(c.config.ConfigFile))
		c.host.Inject(engine.Trouble{Alarm: ops.Alarm{Kind: unwritten, Source: c.static.self,
			Text: "the configuration in force could not be written: " + err.Error(), Remedy: "make room, then run \"mainstay cluster reload\" on another node"}})
	} else {
		c.host.Inject(engine.Calm{Kind: unwritten})
	}
	s := settled{text: f.text}
	if f.conf.Totem.Encrypted && len(f.keys) > 0 {
		keys, err := readKeys(c.config, f.conf)
		if err != nil {
			c.config.Log.Error("the cluster key cannot be read; the present one stays in use", "error", err)
		} else {
			s.keys = keys
			c.shareKeys(false)
		}
	}
	c.host.Inject(s)
	go c.outside.reload(c.config.Log)
	go c.arbiter.configure(func() configFile { return *c.file.Load() })
}

// settled takes over what was found for the configuration in force. It runs in the loop.
func (c *Cluster) settled(loop *Loop, s settled) {
	have := *c.file.Load()
	if !bytes.Equal(have.text, s.text) {
		return // there is a newer one, which is being settled
	}
	if s.keys != nil {
		have.keys = withPrevious(s.keys, have.keys[0])
		loop.setup.Key, loop.setup.OldKeys = have.keys[0], have.keys[1:]
	}
	if s.raw != nil {
		have.conf, have.hosts = called(s.hosts.Place(s.raw, have.conf), 0, namesOf(have.conf)), s.hosts
	}
	c.file.Store(&have)
	loop.Configure(have.conf)
}

// reload has all members take over this node's configuration file as it stands now.
func (c *Cluster) reload(ctx context.Context) error {
	text, err := setup.ReadConfig(c.config.ConfigFile)
	if err != nil {
		return &ops.Problem{Kind: ops.Invalid, Msg: err.Error()}
	}
	return c.spread(ctx, text)
}

// spread multicasts a configuration file if it can be used, and returns when it is on
// this node's disk.
func (c *Cluster) spread(ctx context.Context, text []byte) error {
	if err := c.outside.ownFile(); err != nil {
		return err
	}
	parsed, problems := engine.ParseConfig(text, c.config.ConfigFile)
	if conf.Failed(problems) {
		p := &ops.Problem{Kind: ops.Invalid, Msg: c.config.ConfigFile + " cannot be used", Remedy: "correct it; \"mainstay config check\" explains it"}
		for _, x := range problems {
			if x.Severity == conf.Error {
				p.Details = append(p.Details, x.String())
			}
		}
		return p
	}
	if c.outside == nil {
		if err := c.mayStart(parsed); err != nil {
			return err
		}
	}
	_, err := c.ask(ctx, Call{Body: engine.Reconfigure{Text: string(text)}})
	if err == nil {
		c.chores.wait(ctx)
	}
	return err
}

// mayStart refuses a configuration with which a daemon that ends now could not start
// again, though it can be read.
func (c *Cluster) mayStart(next *conf.Config) error {
	have, view := c.file.Load(), c.state.Load().View
	for _, n := range have.conf.Nodes {
		if _, stays := next.Node(n.ID); !stays && view.Has(n.ID) {
			return &ops.Problem{Kind: ops.Invalid, Msg: fmt.Sprintf("node %s is a member, and not in the new nodelist", n.Name),
				Remedy: "stop its daemon and run \"mainstay node remove " + n.Name + "\""}
		}
	}
	if _, err := resolve(next, have.hosts, c.find); err != nil {
		return &ops.Problem{Kind: ops.Invalid, Msg: err.Error()}
	}
	if _, err := clusterKeys(c.config, next); err != nil {
		return &ops.Problem{Kind: ops.Invalid, Msg: err.Error()}
	}
	return nil
}

// rekeyed takes over a new cluster key beside the present one, or forgets the one
// before the present. It runs in the loop; the key is used as soon as it is on the disk,
// so that a node that ends has what the others speak.
func (c *Cluster) rekeyed(key []byte) {
	have := *c.file.Load()
	path := keyPath(c.config, have.conf)
	if len(have.keys) == 0 || path == "" {
		c.config.Log.Error("the cluster agreed on a key, but this node has no key file; it keeps what it has")
		return
	}
	c.chores.do(func() {
		var err error
		if len(key) == 0 {
			err = forgetOldKey(path)
		} else {
			err = writeKey(path, key, c.file.Load().keys[0])
		}
		if err != nil {
			// In memory the change is made: who is left out of it cannot be a member.
			c.config.Log.Error("the key file could not be written: write it by hand before this daemon ends", "error", err)
		} else {
			c.shareKeys(len(key) > 0)
		}
		c.host.Inject(keyed{key})
	})
}

// keyed is a cluster key that is on the disk, or, if it is empty, the word that the old
// one is not; injected into the loop.
type keyed struct{ key []byte }

// keyed has the links use a key. It runs in the loop.
func (c *Cluster) keyed(loop *Loop, k keyed) {
	have := *c.file.Load()
	if len(k.key) == 0 {
		have.keys = have.keys[:1]
	} else {
		have.keys = [][]byte{k.key, have.keys[0]}
	}
	loop.setup.Key, loop.setup.OldKeys = have.keys[0], have.keys[1:]
	c.file.Store(&have)
	loop.wireIn(wire.Reconfigure{Config: wireConfig(loop.setup)})
	c.config.Log.Info("the cluster key was changed", "event", "key", "old_ones", len(have.keys)-1)
}

func (c *Cluster) rekey(ctx context.Context) error {
	if err := c.mayRekey(); err != nil {
		return err
	}
	key, err := NewKey()
	if err != nil {
		return err
	}
	if _, err := c.ask(ctx, Call{Body: engine.Rekey{Key: key}}); err != nil {
		return err
	}
	if err := c.awaitKey(ctx, key); err != nil {
		return err
	}
	_, err = c.ask(ctx, Call{Body: engine.Rekey{}})
	return err
}

// mayRekey refuses what would leave a node behind.
func (c *Cluster) mayRekey() error {
	f := c.file.Load()
	switch {
	case engine.OnCorosync(f.conf):
		return &ops.Problem{Kind: ops.Invalid, Msg: "the links and their key are Corosync's",
			Remedy: "make a key with corosync-keygen, copy it to all nodes and run \"corosync-cfgtool -R\""}
	case !f.conf.Totem.Encrypted:
		return &ops.Problem{Kind: ops.Invalid, Msg: "packets are not encrypted, so there is no cluster key", Remedy: makeKey}
	case keyPath(c.config, f.conf) == "":
		return &ops.Problem{Kind: ops.Invalid, Msg: "the cluster key stands in the configuration file (totem.key)",
			Remedy: "change it there and run \"mainstay cluster reload\""}
	}
	for _, n := range f.conf.Nodes {
		if !c.state.Load().View.Has(n.ID) {
			return &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("node %s is not a member, and would not get the new key", n.Name),
				Remedy: "start it, or remove it from the cluster"}
		}
	}
	return nil
}

// awaitKey waits until all members have the new key, this one first, and for as long
// again as heartbeats take to tell everybody.
func (c *Cluster) awaitKey(ctx context.Context, key []byte) error {
	token := c.file.Load().conf.Totem.Token
	tick := time.NewTicker(token / 4)
	defer tick.Stop()
	for had := 0; had < 3; {
		select {
		case <-ctx.Done():
			return &ops.Problem{Kind: ops.TimedOut, Msg: "not all members use the new key; the old one is good, too", Remedy: "ask again"}
		case <-tick.C:
		}
		own := bytes.Equal(c.file.Load().newest(), key)
		l, err := c.look(ctx)
		if own && err == nil && len(l.Lag) == 0 {
			had++
		} else {
			had = 0
		}
	}
	return nil
}

func (c *Cluster) addNode(ctx context.Context, n ops.Node) error {
	c.awaitMembers(ctx)
	have, err := c.nodeList()
	if err != nil {
		return err
	}
	text, err := conf.AddNode(have, conf.Node{ID: n.ID, Name: n.Name, Addrs: n.Addrs, Votes: max(n.Votes, 1)})
	if err != nil {
		return err
	}
	return c.spread(ctx, text)
}

// membersWithin is how long a change of the node list waits for nodes that were
// let in just before.
const membersWithin = 10 * time.Second

// awaitMembers waits until all configured nodes are members, so that none misses a
// change of the node list. Some may be off for good: then it is made without them.
func (c *Cluster) awaitMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, membersWithin)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		view, missing := c.state.Load().View, false
		for _, n := range c.file.Load().conf.Nodes {
			missing = missing || !view.Has(n.ID)
		}
		if !missing {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// nodeList is the configuration file to be changed: the one in force, on Corosync the
// one on the disk, which other programs change too.
func (c *Cluster) nodeList() ([]byte, error) {
	if c.outside == nil {
		return c.file.Load().text, nil
	}
	return setup.ReadConfig(c.config.ConfigFile)
}

// removeNode takes a node out of the nodelist. The CIB forgets the node, too: one that nobody
// has seen since all daemons started would have to be fenced. One that is out of the
// node list already, by Corosync's own tools for instance, is only forgotten.
func (c *Cluster) removeNode(ctx context.Context, name string) error {
	n, inForce := c.file.Load().conf.ByName(name)
	state := c.state.Load()
	switch {
	case inForce && state.View.Has(n.ID):
		return &ops.Problem{Kind: ops.Invalid, Msg: fmt.Sprintf("node %s is a member: stop its daemon first", name),
			Remedy: fmt.Sprintf("on %s run \"systemctl disable --now mainstay\", which moves its services elsewhere; then ask again", name)}
	case inForce || !slices.Contains(intent.Nodes(state.CIB), name):
		listed := name
		if n.Unnamed {
			listed = n.FirstAddr()
		}
		if err := c.unlist(ctx, listed, inForce); err != nil {
			return err
		}
	}
	if _, err := c.ask(ctx, Call{Body: ops.Edit{Edits: intent.WithoutNode(name), Client: "node remove"}}); err != nil {
		return fmt.Errorf("node %s is out of the node list, but still in the CIB, so repeat the removal: %w", name, err)
	}
	return nil
}

// unlist takes a node out of the node list on all members. inForce tells whether it is
// in the list that is in force.
func (c *Cluster) unlist(ctx context.Context, name string, inForce bool) error {
	text, err := c.nodeList()
	if err != nil {
		return err
	}
	less, err := conf.RemoveNode(text, name)
	switch {
	case err == nil:
		text = less
	case c.outside == nil || !inForce:
		return err
	default: // somebody took it out of the file, and Corosync has yet to read that
	}
	err = c.spread(ctx, text)
	var p *ops.Problem
	if errors.As(err, &p) && c.outside.ownFile() != nil {
		p.Remedy += "; then ask once more: the CIB forgets the node then"
	}
	return err
}
