package cib

import "mainstay/cib/option"

// Description tells users what a cluster option does.
type Description struct{ Name, Default, Text string }

// DescribeClusterOptions lists the cluster options under the names that crmsh and pcs
// know, each with its default. An option without a text is accepted and has no effect.
func DescribeClusterOptions() []Description {
	var out []Description
	for _, spec := range option.Cluster.Documented() {
		out = append(out, Description{spec.ShellName(), spec.Default, spec.Help})
	}
	return out
}
