package playground

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"
)

// The Ceph cluster of ScenarioOpenStack runs on a host that is not a node, so that no power cut or
// fence agent reaches it.
const (
	cephHost    = "ceph"
	cephDisk    = "playground-ceph" // not "ceph", which a directory given by mistake may have
	cephNumber  = 80                // selects addresses above those of all nodes
	cephScript  = "/usr/local/sbin/playground-ceph"
	cephTimeout = 5 * time.Minute
)

// CephAddress returns the address of the Ceph monitor.
func (*cloud) CephAddress() netip.Addr { return Networks()[0].Address(cephNumber) }

// rackCeph makes the Ceph host, if the cloud has one.
func (r *Room) rackCeph(lower []string) error {
	if !r.opts.Ceph {
		return nil
	}
	script, err := r.cloud.fillFile("ceph.sh")
	if err != nil {
		return err
	}
	p := plan{Name: cephHost, Dir: r.base.path(cephDisk), Root: r.opts.Root, Layers: lower, Payload: []string{cephScript},
		Files: []file{{Path: cephScript, Mode: 0o755, Text: script}}, Binds: []bind{{r.base.path("san"), sharedDir, false}}}
	r.ceph = &machine{number: cephNumber, name: cephHost, plan: p, hub: r.hub, group: newGroup(groupName(r.base.dir, cephHost)), left: func(bool) {}}
	return nil
}

// listHosts returns the nodes' machines and the Ceph host.
func (r *Room) listHosts() []*machine {
	if r.ceph == nil {
		return r.machines
	}
	return append(r.machines[:len(r.machines):len(r.machines)], r.ceph)
}

func (r *Room) startCeph() error {
	if r.ceph == nil {
		return nil
	}
	return errors.Join(r.ceph.powerOn(), r.save())
}

// awaitCeph gives the first node the files that the administrator of the Ceph cluster would hand over.
func (r *Room) awaitCeph(ctx context.Context) error {
	if r.ceph == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, cephTimeout)
	defer cancel()
	const fetch = "cd " + sharedDir + "/ceph 2>/dev/null && test -e ready && install -D -m 600 -t /root/ceph ceph.conf ceph.client.glance.keyring ceph.client.cinder.keyring"
	if _, err := r.Exec(ctx, nodeName(1), "/bin/sh", "-c", "until "+fetch+"; do sleep 0.5; done"); err != nil {
		return fmt.Errorf("wait for Ceph, whose logs are in %s: %w", r.base.path("san", "ceph"), err)
	}
	r.step("ceph", "a monitor and one OSD run at %s; on a node, use: ceph -c %s/ceph/admin.conf status", r.cloud.CephAddress(), sharedDir)
	return nil
}
