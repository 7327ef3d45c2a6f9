package daemon

import (
	"context"
	"path/filepath"
	"sync/atomic"

	"mainstay/engine"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/host"
	"mainstay/internal/node"
	"mainstay/internal/node/rekey"
	"mainstay/internal/node/workqueue"
	"mainstay/ops"
)

// keyring is the rekey.Host of a real node.
type keyring struct {
	config  Config
	host    host.Host
	file    *atomic.Pointer[configFile]
	queue   *workqueue.Queue
	links   *remote.Links
	service *rekey.Service
}

// NewKey implements rekey.Host.
func (k *keyring) NewKey() ([]byte, error) { return NewKey() }

// Path implements rekey.Host.
func (k *keyring) Path() string { return keyPath(k.config, k.file.Load().conf) }

// Read implements rekey.Host.
func (k *keyring) Read() ([][]byte, error) { return readKeys(k.config, k.file.Load().conf) }

// Store implements rekey.Host.
func (k *keyring) Store(keys [][]byte) error { return storeKeys(k.Path(), keys) }

// DeletePrevious implements rekey.Host.
func (k *keyring) DeletePrevious() error { return forgetOldKey(k.Path()) }

// Share implements rekey.Host.
func (k *keyring) Share(ctx context.Context) []string { return k.links.ShareKeys(ctx) }

// InUse implements rekey.Host.
func (k *keyring) InUse() [][]byte { return k.file.Load().keys }

// Adopt implements rekey.Host.
func (k *keyring) Adopt(key []byte) { k.host.Inject(node.Result{Value: storedKey(key)}) }

// Announce implements rekey.Host.
func (k *keyring) Announce(ctx context.Context, key []byte) error {
	_, err := ask(ctx, k.host, node.Call{Body: engine.Rekey{Key: key}})
	return err
}

// PeersHaveNewest implements rekey.Host.
func (k *keyring) PeersHaveNewest(ctx context.Context) bool {
	links, err := look(ctx, k.host)
	return err == nil && len(links.Lag) == 0
}

func (k *keyring) shareWithoutWaiting() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	k.Share(ctx)
}

// receive runs on the event loop.
func (k *keyring) receive(key []byte) {
	if len(k.InUse()) == 0 || k.Path() == "" {
		k.config.Log.Error("cannot apply the cluster's new authentication key: this node does not use a key file")
		return
	}
	k.service.Receive(key)
}

// storedKey carries the argument of Adopt to the event loop.
type storedKey []byte

// use runs on the event loop.
func (k *keyring) use(loop *node.Loop, key storedKey) {
	have := *k.file.Load()
	have.keys = rekey.Apply(have.keys, key)
	loop.SetKeys(have.keys)
	k.file.Store(&have)
	k.recordInUse()
	loop.ReconfigureLinks()
	k.config.Log.Info("authentication keys updated", "event", "key", "old_ones", len(have.keys)-1)
}

// recordInUse runs on the event loop.
func (k *keyring) recordInUse() {
	keys := k.InUse()
	k.queue.Add(func() { recordKeys(filepath.Join(k.config.RunDir, keyRecordFile), keys, k.config.Log) })
}

func (k *keyring) rotate(ctx context.Context) error {
	f := k.file.Load()
	switch {
	case engine.OnCorosync(f.conf):
		return &ops.Problem{Kind: ops.Invalid, Msg: "Corosync manages the links and the authentication key of this cluster",
			Remedy: "generate a key with corosync-keygen, copy it to all nodes, and run \"corosync-cfgtool -R\""}
	case !f.conf.Totem.Encrypted:
		return &ops.Problem{Kind: ops.Invalid, Msg: "cluster traffic is not encrypted, so no authentication key is in use", Remedy: makeKey}
	case k.Path() == "":
		return &ops.Problem{Kind: ops.Invalid, Msg: "the authentication key is set in the configuration file (totem.key)",
			Remedy: "change totem.key and run \"mainstay cluster reload\""}
	}
	return k.service.Rotate(ctx)
}
