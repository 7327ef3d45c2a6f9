// Package bmft sets up the two-node clusters of the bm_ft script, including MariaDB
// replication.
package bmft

import (
	"bytes"
	"context"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"mainstay/heartbeat"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/host/fips"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/text/bounded"
	"mainstay/internal/workflow/provision"
)

// Options are the options of bm_ft.
type Options struct {
	heartbeat.Pair
	DeadSeconds, WaitSeconds float64
	AutoFailback, Secret     string
	DatabaseName             string
	User, Password           string
	Dir, LogDir              string
	Snapshot, Conf, Binlog   string
	Self                     heartbeat.Machine
}

// DefaultSecret is the publicly known default of --auth_pass.
const DefaultSecret = "ha_password"

// Complete validates the options, fills in derived values, and returns the pair's set-up.
func (o *Options) Complete() (*heartbeat.Setup, error) {
	for _, need := range [][2]string{{"master_ip", o.Master.Address}, {"master_name", o.Master.Name}, {"slave_ip", o.Slave.Address}, {"slave_name", o.Slave.Name}} {
		if need[1] == "" {
			return nil, fmt.Errorf("--%s is required", need[0])
		}
	}
	switch o.AutoFailback {
	case "on", "legacy":
		o.Failback = true
	case "off":
	default:
		return nil, fmt.Errorf("invalid --auto_failback %q: expected on or off", o.AutoFailback)
	}
	if o.DeadSeconds != 0 && (o.DeadSeconds < 0.02 || o.DeadSeconds > 600) {
		return nil, fmt.Errorf("invalid --dead_time %v: expected 0.02 to 600 seconds", o.DeadSeconds)
	}
	o.Dead = time.Duration(o.DeadSeconds * float64(time.Second))
	if o.LogDir != "" {
		o.Log = filepath.Join(o.LogDir, "mainstay.log")
	}
	if o.DatabaseName != "" {
		if o.Address == "" {
			return nil, errors.New("--bm_db requires --common_ip, the address at which clients reach the database")
		}
		if o.Password == "" {
			if err := checkDerivation(); err != nil {
				return nil, err
			}
			o.Password = hex.EncodeToString(o.derive("replication", 16))
		}
		if err := plainWords(o.DatabaseName, o.User, o.Password, o.Binlog); err != nil {
			return nil, err
		}
		o.Database = &heartbeat.Database{Name: o.DatabaseName, User: o.User, Password: o.Password}
	}
	return o.Setup()
}

// checkDerivation returns an error if this process must not call derive.
func checkDerivation() error {
	return fips.Check("bm_ft derives keys from a password and a short salt")
}

// derive makes a secret of the password, the same on both machines.
func (o *Options) derive(what string, size int) []byte {
	key, err := pbkdf2.Key(sha256.New, o.Secret, []byte("bm_ft "+what+" "+o.Master.Name+" "+o.Slave.Name), 600_000, size)
	if err != nil {
		panic(err) // only for sizes that nobody asks for
	}
	return key
}

// pairing is the set-up of one node of a pair.
type pairing struct {
	*session.Session
	installer *provision.Installer
}

// SetUp configures and starts this node of a pair. The node that comes second loads the
// resources.
func SetUp(ctx context.Context, run *session.Session, s *heartbeat.Setup, o *Options) error {
	p := &pairing{Session: run, installer: provision.New(run.Workflow())}
	if err := checkDerivation(); err != nil {
		return err
	}
	if o.Secret == DefaultSecret {
		p.Errorf("warning: --auth_pass is not set, so anyone can derive this pair's keys from the default password\n")
	}
	installed := "" // the resource of the service, such as systemd:nova-compute
	host := o.Host(func(name string) string {
		installed = setup.FindService(name)
		return installed
	})
	config, resources := s.Config(host), s.Resources(host)
	files := provision.Options{Name: o.Self.Name, Etc: o.Dir, State: node.DefaultStateDir, Port: setup.Port, Force: p.Force}
	if err := files.Complete(); err != nil {
		return err
	}
	if err := p.writePair(&files, config, o.derive("link", 256)); err != nil {
		return err
	}
	if hostfs.Exists("/lib/systemd/system/heartbeat.service") {
		if err := runCommand(ctx, "systemctl", "disable", "--now", "heartbeat"); err != nil {
			return err
		}
	}
	if err := p.adoptService(ctx, o, installed, files.Kept); err != nil {
		return err
	}
	other := o.Slave
	if o.Self == o.Slave {
		other = o.Master
	}
	if o.DatabaseName != "" && hostfs.Exists(caughtUp) {
		p.Printf("the database already replicates from %s and was not changed; to load the snapshot again, remove %s first\n", other.Name, caughtUp)
	} else if o.DatabaseName != "" {
		if err := p.replicate(ctx, o, other); err != nil {
			return err
		}
	}
	if err := p.installer.StartNode(ctx, &files); err != nil {
		return err
	}
	if !p.awaitQuorum(ctx, time.Duration(o.WaitSeconds*float64(time.Second))) {
		p.Printf("%s is set up. Run bm_ft with the same options on %s to start the resources.\n", o.Self.Name, other.Name)
		return nil
	}
	if err := p.installer.AwaitNode(ctx, p.Client()); err != nil {
		return err
	}
	if err := p.Load(ctx, "resources", []byte(resources), session.LoadOptions{Quiet: true, MissingAgents: true}); err != nil {
		return err
	}
	p.Printf("%s and %s now form a pair; run \"mainstay status\" to see where resources run\n", o.Master.Name, o.Slave.Name)
	return nil
}

// writePair writes the node's files, unless an earlier run wrote the same.
func (p *pairing) writePair(files *provision.Options, config string, key []byte) error {
	oldConfig, err := bounded.ReadFile(files.ConfigFile())
	oldKey, keyErr := bounded.ReadFile(files.KeyFile())
	if err == nil && keyErr == nil && string(oldConfig) == config && bytes.Equal(oldKey, key) {
		files.Kept = true
		return nil
	}
	return p.installer.WriteFiles(files, config, key)
}

// awaitQuorum waits until the cluster has quorum, which a pair has once both were there.
func (p *pairing) awaitQuorum(ctx context.Context, patience time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		if n, err := p.Client().Node(ctx); err == nil && n.Quorum.Quorate {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-tick.C:
		}
	}
}

// runCommand carries out a command of the machine.
func runCommand(ctx context.Context, command ...string) error {
	if out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput(); err != nil {
		return face.Failf(face.Error, "%s: %v: %s", strings.Join(command, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}
