package cli

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// cloudWait is how long a group of a cloud's services may take to start.
const cloudWait = 15 * time.Minute

// The cloud's passwords are made of one seed, which the members keep as they keep the
// secret parameters of resources.
const (
	seedOf   = "openstack"
	seedName = "seed"
)

// cloudSite is a node of a described cloud: how its files are, and how they should be.
type cloudSite struct {
	cloud   *blueprint.Cloud
	node    blueprint.Node
	secrets blueprint.Secrets
	below   string // folder that stands for the machine
	files   []cloudFile
	enabled []string  // units that would start beside the cluster
	absent  []string  // units that no package has brought
	root    *cib.Elem // nil if there is no cluster to ask
}

// cloudFile is one file with both texts.
type cloudFile struct {
	blueprint.File
	path       string
	have, want string
	there      bool
}

func (f cloudFile) changes() bool { return !f.there || !f.Once && f.have != f.want }

// cloudSite reads a description, and what is there. Only with draw are passwords made.
func (a *app) cloudSite(ctx context.Context, file string, o cloudOptions, draw bool) (*cloudSite, error) {
	text, err := a.Input(file)
	if err != nil {
		return nil, err
	}
	cloud, problems := blueprint.Parse(text, file)
	for _, p := range problems {
		a.Errorf("%s\n", finding(p))
	}
	if conf.Failed(problems) {
		return nil, face.Failf(face.BadData, "%s describes no cloud; nothing was changed", file)
	}
	s := &cloudSite{cloud: cloud, below: o.root}
	if o.root == "" {
		s.root, err = a.CIB(ctx)
		if errors.Is(err, client.ErrNoDaemon) && !draw {
			err = nil
		}
		if err != nil {
			return nil, err
		}
		s.enabled, s.absent = cloudUnits(ctx, cloud.Units())
	}
	if s.node, err = a.cloudNode(ctx, cloud, o); err != nil {
		return nil, err
	}
	if s.secrets, err = a.cloudSecrets(ctx, s, draw); err != nil {
		return nil, err
	}
	if cloud.Own != "" {
		if s.secrets.Own, err = a.ownPasswords(cloud); err != nil {
			return nil, err
		}
	}
	return s, s.read()
}

// cloudNode finds out which node of the cloud this machine is.
func (a *app) cloudNode(ctx context.Context, c *blueprint.Cloud, o cloudOptions) (blueprint.Node, error) {
	name := o.node
	if name == "" && o.root == "" {
		if state, err := a.Client().Node(ctx); err == nil {
			name = state.Self
		}
	}
	if name == "" {
		name, _ = os.Hostname() // without one, no node matches
	}
	n, ok := c.Node(name)
	if !ok {
		var all []string
		for _, n := range c.Nodes {
			all = append(all, n.Name)
		}
		return n, face.Failf(face.NoSuch, "the description has no node %q, only %s\n  remedy: add it there, or say which one is meant: --node NAME", name, strings.Join(all, ", "))
	}
	return n, nil
}

// cloudSecrets reads the seed, or draws it if the cloud is new.
func (a *app) cloudSecrets(ctx context.Context, s *cloudSite, draw bool) (blueprint.Secrets, error) {
	store := secret.Store{Dir: filepath.Join(s.below, cmp.Or(a.Getenv("MAINSTAY_SECRETS"), secret.Dir))}
	out := blueprint.Secrets{}
	have, err := store.Get(seedOf, seedName)
	switch {
	case err == nil:
		out.Seed = have.Value
		return out, nil
	case !errors.Is(err, secret.ErrMissing):
		return out, face.Failf(face.BadConfig, "%v\n  remedy: run \"cibsecret sync\" on another node of the cloud", err)
	case !draw:
		return out, nil
	case s.root != nil && intent.Resource(s.root, "vip") != nil:
		return out, face.Failf(face.NotConfigured, "the cloud has passwords already, and this node lacks them\n  remedy: run \"cibsecret sync\" on a node where \"mainstay openstack apply\" was run")
	}
	seed := rand.Text() + rand.Text()
	if s.below != "" {
		err = store.Put(secret.Secret{Resource: seedOf, Parameter: seedName, Value: []byte(seed), Changed: a.Now()})
	} else {
		err = a.Client().Tell(ctx, ops.KeepSecrets{Secrets: []ops.Secret{{Resource: seedOf, Parameter: seedName, Value: seed}}})
	}
	if err != nil {
		return out, err
	}
	have, err = store.Get(seedOf, seedName) // another node may have been quicker
	out.Seed = have.Value
	return out, err
}

