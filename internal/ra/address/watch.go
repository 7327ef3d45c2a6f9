package address

import (
	"net/netip"

	"github.com/vishvananda/netlink"
)

// release forgets an address, and reports whether it was held.
func (a *Agent) release(ip netip.Addr) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, held := a.held[ip]
	delete(a.held, ip)
	return held
}

// hold remembers the address of a resource that is here.
func (a *Agent) hold(ip netip.Addr, rsc string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.held[ip] = rsc
	if a.watching {
		return
	}
	news := make(chan netlink.AddrUpdate, 64)
	if err := netlink.AddrSubscribe(news, nil); err != nil {
		return // the monitor finds out
	}
	a.watching = true
	go a.watch(news)
}

// watch tells of addresses that go away while their resources run.
func (a *Agent) watch(news <-chan netlink.AddrUpdate) {
	for x := range news {
		ip, ok := netip.AddrFromSlice(x.LinkAddress.IP)
		if !ok || x.NewAddr {
			continue
		}
		a.mu.Lock()
		rsc, held := a.held[ip.Unmap()]
		a.mu.Unlock()
		if held {
			a.gone(rsc)
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.watching = false // the next monitor begins anew
}
