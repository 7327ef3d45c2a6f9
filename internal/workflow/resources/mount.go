package resources

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"mainstay/cib"
	"mainstay/cib/resolve"
)

// FindForeignMounts reports new file systems whose directory has another mount on this host. The agent
// probes only the mount point, so it would take a local disk for the shared one, or unmount it.
func FindForeignMounts(before, after *cib.Elem) (problems []cib.Problem) {
	old, config := listClaims(before), resolve.AsWritten(after)
	for _, c := range listClaims(after) {
		dir, isMount := strings.CutPrefix(c.what, "directory ")
		if isMount && !slices.Contains(old, c) && hasOtherMount(dir, config.Resource(c.owner).Params(nil)["device"]) {
			problems = append(problems, cib.Problem{ID: c.owner, Severity: cib.Error,
				Msg:    "resource " + c.owner + ": a file system is already mounted on " + dir,
				Remedy: "unmount it on every node; if it is the shared one, use --force"})
		}
	}
	return problems
}

func hasOtherMount(dir, device string) bool {
	var inside, parent, disk unix.Stat_t
	if unix.Stat(dir, &inside) != nil || unix.Stat(dir+"/..", &parent) != nil || inside.Dev == parent.Dev {
		return false
	}
	return unix.Stat(device, &disk) != nil || disk.Rdev != inside.Dev
}
