package coroserver

import (
	"cmp"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"

	"mainstay/conf"
	"mainstay/member"
	"mainstay/ops"
)

// The requests of libcfg. The first two concern the redundant rings of Corosync 2.
const (
	cfgKill = iota + 2
	cfgShutdown
	cfgShutdownReply
	cfgAddresses
	cfgLocalNode
	cfgReload
	cfgReopenLog
	cfgNodeStatus
	cfgTrack
	cfgUntrack
)

const (
	reasonSize   = 256
	hostSize     = 256
	addressSize  = 16
	nodeStatusV1 = 1
)

type cfgSession struct {
	*client
	poll    *shutdownPoll
	isAhead func(member.NodeID) bool
}

func cfgService(poll *shutdownPoll, g *groups) service {
	sizes := []int{cfgKill: 8 + 2 + reasonSize, cfgShutdown: 4, cfgShutdownReply: 4, cfgAddresses: 4, cfgNodeStatus: 16, cfgUntrack: 0}
	return service{"cfg", sizes, func(c *client) session { return cfgSession{c, poll, g.watchMerges()} }}
}

func (s cfgSession) handle(id uint32, r *decoder) *encoder {
	switch id {
	case cfgKill:
		target := member.NodeID(r.padded())
		r.take(2) // the length of the reason
		return s.kill(target, r.text(reasonSize))
	case cfgShutdown:
		return s.shutDown(r.u32())
	case cfgShutdownReply:
		s.poll.reply(s.client, r.u32() != 0)
	case cfgAddresses:
		return s.listAddresses(member.NodeID(r.u32()))
	case cfgLocalNode:
		return respond(ok).padded(uint32(s.node.Snapshot().State.SelfID))
	case cfgReload:
		return respond(s.change(ops.Reload{}, errInvalidParam))
	case cfgReopenLog:
		return respond(s.change(ops.ReopenLog{}, errFailed))
	case cfgNodeStatus:
		return s.describeLinks(member.NodeID(r.padded()), r.padded())
	case cfgTrack:
		s.poll.register(s.client)
	case cfgUntrack:
		s.close()
	default:
		return respond(errNotSupported)
	}
	return respond(ok)
}

func (s cfgSession) close() { s.poll.unregister(s.client) }

// kill ends a member's daemon without stopping its resources, so that the others fence it.
func (s cfgSession) kill(id member.NodeID, reason string) *encoder {
	now := s.node.Snapshot()
	target, listed := now.Conf.Node(id)
	if !listed || !now.State.View.Has(id) {
		return respond(errNotExist)
	}
	if s.isAhead(id) { // the client may not have read of its loss of quorum yet
		s.log.Warn("refusing to expel a node that kept quorum while this node was out of the cluster", "node", target.Name, "reason", reason)
		return respond(errAccess)
	}
	s.log.Warn("a library client expels a node", "node", target.Name, "reason", reason)
	if id == now.State.SelfID {
		return s.confirmAndExit(ops.Kill{Node: target.Name})
	}
	return respond(s.change(ops.Kill{Node: target.Name}, errFailed))
}

func (s cfgSession) shutDown(mode uint32) *encoder {
	if mode == shutdownImmediate { // dlm_controld asks for this in order to be fenced
		return s.kill(s.node.Snapshot().State.SelfID, "immediate shutdown")
	}
	if res := s.poll.run(s.client, mode); res != ok {
		return respond(res)
	}
	return s.confirmAndExit(ops.Leave{})
}

// confirmAndExit responds first, because the request ends this daemon.
func (s cfgSession) confirmAndExit(r ops.Request) *encoder {
	s.Respond(respond(ok).finish())
	s.change(r, errFailed)
	return nil
}

// listAddresses omits links whose address family differs from the first, since the response has only one.
func (s cfgSession) listAddresses(id member.NodeID) *encoder {
	now := s.node.Snapshot()
	n, _ := now.Conf.Node(cmp.Or(id, now.State.SelfID))
	var list []netip.Addr
	for _, text := range n.Addrs {
		if a, err := netip.ParseAddr(text); err == nil && (list == nil || a.Is4() == list[0].Is4()) {
			list = append(list, a)
		}
	}
	if list == nil {
		return respond(errNotExist).u32(0, 0) // libcfg reads the count also after an error
	}
	family := uint32(unix.AF_INET6)
	if list[0].Is4() {
		family = unix.AF_INET
	}
	e := respond(ok).u32(family, count(list))
	for _, a := range list {
		e.text(string(a.AsSlice()), addressSize)
	}
	return e
}

func (s cfgSession) describeLinks(id member.NodeID, version uint32) *encoder {
	now := s.node.Snapshot()
	self, _ := now.Conf.Node(now.State.SelfID)
	peer, listed := now.Conf.Node(id)
	switch {
	case !listed:
		return respond(errFailed)
	case version != nodeStatusV1:
		return respond(errNotSupported)
	}
	up := slices.DeleteFunc(s.node.Links(s.ctx), func(l ops.Link) bool { return l.Node != peer.Name || !l.Up })
	e := respond(ok).u32(version, uint32(id)).bytes(byte(boolean(id == self.ID || len(up) > 0))).align()
	for link := range conf.MaxLinks {
		var from, to string
		if link < min(len(self.Addrs), len(peer.Addrs)) {
			from, to = self.Addrs[link], peer.Addrs[link]
		}
		enabled := from != "" && to != ""
		connected, mtu := enabled && id == self.ID, 0
		if i := slices.IndexFunc(up, func(l ops.Link) bool { return l.Link == link }); i >= 0 {
			connected, mtu = true, up[i].MTU
		}
		e.bytes(byte(boolean(enabled)), byte(boolean(connected)), 0, 0).u32(uint32(mtu)).text(from, hostSize).text(to, hostSize)
	}
	return e
}
