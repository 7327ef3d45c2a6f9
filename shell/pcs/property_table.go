package pcs

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
)

// propertyDefaults lists the cluster options that pcs shows, with their defaults. Like
// pcs, it takes those that are in the daemons' metadata.
func propertyDefaults() []pair {
	var out []pair
	for _, spec := range option.Cluster.Documented() {
		if spec.Daemons != 0 {
			out = append(out, pair{spec.ShellName(), spec.Default})
		}
	}
	return out
}

// choices are the values of options that have few.
func choices(name string) []string {
	o, _ := cib.ClusterOption(name)
	return slices.Clone(o.Choices)
}
