package cloudkeys

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/host/hostfs"
)

const (
	keystoneDir = "/etc/keystone"
	fernetKeys  = "fernet-keys"
)

// SyncKeys makes Keystone's key repositories on this node equal to the cluster's.
func (n Node) SyncKeys(ctx context.Context) error {
	return errors.Join(n.syncRepository(ctx, fernetKeys), n.syncRepository(ctx, "credential-keys"))
}

// syncRepository never overwrites a key that the cluster has not seen: data may depend on it.
func (n Node) syncRepository(ctx context.Context, name string) error {
	dir := n.path(filepath.Join(keystoneDir, name))
	local, err := readKeys(dir)
	if err != nil || len(local) == 0 { // apply has not run on this node yet
		return err
	}
	var shared repository
	if err := n.readJSON(name, &shared); err != nil {
		return err
	}
	seed, err := n.Seed()
	if err != nil {
		return err
	}
	switch {
	case local[0] == "":
		return fmt.Errorf("%s has no staged key; restore the file 0 from another controller", dir)
	case shared.Keys == nil || shared.precedes(local) && local[0] != shared.Keys[0]:
		return n.writeJSON(ctx, name, shared.replace(local, n.Now))
	case shared.supersedes(local) || local[0] == blueprint.Secrets{Seed: seed}.FirstStagedKey(name):
		return installKeys(dir, local, shared.Keys)
	}
	return fmt.Errorf("the keys in %s differ from those of the other controllers; move the directory aside and run \"mainstay openstack apply\"", dir)
}

// RotateKeys rotates the cluster's Fernet keys. Every running Keystone must have the staged key.
func (n Node) RotateKeys(ctx context.Context) error {
	var shared repository
	if err := n.readJSON(fernetKeys, &shared); err != nil {
		return err
	}
	if shared.Keys == nil {
		return errors.New("the cluster has no Fernet keys yet; run \"mainstay openstack apply\"")
	}
	return n.rotate(ctx, shared)
}

func (n Node) rotate(ctx context.Context, shared repository) error {
	config, err := os.ReadFile(n.path(filepath.Join(keystoneDir, "keystone.conf")))
	if err != nil {
		return fmt.Errorf("read the lifetime of tokens: %w", err)
	}
	lifetime, err := blueprint.ReadTokenLifetime(string(config))
	if err != nil {
		return fmt.Errorf("keystone.conf: %w", err)
	}
	staged := make([]byte, 32)
	rand.Read(staged)
	// The extra hour covers a controller that learns of a rotation late, and clock differences.
	return n.writeJSON(ctx, fernetKeys, shared.rotate(base64.URLEncoding.EncodeToString(staged), n.Now, lifetime+time.Hour))
}

// rotateIfDue needs no leader. Nodes that rotate at the same time promote the same staged key, and
// all members keep the same one of their results.
func (n Node) rotateIfDue(ctx context.Context) error {
	settings, err := n.Settings()
	if err != nil || settings.KeyRotation <= 0 {
		return err
	}
	var shared repository
	if err := n.readJSON(fernetKeys, &shared); err != nil || shared.Keys == nil || n.Now.Sub(shared.Rotated) < settings.KeyRotation {
		return err
	}
	return n.rotate(ctx, shared)
}

// readKeys ignores files whose names are not numbers, as Keystone does.
func readKeys(dir string) (map[int]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	keys := map[int]string{}
	for _, e := range entries {
		number, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, err
		}
		keys[number] = strings.TrimSpace(string(text))
	}
	return keys, nil
}

// installKeys writes the staged key last, so that Keystone, which reads the directory for every
// token, always finds the old staged key under one of its numbers.
func installKeys(dir string, have, want map[int]string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	for _, number := range slices.Backward(slices.Sorted(maps.Keys(want))) {
		if have[number] != want[number] {
			if err := writeKey(filepath.Join(dir, strconv.Itoa(number)), want[number], info.Sys().(*syscall.Stat_t)); err != nil {
				return fmt.Errorf("install a key in %s: %w", dir, err)
			}
		}
	}
	for number := range have {
		if want[number] == "" {
			if err := os.Remove(filepath.Join(dir, strconv.Itoa(number))); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

func writeKey(path, key string, owner *syscall.Stat_t) error {
	file, err := hostfs.Stage(path, 0o600)
	if err != nil {
		return err
	}
	defer file.Cleanup()
	if _, err := file.WriteString(key); err != nil {
		return err
	}
	if err := file.Chown(int(owner.Uid), int(owner.Gid)); err != nil {
		return err
	}
	return file.CloseAtomicallyReplace()
}
