// Package cloudkeys keeps the keys and certificates of a generated OpenStack cloud. The cluster
// replicates them as secrets, and each controller installs them in the services' files.
package cloudkeys

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/secret"
	"mainstay/ops"
)

// The names of the secrets. They belong to no resource of the CIB.
const (
	owner        = "openstack"
	seedName     = "seed"
	settingsName = "settings"
)

// Node is a controller, or an image of one.
type Node struct {
	Root    string // directory that stands for "/"; "" on a running node
	Secrets string // directory of the secrets, below Root
	// Replicate stores secrets on all members. If it is nil, they are stored locally.
	Replicate func(context.Context, ops.KeepSecrets) error
	Now       time.Time
}

// Settings are the parts of the last applied description that later ones depend on.
type Settings struct {
	blueprint.Defaults
	ReplyQueues blueprint.QueueType `json:"reply_queues,omitempty"`
	// Names maps each certificate file to the names that it must be valid for.
	Names map[string][]string `json:"names,omitempty"`
	// Certificate is the operator's chain and key for the public address.
	Certificate string `json:"certificate,omitempty"`
	// Generation counts the manual renewals. A generated certificate of another generation is outdated.
	Generation int `json:"generation,omitempty"`
}

func (n Node) path(name string) string {
	if n.Root == "" {
		return name
	}
	return filepath.Join(n.Root, name)
}

func (n Node) store() secret.Store { return secret.Store{Dir: n.path(n.Secrets)} }

// read returns a secret, or nil if there is none.
func (n Node) read(name string) ([]byte, error) {
	s, err := n.store().Get(owner, name)
	if errors.Is(err, secret.ErrMissing) {
		return nil, nil
	}
	return s.Value, err
}

func (n Node) write(ctx context.Context, name string, value []byte) error {
	if n.Replicate == nil {
		return n.store().Put(secret.Secret{Resource: owner, Parameter: name, Value: value, Changed: n.Now})
	}
	return n.Replicate(ctx, ops.KeepSecrets{Secrets: []ops.Secret{{Resource: owner, Parameter: name, Value: string(value)}}})
}

// readJSON leaves value unchanged if there is no such secret.
func (n Node) readJSON(name string, value any) error {
	text, err := n.read(name)
	if err != nil || text == nil {
		return err
	}
	if err := json.Unmarshal(text, value); err != nil {
		return fmt.Errorf("secret %s of resource %s: %w", name, owner, err)
	}
	return nil
}

// writeJSON stores value unless it is already stored.
func (n Node) writeJSON(ctx context.Context, name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode the secret %s: %w", name, err)
	}
	if stored, err := n.read(name); err == nil && string(stored) == string(text) {
		return nil
	}
	return n.write(ctx, name, text)
}

// Seed returns the seed of the cloud's passwords, or nil if there is none yet.
func (n Node) Seed() ([]byte, error) { return n.read(seedName) }

// SetSeed stores the seed of a new cloud.
func (n Node) SetSeed(ctx context.Context, seed []byte) error { return n.write(ctx, seedName, seed) }

// Settings returns the stored settings, which are zero if there are none.
func (n Node) Settings() (Settings, error) {
	var s Settings
	err := n.readJSON(settingsName, &s)
	return s, err
}

// SetSettings stores the settings.
func (n Node) SetSettings(ctx context.Context, s Settings) error {
	return n.writeJSON(ctx, settingsName, s)
}

// Sync brings this node's keys and certificates up to date. A problem with the keys does not delay
// the certificates.
func (n Node) Sync(ctx context.Context) error {
	return errors.Join(n.SyncKeys(ctx), n.syncCertificates(ctx), n.renewMembers(ctx))
}

// Maintain is Sync, and also reports a certificate that is about to expire. With mayRotate, it
// rotates the Fernet keys if they are due.
func (n Node) Maintain(ctx context.Context, mayRotate bool) error {
	err := n.SyncKeys(ctx)
	if err == nil && mayRotate {
		err = n.rotateIfDue(ctx)
	}
	return errors.Join(err, n.syncCertificates(ctx), n.renewMembers(ctx), n.checkExpiry())
}
