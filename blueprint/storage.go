package blueprint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mainstay/conf"
)

// Storage says where a cloud keeps its data outside the nodes. A deployed cloud records it, so that
// a later description cannot abandon that data.
type Storage struct {
	Images  Pool   `json:"images,omitzero"`
	Volumes Pool   `json:"volumes,omitzero"`
	Disks   Pool   `json:"disks,omitzero"` // of instances
	NFS     string `json:"nfs,omitempty"`  // HOST:/EXPORT with volumes

	LiveMigration bool `json:"live_migration,omitempty"`

	// The cloud once had these settings. Compute hosts may be updated much later, so every future
	// bundle removes them.
	HadDisks         bool `json:"had_disks,omitempty"`
	HadLiveMigration bool `json:"had_live_migration,omitempty"`
}

// Pool is a pool of a Ceph cluster. The zero Pool means that Ceph is not used.
type Pool struct {
	Name string `json:"name"`
	User string `json:"user"` // without "client."; "" until UseCeph, unless the description names one
	FSID string `json:"fsid"` // "" until UseCeph
}

func (p Pool) isSet() bool { return p.Name != "" }

// isLeftFor reports whether the data in p would be out of reach if the cloud used next instead.
func (p Pool) isLeftFor(next Pool) bool {
	return p.isSet() && (p.Name != next.Name || p.FSID != next.FSID)
}

// The sections of the generated backends in the files of Glance and Cinder, which store these names
// with each image and volume. The prefix keeps them apart from the operator's own.
const (
	cephBackend = "mainstay-ceph"
	nfsBackend  = "mainstay-nfs"
)

// isBackend compares a word with the name of a backend, which YAML users may end with a colon.
func isBackend(word, name string) bool { return strings.EqualFold(strings.TrimSuffix(word, ":"), name) }

// readPool reads "[POOL] [client.USER]", which follows the word "ceph".
func (r *reader) readPool(p conf.Pair, words []string, usual string) Pool {
	var pool Pool
	for _, word := range words {
		field := &pool.Name
		if user, found := strings.CutPrefix(word, "client."); found {
			field, word = &pool.User, user
		}
		if *field != "" || word == "" || !isHost(word) {
			r.fail(p.Line, p.Name, "use ceph, optionally followed by a pool and a user, such as: ceph "+usual+" client.openstack", "invalid value %q", p.Value)
			break
		}
		*field = word
	}
	if pool.Name == "" {
		pool.Name = usual
	}
	return pool
}

// readVolumes reads "ceph [POOL] [client.USER]", "nfs HOST:/EXPORT", or both.
func (r *reader) readVolumes(p conf.Pair) {
	storage, words := &r.cloud.Storage, splitList(p.Value)
	for first := true; first || len(words) > 0; first = false {
		switch {
		case len(words) > 0 && isBackend(words[0], "ceph") && !storage.Volumes.isSet():
			end := slices.IndexFunc(words, func(w string) bool { return isBackend(w, "nfs") })
			if end < 0 {
				end = len(words)
			}
			storage.Volumes, words = r.readPool(p, words[1:end], "volumes"), words[end:]
		case len(words) > 1 && isBackend(words[0], "nfs") && storage.NFS == "":
			storage.NFS, words = r.readExport(p, words[1]), words[2:]
		default:
			r.fail(p.Line, p.Name, "use ceph [POOL], nfs HOST:/EXPORT, or both", "invalid value %q", p.Value)
			return
		}
	}
}

func (r *reader) readExport(p conf.Pair, export string) string {
	host, path, found := strings.Cut(export, ":")
	if !found || host == "" || !isHost(host) {
		r.fail(p.Line, p.Name, "use HOST:/EXPORT, such as filer:/srv/volumes", "invalid NFS export %q", export)
		return export
	}
	return host + ":/" + strings.TrimPrefix(r.path(conf.Pair{Name: p.Name, Value: path, Line: p.Line}), "/")
}

