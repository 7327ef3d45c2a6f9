package openstack

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/cephcheck"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/adapter/ssh"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/words"
)

// storageTimeout limits a connection to the NFS server, and a query of the cloud's database.
const storageTimeout = 15 * time.Second

// resolveStorage completes the description with the operator's Ceph files and with what the cluster
// has recorded about its storage.
func (dep *Deployer) resolveStorage(s *site, file string) error {
	stored, err := s.keys.Storage()
	if err != nil {
		return adviseSync(err)
	}
	if len(s.cloud.CephFiles) > 0 {
		access, err := dep.readCephFiles(s.cloud.CephFiles, stored.Ceph)
		if err != nil {
			return err
		}
		needed, problems := s.cloud.UseCeph(access)
		if err := dep.reportProblems(problems, failure.Newf(failure.Invalid, "the Ceph files that %s names are incomplete; nothing was changed", file)); err != nil {
			return err
		}
		s.secrets.Ceph = needed
	}
	s.movesDisks = (stored.Disks == blueprint.Pool{}) != (s.cloud.Storage.Disks == blueprint.Pool{})
	s.abandoned = s.cloud.InheritStorage(stored.Storage, s.secrets)
	return nil
}

// readCephFiles reads ceph.conf and the keyrings. If some are missing on this node, the others
// amend what the cluster has stored.
func (dep *Deployer) readCephFiles(names []string, stored blueprint.CephAccess) (access blueprint.CephAccess, err error) {
	texts := map[string][]byte{}
	var missing []string
	for _, name := range names {
		if texts[name], err = dep.readInput(name); errors.Is(err, fs.ErrNotExist) && len(stored.Keys) > 0 {
			missing, access = append(missing, name), stored
		} else if err != nil {
			return access, err
		}
	}
	if len(missing) > 0 && !dep.remote {
		dep.Warnf("this node does not have %s; keeping the Ceph settings and keys that the cluster has, except those that the other files set", strings.Join(missing, ", "))
	}
	var read []string
	for _, name := range names {
		if slices.Contains(missing, name) {
			continue
		}
		if err := access.Read(string(texts[name])); err != nil {
			return access, failure.Newf(failure.Invalid, "%s: %v", name, err).
				WithRemedy("list files with the output of \"ceph config generate-minimal-conf\" and \"ceph auth get client.NAME\"")
		}
		read = append(read, string(texts[name]))
	}
	if users := blueprint.FindCephKeyConflicts(read); len(users) > 0 && !dep.remote {
		dep.Warn("the Ceph files have different keys for client."+strings.Join(users, ", client.")+"; the last one is used", "remove the outdated key")
	}
	return access, nil
}

func (s *site) recordStorage(ctx context.Context) error {
	return s.keys.SetStorage(ctx, cloudkeys.Storage{Storage: s.cloud.Storage, Ceph: s.secrets.Ceph})
}

// checkStorage rejects a change that would put data out of reach, and storage that this controller
// cannot use.
func (s *site) checkStorage(ctx context.Context, o Options) error {
	for _, inventory := range s.abandoned {
		count, err := 0, errors.New("an image has no access to the cloud's database")
		if s.below == "" {
			count, err = countRows(ctx, inventory)
		}
		switch {
		case err != nil && !o.Force:
			return failure.Newf(failure.Unsafe, "the cloud would no longer use %s, which may hold %ss: %v", inventory.Place, inventory.Noun, err).
				WithRemedy("restore the key %q, start the database, or use --force if nothing is stored there", inventory.Key)
		case count > 0:
			return failure.Newf(failure.Unsafe, "the cloud would no longer use %s, which holds %s", inventory.Place, words.Plural(count, inventory.Noun)).
				WithRemedy("restore the keys %q and \"ceph\", or move or delete the %ss first", inventory.Key, inventory.Noun)
		}
	}
	if err := s.checkInstanceDisks(); err != nil || s.below != "" {
		return err
	}
	return checkPrerequisites(ctx, s.cloud.Prerequisites(s.secrets))
}

func countRows(ctx context.Context, q blueprint.Inventory) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, storageTimeout)
	defer cancel()
	var stderr bytes.Buffer
	c := exec.CommandContext(ctx, "mariadb", "--no-defaults", "--protocol=tcp", "--host="+q.Host, "--user="+q.Database, "--skip-column-names", q.Database)
	if hostfs.Exists(blueprint.InternalAuthority) {
		c.Args = append(c.Args, "--ssl-ca="+blueprint.InternalAuthority, "--ssl-verify-server-cert")
	}
	c.Env, c.Stdin, c.Stderr, c.WaitDelay = append(os.Environ(), "MYSQL_PWD="+q.Password), strings.NewReader(q.SQL), &stderr, time.Second
	out, err := c.Output()
	if err != nil {
		return 0, fmt.Errorf("query the database %s: %s", q.Database, cmp.Or(strings.TrimSpace(stderr.String()), cmp.Or(ctx.Err(), err).Error()))
	}
	return strconv.Atoi(strings.TrimSpace(string(out)))
}

