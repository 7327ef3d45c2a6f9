// Package address puts virtual addresses on this machine's interfaces and takes them off,
// as the agent ocf:heartbeat:IPaddr2 does, without starting a program: an address that
// moves is away for the time of its agent, too.
package address

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/internal/host"
)

// Agent carries out the operations of addresses. It keeps what announces them.
type Agent struct {
	gone func(rsc string) // an address was taken away by somebody else

	mu         sync.Mutex
	announcing map[netip.Addr]context.CancelFunc
	held       map[netip.Addr]string // resources whose addresses are here
	watching   bool

	ipv4   ipv4Table
	frames frameSender

	noCarrier sync.Map // interface index to time.Time; see carrierDeadline
	lost      sync.Map // address to the time.Time when a monitor missed it; see awaitNetwork
}

// New makes an Agent. gone hears of addresses that somebody else takes away.
func New(gone func(rsc string)) *Agent {
	return &Agent{ipv4: ipv4Table{dump: dumpAddresses}, gone: gone, announcing: map[netip.Addr]context.CancelFunc{}, held: map[netip.Addr]string{}}
}

// Carrier returns what carries out a start, stop or monitor of an address, nil if the
// installed agent does.
func (a *Agent) Carrier(c agent.Call) func(context.Context) (code int, said string) {
	if !handles(c) {
		return nil
	}
	return func(ctx context.Context) (int, string) {
		code, why := a.run(ctx, c)
		if why != "" {
			why = "ocf-exit-reason:" + why + "\n"
		}
		return int(code), why
	}
}

// Abandon stops watching and announcing an address that the installed agent is about to remove.
func (a *Agent) Abandon(c agent.Call) {
	if s, _ := parse(c.Params); s.ip.IsValid() { // even if another parameter is invalid
		a.release(s.ip)
		a.silence(s.ip)
	}
}

// handles tells whether a call can be carried out here. The installed agent does the rest:
// load sharing by clones, LVS, other network namespaces and other ways to announce.
func handles(c agent.Call) bool {
	for _, p := range c.Params {
		switch p.Name {
		case "lvs_support", "unique_clone_address", "run_arping", "flush_routes":
			if agent.IsTrue(p.Value) {
				return false
			}
		case "ip": // ip(8) accepts leading zeros, and a loopback address is placed by other rules
			if strings.HasPrefix(p.Value, "127.") && c.Param("nic") == "" || slices.ContainsFunc(strings.Split(p.Value, "."), hasLeadingZero) {
				return false
			}
		case "mac", "clusterip_hash", "arp_sender", "send_arp_opts", "network_namespace", "netmask", "proto", "CRM_meta_clone":
			if p.Value != "" {
				return false
			}
		}
	}
	return true
}

func hasLeadingZero(number string) bool { return len(number) > 1 && number[0] == '0' }

// run carries out an operation that handles knows, and returns why it failed. After an
// unexpected error it leaves the operation to the installed agent.
func (a *Agent) run(ctx context.Context, c agent.Call) (agent.Code, string) {
	op := c.Op
	s, err := parse(c.Params)
	held := a.release(s.ip) // nobody else takes it away while this runs
	switch {
	case op == "stop" && !s.ip.IsValid():
		err = nil // it cannot have been started
	case op == "stop": // the address may be up even if another parameter is invalid
		err = a.stop(s)
	case err == nil && op == "start":
		err = a.start(ctx, s)
	case err == nil:
		err = a.monitor(ctx, s, c.Interval > 0)
	case op == "monitor" && s.ip.IsValid():
		if have, unknown := a.find(s); have != nil || unknown != nil {
			err = wrong("%v", err) // never "not running"
		}
	}
	if err == nil && op != "stop" {
		a.hold(s.ip, c.Rsc)
	} else if held && op == "monitor" {
		a.lost.Store(s.ip, time.Now())
	}
	var f *failure
	switch {
	case err == nil:
		return agent.OK, ""
	case errors.As(err, &f) && f.none && op == "monitor":
		return agent.NotRunning, ""
	case errors.As(err, &f) && f.outage && op == "start":
		return f.code, outageMark + f.why
	case errors.As(err, &f):
		return f.code, f.why
	}
	return host.Left, err.Error()
}

