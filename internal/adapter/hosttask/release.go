package hosttask

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"mainstay/blueprint"
	"mainstay/procedure"
)

const pythonPackages = "/usr/lib/python3/dist-packages"

// describeOpenStack names the OpenStack releases in a directory of Python packages.
func describeOpenStack(dir string) (string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("find the OpenStack release: %w", err)
	}
	var names, releases []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	for _, r := range blueprint.FindReleases(names) {
		releases = append(releases, r.String())
	}
	return cmp.Or(strings.Join(releases, " and "), procedure.NoOpenStack), nil
}
