package resolve

import (
	"slices"

	"mainstay/cib"
)

// Affinity is a colocation with a finite score, as it applies to one primitive or bundle.
type Affinity struct {
	Dependent *Resource
	With      []*Resource
	Score     int
}

// Affinities lists the colocations that stickiness can outweigh.
func (c *Config) Affinities() (out []Affinity) {
	x := c.relations()
	for _, r := range c.resources {
		for _, rel := range x.of[r] {
			if rel.score != 0 && max(rel.score, -rel.score) < cib.Infinity && slices.Contains(rel.then, r) {
				out = append(out, Affinity{r, rel.first, rel.score})
			}
		}
	}
	return out
}
