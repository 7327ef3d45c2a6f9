package blueprint

import "mainstay/cib"

// IsActiveActive reports whether a CIB has the resources of a generated active/active cloud.
func IsActiveActive(root *cib.Elem) bool { return activeActive{}.findGenerated(root) != nil }

// ReadComputeHosts returns the nodes of a CIB that run the instances of a generated cloud.
func ReadComputeHosts(root *cib.Elem) []string { return readHosts(root).all }
