package sim

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/internal/node/admission"
	"mainstay/internal/node/confsync"
	"mainstay/internal/node/linkcheck"
	"mainstay/member"
	"mainstay/ops"
)

func (s *nodeServices) file() []byte { return slices.Clone(s.machine.disk.files[confFile]) }

func (s *nodeServices) startReloads() {
	m := s.machine
	s.syncer = confsync.Open(confsync.Config{Bus: s.bus, Text: s.file(), Log: s.bus.Log, Queue: s.queue.Add,
		Nodes:     func() int { return len(s.list.conf.Nodes) },
		ConfigDir: func() string { return configDir },
		ReadFile:  func() ([]byte, time.Time, error) { return s.file(), time.Time{}, nil },
		Validate:  func(text []byte) error { return s.checkFile(text, true) },
		Propose: func(u confsync.Update) {
			s.onLoop(func() { s.syncer.Accept(u, func() { s.list.adopt(s.loop, u.Text) }) })
		}})
	s.links = linkcheck.New(linkcheck.Config{Bus: s.bus, Name: s.nameOf, Resolve: s.resolveLinks,
		Addresses: func() ([]net.Addr, error) { return nil, nil }, // none besides those in use
		Send: func(link int, to string, data []byte) {
			if peer := m.world.nets[socket{link, to}]; peer != nil && peer.awake() && m.world.passes(m, peer, link) {
				peer.services.links.Receive(link, m.Addrs[link], data)
			}
		}})
	s.loop.Reconfigure = func(text string) {
		s.links.Cancel()
		s.list.adopt(s.loop, text)
		s.syncer.Reloaded([]byte(text))
	}
}

func (s *nodeServices) resolveLinks(text []byte, members []member.NodeID) (current, next linkcheck.Table, err error) {
	parsed, _ := conf.Parse(text, confFile) // checkFile has accepted it
	return node.TableOfLinks(s.list.conf, members), node.TableOfLinks(parsed, members), nil
}

// checkFile validates a file that is new, or that the other members have already agreed on.
func (s *nodeServices) checkFile(text []byte, agreed bool) error {
	parsed, problems := conf.Parse(text, confFile)
	if conf.Failed(problems) {
		return fmt.Errorf("invalid file: %v", problems)
	}
	if err := admission.CheckMembersStay(s.bus.State(), s.list.conf, parsed); err != nil || agreed {
		return err
	}
	return admission.CheckDroppedNodes(s.bus.State(), s.list.conf, parsed, false)
}

// reload is "mainstay cluster reload", except that it probes the links even if they do not change.
func (s *nodeServices) reload(ctx context.Context, text []byte) error {
	if err := s.checkFile(text, false); err != nil {
		return err
	}
	if problems := s.links.Verify(ctx, text, s.bus.State().View.Members, true); len(problems) > 0 {
		return errors.New(strings.Join(problems, "; "))
	}
	return s.submit(ctx, engine.Reconfigure{Text: string(text)})
}

func (s *nodeServices) removeNode(ctx context.Context, user string, r ops.RemoveNode) error {
	return admission.Remover{Bus: s.bus, File: s.list.conf,
		Submit: func(ctx context.Context, _ string, r ops.Request) error { return s.submit(ctx, r) },
		Unlist: func(ctx context.Context, name string, _, _ bool) error {
			text, err := conf.RemoveNode(s.file(), name)
			if err != nil {
				return err
			}
			return s.reload(ctx, text)
		}}.Remove(ctx, user, r)
}
