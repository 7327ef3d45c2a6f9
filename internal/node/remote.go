package node

import (
	"time"

	"mainstay/agent"
	"mainstay/engine"
	"mainstay/internal/adapter/remote"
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
