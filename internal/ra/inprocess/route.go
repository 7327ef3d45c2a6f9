package inprocess

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/netip"
	"strconv"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/internal/host"
	"mainstay/internal/ra/address"
)

// route returns what carries out an operation of ocf:heartbeat:Route. Destinations without
// a number, tables with a name and whatever the kernel refuses are the installed agent's.
func route(c agent.Call, installed release) func(context.Context) (int, string) {
	given := params(c)
	r, device, ok := wantedRoute(given)
	if !ok || given["device"] == "" && given["gateway"] == "" || given["family"] != "" && given["family"] != "detect" {
		return nil
	}
	do := map[string]func(*netlink.Route, string) agent.Code{"start": addRoute, "stop": removeRoute, "monitor": seeRoute}[c.Op]
	return func(context.Context) (int, string) {
		code := do(r, device)
		if code == host.Left && installed == absent && linkMissing(device) { // then so is the route
			code = map[string]agent.Code{"start": agent.NotInstalled, "stop": agent.OK, "monitor": agent.NotRunning}[c.Op]
		}
		return int(code), ""
	}
}

func linkMissing(device string) bool {
	_, err := netlink.LinkByName(device)
	return device != "" && errors.As(err, new(netlink.LinkNotFoundError))
}

// wantedRoute reads a route's parameters, but for the interface, which may not be there yet.
func wantedRoute(given map[string]string) (r *netlink.Route, device string, ok bool) {
	to, err := netip.ParsePrefix(given["destination"])
	if err != nil {
		ip, err := netip.ParseAddr(given["destination"])
		if err != nil || ip.Zone() != "" {
			return nil, "", false
		}
		to = netip.PrefixFrom(ip, ip.BitLen())
	}
	if to != to.Masked() {
		return nil, "", false
	}
	r = &netlink.Route{Dst: &net.IPNet{IP: to.Addr().AsSlice(), Mask: net.CIDRMask(to.Bits(), to.Addr().BitLen())}, Table: unix.RT_TABLE_MAIN}
	for name, into := range map[string]*net.IP{"gateway": &r.Gw, "source": &r.Src} {
		if given[name] == "" {
			continue
		}
		ip, err := netip.ParseAddr(given[name])
		if err != nil || ip.Is4() != to.Addr().Is4() || ip.Zone() != "" {
			return nil, "", false
		}
		*into = ip.AsSlice()
	}
	if given["table"] != "" {
		if r.Table, err = strconv.Atoi(given["table"]); err != nil || r.Table <= 0 {
			return nil, "", false
		}
	}
	return r, given["device"], true
}

// find looks for the route; found is nil if it is not there. One that is expected is first
// looked up by its destination.
func find(r *netlink.Route, device string, expected bool) (found *netlink.Route, err error) {
	if device != "" {
		link, err := netlink.LinkByName(device)
		if err != nil {
			return nil, err
		}
		r.LinkIndex = link.Attrs().Index
	}
	matches := func(x netlink.Route) bool {
		return x.Table == r.Table && x.Dst != nil && x.Dst.IP.Equal(r.Dst.IP) && bytes.Equal(x.Dst.Mask, r.Dst.Mask) &&
			(device == "" || x.LinkIndex == r.LinkIndex) && (r.Gw == nil || x.Gw.Equal(r.Gw)) && (r.Src == nil || x.Src.Equal(r.Src))
	}
	if expected {
		if used := routeInUse(r.Dst.IP); used != nil && matches(*used) {
			return used, nil
		}
	}
	family := netlink.FAMILY_V4
	if len(r.Dst.IP) == net.IPv6len {
		family = netlink.FAMILY_V6
	}
	list, err := address.Routes(family, r.Table, matches)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return &list[0], nil
}

// routeInUse returns the table entry that the kernel uses for a destination, or nil. It can prove
// that a route exists without listing all, but not that one is missing.
func routeInUse(destination net.IP) *netlink.Route {
	list, err := netlink.RouteGetWithOptions(destination, &netlink.RouteGetOptions{FIBMatch: true})
	// Before Linux 4.13, the reply is a cloned host route. Local routes are reported as in the main table.
	if err != nil || len(list) != 1 || list[0].Flags&unix.RTM_F_CLONED != 0 || list[0].Type != unix.RTN_UNICAST {
		return nil
	}
	return &list[0]
}

func seeRoute(r *netlink.Route, device string) agent.Code {
	found, err := find(r, device, true)
	switch {
	case err != nil:
		return host.Left
	case found == nil:
		return agent.NotRunning
	}
	return agent.OK
}

func addRoute(r *netlink.Route, device string) agent.Code {
	found, err := find(r, device, false)
	if err == nil && found == nil {
		if r.Gw == nil {
			r.Scope = netlink.SCOPE_LINK
		}
		err = netlink.RouteAdd(r)
	}
	if err != nil {
		return host.Left
	}
	return agent.OK
}

func removeRoute(r *netlink.Route, device string) agent.Code {
	found, err := find(r, device, false)
	if err == nil && found != nil {
		err = netlink.RouteDel(found)
	}
	if err != nil {
		return host.Left
	}
	return agent.OK
}
