// Package provision turns this host into a cluster node or remote node: it writes the
// configuration file and authentication key, and starts the daemon.
package provision

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
	"mainstay/internal/node"
	"mainstay/internal/workflow"
)

// Installer sets up and starts the node on this host.
type Installer struct {
	workflow.Env
	DaemonWait time.Duration // how long the daemon may take to start or stop; 0 for the default
	// Foreground runs this program with arguments in the current process. StartHere requires it.
	Foreground func(ctx context.Context, args []string) error

	ended <-chan error // exit of a daemon that the installer started
}

// New returns an installer.
func New(env workflow.Env) *Installer { return &Installer{Env: env} }

// Options describe the node to set up.
type Options struct {
	Name, Cluster string
	Engine        string // provider of membership: "ring" or "corosync"
	Tolerance     string // --stall-tolerance
	Addrs         []string
	Force         bool
	Kept          bool // the node's files are those that it runs with
	StartMode     StartMode
	NoStart       bool
	Foreground    bool
	Valid         time.Duration
	Etc, State    string
	File          string // the configuration file, if Etc and Engine do not determine it
	Port          int
}

// ConfigFile returns the path of the configuration file: Corosync's own if Corosync provides
// membership.
func (o *Options) ConfigFile() string {
	if o.File != "" {
		return o.File
	}
	usual := node.DefaultConfig
	if o.Engine == "corosync" {
		usual = node.CorosyncConfig
	}
	if o.Etc != "" {
		return filepath.Join(o.Etc, filepath.Base(usual))
	}
	return usual
}

// KeyFile returns the path of the authentication key.
func (o *Options) KeyFile() string {
	return filepath.Join(filepath.Dir(o.ConfigFile()), "authkey")
}

// Complete fills in the node name and the start mode.
func (o *Options) Complete() error {
	if o.Name == "" {
		host, err := os.Hostname()
		if err != nil {
			return failure.Newf(failure.Usage, "cannot determine the host name: %v", err).WithRemedy("specify --name")
		}
		o.Name, _, _ = strings.Cut(host, ".")
	}
	switch {
	case o.NoStart:
		o.StartMode = StartNothing
	case o.Foreground:
		o.StartMode = StartHere
	default:
		o.StartMode = StartMode(DefaultStartMode())
	}
	return nil
}

// AvoidConsolePort moves the join port if the console of a configuration uses it.
func (o *Options) AvoidConsolePort(config string) {
	c, _ := conf.Parse([]byte(config), "")
	o.Port = setup.PortBeside(o.Port, c.System.Console)
}

// TokenPort returns the port to put into an invitation; 0 stands for the default.
func TokenPort(o *Options) int {
	if o.Port == setup.Port {
		return 0
	}
	return o.Port
}
