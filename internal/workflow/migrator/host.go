package migrator

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/hostcheck"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node/daemon"
	"mainstay/migration"
	"mainstay/ops"
)

// checkHost tries what the switch and the tools need of a member or a remote node.
func (c *checker) checkHost(ctx context.Context, keepCorosync bool) {
	host := hostcheck.Checker{Host: c.Host, Tools: c.Tools, KeepCorosync: keepCorosync}
	for _, p := range host.BeforeSwitch(ctx) {
		// The cluster runs without pcs, and agents have their own directory of tools.
		c.findings = append(c.findings,
			migration.Finding{Blocker: p.Kind == ops.HostUnits, Subject: c.host, Text: p.Detail, Remedy: p.Remedy})
	}
	c.checkWritable("/usr/sbin", "/etc/systemd/system", filepath.Dir(handover.Dir))
}

func (c *checker) checkWritable(dirs ...string) {
	for _, dir := range dirs {
		f, err := hostfs.Stage(c.Host.Root+dir+"/mainstay-trial", 0o600)
		if err == nil {
			_, err = f.WriteString("trial") // an empty file fits on a full disk
			err = cmp.Or(err, f.Cleanup())
		}
		if err != nil {
			c.block(c.host, "mount it read-write, or free space", "the migration must write to %s: %v", dir, err)
		}
	}
}

// checkOriginalTools requires the tools that the steps and a rollback call.
func (c *checker) checkOriginalTools() {
	for _, name := range []string{"crmadmin", "crm_attribute", "crm_resource", "crm_simulate"} {
		if !c.Host.HasOriginalTool(name) {
			c.block(c.host, "reinstall Pacemaker's command-line tools", "Pacemaker's own %s is missing", name)
		}
	}
}

// checkNodeIDs requires that Pacemaker knows every node by the ID that Mainstay will use.
func (c *checker) checkNodeIDs(root *cib.Elem) {
	for _, n := range c.journal.Nodes {
		if root.Path("configuration", "nodes").ChildID("node", n.ID) == nil {
			c.block(n.Name, `start the node, or give it a nodelist entry with the nodeid that "crm_node --list" shows`,
				"Mainstay would give this node the ID %s, which is not in the CIB", n.ID)
		}
	}
}

// checkDaemon has the daemon's own code load the configuration and connect to a Corosync that is kept.
func (c *checker) checkDaemon(path string, text []byte, keepCorosync bool) error {
	if c.journal.KeepCorosync || len(listUnnumbered(text)) > 0 {
		c.checkWritable(filepath.Dir(path))
	}
	trial, remedy := path, "correct this, and repeat the command"
	if keepCorosync { // the daemon then reads no key beside the file, so a copy will do
		dir, err := os.MkdirTemp("", "mainstay-migrate-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		trial, remedy = filepath.Join(dir, filepath.Base(path)), "correct this, or migrate without --keep-corosync"
		edited := slices.Concat(pinIDs(text, c.journal.Nodes), []byte(engineSection))
		if err := os.WriteFile(trial, edited, 0o600); err != nil {
			return err
		}
	}
	if err := daemon.CheckFirstStart(trial); err != nil {
		c.block(c.host, remedy, "the daemon would not join: %s", strings.ReplaceAll(err.Error(), trial, path))
	}
	return nil
}
