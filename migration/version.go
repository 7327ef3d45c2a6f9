package migration

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// PacemakerVersion is the version that the cluster's DC ran, or "" if the CIB does not say.
func PacemakerVersion(root *cib.Elem) string {
	return release(option.DCVersion.Get(resolve.AsWritten(root).Options()))
}

// SameRelease compares two versions of Pacemaker without their build suffixes.
func SameRelease(a, b string) bool { return release(a) == release(b) }

// release reduces 2.1.5-8.el8-a3f44794f94 and 2.1.5+20221208.a3f44794f to 2.1.5.
func release(version string) string {
	if i := strings.IndexAny(version, "-+"); i >= 0 {
		return version[:i]
	}
	return version
}