// checkInstanceDisks refuses to change where a host with instances looks for their disks. Nova
// would give each instance a new disk at its next hard reboot.
func (s *site) checkInstanceDisks() error {
	current := func(path string) string {
		text, _ := bounded.ReadFile(s.path(path)) // a missing file has no settings
		return string(text)
	}
	before, after := blueprint.LocateDisks(current), blueprint.LocateDisks(func(path string) string {
		if i := slices.IndexFunc(s.files, func(f cloudFile) bool { return f.Path == path }); i >= 0 {
			return s.files[i].want
		}
		return current(path)
	})
	if before == after {
		return nil
	}
	const domains = "/etc/libvirt/qemu"
	entries, err := os.ReadDir(s.path(domains))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("list the instances of %s: %w", s.node.Name, err)
	}
	instances := slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return !strings.Contains(current(filepath.Join(domains, e.Name())), "openstack.org/xmlns/libvirt/nova")
	})
	if len(instances) == 0 {
		return nil
	}
	return failure.Newf(failure.Unsafe, "%s has %s with disks in %s, but Nova would look for them in %s", s.node.Name, words.Plural(len(instances), "instance"), before, after).
		WithRemedy("restore the key \"instance_disks\", or first move the disks into Glance with \"openstack server shelve --offload\"")
}

// checkPrerequisites fails if this machine lacks a package or cannot use a backend.
func checkPrerequisites(ctx context.Context, p blueprint.Prerequisites) error {
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(p.Packages)), func(name string) bool {
		found, _ := filepath.Glob(p.Packages[name]) // a malformed pattern matches nothing
		return len(found) > 0
	})
	if len(missing) > 0 {
		return failure.Newf(failure.NotInstalled, "not installed: %s", strings.Join(missing, ", ")).
			WithRemedy("install the required packages first: apt-get install --no-install-recommends %s", strings.Join(missing, " "))
	}
	for _, pool := range p.Pools {
		if err := cephcheck.Check(ctx, pool); err != nil {
			return err
		}
	}
	if host, _, found := strings.Cut(p.NFS, ":"); found {
		conn, err := (&net.Dialer{Timeout: storageTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(host, "2049"))
		if err != nil {
			return failure.Newf(failure.BadConfig, "cannot reach the NFS server of %s: %v", p.NFS, err).
				WithRemedy("correct the key \"volumes\", or let this node reach the server's port 2049")
		}
		return conn.Close()
	}
	return nil
}

// checkComputes has each outdated compute node check its new storage settings. A node that ssh
// cannot reach does so when it imports them.
func (dep *Deployer) checkComputes(ctx context.Context, s *site) error {
	for _, n := range s.listOutdated() {
		if s.cloud.ComputeBundle(n, s.secrets).Version == blueprint.BundleVersion {
			continue
		}
		if _, err := dep.runImport(ctx, s, n, "--check"); err != nil && !ssh.Unreachable(err) {
			return err
		}
	}
	return nil
}

// warnOfMissingBackend reports a Cinder that has nowhere to store volumes.
func (dep *Deployer) warnOfMissingBackend(s *site) {
	i := slices.IndexFunc(s.files, func(f cloudFile) bool { return f.Path == "/etc/cinder/cinder.conf" })
	if i < 0 {
		return
	}
	config := ""                                            // oslo.config reads the directory first
	more, _ := filepath.Glob(s.files[i].path + ".d/*.conf") // a malformed pattern matches nothing
	for _, path := range more {
		text, err := bounded.ReadFile(path)
		if err != nil {
			return // it may define a backend
		}
		config += string(text) + "\n"
	}
	for _, p := range s.cloud.ReviewBackends(config+s.files[i].want, s.machine) {
		dep.Progress(ProblemEvent(p))
	}
}

// hasCinderVolumeGroup reports whether the volume group of Debian's default backend exists.
func hasCinderVolumeGroup(root string) bool {
	return slices.ContainsFunc([]string{"/dev/pkgosvg0", "/etc/lvm/backup/pkgosvg0"}, func(path string) bool {
		_, err := os.Stat(root + path)
		return !errors.Is(err, fs.ErrNotExist)
	})
}