// failure is a definite result other than success.
type failure struct {
	code   agent.Code
	why    string
	none   bool // there can be no such address anywhere, so none is active
	outage bool // the interface, the network or the carrier is missing
}

func (f *failure) Error() string { return f.why }

func failed(format string, args ...any) error {
	return &failure{code: agent.GenericError, why: fmt.Sprintf(format, args...)}
}

var errUnexpectedAssignment = errors.New("the address is already assigned with a different interface, prefix length or label")

func wrong(format string, args ...any) error {
	return &failure{code: agent.NotConfigured, why: fmt.Sprintf(format, args...)}
}

func impossible(format string, args ...any) error {
	return &failure{code: agent.NotConfigured, why: fmt.Sprintf(format, args...), none: true}
}

func (a *Agent) start(ctx context.Context, s settings) error {
	have, err := a.find(s)
	if err != nil {
		return err
	}
	if have != nil {
		return a.monitor(ctx, s, true)
	}
	at, err := a.awaitNetwork(ctx, s)
	if err != nil {
		return err
	}
	if at.link.Attrs().EncapType == "infiniband" {
		return errors.New("announcing an address on InfiniBand requires the installed IPaddr2 agent")
	}
	if at.link.Attrs().Flags&unix.IFF_UP == 0 {
		if err := netlink.LinkSetUp(at.link); err != nil {
			return fmt.Errorf("bring %s up: %w", at.link.Attrs().Name, err)
		}
	} else if err := a.awaitCarrier(ctx, s, at.link); err != nil {
		return err
	}
	if s.ip.Is6() {
		err = s.addIPv6(at)
	} else {
		err = netlink.AddrAdd(at.link, s.address(at))
	}
	if errors.Is(err, unix.ENODEV) {
		return outage(agent.GenericError, "interface "+at.link.Attrs().Name+" no longer exists")
	}
	if err != nil {
		return fmt.Errorf("add %s to %s: %w", s.ip, at.link.Attrs().Name, err)
	}
	if s.ip.Is6() && !s.nodad {
		err = a.unique(ctx, s)
	}
	if err == nil {
		err = a.announce(at.link, s, s.announcements)
	}
	if errors.Is(err, unix.ENETDOWN) || errors.Is(err, unix.ENXIO) {
		err = outage(agent.GenericError, "interface "+at.link.Attrs().Name+" is down")
	}
	if err != nil { // the installed agent does not announce an address that it finds in place
		return errors.Join(err, a.stop(s))
	}
	return nil
}

// monitor checks the address. A probe does not need a carrier: it asks where the address is.
func (a *Agent) monitor(ctx context.Context, s settings, needCarrier bool) error {
	have, err := a.find(s)
	switch {
	case err != nil:
		return err
	case have == nil:
		return &failure{code: agent.NotRunning}
	case have.Flags&unix.IFA_F_DADFAILED != 0:
		return failed("address %s is already in use by another machine on the network", s.ip)
	case !needCarrier && !have.expected:
		return nil // it answers on this node, so it must be stopped here before it starts elsewhere
	case !have.expected:
		return errUnexpectedAssignment
	case needCarrier:
		err = a.awaitCarrier(ctx, s, have.link)
	}
	if err == nil { // also for IPv6: package takeover announces addresses this way
		err = a.announce(have.link, s, s.refreshments)
	}
	return err
}

// maxRemovals ends a stop while something keeps adding the address again.
const maxRemovals = 16

func (a *Agent) stop(s settings) error {
	a.silence(s.ip)
	for range maxRemovals {
		have, err := a.find(s)
		if err != nil {
			return err
		}
		if have == nil {
			return s.changeAddrLabel(unix.RTM_DELADDRLABEL)
		}
		if err := a.ipv4.remove(have.link, &have.Addr); err != nil && !errors.Is(err, unix.EADDRNOTAVAIL) && !errors.Is(err, unix.ENODEV) {
			return fmt.Errorf("remove %s from %s: %w", s.ip, have.link.Attrs().Name, err)
		}
	}
	return fmt.Errorf("%s is still present after %d removals", s.ip, maxRemovals)
}
