package inspect

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/doctor/inspection"
	"mainstay/internal/ra/address"
	"mainstay/ops"
)

// network is the state of the host's interfaces.
type network struct {
	interfaces []string
	addresses  []netip.Addr
}

func readNetwork() (n network) {
	interfaces, _ := net.Interfaces() // an empty list is never taken for a verdict
	for _, i := range interfaces {
		n.interfaces = append(n.interfaces, i.Name)
	}
	addresses, _ := net.InterfaceAddrs()
	for _, a := range addresses {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			n.addresses = append(n.addresses, p.Addr())
		}
	}
	return n
}

// listener is a listening TCP socket.
type listener struct {
	at     netip.AddrPort
	socket string // as /proc/PID/fd shows it
}

func (r *round) listeners() []listener {
	return remember(r, "listeners", func() []listener {
		return append(readListeners("/proc/net/tcp"), readListeners("/proc/net/tcp6")...)
	})
}

// readListeners stops at the first connection: the kernel lists those after the listeners.
func readListeners(table string) (out []listener) {
	file, err := os.Open(table)
	if err != nil {
		return nil
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan(); lines.Scan(); {
		l, ok := parseListener(lines.Text())
		if !ok {
			break
		}
		out = append(out, l)
	}
	return out
}

func parseListener(line string) (listener, bool) {
	const listening = "0A"
	fields := strings.Fields(line)
	if len(fields) < 10 || fields[3] != listening {
		return listener{}, false
	}
	host, portText, _ := strings.Cut(fields[1], ":")
	raw, _ := hex.DecodeString(host) // the length is checked below
	for i := 0; i+4 <= len(raw); i += 4 {
		binary.NativeEndian.PutUint32(raw[i:], binary.BigEndian.Uint32(raw[i:]))
	}
	ip, ok := netip.AddrFromSlice(raw)
	port, err := strconv.ParseUint(portText, 16, 16)
	return listener{netip.AddrPortFrom(ip.Unmap(), uint16(port)), "socket:[" + fields[9] + "]"}, ok && err == nil
}

// maxDescriptors is how many of a process's descriptors are read. Listeners are opened early.
const maxDescriptors = 128

func socketsOf(pid string) (out []string) {
	dir, err := os.Open("/proc/" + pid + "/fd")
	if err != nil {
		return nil
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(maxDescriptors) // the process may have ended
	for _, name := range names {
		if target, _ := os.Readlink(filepath.Join(dir.Name(), name)); strings.HasPrefix(target, "socket:") {
			out = append(out, target)
		}
	}
	return out
}

// findHolder returns the name of the process that has a socket open.
func (r *round) findHolder(socket string) string {
	return remember(r, socket, func() string {
		processes, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
		for _, dir := range processes {
			if slices.Contains(socketsOf(filepath.Base(dir)), socket) {
				return strings.TrimSpace(string(readStart(dir+"/comm", 64)))
			}
		}
		return "another program"
	})
}

// firstEphemeralPort begins the range from which the kernel picks a port for those who name none.
const firstEphemeralPort = 32768

// notePorts tells the other nodes where the processes of the active resource listen.
func (e *exam) notePorts(pids []string) {
	if e.Role == inspection.Inactive {
		return
	}
	var sockets []string
	for _, pid := range pids[:min(len(pids), 8)] { // the others are workers
		sockets = append(sockets, socketsOf(pid)...)
	}
	for _, l := range e.listeners() {
		if l.at.Port() < firstEphemeralPort && slices.Contains(sockets, l.socket) {
			e.claimPort(l.at)
			e.noteFirewall(l.at)
			e.addTrait(inspection.Trait{Kind: inspection.Port, Name: l.at.String(), Indirect: true})
		}
	}
}

// claimPort records that an active resource uses a port. Whether it makes way for another resource
// is a matter of constraints, which the scheduler decides.
func (e *exam) claimPort(at netip.AddrPort) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.claimed[at.Port()] = true
}

// parseEndpoint reads PORT, :PORT, *:PORT or ADDRESS:PORT.
func parseEndpoint(text string) (netip.AddrPort, bool) {
	host, port := "", text
	if i := strings.LastIndexByte(text, ':'); i >= 0 {
		host, port = strings.Trim(text[:i], "[]"), text[i+1:]
	}
	if host == "" || host == "*" {
		host = "0.0.0.0"
	}
	at, err := netip.ParseAddrPort(net.JoinHostPort(host, port))
	return at, err == nil && at.Port() != 0
}

// needFreePort checks that nothing listens where an inactive resource would.
func (e *exam) needFreePort(endpoint string) {
	at, ok := parseEndpoint(endpoint)
	if !ok {
		return
	}
	if e.noteFirewall(at); e.Role != inspection.Inactive {
		e.claimPort(at)
		return
	}
	e.mu.Lock()
	claimed := e.claimed[at.Port()]
	e.mu.Unlock()
	for _, l := range e.listeners() {
		a, b := l.at.Addr(), at.Addr()
		// Whether a socket for all IPv6 addresses also covers IPv4 is not visible, but it is the default.
		overlaps := a == b || a.IsUnspecified() && (a.Is6() || b.Is4()) || b.IsUnspecified() && a.Is4() == b.Is4()
		if claimed || l.at.Port() != at.Port() || !overlaps {
			continue
		}
		if holder := e.findHolder(l.socket); holder != "systemd" { // it passes the socket on
			e.report(ops.PortInUse, strconv.Itoa(int(at.Port())), "TCP port %d is in use by %s", at.Port(), holder)
		}
	}
}

// needEndpoint checks that a service could listen on an address and port.
func (e *exam) needEndpoint(endpoint string) {
	e.needFreePort(endpoint)
	at, ok := parseEndpoint(endpoint)
	ip, own := at.Addr(), e.network().addresses
	if !ok || ip.IsUnspecified() || ip.IsLoopback() || ip.Zone() != "" || len(own) == 0 || slices.Contains(own, ip) || e.awaits(providesNetwork) {
		return
	}
	family := map[bool]string{true: "ipv4", false: "ipv6"}[ip.Is4()]
	switch {
	case string(readStart("/proc/sys/net/"+family+"/ip_nonlocal_bind", 1)) != "0":
	case !e.isClusterAddress(ip):
		e.lack(ip.String(), "the configuration listens on %s, which is not an address of this node or of a resource", ip)
	case e.Role == inspection.Inactive && !e.awaits(mayProvideAddress):
		e.report(ops.StartAtRisk, ip.String(), "%s listens on %s but is not ordered after that address, and net.%s.ip_nonlocal_bind is 0", e.ID, ip, family)
	}
}

func mayProvideAddress(a agent.Name) bool {
	return strings.Contains(strings.ToLower(a.Type), "addr") || strings.Contains(strings.ToLower(a.Type), "ip")
}

func (r *round) isClusterAddress(ip netip.Addr) bool {
	return slices.ContainsFunc(r.Addresses, func(text string) bool {
		a, err := netip.ParseAddr(text)
		return err == nil && a == ip
	})
}

func (e *exam) needInterface(name string) {
	name, _, _ = strings.Cut(name, ":")
	if list := e.network().interfaces; name != "" && len(list) > 0 && !slices.Contains(list, name) && !e.awaits(providesNetwork) {
		if _, err := os.Stat("/sys/class/net/" + name); err != nil { // it may have just appeared
			e.lack(name, "interface %s does not exist", name)
		}
	}
}

// examineAddress checks that a virtual address has an interface, a network and a carrier.
func (e *exam) examineAddress() {
	if e.Params["network_namespace"] != "" || e.awaits(providesNetwork) {
		return
	}
	ip, _ := netip.ParseAddr(e.Params["ip"]) // an invalid one is in no network
	if slices.ContainsFunc(e.Prerequisites, func(p inspection.Prerequisite) bool {
		network, err := netip.ParsePrefix(p.Network)
		return !p.Active && err == nil && network.Contains(ip) && e.Params["nic"] == ""
	}) {
		return
	}
	if why := address.DescribeOutage(e.Params); why != "" {
		e.lack(e.Params["ip"], "%s", why)
		return
	}
	e.examinePath(ip)
}
