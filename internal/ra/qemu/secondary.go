package qemu

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
)

// address is where a secondary listens.
type address struct {
	host  string
	ports [4]string
}

// The ports, by their use.
const (
	portDisk    = iota // the primary's writes, by NBD
	portState          // memory and devices
	portMirror         // what clients send
	portCompare        // what the secondary would answer; this goes the other way
)

// String is the address as a word has it.
func (a address) String() string { return a.host + "," + strings.Join(a.ports[:], ",") }

func parseAddress(text string) (address, error) {
	f := strings.Split(text, ",")
	_, err := netip.ParseAddr(f[0])
	for _, port := range f[1:] {
		if err == nil {
			_, err = strconv.ParseUint(port, 10, 16)
		}
	}
	if err != nil || len(f) != 1+len(address{}.ports) {
		return address{}, fmt.Errorf("invalid secondary address %q", text)
	}
	return address{f[0], [4]string(f[1:])}, nil
}

func (a address) at(port int) string { return net.JoinHostPort(a.host, a.ports[port]) }

// localAddress finds this host's address in the network for replication.
func (c Config) localAddress() (string, error) {
	_, network, err := net.ParseCIDR(c.Network)
	if err != nil {
		return "", err
	}
	all, err := net.InterfaceAddrs()
	if err != nil {
		return "", err
	}
	for _, a := range all {
		if ip, ok := a.(*net.IPNet); ok && network.Contains(ip.IP) {
			return ip.IP.String(), nil
		}
	}
	return "", fmt.Errorf("this host has no address in network %s; assign one, or ban the resource from this host", c.Network)
}

// freeAddress picks ports that are free now. If one is taken before QEMU has it, the
// primary invites again.
func (c Config) freeAddress() (a address, err error) {
	if a.host, err = c.localAddress(); err != nil {
		return a, err
	}
	for i := range a.ports {
		l, err := net.Listen("tcp", net.JoinHostPort(a.host, "0"))
		if err != nil {
			return a, err
		}
		defer l.Close()
		a.ports[i] = strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
	}
	return a, nil
}

func (g *Guest) listen(ctx context.Context, size uint64) (string, error) {
	if err := g.makeCopy(ctx, size); err != nil {
		return "", err
	}
	a, err := g.freeAddress()
	if err != nil {
		return "", err
	}
	disk, socket := quoted(g.Disk), "socket,server=on,wait=off,nodelay=on,host="+a.host
	err = g.start(ctx, "-incoming", "defer",
		"-drive", "if=none,id=parent,node-name=copy,driver="+g.Format+",file.filename="+disk,
		"-drive", "if=none,id=replica,driver=replication,mode=secondary,top-id=disk,file.driver=qcow2,file.file.filename="+disk+".active,"+
			"file.node-name="+activeNode+",file.backing.driver=qcow2,file.backing.file.filename="+disk+".hidden,file.backing.backing=copy",
		"-drive", quorum+"children.0=replica",
		"-chardev", socket+",id=mirror,port="+a.ports[portMirror],
		"-chardev", socket+",id=compare,port="+a.ports[portCompare],
		"-object", "filter-redirector,id=from-primary,netdev=net,queue=tx,indev=mirror",
		"-object", "filter-redirector,id=to-primary,netdev=net,queue=rx,outdev=compare",
		"-object", "filter-rewriter,id=rewriter,netdev=net,queue=all")
	if err != nil {
		return "", err
	}
	g.doubled.Store(true)
	return a.String(), g.qemu.run(ctx,
		command{"nbd-server-start", object{"addr": object{"type": "inet", "data": object{"host": a.host, "port": a.ports[portDisk]}}}},
		command{"block-export-add", object{"type": "nbd", "id": "export", "node-name": "copy", "name": "copy", "writable": true}},
		command{"migrate-incoming", object{"uri": "tcp:" + a.at(portState)}})
}

// takeOver resumes the guest only when its disk is complete without the overlays.
func (g *Guest) takeOver(ctx context.Context) (uint64, error) {
	if err := g.stopFollowing(ctx); err != nil {
		return 0, err
	}
	if err := g.merge().run(ctx, g.qemu.monitor); err != nil {
		return 0, err
	}
	ctx, cancel := g.withResponseTimeout(ctx)
	defer cancel()
	if err := g.plug(); err != nil {
		return 0, err
	}
	if err := g.leaveCOLO(ctx); err != nil {
		return 0, err
	}
	if err := g.qemu.run(ctx, removeObject("from-primary"), removeSocket("compare"), removeSocket("mirror")); err != nil {
		return 0, err
	}
	g.rewrites = true
	return g.serve(ctx)
}

// stopFollowing disconnects the primary, and leaves the guest paused and its images flushed.
func (g *Guest) stopFollowing(ctx context.Context) error {
	ctx, cancel := g.withResponseTimeout(ctx)
	defer cancel()
	if err := g.yank(ctx); err != nil {
		return err
	}
	// A checkpoint that has already arrived is still loaded, which resumes the guest.
	if err := await(ctx, func() (bool, error) { return g.checkpointsEnded.Load(), nil }); err != nil {
		return err
	}
	// "stop" flushes even if the guest is paused, but reports a failure only as an event.
	if err := g.qemu.run(ctx, removeObject("to-primary"), command{name: "nbd-server-stop"}, command{name: "stop"}); err != nil {
		return err
	}
	if g.diskFailed.Load() {
		return fmt.Errorf("cannot write to %s or its overlays", g.Disk)
	}
	g.doubled.Store(false)
	return nil
}
