package runner

import (
	"path/filepath"
	"slices"
	"strings"

	"mainstay/agent"
)

// Inside is what the containers of bundles are given of this machine, so that the cluster
// can run services in them.
type Inside struct {
	Program string // the executor; "": containers have one of their own
	Key     string // file of the cluster's key
}

// peerKey has a container get the key that Pacemaker's executor in it wants. Only bundles
// with a resource inside say it.
const peerKey = " -v /etc/pacemaker/authkey:/etc/pacemaker/authkey"

// KeyVariable names, inside of a container, the file of the cluster's key.
const KeyVariable = "MAINSTAY_REMOTE_KEY"

// Executors are the names by which images start Pacemaker's executor.
func Executors() []string { return []string{"pacemaker_remoted", "pacemaker-remoted"} }

// enclose puts our executor and our key into the container that is to be started, where the
// image and the options have those of Pacemaker: images made for its bundles work as they
// are. The key comes with its directory, because a file that is replaced when the cluster
// changes its key would stay the old one in there.
func (in Inside) enclose(c agent.Call, options string) string {
	if in.Program == "" || !slices.Contains([]string{"podman", "docker"}, c.Name.Type) || !strings.Contains(options, peerKey) {
		return options
	}
	dir := filepath.Dir(in.Key)
	ours := " -e " + KeyVariable + "=" + in.Key + " -v " + dir + ":" + dir + ":ro"
	for _, name := range Executors() {
		ours += " -v " + in.Program + ":/usr/sbin/" + name + ":ro"
	}
	return strings.Replace(options, peerKey, ours, 1)
}
