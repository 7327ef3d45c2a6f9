package openstack

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/adapter/cloudarchive"
	"mainstay/internal/pure/cloudbackup"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/backup"
	"mainstay/internal/workflow/change"
)

// savedCloud is the decoded contents of an archive.
type savedCloud struct {
	*cloudarchive.Archive
	applied applied
	cloud   *blueprint.Cloud
	cluster *backup.Archive
	root    *cib.Elem         // as it was at the backup
	files   map[string][]byte // the supplements of the controllers that were online
}

// readSavedCloud verifies that an archive has all the state of its cloud. The file must stay open.
func readSavedCloud(file *os.File, identity []byte) (*savedCloud, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	c := &savedCloud{files: map[string][]byte{}}
	if c.Archive, err = cloudarchive.Open(file, info.Size(), identity); err != nil {
		return nil, err
	}
	if err := c.ReadJSON(appliedEntry, &c.applied); err != nil {
		return nil, err
	}
	if c.cloud, err = c.applied.parse(); err != nil {
		return nil, err
	}
	if err := c.readCluster(); err != nil {
		return nil, err
	}
	c.cloud.Release = blueprint.Release(c.Release)
	c.cloud.AdoptComputes(c.root, false)
	c.cloud.ChooseInternalTLS(blueprint.UsesInternalTLS(c.root))
	required := []string{accountsEntry, databasesEntry}
	for _, kind := range c.cloud.ListState(blueprint.OVNDatabase) {
		required = append(required, nameOVNEntry(kind))
	}
	for _, name := range required {
		if _, err := fs.Stat(c, name); err != nil {
			return nil, fmt.Errorf("the archive is incomplete: %w", err)
		}
	}
	return c, nil
}

func (c *savedCloud) readCluster() error {
	data, err := fs.ReadFile(c, clusterEntry)
	if err != nil {
		return err
	}
	if c.cluster, err = backup.Decode(bytes.NewReader(data)); err != nil {
		return err
	}
	for _, n := range c.cloud.Nodes {
		if c.files[n.Name], err = fs.ReadFile(c, nameNodeEntry(n.Name)); err == nil {
			_, err = c.cluster.WithSupplement(c.files[n.Name])
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("the files of %s: %w", n.Name, err)
		}
	}
	c.root, err = c.cluster.CIB()
	return err
}

// listOwn returns the resources that the steps of a first start would start.
func (c *savedCloud) listOwn() (ids []string) {
	cloud := *c.cloud
	cloud.ApplyDefaults(cloud.NewDefaults()) // these add the most resources
	for _, step := range cloud.Setup(blueprint.Secrets{}) {
		ids = append(ids, step.Start...)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return intent.Resource(c.root, id) == nil })
}

// listForeign returns the resources whose data the archive does not have, and that may run on a
// surviving node. They include fault-tolerant instances.
func (c *savedCloud) listForeign() (ids []string) {
	generated := change.Parse(cib.Empty(), []byte(c.cloud.Cluster(true)), false).After
	for _, r := range resolve.AsWritten(c.root).Resources() {
		isService := r.Elem().Walk(func(e *cib.Elem) bool { return e.Get("class") != "stonith" })
		if r.Parent == nil && isService && intent.Resource(generated, r.ID) == nil &&
			!slices.Contains(backup.ListNodes(c.root), r.ID) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// listConnections returns the resources that connect to those of the nodes that are remote.
func (c *savedCloud) listConnections(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return intent.Resource(c.root, id) == nil })
}

// isOutdated selects what describes the lost controllers, or an evacuation that may be long over.
func (c *savedCloud) isOutdated(i ownership.Item) bool {
	switch {
	case i.Section == "crm_config":
		return i.Name == string(option.MaintenanceMode) || i.Name == string(option.StopAllResources)
	case i.Section == "nodes":
		holdsOVN, _ := path.Match("ovn-?b-holder", i.Name) // the pattern is valid
		_, isController := c.cloud.Node(i.Holder)
		return holdsOVN || i.Name == "evacuate" || i.Name == "maintenance" || isController && i.Name == "standby"
	case i.Kind != ownership.OperatingState:
		return false
	case i.Section == "constraints":
		return i.Elem.Get("rsc") == c.cloud.Recovery().Database
	}
	return i.Name != string(option.TargetRole) && slices.Contains(c.listOwn(), i.Holder)
}

// prepareCIB returns the configuration with which the restored cluster starts. It starts no service,
// so it needs no fencing, and a compute node that is slow to connect keeps its power.
func (c *savedCloud) prepareCIB(down []string) (*cib.Elem, error) {
	foreign, decisions := c.listForeign(), backup.Decisions{}
	root := ownership.Without(c.root, c.isOutdated)
	for _, r := range backup.ListReplicated(root) {
		if slices.Contains(foreign, r.ID) {
			continue
		}
		decisions[r.ID] = backup.Decision{Unchanged: true} // all replicas are empty
		root = ownership.Without(root, func(i ownership.Item) bool {
			return slices.ContainsFunc(r.Records, func(record ownership.Item) bool { return record.Key == i.Key })
		})
	}
	root, err := decisions.Apply(root)
	if err != nil {
		return nil, err
	}
	if root, err = withMeta(root, append(c.listOwn(), c.listConnections(down)...),
		"target-role", "Stopped"); err != nil {
		return nil, err
	}
	if root, err = withMeta(root, foreign, "is-managed", "false"); err != nil {
		return nil, err
	}
	if root, err = withFencing(root, "false"); err != nil {
		return nil, err
	}
	return cloudbackup.Hold(root, c.cloud.Recovery().Agents, c.cloud.ComputeHosts())
}

// resumeFencing returns a CIB with the setting of the backup.
func (c *savedCloud) resumeFencing(root *cib.Elem) (*cib.Elem, error) {
	saved, _ := intent.GetOption(c.root, intent.Options, string(option.FencingEnabled))
	return withFencing(root, saved.Value)
}

// withFencing sets the option that overrides stonith-enabled, or deletes it if value is "".
func withFencing(root *cib.Elem, value string) (*cib.Elem, error) {
	pair, _ := intent.UnsetOption(root, intent.Options, string(option.FencingEnabled))
	if value != "" {
		pair = intent.SetOption(root, intent.Options, string(option.FencingEnabled), value)
	}
	return cib.Apply(root, pair.Edits)
}

func withMeta(root *cib.Elem, ids []string, name, value string) (*cib.Elem, error) {
	edits, err := change.SetMeta(root, ids, name, value)
	if err != nil {
		return nil, err
	}
	return cib.Apply(root, edits)
}
