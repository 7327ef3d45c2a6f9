package daemon

import (
	"log/slog"
	"os"
	"path/filepath"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/corosync"
	"mainstay/internal/host"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/ops"
)

// outside is the connection to an installed Corosync; nil with the built-in ring.
type outside struct {
	*corosync.Provider
	file  string // configuration that this daemon reads
	reads string // the one that Corosync reads
}

// alarmKind is the kind of the alarms about Corosync.
const alarmKind = "corosync"

func newOutside(cfg Config, c *conf.Config, self conf.Node, h host.Host) *outside {
	if !engine.OnCorosync(c) {
		return nil
	}
	tell := func(x any) {
		switch x := x.(type) {
		case corosync.Group:
			h.Inject(engine.Group(x))
		case corosync.Votes:
			h.Inject(engine.Votes(x))
		case corosync.Link:
			h.Inject(engine.LinkState{Link: member.Link{Node: x.Node, Number: x.Link, Up: x.Up}})
		case corosync.Settings:
			h.Inject(node.CorosyncSettings{Nodes: x.Nodes, Token: x.Token})
		case corosync.Trouble:
			if x.Text == "" {
				cfg.Log.Info("connected to Corosync", "event", "corosync")
				h.Inject(engine.ClearAlarm{Kind: alarmKind})
				return
			}
			cfg.Log.Error(x.Text, "event", "corosync")
			h.Inject(engine.RaiseAlarm{Alarm: ops.Alarm{Kind: alarmKind, Source: self.Name, Text: x.Text}})
		}
	}
	return &outside{corosync.New(corosync.Config{Self: self.ID, PID: uint32(os.Getpid()), Log: cfg.Log, Tell: tell}), cfg.ConfigFile, node.CorosyncConfig}
}

// group is the way out for the loop.
func (o *outside) group() node.Group {
	if o == nil {
		return nil
	}
	return o.Provider
}

func (o *outside) start() {
	if o != nil {
		o.Start()
	}
}

func (o *outside) stop() {
	if o != nil {
		o.Close()
	}
}

// reload has Corosync read a file that was changed.
func (o *outside) reload(log *slog.Logger) {
	if o == nil {
		return
	}
	if err := o.Reload(); err != nil {
		log.Error("cannot make Corosync reload the changed configuration; run \"corosync-cfgtool -R\"", "error", err)
	}
}

// ownFile refuses to change a configuration file that Corosync does not read.
func (o *outside) ownFile() error {
	if o == nil {
		return nil
	}
	path, err := filepath.EvalSymlinks(o.file)
	if err == nil && path == o.reads {
		return nil
	}
	return &ops.Problem{Kind: ops.Invalid, Msg: "Corosync manages membership on this node and does not read " + o.file,
		Remedy: "edit " + o.reads + " on all nodes and run \"corosync-cfgtool -R\""}
}
