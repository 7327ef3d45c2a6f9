package pcsshell

import (
	"errors"
	"time"

	"mainstay/internal/api/client"
	"mainstay/internal/workflow/lifecycle"
	"mainstay/ops"
	"mainstay/shell/pcs"
)

// power starts, stops, enables or disables daemons, kills the local one, or reloads their
// configuration file.
func (s *shell) power(e pcs.Power) error {
	r := lifecycle.Request{Nodes: e.Nodes, All: e.All, Force: s.Force, AwaitJoin: e.Wait, Timeout: time.Duration(e.Seconds) * time.Second}
	c := s.controller(e.All || len(e.Nodes) > 0)
	switch e.Verb {
	case "start":
		r.Force = true // pcs starts the nodes that it can reach
		return c.Start(s.ctx, r)
	case "stop":
		return c.Stop(s.ctx, r)
	case "enable":
		return c.Enable(s.ctx, r)
	case "disable":
		return c.Disable(s.ctx, r)
	case "kill":
		return s.killDaemon()
	}
	return s.Client().Tell(s.ctx, ops.Reload{})
}

// controller returns one that reports its progress as pcs does, with or without node names.
func (s *shell) controller(withNames bool) *lifecycle.Controller {
	texts := map[lifecycle.Event]string{
		lifecycle.Starting: "Starting Cluster...", lifecycle.AlreadyRunning: "Starting Cluster...", lifecycle.Stopping: "Stopping Cluster...",
		lifecycle.Enabled: "Cluster Enabled", lifecycle.Disabled: "Cluster Disabled",
	}
	return &lifecycle.Controller{Env: s.Workflow(), Report: func(node string, e lifecycle.Event) {
		if text, ok := texts[e]; ok && withNames {
			s.Printf("%s: %s\n", node, text)
		} else if ok {
			s.Printf("%s\n", text)
		}
	}}
}

func (s *shell) killDaemon() error {
	n, err := s.Client().Node(s.ctx)
	if errors.Is(err, client.ErrNoDaemon) {
		return nil
	}
	if err != nil {
		return err
	}
	return s.Client().Tell(s.ctx, ops.Kill{Node: n.Self})
}
