package pcsshell

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mainstay/conf"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/adapter/ssh"
	"mainstay/internal/api/client"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/workflow/provision"
	"mainstay/shell/pcs"
	"mainstay/ticket"
)

var (
	_ pcs.Host  = (*shell)(nil)
	_ pcs.Clock = (*shell)(nil)

	errConfigChanged = errors.New("the configuration file changed while the command ran; run it again")
)

// CurrentTime implements pcs.Clock.
func (s *shell) CurrentTime() time.Time { return s.Now() }

// NewUUID implements pcs.Host.
func (s *shell) NewUUID() string { return hex.EncodeToString(randomBytes(16)) }

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // documented never to fail
	return b
}

// ListSBDDevices implements pcs.Host.
func (s *shell) ListSBDDevices() ([]string, error) {
	if err := s.Outside("SBD"); err != nil {
		return nil, err
	}
	settings, err := disks.Load(s.Getenv, disks.Files())
	return settings.Devices, err
}

// ReadClusterConfig implements pcs.Host.
func (s *shell) ReadClusterConfig() ([]byte, error) {
	file, err := s.Client().ConfigFile(s.ctx)
	if errors.Is(err, client.ErrNoDaemon) {
		text, _, err := s.readLocalConfig()
		return text, err
	}
	return []byte(file.Text), err
}

func (s *shell) readLocalConfig() (text []byte, path string, err error) {
	if err := s.Outside("the configuration file"); err != nil {
		return nil, "", err
	}
	if etc := s.Getenv("MAINSTAY_ETC"); etc != "" {
		path = (&provision.Options{Etc: etc}).ConfigFile()
	}
	return provision.ReadConfig(path)
}

// applyHostEffect carries out the effects that change files and disks.
func (s *shell) applyHostEffect(e pcs.Effect) error {
	switch e := e.(type) {
	case pcs.Reconfigure:
		return s.reconfigure(e)
	case pcs.WriteBooth:
		return writeBooth(e)
	case pcs.Tool:
		r := s.Call(e.Args[0], e.Args[1:]...)
		if s.Printf("%s", r.Out); r.Code != 0 {
			return fmt.Errorf("%s failed: %s", e.Args[0], strings.TrimSpace(r.Err))
		}
		s.Errorf("%s", r.Err)
	case pcs.Sequence:
		for _, command := range e.Commands {
			if err := s.effect(command); err != nil {
				return err
			}
		}
	}
	return nil
}

// reconfigure changes the configuration file: through the daemon if it runs, else through ssh.
func (s *shell) reconfigure(e pcs.Reconfigure) error {
	if e.Path != "" {
		return hostfs.Save(e.Path, []byte(e.After), 0o644)
	}
	before, _ := conf.Parse([]byte(e.Before), "")
	after, _ := conf.Parse([]byte(e.After), "")
	if _, err := s.Client().Node(s.ctx); errors.Is(err, client.ErrNoDaemon) {
		return s.reconfigureStopped(after.Nodes, e)
	}
	_, _, err := provision.New(s.Workflow()).EditConfig(s.ctx, func(current []byte) ([]byte, error) {
		if string(current) != e.Before {
			return nil, errConfigChanged
		}
		return []byte(e.After), nil
	})
	if err != nil {
		return err
	}
	for _, change := range conf.Diff(before, after) {
		if !change.Live {
			s.Errorf("Warning: not in effect yet: %s\n", change)
		}
	}
	return provision.New(s.Workflow()).ReportOfflineNodes(s.ctx)
}

// replaceScript replaces the file $1 with standard input, and keeps its owner and mode.
const replaceScript = `f=$(readlink -f "$1") && cp -p "$f" "$f.new" && cat >"$f.new" && sync "$f.new" && mv "$f.new" "$f"`

// reconfigureStopped changes the file on all nodes of a stopped cluster. It first verifies
// that each has the same file, so that an unreachable node leaves all of them unchanged.
// The local file comes last, so that the command can be repeated after a failure.
func (s *shell) reconfigureStopped(nodes []conf.Node, e pcs.Reconfigure) error {
	_, path, err := s.readLocalConfig()
	if err != nil {
		return err
	}
	self := s.Getenv("MAINSTAY_NAME")
	if self == "" {
		self = s.Local()
	}
	remote := ssh.New(s.Getenv, self)
	var others []string
	for _, n := range nodes {
		if n.Name == self {
			continue
		}
		text, err := remote.Run(s.ctx, n.Name, nil, "cat", path)
		if err == nil && string(text) != e.Before && string(text) != e.After {
			err = fmt.Errorf("%s: %s differs from the local file", n.Name, path)
		}
		if err != nil {
			return fmt.Errorf("%w\n  nothing was changed; start the cluster and repeat the command, or run it on every node with --corosync_conf %s", err, path)
		}
		others = append(others, n.Name)
	}
	for _, name := range others {
		if _, err := remote.Run(s.ctx, name, strings.NewReader(e.After), "sh", "-c", replaceScript, "sh", path); err != nil {
			return fmt.Errorf("%w\n  the nodes may now have different files; repeat the command before you start the cluster", err)
		}
		s.Errorf("%s: Succeeded\n", name)
	}
	return hostfs.Save(path, []byte(e.After), 0o644)
}

func writeBooth(e pcs.WriteBooth) error {
	// A new file has no ticket yet, which is not an error here.
	if _, err := ticket.ParseConf(strings.TrimSuffix(filepath.Base(e.Path), ".conf"), e.Text+"ticket = pcs-validation\n"); err != nil {
		return fmt.Errorf("the booth configuration would be invalid: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(e.Path), 0o755); err != nil {
		return fmt.Errorf("cannot create the booth directory: %w", err)
	}
	if e.KeyPath != "" {
		if err := hostfs.Save(e.KeyPath, []byte(hex.EncodeToString(randomBytes(32))), 0o600); err != nil {
			return fmt.Errorf("cannot write the booth key: %w", err)
		}
	}
	return hostfs.Save(e.Path, []byte(e.Text), 0o644)
}
