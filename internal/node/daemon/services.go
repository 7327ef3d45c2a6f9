package daemon

import (
	"context"
	"path/filepath"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/host/linux"
	"mainstay/internal/node"
	"mainstay/internal/node/addresswatch"
	"mainstay/internal/node/audit"
	"mainstay/internal/node/background"
	"mainstay/internal/node/confsync"
	"mainstay/internal/node/drbdwatch"
	"mainstay/internal/node/history"
	"mainstay/internal/node/outages"
	"mainstay/internal/node/rollcheck"
	"mainstay/internal/node/sbdwatch"
	"mainstay/internal/node/secrets"
	"mainstay/internal/node/transfer"
	"mainstay/internal/node/users"
	"mainstay/internal/node/versions"
	"mainstay/member"
	"mainstay/ops"
)

// newCluster creates the services and connects them to the loop's hooks.
func newCluster(h *linux.Machine, cfg Config, file configFile, self conf.Node, loop *node.Loop, bg *background.Runner) *Cluster {
	c := &Cluster{host: h, fork: h.Fork, background: bg, config: cfg, find: cfg.lookup(), ended: make(chan struct{}), static: static{cluster: file.conf.Totem.ClusterName, self: self.Name, build: cfg.Version, builtIn: file.conf.System.Agents == builtInAgents,
		id: self.ID, started: h.Wall()}}
	c.watch, c.alerts = newWatchers(c.static.started), newAlerts(cfg, h.Fork)
	multicast := func(payload []byte) { h.Inject(node.Multicast{Payload: payload}) }
	c.secrets = secrets.New(secrets.Config{Dir: cfg.SecretDir, Self: self.ID, Log: cfg.Log, Multicast: multicast, CIB: c.CIB})
	c.transitions = history.Open(history.Config{Dir: cfg.StateDir, Self: self.Name, Log: cfg.Log, Multicast: multicast, Queue: &c.queue, Compute: c.compute})
	c.audit = audit.New(audit.Config{Dir: cfg.StateDir, Log: cfg.Log, Multicast: multicast, Queue: &c.queue})
	c.versions = versions.New(filepath.Join(cfg.StateDir, node.VersionsDir), cfg.Log)
	c.users = users.NewFinder(multicast, c.state.Load, c.lookUpLocalGroups)
	c.checkup, c.syncer = c.newCheckup(multicast), c.newSyncer(file, multicast)
	c.linkCheck, c.queries = c.newLinkChecker(h, file.conf, multicast), c.newQueries(multicast)
	loop.Deliver = c.deliver
	loop.Operating = c.checkup.Operating
	c.file.Store(&file)
	c.recordKeysInUse()
	c.support = transfer.New(transfer.Config[ops.CollectReport]{Service: "report", Timeout: reportTimeout, Self: self.ID, Multicast: multicast, Collect: c.collectReport})
	c.deployments = transfer.New(transfer.Config[ops.DeployCloud]{Service: "openstack", Timeout: deployTimeout, Self: self.ID, Multicast: multicast, Collect: c.runDeployment})
	c.startProcedures(multicast)
	c.rollCheck = rollcheck.New(rollcheck.Config{Self: self.ID, Snapshot: c.state.Load, Send: c.sendTask,
		Report: func(r engine.ReplicasChecked) { h.Inject(r) }, Background: c.compute})
	c.outages = outages.Start(outages.Config{Dir: cfg.StateDir, Self: self.ID, Log: cfg.Log, Now: h.Wall, Multicast: multicast, Queue: &c.queue, Background: bg.Run,
		LossTimeout: func() time.Duration { return c.file.Load().conf.LossTimeout() },
		Poll:        func(done func()) { h.Inject(node.Result{Value: poll{done}}) }})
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
	loop.Reconfigure = func(text string) {
		if c.reconfigured(loop, text) {
			c.syncer.Reloaded([]byte(text))
		}
	}
	loop.Rekey = c.rekeyed
	loop.HandleResult = func(x any) {
		switch x := x.(type) {
		case settled:
			c.settled(loop, x)
		case keyed:
			c.keyed(loop, x)
		case confsync.Update:
			c.catchUp(loop, x)
		case linkProbe:
			h.Send(x.link, x.to, x.data)
			return
		case stateQuery:
			x.run(loop)
			return
		case poll:
			c.outages.Sample(loop.State())
			x.done()
		}
		c.checkup.Recheck() // the file or the keys have changed
	}
	c.arbiter = &arbiter{config: cfg, host: h, self: self.ID}
	loop.Standing = c.arbiter.standing
	c.arbiter.configure(func() configFile { return file })
	c.publish(loop.State(), nil)
	return c
}

