package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/adapter/tickets"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/textfile"
	"mainstay/replica"
	"mainstay/ticket"
)

// Source is a node to back up.
type Source struct {
	Layout
	ConfigText []byte
	CIB        *cib.Elem
	KeyFile    string   // the daemon's --key, if it has one
	Include    []string // further files and directories
	Now        time.Time

	OmitCloudInputs bool // the caller saves the files that the cloud's description names
}

type collector struct {
	Source
	archive *Archive
	names   map[string]bool
	size    int64
	errs    []error
}

// Collect reads a node's files into an archive. A file that exists but cannot be read is an
// error; one that the cluster needs but the node lacks is listed in the archive's Warnings.
func Collect(s Source) (*Archive, error) {
	config, err := parseConfig(s.ConfigText, s.Config)
	if err != nil {
		return nil, err
	}
	a := &Archive{Format: Format, Created: s.Now.UTC(), Cluster: config.Totem.ClusterName, Config: clusterConf}
	if filepath.Base(s.Config) == corosyncConf {
		a.Config = corosyncConf
	}
	c := &collector{Source: s, archive: a, names: map[string]bool{}}
	// The configuration file is private if it contains the key.
	mode := map[bool]fs.FileMode{true: 0o644, false: 0o600}[config.Totem.Key == ""]
	c.add(File{Name: configArea + a.Config, Mode: mode, DirMode: 0o755, Modified: a.Created, Data: s.ConfigText})
	c.add(File{Name: cibName, Mode: 0o640, DirMode: 0o750, Modified: a.Created, Data: replica.EncodeFile(replica.ConfigurationOnly(s.CIB))})
	c.addKeys(config)
	for _, name := range stateFiles() {
		c.addFile(stateArea+name, filepath.Join(s.State, name))
	}
	for _, path := range append(hostPaths(), s.Path(configArea+"qdevice"), s.Path(configArea+"uidgid.d")) {
		c.addTree(path)
	}
	c.addSecrets()
	c.addTicketKeys()
	if !s.OmitCloudInputs {
		c.addCloudPasswords()
	}
	for _, path := range s.Include {
		if !c.addTree(path) {
			c.errs = append(c.errs, fmt.Errorf("cannot include %s: %w", path, fs.ErrNotExist))
		}
	}
	return a, errors.Join(c.errs...)
}

func (c *collector) warn(format string, args ...any) {
	c.archive.Warnings = append(c.archive.Warnings, strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " "))
}

func (c *collector) add(f File) {
	c.names[f.Name] = true
	c.archive.Files = append(c.archive.Files, f)
}

// addFile adds a file under a name, and reports whether the file exists.
func (c *collector) addFile(name, path string) bool {
	if c.names[name] {
		return true
	}
	path = c.Locate(path)
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false
	}
	if err == nil && !info.Mode().IsRegular() {
		c.warn("%s is not a regular file and was skipped", path)
		return true
	}
	if err == nil {
		err = c.readFile(name, path, info)
	}
	if err != nil {
		c.errs = append(c.errs, err)
	}
	return true
}

func (c *collector) readFile(name, path string, info fs.FileInfo) error {
	if !isValidName(name) {
		return fmt.Errorf("cannot archive %q: unsupported file name", path)
	}
	if c.size+info.Size() > maxBytes {
		return fmt.Errorf("cannot archive %s: the backup would exceed %d MiB", path, maxBytes>>20)
	}
	c.size += info.Size()
	dir, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return err
	}
	f := File{Name: name, Mode: info.Mode().Perm(), DirMode: dir.Mode().Perm(), Modified: info.ModTime().UTC()}
	if f.Data, err = os.ReadFile(path); err != nil {
		return err
	}
	f.Owner, f.Group = nameOwner(info)
	f.DirOwner, f.DirGroup = nameOwner(dir)
	c.add(f)
	return nil
}

// nameOwner returns names, because numeric IDs differ between hosts. A file whose owner has no name
// is restored as root's.
func nameOwner(info fs.FileInfo) (owner, group string) {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		if u, err := user.LookupId(strconv.Itoa(int(st.Uid))); err == nil {
			owner = u.Username
		}
		if g, err := user.LookupGroupId(strconv.Itoa(int(st.Gid))); err == nil {
			group = g.Name
		}
	}
	return owner, group
}