// ownPasswords reads the file of passwords that its operator has already.
func (a *app) ownPasswords(c *blueprint.Cloud) (map[string]string, error) {
	text, err := a.Input(c.Own)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(c.Own); err != nil || info.Mode()&0o077 != 0 {
		return nil, face.Failf(face.Unsafe, "%s: others than its owner may read these passwords\n  remedy: chmod 600 %s", c.Own, c.Own)
	}
	own, problems := c.Passwords(text, c.Own)
	for _, p := range problems {
		a.Errorf("%s\n", finding(p))
	}
	if conf.Failed(problems) {
		return nil, face.Failf(face.BadData, "%s: the passwords cannot be used; nothing was changed", c.Own)
	}
	return own, nil
}

// read compares all files with what they should be.
func (s *cloudSite) read() error {
	_, err := os.Stat("/sys/module/apparmor")
	m := blueprint.Machine{}
	if s.below == "" {
		m = blueprint.Machine{NoAppArmor: err != nil, CPUs: runtime.NumCPU()}
	}
	for _, f := range s.cloud.Files(s.node, s.secrets, m) {
		path := filepath.Join("/", s.below, f.Path)
		if s.below != "" {
			path = filepath.Join(s.below, f.Path)
		}
		text, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &face.Failure{Code: face.NoInput, Err: err}
		}
		if bytes.IndexByte(text, 0) >= 0 {
			return face.Failf(face.BadData, "%s is no text in UTF-8\n  remedy: save it as such, or remove it", path)
		}
		s.files = append(s.files, cloudFile{File: f, path: path, have: string(text), want: f.Text(string(text)), there: err == nil})
	}
	return nil
}

// tellFiles shows what would change, without any secret.
func (a *app) tellFiles(s *cloudSite) int {
	changed := 0
	for _, f := range s.files {
		if !f.changes() {
			continue
		}
		changed++
		a.Printf("%s\n", f.path)
		if f.Secret {
			a.Printf("  its content is secret\n")
			continue
		}
		said := map[string]bool{}
		for _, l := range insight.Diff(blueprint.Outline(f.have), blueprint.Outline(f.want)) {
			if l = s.secrets.Hide(l); !said["-"+strings.TrimPrefix(l, "+")] {
				a.Printf("  %s\n", l)
			} else {
				a.Printf("  +(another secret)\n")
			}
			said[l] = true
		}
	}
	return changed
}

// tellLeftovers names lines of the operator's that will be at odds with the cloud's.
func (a *app) tellLeftovers(s *cloudSite) {
	var all []blueprint.Source
	for _, f := range s.files {
		if !f.Secret {
			all = append(all, blueprint.Source{Path: f.path, Text: f.want, Sure: true})
		}
		if info, err := os.Stat(f.path); err == nil && f.Mode&0o007 == 0 && info.Mode()&0o007 != 0 {
			a.Errorf("%s: warning: everybody on this machine can read it, and it has passwords\n    remedy: chmod o= %s\n", f.path, f.path)
		}
	}
	for _, p := range blueprint.Check(all) {
		a.Errorf("%s\n", finding(p))
	}
}

// missing names packages without which there is no service, or no owner of its files.
func (s *cloudSite) missing() error {
	if s.below != "" {
		return nil
	}
	what := ""
	for _, f := range s.files {
		if _, _, err := owner(f.Owner); err != nil && !f.there {
			what = fmt.Sprintf("%s: %v", f.path, err)
		}
	}
	if len(s.absent) > 0 {
		what = "not installed: " + strings.Join(s.absent, ", ")
	}
	if what == "" {
		return nil
	}
	return face.Failf(face.NotInstalled, "%s\n  remedy: install the cloud's packages first: apt-get install --no-install-recommends %s", what, strings.Join(s.cloud.Packages(), " "))
}

func owner(names string) (uid, gid int, err error) {
	name, group, _ := strings.Cut(names, ":")
	u, err := user.Lookup(name)
	if err != nil {
		return 0, 0, fmt.Errorf("there is no user %s", name)
	}
	g, err := user.LookupGroup(group)
	if err != nil {
		return 0, 0, fmt.Errorf("there is no group %s", group)
	}
	uid, _ = strconv.Atoi(u.Uid) // numbers on every Linux
	gid, _ = strconv.Atoi(g.Gid)
	return uid, gid, nil
}

// writeFiles writes what differs, and returns the resources that read it at their start.
func (a *app) writeFiles(ctx context.Context, s *cloudSite) ([]string, error) {
	var stale []string
	for _, f := range s.files {
		if !f.changes() {
			continue
		}
		if f.Path == blueprint.Balancer {
			if err := tryBalancer(ctx, f); err != nil {
				return stale, err
			}
		}
		if err := f.write(s.below != ""); err != nil {
			return stale, &face.Failure{Code: face.CantCreate, Err: fmt.Errorf("%w\n  remedy: run the command again when that is mended: it goes on where it stopped", err)}
		}
		a.Printf("wrote %s\n", f.path)
		if f.Path == blueprint.Balancer && s.below == "" && s.runs("haproxy-clone") {
			if out, err := exec.CommandContext(ctx, "systemctl", "reload", "haproxy").CombinedOutput(); err != nil {
				a.Errorf("warning: HAProxy goes on with its old file: %v: %s\n", err, out)
			}
		}
		for _, id := range f.Reads {
			if !slices.Contains(stale, id) {
				stale = append(stale, id)
			}
		}
	}
	return stale, nil
}

