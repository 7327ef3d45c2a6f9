package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/node"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/rekey"
)

// Open implements platform.Files.
func (p *program) Open(path string) (io.ReadCloser, error) {
	data, err := p.ReadFile(path)
	return io.NopCloser(bytes.NewReader(data)), err
}

// ReadFile implements platform.Files.
func (p *program) ReadFile(path string) ([]byte, error) { return p.machine.Read(path) }

// configDir is on the file system of confFile, which the faults of the state disk spare.
const configDir = "etc"

// WriteFile implements platform.Files.
func (p *program) WriteFile(path string, data []byte) error {
	if strings.HasPrefix(path, configDir+"/") {
		p.machine.disk.files[path] = data
		return nil
	}
	return p.machine.Save(path, data)
}

// WriteUnsynced implements platform.Files.
func (p *program) WriteUnsynced(path string, data []byte) error { return p.machine.Save(path, data) }

// ListFiles implements platform.Files.
func (p *program) ListFiles(dir string) ([]string, error) { return p.machine.List(dir) }

// FileSize implements platform.Files.
func (p *program) FileSize(path string) (int64, error) {
	data, err := p.ReadFile(path)
	return int64(len(data)), err
}

// RemoveFile implements platform.Files.
func (p *program) RemoveFile(path string) error {
	p.machine.Remove(path)
	return nil
}

// awaitSync takes as long as a few synced writes on a busy disk.
func (p *program) awaitSync() { p.sleep(60 * p.machine.writeTime()) }

const secretsDir = "secrets"

// secretFiles are a machine's secrets.
type secretFiles struct{ *program }

func secretPath(resource, parameter string) string {
	return secretsDir + "/" + resource + " " + parameter
}

// Get implements secret.Reader.
func (f secretFiles) Get(resource, parameter string) (x secret.Secret, err error) {
	data, err := f.ReadFile(secretPath(resource, parameter))
	if err == nil {
		err = json.Unmarshal(data, &x)
	}
	return x, err
}

// All implements secret.Reader.
func (f secretFiles) All() (all []secret.Secret, err error) {
	names, err := f.ListFiles(secretsDir)
	for _, name := range names {
		resource, parameter, _ := strings.Cut(name, " ")
		if x, err := f.Get(resource, parameter); err == nil {
			all = append(all, x)
		}
	}
	return all, err
}

// Put implements secret.ReadWriter.
func (f secretFiles) Put(x secret.Secret) error {
	if f.machine.post == nil { // a remote node stores them within an event
		f.awaitSync()
	}
	if x.Gone {
		return f.RemoveFile(secretPath(x.Resource, x.Parameter))
	}
	return f.WriteFile(secretPath(x.Resource, x.Parameter), bus.Encode(x))
}

const (
	keyFile = "authkey" // has all keys, the newest first
	keySize = 128
)

// keyFiles is the rekey.Host of a daemon.
type keyFiles struct{ *nodeServices }

// NewKey implements rekey.Host.
func (k keyFiles) NewKey() ([]byte, error) { return fmt.Appendf(nil, "%*s", keySize, k.NewID()), nil }

// Path implements rekey.Host.
func (k keyFiles) Path() string { return keyFile }

// Read implements rekey.Host.
func (k keyFiles) Read() ([][]byte, error) {
	data, err := k.ReadFile(keyFile)
	return slices.Collect(slices.Chunk(data, keySize)), err
}

// Store implements rekey.Host.
func (k keyFiles) Store(keys [][]byte) error {
	k.awaitSync()
	return k.WriteFile(keyFile, bytes.Join(keys, nil))
}

// DeletePrevious implements rekey.Host. It needs no free space.
func (k keyFiles) DeletePrevious() error {
	k.machine.disk.files[keyFile] = k.machine.disk.files[keyFile][:keySize]
	return nil
}

// InUse implements rekey.Host.
func (k keyFiles) InUse() [][]byte { return k.keys }

// Adopt implements rekey.Host.
func (k keyFiles) Adopt(key []byte) {
	k.onLoop(func() {
		k.keys = rekey.Apply(k.keys, key)
		k.loop.SetKeys(k.keys)
		k.loop.ReconfigureLinks()
	})
}

// Announce implements rekey.Host.
func (k keyFiles) Announce(ctx context.Context, key []byte) error {
	return k.submit(ctx, engine.Rekey{Key: key})
}

// PeersHaveNewest implements rekey.Host.
func (k keyFiles) PeersHaveNewest(ctx context.Context) bool {
	links, err := platform.Await(ctx, k, func(deliver func(node.Links)) { k.inject(node.Look{Answer: deliver}) })
	return err == nil && len(links.Lag) == 0
}