// readInstanceDisks reads "local" or "ceph [POOL] [client.USER]".
func (r *reader) readInstanceDisks(p conf.Pair) {
	switch words := splitList(p.Value); {
	case len(words) == 1 && isBackend(words[0], "local"):
	case len(words) > 0 && isBackend(words[0], "ceph"):
		r.cloud.Storage.Disks = r.readPool(p, words[1:], "vms")
	default:
		r.fail(p.Line, p.Name, "use local or ceph [POOL]", "invalid value %q", p.Value)
	}
}

func (r *reader) readCephFiles(p conf.Pair) {
	paths := splitList(p.Value)
	if len(paths) == 0 {
		r.fail(p.Line, p.Name, "list the cluster's ceph.conf and the keyrings", "no file is specified")
	}
	for _, path := range paths {
		r.cloud.CephFiles = append(r.cloud.CephFiles, r.path(conf.Pair{Name: p.Name, Value: path, Line: p.Line}))
	}
}

// checkStorage validates the storage keys against the rest of the description.
func (r *reader) checkStorage(seen map[string]int) {
	c, usesCeph := r.cloud, false
	for _, use := range c.listPoolUses() {
		usesCeph = true
		if seen["ceph"] == 0 {
			r.fail(seen[use.key], use.key, "add a line such as ceph: /root/ceph.conf /root/ceph.client.cinder.keyring", "the description names no Ceph cluster")
		}
	}
	if seen["ceph"] > 0 && !usesCeph {
		r.fail(seen["ceph"], "ceph", "add \"images: ceph\", \"volumes: ceph\" or \"instance_disks: ceph\", or delete this line", "no service uses the Ceph cluster")
	}
	require := func(used bool, key, service string) {
		if used && !c.Has(service) {
			r.fail(seen[key], key, "add "+service+" to the services, or delete this line", "requires the service %s", service)
		}
	}
	require(c.Storage.Images.isSet(), "images", "glance")
	require(seen["volumes"] > 0, "volumes", "cinder")
	require(c.Storage.Disks.isSet(), "instance_disks", "nova")
	require(c.Storage.LiveMigration, "live_migration", "nova")
}

// Inventory is a query that counts what a change of the description would leave without its data.
type Inventory struct {
	Noun, Place    string // such as "volume" and "the Ceph pool volumes"
	Key            string // of the description
	Host, Database string // the user has the name of the database
	Password, SQL  string
}

// InheritStorage completes the storage settings with those that were applied before. It returns a
// query for each backend that the cloud would no longer use.
func (c *Cloud) InheritStorage(previous Storage, secrets Secrets) []Inventory {
	now := &c.Storage
	// The data of a service that is no longer listed stay, and it may be listed again.
	if !c.Has("glance") {
		now.Images = previous.Images
	}
	if !c.Has("cinder") {
		now.Volumes, now.NFS = previous.Volumes, previous.NFS
	}
	if !c.Has("nova") {
		now.Disks = previous.Disks
	}
	now.HadDisks = !now.Disks.isSet() && (previous.Disks.isSet() || previous.HadDisks)
	now.HadLiveMigration = !now.LiveMigration && (previous.LiveMigration || previous.HadLiveMigration)

	var out []Inventory
	count := func(key, noun, place, service, rows string) {
		out = append(out, Inventory{Noun: noun, Place: place, Key: key, Host: c.topology().dataAddress().String(),
			Database: service, Password: secrets.Of(service + ".database"), SQL: "SELECT COUNT(*) FROM " + rows})
	}
	describe := func(p Pool) string { return fmt.Sprintf("the pool %s of the Ceph cluster %s", p.Name, p.FSID) }
	const volumes = "volumes WHERE deleted = 0 AND host LIKE '%%@%s#%%'"
	if p := previous.Images; p.isLeftFor(now.Images) {
		count("images", "image", describe(p), "glance", fmt.Sprintf("image_locations WHERE deleted = 0 AND value LIKE 'rbd://%s/%s/%%'", p.FSID, p.Name))
	}
	if p := previous.Volumes; p.isLeftFor(now.Volumes) {
		count("volumes", "volume", describe(p), "cinder", fmt.Sprintf(volumes, cephBackend))
	}
	if previous.NFS != "" && previous.NFS != now.NFS {
		count("volumes", "volume", "the NFS export "+previous.NFS, "cinder", fmt.Sprintf(volumes, nfsBackend))
	}
	if p := previous.Disks; p.isLeftFor(now.Disks) {
		count("instance_disks", "instance", describe(p), "nova", "instances WHERE deleted = 0 AND host IS NOT NULL")
	}
	return out
}

