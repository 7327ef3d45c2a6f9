package migrator

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/engine"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/migration"
	"mainstay/migration/cutover"
	"mainstay/status"
)

// idleWait is how long the check waits for a transition to end.
const idleWait = 20 * time.Second

// checker collects the findings of one node.
type checker struct {
	*Agent
	journal  *cutover.Journal
	host     string
	findings []migration.Finding
}

func (c *checker) block(subject, remedy, format string, args ...any) {
	c.findings = append(c.findings, migration.Finding{Blocker: true, Subject: subject, Text: fmt.Sprintf(format, args...), Remedy: remedy})
}

// check finds what would make a step fail. Once the former manager has begun to stop, going on
// is better than refusing, so nothing is checked.
func (a *Agent) check(ctx context.Context, r Request, out *Response) error {
	if r.Journal.Next != cutover.Hold {
		return nil
	}
	c := &checker{Agent: a, journal: r.Journal}
	defer func() { out.Findings = c.findings }()
	var err error
	if c.host, err = os.Hostname(); err != nil {
		return err
	}
	if r.Journal.Target == cutover.Mainstay {
		c.findings = CheckMonitoring(os.DirFS(a.Host.Root+"/"), c.host, r.Journal.KeepCorosync)
	}
	if r.Remote != nil {
		return remoteNode{a, *r.Remote}.check(ctx, c, r.CIB)
	}
	source := r.Journal.Target.Other()
	running, err := a.findRunning(ctx)
	if err != nil {
		return err
	}
	if running != source || a.systemctl(ctx, "is-active", "--quiet", unitOf(source)) != nil {
		c.block(c.host, "start it with systemctl, or remove the node from the cluster", "%s is not running", unitOf(source))
		return nil
	}
	if err := c.checkDLM(ctx, source); err != nil {
		return err
	}
	root, err := a.connect(source).query(ctx)
	if err != nil {
		return err
	}
	if source == cutover.Pacemaker {
		err = c.checkForMainstay(ctx, root)
	} else {
		c.checkForPacemaker(ctx)
		err = c.checkMemberSBD(ctx, root)
	}
	if err != nil || !r.First {
		return err
	}
	out.Original, out.Snapshot = cutover.ReadOriginal(root, source, a.Now()), root
	if migration.Blocked(c.findings) {
		return nil
	}
	return c.checkCluster(ctx)
}

func (c *checker) runsDLM() bool { return hostfs.FindProcess(c.Host.Root, "dlm_controld") != 0 }

// checkDLM makes sure that a running dlm_controld outlives the manager that is to stop.
func (c *checker) checkDLM(ctx context.Context, source cutover.Manager) error {
	if !c.runsDLM() {
		return nil
	}
	if hostfs.FindProcess(c.Host.Root, "corosync") == 0 {
		c.block(c.host, "stop DLM and its users on all nodes, and start them after the rollback", "dlm_controld cannot move from Mainstay's ring to Corosync while it is running")
	}
	mode, err := c.Host.Run(ctx, "systemctl", "show", "--property=KillMode", "--value", unitOf(source))
	if mode = strings.TrimSpace(mode); err == nil && mode != "process" && mode != "none" {
		c.block(c.host, "set KillMode=process", "%s has KillMode=%s, so its stop would kill the dlm_controld and lvmlockd that it has started", unitOf(source), mode)
	}
	return err
}

func (c *checker) checkForMainstay(ctx context.Context, root *cib.Elem) error {
	path := FindConfig()
	text, err := setup.ReadConfig(path)
	if err != nil {
		return err
	}
	config, _ := engine.ParseConfig(text, path)
	cluster := migration.Cluster{CIB: root, Corosync: text, CorosyncName: path, KeepCorosync: c.journal.KeepCorosync || engine.OnCorosync(config)}
	cluster.Lockspaces, cluster.RunsDLM = hostfs.ListLockspaces(), c.runsDLM()
	known := migration.Blockers(cluster)
	c.findings = append(c.findings, known...)
	if path != node.CorosyncConfig {
		c.block(c.host, "move it away", "%s exists, and Mainstay would read it instead of %s", path, node.CorosyncConfig)
	}
	c.checkNodeList(ctx, path)
	c.checkNodeIDs(root)
	if !migration.Blocked(known) { // the daemon would repeat the errors of the file
		if err := c.checkDaemon(path, text, cluster.KeepCorosync); err != nil {
			return err
		}
	}
	c.checkOriginalTools()
	c.checkHost(ctx, cluster.KeepCorosync)
	watcher, err := c.Host.FindSBD(ctx)
	if err != nil {
		return err
	}
	settings, err := disks.Load(os.Getenv, disks.Files())
	options := cib.Options(root, c.Now())
	switch {
	case err != nil:
		c.block(c.host, "correct the file", "Mainstay cannot read the SBD settings: %v", err)
	case len(settings.Devices) == 0:
	case watcher == 0:
		c.block(c.host, "enable sbd, or remove SBD_DEVICE from its settings", "sbd is not running, but Mainstay would use the disks in its settings")
	case option.FencingEnabled.Get(options) && option.FencingWatchdogTimeout.GetSigned(options) != 0:
		c.block("stonith-watchdog-timeout", "delete the option, and fence through the disks", "Mainstay does not accept it together with SBD disks")
	}
	return nil
}

