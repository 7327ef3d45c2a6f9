package fake

import (
	"slices"

	"mainstay/cib"
	"mainstay/ops"
)

// Lose keeps a configuration as one that gave way.
func (c *Cluster) Lose(l ops.Lost, config, base *cib.Elem) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lost = append(c.lost, ops.LostCIB{Lost: l, Config: config, Base: base})
}

func (c *Cluster) listLost() []ops.Lost {
	out := []ops.Lost{}
	for _, l := range c.lost {
		out = append(out, l.Lost)
	}
	return out
}

func (c *Cluster) readLost(name string) (any, error) {
	for _, l := range c.lost {
		if l.Name == name {
			return l, nil
		}
	}
	return nil, ops.Problemf(ops.NotFound, "superseded configuration %s not found", name)
}

func (c *Cluster) dropLost(name string) error {
	if _, err := c.readLost(name); err != nil {
		return err
	}
	c.note("drop lost", name)
	c.lost = slices.DeleteFunc(c.lost, func(l ops.LostCIB) bool { return l.Name == name })
	return nil
}
