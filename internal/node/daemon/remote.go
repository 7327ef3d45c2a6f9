package daemon

import (
	"os"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host"
	"mainstay/internal/node/failures"
	"mainstay/ops"
)

// remotes makes the connections of a real machine. Keys are read for each link, since a
// running cluster can change them.
func remotes(cfg Config, c *conf.Config, h host.Host) *remote.Links {
	return &remote.Links{Log: cfg.Log, Hosts: cfg.HostCache, Tell: func(x any) { h.Inject(x) }, Keys: func() ([][]byte, error) { return readKeys(cfg, c) }}
}

// inside is what the containers of bundles are given. A cluster whose key stands in its
// configuration has none to give.
func inside(cfg Config, c *conf.Config) runner.Inside {
	program, err := os.Executable()
	key := keyPath(cfg, c)
	if err != nil || key == "" {
		return runner.Inside{}
	}
	return runner.Inside{Program: program, Key: key}
}

// newRemoteRecorder returns a recorder whose records go to the member that holds the connection.
func newRemoteRecorder(h host.Host) *failures.Recorder {
	return &failures.Recorder{Now: time.Now, Publish: func(f ops.FailureRecord) { h.Inject(f) }}
}