// Prerequisites are what a node must have and reach before its storage settings are installed.
type Prerequisites struct {
	Packages map[string]string `json:"packages,omitempty"` // each with the pattern of one of its files
	Pools    []PoolAccess      `json:"pools,omitempty"`
	NFS      string            `json:"nfs,omitempty"`
}

// Prerequisites returns those of a controller.
func (c *Cloud) Prerequisites(secrets Secrets) Prerequisites {
	reaches := func(service string) bool { return service != "nova" || c.Hyperconverged }
	p := c.listPrerequisites(secrets, reaches, c.Hyperconverged)
	if c.InternalTLS && !c.Passive { // without it, Galera silently transfers its state in the clear
		p.Packages["stunnel4"] = "/usr/bin/stunnel"
	}
	return p
}

// listPrerequisites returns those of a node that reaches the data of some services.
func (c *Cloud) listPrerequisites(secrets Secrets, reaches func(service string) bool, runsInstances bool) Prerequisites {
	p := Prerequisites{Packages: map[string]string{}}
	for _, use := range c.listPoolUses() {
		if !c.Has(use.service) || !reaches(use.service) {
			continue
		}
		p.Pools = append(p.Pools, secrets.Ceph.grant(*use.pool))
		p.Packages["python3-rbd"] = "/usr/lib/python3/dist-packages/rbd.*"
		if use.service != "glance" { // Cinder and Nova also run rbd and qemu-img
			p.Packages["ceph-common"], p.Packages["qemu-block-extra"] = "/usr/bin/rbd", "/usr/lib/*/qemu/block-rbd.so"
		}
	}
	if c.Has("cinder") && c.Storage.NFS != "" {
		p.NFS, p.Packages["nfs-common"] = c.Storage.NFS, "/sbin/mount.nfs"
	}
	if runsInstances && c.Storage.LiveMigration {
		p.Packages["openssh-server"] = sshServer
	}
	return p
}

// hypervisorStorageFiles let a host reach the disks of its instances, and the other hosts.
func (s *site) hypervisorStorageFiles() []BundleFile {
	return slices.Concat(s.cephClientFiles("nova", s.Storage.Disks), s.libvirtSecretFiles(), s.migrationFiles())
}

// addStorage completes the bundle of a cloud that has storage settings for its compute nodes.
func (s *site) addStorage(b *Bundle) {
	files := s.hypervisorStorageFiles()
	needs := s.listPrerequisites(s.secrets, func(service string) bool { return service != "glance" }, true)
	if len(files) == 0 && len(needs.Packages) == 0 && !s.Storage.HadDisks {
		return
	}
	b.Version, b.Prerequisites, b.Edits = BundleVersionStorage, &needs, append(files, b.Edits...)
	b.Packages = append(b.Packages, slices.Sorted(maps.Keys(needs.Packages))...)
}

// setListed adds an item to a comma-separated option, or removes it.
func (f *ini) setListed(section, key, item string, listed bool) {
	value, _ := f.get(section, key)
	items := splitList(value)
	switch has := slices.Contains(items, item); {
	case listed && !has:
		f.set(section, key, strings.Join(append(items, item), ","), " = ")
	case !listed && has:
		f.set(section, key, strings.Join(subtract(items, []string{item}), ","), " = ")
	}
}