// addTree adds a file or all files below a directory, and reports whether the path exists.
func (c *collector) addTree(path string) bool {
	if c.isManaged(path) {
		c.errs = append(c.errs, fmt.Errorf("cannot include %s: it is part of the node's state", path))
		return true
	}
	if info, err := os.Stat(c.Locate(path)); err != nil || !info.IsDir() {
		return c.addFile(c.nameOf(path), path)
	}
	entries, err := os.ReadDir(c.Locate(path))
	if err != nil {
		c.errs = append(c.errs, err)
	}
	for _, e := range entries {
		switch sub := filepath.Join(path, e.Name()); {
		case hostfs.IsStaged(e.Name()): // incomplete, and about to disappear
		case e.IsDir():
			c.addTree(sub)
		case path != tickets.Dir || filepath.Ext(sub) != ".example": // those belong to booth's package
			if !c.addFile(c.nameOf(sub), sub) {
				c.warn("%s refers to a file that does not exist and was skipped", sub)
			}
		}
	}
	return true
}

func (c *collector) addKeys(config *conf.Config) {
	stored := cmp.Or(config.Totem.KeyFile, "authkey")
	if !filepath.IsAbs(stored) {
		stored = filepath.Join(filepath.Dir(c.Config), stored)
	}
	stored = filepath.Clean(stored)
	path := cmp.Or(c.KeyFile, stored)
	required := config.Totem.Encrypted && !config.Totem.KeyOptional && (config.Totem.Key == "" || config.Totem.KeyFile != "")
	if !c.addFile(c.nameOf(stored), path) && (required || c.KeyFile != "") {
		c.errs = append(c.errs, fmt.Errorf("authentication key %s: %w", path, fs.ErrNotExist))
	}
	c.addFile(c.nameOf(stored+".old"), path+".old")
	for _, name := range keyFiles() {
		c.addFile(configArea+name, c.Path(configArea+name))
	}
}

func (c *collector) addSecrets() {
	all, err := secret.Store{Dir: c.Locate(c.Secrets)}.All()
	if err != nil {
		c.errs = append(c.errs, fmt.Errorf("cannot read the resource secrets: %w", err))
	}
	for _, s := range all {
		name := secretsArea + s.Resource + "/" + s.Parameter
		c.addFile(name, c.Path(name))
		c.addFile(name+".sign", c.Path(name+".sign"))
	}
	c.CIB.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		for set := range e.Named("instance_attributes") {
			for nv := range set.Named("nvpair") {
				if e.Name() == "primitive" && nv.Get("value") == secret.Mark && !c.names[secretsArea+e.ID()+"/"+nv.Get("name")] {
					c.warn("secret %s of resource %s is not in the backup: it was missing or damaged on the node", nv.Get("name"), e.ID())
				}
			}
		}
		return true
	})
}

// addTicketKeys adds the authfile of each booth configuration.
func (c *collector) addTicketKeys() {
	for _, f := range slices.Clone(c.archive.Files) {
		path := c.Path(f.Name)
		if filepath.Dir(path) != tickets.Dir || filepath.Ext(path) != ".conf" {
			continue
		}
		text, err := textfile.Decode(f.Data)
		var booth *ticket.Config
		if err == nil {
			booth, err = ticket.ParseConf(strings.TrimSuffix(filepath.Base(path), ".conf"), string(textfile.Plain(text)))
		}
		if err != nil {
			c.warn("%s is invalid, so its authfile may not be in the backup", path)
		} else if booth.AuthFile != "" {
			c.addReferenced(booth.AuthFile, path)
		}
	}
}

// addCloudPasswords adds the password file that the cloud's description names.
func (c *collector) addCloudPasswords() {
	f := c.archive.File(cloudName)
	if f == nil {
		if c.names[secretsArea+"openstack/seed"] {
			c.warn("the cloud description is not in the backup: \"mainstay openstack apply\" had not recorded it on the node")
		}
		return
	}
	if cloud, problems := blueprint.Parse(f.Data, cloudName); conf.Failed(problems) {
		c.warn("the cloud description is invalid, so its password file may not be in the backup")
	} else if cloud.Own != "" {
		c.addReferenced(cloud.Own, "the cloud description")
	}
}

func (c *collector) addReferenced(path, by string) {
	if path = filepath.Clean(path); !filepath.IsAbs(path) || c.isManaged(path) || !c.addFile(c.nameOf(path), path) {
		c.warn("%s, which %s refers to, is not in the backup", path, by)
	}
}
