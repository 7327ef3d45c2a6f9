package daemon

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"
	"sync"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/device"
	"mainstay/internal/host"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/quorum"
)

// arbiter keeps the client of the quorum device that the configuration asks for.
type arbiter struct {
	config Config
	host   host.Host
	self   member.NodeID

	one    sync.Mutex  // configure runs once at a time
	bare   func() bool // the client has no certificate, though it wants one: it may come
	mu     sync.Mutex
	device *device.Device // nil: none is configured
	used   *conf.Config
	key    []byte // see witnessKey
	last   engine.QuorumChanged
}

// configure starts, restarts or ends the client, as the newest configuration wants
// it. It may take a second, so the loop has it run beside.
func (a *arbiter) configure(newest func() configFile) {
	a.one.Lock()
	defer a.one.Unlock()
	file := newest()
	c := file.conf
	if a.used != nil && sameDevice(a.used, c) && !a.needsNewKey(file) && (a.bare == nil || !a.bare()) {
		return
	}
	var next *device.Device
	a.swap(nil, file)
	if c.Quorum.Device != nil && !engine.OnCorosync(c) {
		next = device.Start(a.settings(file))
		a.swap(next, file)
	}
}

// needsNewKey reports whether the client is to restart with the key from a rekey. The witness may
// not know that key yet, so this waits until quorum does not depend on its vote.
func (a *arbiter) needsNewKey(file configFile) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !bytes.Equal(a.key, witnessKey(file)) && len(a.last.View.Members) == len(file.conf.Nodes)
}

// swap puts another client in the place of the present one, which is ended.
func (a *arbiter) swap(d *device.Device, file configFile) {
	a.mu.Lock()
	old := a.device
	a.device, a.used, a.key = d, file.conf, witnessKey(file)
	a.stand(a.last)
	a.mu.Unlock()
	if old != nil {
		old.Stop()
	}
}

// sameDevice tells whether two configurations need the same client.
func sameDevice(x, y *conf.Config) bool {
	return reflect.DeepEqual(x.Quorum.Device, y.Quorum.Device) && reflect.DeepEqual(node.ListNodeIDs(x), node.ListNodeIDs(y)) &&
		x.Heartbeat() == y.Heartbeat() && x.DeviceGrace() == y.DeviceGrace() && x.Totem.ClusterName == y.Totem.ClusterName
}

// standing passes on where the node stands. It runs in the loop.
func (a *arbiter) standing(s engine.QuorumChanged) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.last = s
	a.stand(s)
}

func (a *arbiter) stand(s engine.QuorumChanged) {
	if a.device != nil {
		a.device.Stand(s.View, s.Votes, node.ListNodeIDs(a.used))
	}
}

// status tells how the device is; nil: none is configured.
func (a *arbiter) status() *device.Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.device == nil {
		return nil
	}
	s := a.device.Status()
	return &s
}

// stop ends the client when the loop has ended.
func (a *arbiter) stop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.device != nil {
		a.device.Stop()
	}
}

// settings are those of the configuration file.
func (a *arbiter) settings(file configFile) device.Config {
	c := file.conf
	d, net := c.Quorum.Device, c.Quorum.Device.Net
	out := device.Config{
		Host: net.Host, Port: net.Port, Network: map[int]string{4: "tcp4", 6: "tcp6"}[net.IPVersion],
		Now: a.host.Now, Vote: a.vote, Log: a.config.Log, Hosts: a.config.HostCache,
		Client: node.DeviceClient(c, a.self),
		Checks: device.Checks{Timeout: orElse(d.Heuristics.Timeout, 5*time.Second), SyncTimeout: orElse(d.Heuristics.SyncTimeout, 15*time.Second)},
	}
	out.TLS, a.bare = identity(a.config, file)
	if out.Network == "" {
		out.Network = "tcp"
	}
	for _, x := range d.Heuristics.Exec {
		words, err := device.Split(x.Command)
		if err != nil {
			a.config.Log.Warn("ignoring an invalid quorum device heuristic", "key", "quorum.device.heuristics.exec_"+x.Name, "error", err)
			continue
		}
		out.Checks.Commands = append(out.Checks.Commands, words)
	}
	if h := d.Heuristics; h.Mode != "off" && len(out.Checks.Commands) > 0 {
		out.Client.Heuristics.On = true
		if h.Mode == "on" {
			out.Client.Heuristics.Interval = orElse(h.Interval, 30*time.Second)
		}
	}
	return out
}

func orElse(d, def time.Duration) time.Duration {
	if d > 0 {
		return d
	}
	return def
}

// vote has the loop count what the device says.
func (a *arbiter) vote(ctx context.Context, v quorum.Device) {
	counted := make(chan struct{})
	a.host.Inject(node.DeviceVote{Device: v, Counted: counted})
	select {
	case <-counted:
	case <-ctx.Done():
	}
}

// identity finds the certificate for the arbiter: the cluster's own if the arbiter
// is a witness that the configuration names by its fingerprint, else a file beside
// the configuration or where Corosync's tools leave it. nil: there is none. It is
// cached, because opening Corosync's file takes a good part of a second; bare says
// that this failed.
func identity(cfg Config, file configFile) (of func() (*tls.Config, error), bare func() bool) {
	net := file.conf.Quorum.Device.Net
	if net.TLS == "off" {
		return nil, nil
	}
	load := device.CacheIdentity(func() (*device.Identity, error) {
		if net.Fingerprint == "" {
			return device.LoadIdentity(filepath.Join(filepath.Dir(cfg.configPath()), "qdevice"), device.CertutilDir)
		}
		print, err := device.ParseFingerprint(net.Fingerprint)
		if err != nil {
			return nil, err
		}
		if file.newest() == nil {
			return nil, errors.New("the quorum device server requires an authentication key, but this cluster does not have one")
		}
		return device.ClusterIdentity(file.conf.Totem.ClusterName, file.newest(), print)
	})
	_, err := load()
	if errors.Is(err, fs.ErrNotExist) {
		cfg.Log.Warn("no client certificate found for the quorum device; this node can connect only to a quorum device server that does not offer TLS", "error", err)
		return nil, func() bool { return true }
	}
	if err != nil {
		cfg.Log.Warn("cannot load the client certificate for the quorum device", "error", err)
	}
	bare = func() bool {
		_, err := load()
		return err != nil
	}
	return func() (*tls.Config, error) {
		id, err := load()
		if err != nil {
			return nil, fmt.Errorf("cannot load the client certificate: %w", err)
		}
		return id.TLS(), nil
	}, bare
}
