package cloudkeys

import (
	"context"

	"mainstay/blueprint"
)

// storageName is a secret of its own, because earlier releases rewrite the settings without the
// fields that they do not know.
const storageName = "storage"

// Storage has the storage backends of the last applied description, and the keys for them.
type Storage struct {
	blueprint.Storage
	Ceph blueprint.CephAccess `json:"ceph,omitzero"`
}

// Storage returns the stored backends, which are zero if there are none.
func (n Node) Storage() (Storage, error) {
	var s Storage
	err := n.readJSON(storageName, &s)
	return s, err
}

// SetStorage stores the backends. A cloud that never had any gets no secret.
func (n Node) SetStorage(ctx context.Context, s Storage) error {
	if stored, err := n.read(storageName); err == nil && stored == nil && s.Storage == (blueprint.Storage{}) {
		return nil
	}
	return n.writeJSON(ctx, storageName, s)
}