// deliver offers a multicast message to all services. It is called by the loop.
func (c *Cluster) deliver(from member.NodeID, payload []byte) {
	c.secrets.Deliver(from, payload)
	c.transitions.Deliver(payload)
	c.audit.Deliver(payload)
	c.users.Deliver(payload)
	c.queries.Deliver(from, payload)
	c.checkup.Deliver(from, payload)
	c.syncer.Deliver(from, payload)
	c.linkCheck.Deliver(from, payload)
	c.outages.Deliver(from, payload)
	c.support.Deliver(from, payload)
	c.deployments.Deliver(from, payload)
	c.tasks.Deliver(from, payload)
}

// poll asks the loop to confirm its state to the availability recorder.
type poll struct{ done func() }

// publish is called by the loop.
func (c *Cluster) publish(s engine.State, events []engine.Event) {
	c.state.Store(&s)
	c.watch.tell(c.static.self, events)
	c.stops.follow(&s)
	c.libraries.follow()
	c.alerts.tell(s.CIB, events)
	c.versions.Follow(s)
	c.secrets.Follow(s)
	c.transitions.Follow(s, c.transition, c.static.id)
	c.audit.Follow(s, c.static.id)
	c.checkup.Follow(s)
	c.syncer.Follow(s)
	c.outages.Follow(s)
	c.procedures.Follow(s)
	c.rollCheck.Follow(s)
}

// startWatchers starts the goroutines that run beside the loop until ctx ends.
func (c *Cluster) startWatchers(ctx context.Context, w *sbdwatch.Watcher) {
	go c.checkup.Run(ctx)
	go c.dlm.Run(ctx, c.checkup.Recheck)
	go c.procedures.Run(ctx)
	go c.rollCheck.Run(ctx)
	go c.learnRemoteHosts(ctx)
	go c.watchAddresses(ctx)
	go w.Supervise(ctx, func(s engine.SBDState) { c.host.Inject(s) })
	go sbdwatch.ReportDiskIDs(ctx, c.CIB, func(ids engine.SBDDisks) { c.host.Inject(ids) })
	go drbdwatch.Run(ctx, drbdwatch.Tools{Root: "/"}, drbdwatch.Config{Self: c.static.self, Log: c.config.Log, CIB: c.CIB, AwaitEvent: c.awaitEvent,
		SetAttribute: func(ctx context.Context, change ops.SetAttribute) error {
			_, err := c.ask(ctx, node.Call{User: "root", Body: change})
			return err
		}})
}

// watchAddresses clears the failures that network outages have caused, until ctx ends.
func (c *Cluster) watchAddresses(ctx context.Context) {
	addresswatch.Run(ctx, addresswatch.Config{Self: c.static.self, Log: c.config.Log, CIB: c.CIB,
		Cleanup: func(ctx context.Context, r ops.Cleanup) error {
			_, err := c.ask(ctx, node.Call{User: "root", Body: r})
			return err
		}})
}

// stop ends what goes on beside the loop when that has ended.
func (c *Cluster) stop() {
	close(c.ended)
	c.console.close()
	c.outside.stop()
	c.arbiter.stop()
	c.alerts.close()
	c.outages.Close()
	ctx, cancel := context.WithTimeout(context.Background(), node.DiskTimeout)
	defer cancel()
	c.queue.Add(c.versions.Flush)
	c.queue.Wait(ctx)
}
