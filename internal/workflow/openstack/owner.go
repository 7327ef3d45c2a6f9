package openstack

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"mainstay/internal/text/bounded"
)

// owner returns the IDs of "user:group" on this host.
func owner(names string) (uid, gid int, err error) {
	name, group, _ := strings.Cut(names, ":")
	u, err := user.Lookup(name)
	if err != nil {
		return 0, 0, fmt.Errorf("user %s not found", name)
	}
	g, err := user.LookupGroup(group)
	if err != nil {
		return 0, 0, fmt.Errorf("group %s not found", group)
	}
	uid, _ = strconv.Atoi(u.Uid) // numbers on every Linux
	gid, _ = strconv.Atoi(g.Gid)
	return uid, gid, nil
}

// hasAccounts reports whether root is an image with users of its own.
func hasAccounts(root string) bool {
	_, err := os.Stat(filepath.Join(root, "etc/passwd"))
	return root != "" && err == nil
}

// findOwner is owner for a file below root. The IDs of an image differ from the host's.
func findOwner(root, names string) (uid, gid int, err error) {
	if !hasAccounts(root) {
		return owner(names)
	}
	name, group, _ := strings.Cut(names, ":")
	if uid, err = findID(filepath.Join(root, "etc/passwd"), name); err == nil {
		gid, err = findID(filepath.Join(root, "etc/group"), group)
	}
	return uid, gid, err
}

func findID(file, name string) (int, error) {
	text, err := bounded.ReadFile(file)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Split(line, ":"); len(fields) > 2 && fields[0] == name {
			return strconv.Atoi(fields[2])
		}
	}
	return 0, fmt.Errorf("%s is not in %s", name, file)
}
