package setup

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"time"

	"mainstay/heartbeat"
	"mainstay/internal/host/hostfs"
)

// InspectHost collects the host name, addresses and services that translating a Heartbeat
// configuration needs.
func InspectHost(ctx context.Context, nodes []string) heartbeat.Host {
	h := heartbeat.Host{Addrs: map[string][]string{}, Names: map[string]string{}, Unit: FindService}
	h.Name, _ = os.Hostname()
	devices, _ := net.Interfaces()
	for _, d := range devices {
		addrs, _ := d.Addrs()
		for _, a := range addrs {
			if n, ok := a.(*net.IPNet); ok && !n.IP.IsLinkLocalUnicast() {
				h.Addrs[d.Name] = append(h.Addrs[d.Name], n.IP.String())
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for _, n := range nodes {
		if found, err := net.DefaultResolver.LookupHost(ctx, n); err == nil && !net.ParseIP(found[0]).IsLoopback() {
			h.Names[n] = found[0]
		}
	}
	return h
}

// FindService finds the unit or init script of a service.
func FindService(name string) string {
	for _, dir := range []string{"/etc/systemd/system", "/lib/systemd/system"} {
		if hostfs.Exists(filepath.Join(dir, name+".service")) {
			return "systemd:" + name
		}
	}
	if hostfs.Exists(filepath.Join("/etc/init.d", name)) {
		return "lsb:" + name
	}
	return ""
}