func (c *checker) checkForPacemaker(ctx context.Context) {
	for _, program := range []string{"/usr/sbin/pacemakerd", "/usr/sbin/corosync", "/usr/sbin/crm_simulate"} {
		if !c.Host.HasOriginalTool(filepath.Base(program)) {
			c.block(c.host, `install Pacemaker, its tools and Corosync; on Debian, run "apt-get install pacemaker pacemaker-cli-utils corosync"`, "%s is not installed", program)
			return
		}
	}
	if _, err := ReadConfig(node.CorosyncConfig); err != nil {
		c.block(c.host, "create it from "+FindConfig(), "%v", err)
		return
	}
	c.checkNodeList(ctx, node.CorosyncConfig)
	if _, err := c.Host.Run(ctx, "/usr/sbin/corosync", "-t"); err != nil {
		c.block(c.host, "correct "+node.CorosyncConfig, "Corosync rejects its configuration: %v", err)
	}
}

func (c *checker) checkMemberSBD(ctx context.Context, root *cib.Elem) error {
	state, err := c.Client.Node(ctx)
	if err != nil {
		return err
	}
	return c.checkSBDForPacemaker(ctx, root, state.Self)
}

// checkSBDForPacemaker checks this host, which the cluster knows by a name.
func (c *checker) checkSBDForPacemaker(ctx context.Context, root *cib.Elem, name string) error {
	watcher, err := c.Host.FindSBD(ctx)
	if err != nil {
		return err
	}
	enabled, err := c.Host.RestoresSBD()
	if err != nil {
		return err
	}
	facts := cutover.SBDFacts{Watching: watcher != 0, Installed: c.Host.HasOriginalTool("sbd"), Enabled: enabled}
	c.findings = append(c.findings, cutover.JudgeSBD(root, name, facts)...)
	return nil
}

// checkNodeList makes sure that no node is left out of the procedure.
func (c *checker) checkNodeList(ctx context.Context, path string) {
	have, err := ReadNodes(ctx, path)
	if err != nil {
		c.block(c.host, "correct the nodelist", "%v", err)
		return
	}
	want := c.journal.Nodes
	if len(want) != len(have) || slices.ContainsFunc(want, func(n cutover.Node) bool { return !slices.Contains(have, cutover.Node{Name: n.Name, ID: n.ID}) }) {
		c.block(c.host, "give the file the same nodelist on all nodes", "%s does not list the nodes of the running cluster", path)
	}
}

// ListNodes returns the nodes of a configuration.
func ListNodes(c *conf.Config) []cutover.Node {
	var nodes []cutover.Node
	for _, n := range c.Nodes {
		nodes = append(nodes, cutover.Node{Name: n.Name, ID: n.ID.String()})
	}
	return nodes
}

// checkCluster requires an idle cluster that the target would leave as it is.
func (c *checker) checkCluster(ctx context.Context) error {
	j := c.journal
	var root *cib.Elem
	var err error
	if awaitBriefly(ctx, idleWait, func() error {
		root, err = c.queryIdle(ctx, c.connect(j.Target.Other()), j.Nodes)
		return err
	}) != nil {
		c.block("cluster", "repeat the command when all nodes are online and no action is pending", "it is not idle: %v", err)
		return nil
	}
	state := c.readStatus(root)
	for _, n := range state.Nodes {
		if n.Kind == status.Member && !slices.ContainsFunc(j.Nodes, func(known cutover.Node) bool { return known.ID == n.ID }) {
			c.block(n.Name, "remove it from the CIB with \"crm_node --remove\"", "this node is in the CIB, but not in the nodelist")
		}
	}
	c.checkRemotes(root, state)
	doc := upgradeSchema(root)
	if j.Target == cutover.Pacemaker {
		c.checkMainstayFeatures(root, state)
		if doc, err = (pacemaker{c.Host}).chooseSchema(ctx, root); err != nil {
			c.block("configuration", "remove what only Mainstay supports", "%v", err)
			return nil
		}
	}
	changes, err := predictChanges(ctx, c.connect(j.Target), doc)
	if len(changes) > 0 {
		f := migration.Finding{Blocker: !c.isInMaintenance(root), Subject: "resources",
			Text: fmt.Sprintf("outside of maintenance mode, %s would %s", j.Target, strings.Join(changes, ", "))}
		if f.Blocker {
			f.Remedy = "correct the cause; or enable maintenance mode, repeat the command, and disable it when you are ready for these actions"
		}
		c.findings = append(c.findings, f)
	}
	return err
}

// checkMainstayFeatures finds what stops working without the Mainstay daemon.
func (c *checker) checkMainstayFeatures(root *cib.Elem, state *status.Cluster) {
	for _, n := range state.Nodes {
		if n.Kind != status.Member && n.Kind != status.Remote {
			c.block(n.Name, "move its resources away and remove it; add it again with pacemaker_remoted after the rollback", "Pacemaker cannot connect to \"mainstay remote\"")
		}
	}
	booth := false
	state.Each(func(r *status.Resource) { booth = booth || r.Agent == "ocf:pacemaker:booth-site" })
	if tickets := cutover.LeasedTickets(root); len(tickets) > 0 && !booth {
		c.block("ticket "+strings.Join(tickets, ", "), "add an ocf:pacemaker:booth-site resource, or move the ticket to another site", "nothing would renew the lease under Pacemaker")
	}
}
