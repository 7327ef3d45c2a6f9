package sim

import (
	"bytes"
	"context"
	"maps"
	"slices"
)

// A connection to a remote node uses keys if that node has a key file.

func (m *Machine) storedKeys() [][]byte {
	return slices.Collect(slices.Chunk(m.disk.files[keyFile], keySize))
}

func (m *Machine) hasKey(key []byte) bool {
	return slices.ContainsFunc(m.storedKeys(), func(own []byte) bool { return bytes.Equal(own, key) })
}

func (o *outpost) storeKeys(keys [][]byte) error { return o.Save(keyFile, bytes.Join(keys, nil)) }

func (x *connection) usesKeys() bool { return x.post() != nil && x.post().disk.files[keyFile] != nil }

// authenticates stands for the TLS handshake, in which one end must know the other's newest key.
func (x *connection) authenticates() bool {
	return !x.usesKeys() || x.post().hasKey(x.from.storedKeys()[0]) || x.from.hasKey(x.post().storedKeys()[0])
}

func (x *connection) sendKeys() {
	if x.usesKeys() {
		x.SendKeys(x.from.storedKeys())
		x.stir()
	}
}

// Share implements rekey.Host.
func (k keyFiles) Share(ctx context.Context) []string {
	links, keys := k.remotes.to, k.machine.storedKeys()
	for _, name := range slices.Sorted(maps.Keys(links)) {
		links[name].sendKeys()
	}
	listUnconfirmed := func() []string {
		return slices.DeleteFunc(slices.Sorted(maps.Keys(links)), func(name string) bool {
			x := links[name]
			return !x.usesKeys() || x.links == 0 || x.state == closed || x.HasKeys(keys)
		})
	}
	if len(listUnconfirmed()) > 0 {
		k.await(func() bool { return len(listUnconfirmed()) == 0 || ctx.Err() != nil })
	}
	return listUnconfirmed()
}