// write replaces the file as a whole. A new one, and a new folder of keys, get their owner.
func (f cloudFile) write(anywhere bool) error {
	uid, gid, err := owner(f.Owner)
	if err != nil && !anywhere && !f.there {
		return err
	}
	known := err == nil && os.Getuid() == 0
	folder := filepath.Dir(f.path)
	if _, err := os.Stat(folder); errors.Is(err, fs.ErrNotExist) {
		mode := fs.FileMode(0o755)
		if f.Mode&0o077 == 0 {
			mode = 0o700
		}
		if err := os.MkdirAll(folder, mode); err != nil {
			return err
		}
		if known && mode == 0o700 {
			if err := os.Chown(folder, uid, gid); err != nil {
				return err
			}
		}
	}
	if f.there || !known {
		return face.Save(f.path, []byte(f.want), fs.FileMode(f.Mode))
	}
	// The owner first, so that no moment has the text with the wrong one.
	empty, err := os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fs.FileMode(f.Mode)&0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(empty.Chown(uid, gid), empty.Chmod(fs.FileMode(f.Mode)), empty.Close()); err != nil {
		return err
	}
	if err := face.Save(f.path, []byte(f.want), fs.FileMode(f.Mode)); err != nil {
		_ = os.Remove(f.path) // no empty file stays on a full disk
		return err
	}
	return nil
}

// tryBalancer has HAProxy judge its new file before it gets it.
func tryBalancer(ctx context.Context, f cloudFile) error {
	c := exec.CommandContext(ctx, "haproxy", "-c", "-f", "/dev/stdin")
	c.Stdin = strings.NewReader(f.want)
	out, err := c.CombinedOutput()
	var refused *exec.ExitError
	if errors.As(err, &refused) {
		why := ""
		for l := range strings.Lines(string(out)) {
			if _, alert, ok := strings.Cut(l, "[ALERT]"); ok {
				_, alert, _ = strings.Cut(alert, "config : ")
				why += "  " + strings.ReplaceAll(alert, "/dev/stdin", "line")
			}
		}
		return face.Failf(face.BadConfig, "%s: HAProxy refuses what it would be:\n%s  remedy: correct the part that is not the cloud's", f.path, cmp.Or(why, string(out)))
	}
	return nil // without HAProxy there is nobody to ask
}

// cloudUnits asks systemd which of the units it starts at boot, and which it does not have.
// Without systemd there is neither.
func cloudUnits(ctx context.Context, units []string) (enabled, missing []string) {
	out, err := exec.CommandContext(ctx, "systemctl", "list-unit-files", "--type=service", "--no-legend", "--no-pager").Output()
	if err != nil {
		return nil, nil
	}
	state := map[string]string{}
	for l := range strings.Lines(string(out)) {
		if f := strings.Fields(l); len(f) > 1 {
			state[strings.TrimSuffix(f[0], ".service")] = f[1]
		}
	}
	for _, u := range units {
		switch state[u] {
		case "enabled":
			enabled = append(enabled, u)
		case "":
			missing = append(missing, u)
		}
	}
	return enabled, missing
}

// release leaves the start of services to the cluster. Where it does not run them yet, they
// stop: they run on settings that no other node has.
func (a *app) release(ctx context.Context, s *cloudSite) error {
	if len(s.enabled) == 0 {
		return nil
	}
	args := []string{"disable"}
	if !s.runs("vip") {
		args = append(args, "--now")
	}
	if out, err := exec.CommandContext(ctx, "systemctl", append(args, s.enabled...)...).CombinedOutput(); err != nil {
		return face.Failf(face.Error, "systemctl %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	a.Printf("from now on the cluster starts %s\n", strings.Join(s.enabled, ", "))
	return nil
}

// runStep runs a command as its user. Its output is told only if it fails.
func runStep(ctx context.Context, step blueprint.Step) error {
	c := exec.CommandContext(ctx, step.Command[0], step.Command[1:]...)
	c.Stdin = strings.NewReader(step.Input)
	c.Env = append(os.Environ(), step.Env...)
	if step.User != "" {
		uid, gid, err := owner(step.User + ":" + step.User)
		if err != nil {
			return face.Failf(face.NotInstalled, "%s: %v\n  remedy: install its package", step.Title, err)
		}
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
		c.Dir, c.Env = "/", append(c.Env, "HOME=/var/lib/"+step.User)
	}
	out, err := c.CombinedOutput()
	if err == nil {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	return face.Failf(face.Error, "%s: %s: %v\n  %s\n  remedy: when that is mended, run the command again: it goes on with what is missing",
		step.Title, step.Command[0], err, strings.Join(lines[max(0, len(lines)-8):], "\n  "))
}
