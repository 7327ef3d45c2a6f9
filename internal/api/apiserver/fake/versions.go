package fake

import (
	"slices"

	"mainstay/ops"
)

// StoreVersion adds a version of the configuration, as the newest.
func (c *Cluster) StoreVersion(v ops.StoredVersion) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.versions = slices.Insert(c.versions, 0, v)
}

func (c *Cluster) listVersions() []ops.ConfigVersion {
	out := []ops.ConfigVersion{}
	for _, v := range c.versions {
		out = append(out, v.ConfigVersion)
	}
	return out
}

func (c *Cluster) readVersion(number string) (any, error) {
	for _, v := range c.versions {
		if v.Version == number {
			return v, nil
		}
	}
	return nil, ops.Problemf(ops.NotFound, "configuration version %s is not stored on this node", number)
}
