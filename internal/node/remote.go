package node

import (
	"os"
	"time"

	"mainstay/agent"
	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host"
	"mainstay/lrm"
)

// Remotes are this member's connections to remote nodes; see remote.Links.
type Remotes interface {
	Run(tag uint64, c agent.Call, term uint64, id string)
	Pass(node string, in lrm.Input)
	SetTolerance(time.Duration)
}

// shareTolerance passes a change of the stall tolerance on to the remote nodes.
func (l *Loop) shareTolerance() {
	if t := l.engine.RemoteTolerance(); t != l.remoteTolerance && l.setup.Remotes != nil {
		l.remoteTolerance = t
		l.setup.Remotes.SetTolerance(t)
	}
}

// remotes makes the connections of a real machine. Keys are read for each link, since a
// running cluster can change them.
func remotes(cfg Config, c *conf.Config, h host.Host) *remote.Links {
	return &remote.Links{Log: cfg.Log, Tell: func(x any) { h.Inject(x) }, Keys: func() ([][]byte, error) { return readKeys(cfg, c) }}
}

// remoteIn takes what the connections tell.
func (l *Loop) remoteIn(c host.Completion) {
	switch c := c.(type) {
	case remote.Ended:
		l.engineIn(engine.Done{Tag: c.Tag, Result: c.Result})
	case remote.Up:
		l.engineIn(engine.RemoteUp(c))
	case remote.Told:
		l.engineIn(engine.RemoteNews(c))
	case remote.Leaves:
		l.engineIn(engine.RemoteLeaves(c))
	case remote.Overdue:
		l.engineIn(engine.RemoteOverdue(c))
	case remote.Down:
		l.engineIn(engine.RemoteDown(c))
	}
}

// inside is what the containers of bundles are given. A cluster whose key stands in its
// configuration has none to give.
func inside(cfg Config, c *conf.Config) runner.Inside {
	program, err := os.Executable()
	key := keyPath(cfg, c)
	if err != nil || key == "" {
		return runner.Inside{}
	}
	return runner.Inside{Program: program, Key: key}
}
