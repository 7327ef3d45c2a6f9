package pcsshell

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/provision"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/shell/pcs"
)

// auth says of each node whether it is known. Mainstay has no password for nodes: a
// member is known by the cluster's key, and gets that with a token.
func (s *shell) auth(nodes []string) error {
	members, err := s.members()
	if err != nil && !errors.Is(err, client.ErrNoDaemon) {
		return err
	}
	here, err := os.Hostname()
	if err != nil {
		return fmt.Errorf("cannot determine the host name: %w", err)
	}
	for _, n := range nodes {
		if n == here || slices.Contains(members, n) {
			s.Printf("%s: Authorized\n", n)
			continue
		}
		s.Printf("%s: Authorized (no password is needed; \"cluster setup\" prints a join token for this node)\n", n)
	}
	return nil
}

// members are the names of the cluster's members as the running daemon knows them.
func (s *shell) members() ([]string, error) {
	n, err := s.Client().Node(s.ctx)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, m := range n.Peers {
		if m.Member {
			out = append(out, m.Name)
		}
	}
	return out, nil
}

// setup makes a cluster with this machine as its first node, and prints for each
// further one the command that lets it in.
func (s *shell) setup(e pcs.Setup) error {
	here, err := os.Hostname()
	if err != nil {
		return fmt.Errorf("cannot determine the host name: %w", err)
	}
	if v := s.Getenv("MAINSTAY_NAME"); v != "" {
		here = v
	}
	i := slices.IndexFunc(e.Nodes, func(n pcs.SetupNode) bool { return n.Name == here })
	if i < 0 {
		return fmt.Errorf("this host (%s) is not in the node list; run the command on one of the listed nodes", here)
	}
	own := e.Nodes[i]
	if len(own.Addrs) == 0 {
		if own.Addrs, err = resolveHost(s, own.Name); err != nil {
			return err
		}
	}
	o := &provision.Options{Name: own.Name, Cluster: e.Name, Engine: "ring", Addrs: own.Addrs, Force: e.Force, NoStart: true,
		Valid: time.Hour, Etc: s.Getenv("MAINSTAY_ETC"), State: node.DefaultStateDir, Port: setup.Port}
	if v := s.Getenv("MAINSTAY_STATE"); v != "" {
		o.State = v
	}
	tolerance, toleranceLine := provision.CloudTolerance()
	text := setup.NewConfig(e.Name, "ring", tolerance, conf.Node{ID: 1, Name: own.Name, Addrs: own.Addrs})
	if err := s.installer.WriteFiles(o, text, setup.NewKey()); err != nil {
		return fmt.Errorf("%s: %s; use --force to overwrite it", own.Name, face.Describe(err))
	}
	o.AvoidConsolePort(text)
	s.Printf("%s: Succeeded\n%s", own.Name, toleranceLine)
	for _, n := range e.Nodes {
		if n.Name == own.Name {
			continue
		}
		token, err := provision.Invitations(o.State, s.Now).Invite(own.Addrs, provision.TokenPort(o), o.Valid)
		if err != nil {
			return err
		}
		s.Printf("%s: run \"pcs cluster start\" here, then run on that node within one hour: mainstay join %s%s\n", n.Name, token, strings.Join(append([]string{""}, n.Addrs...), " --addr "))
	}
	if e.Enable {
		if err := s.powerHere("enable", own.Name+": "); err != nil {
			return err
		}
	}
	if e.Start {
		s.installer.DaemonWait = time.Duration(e.Seconds) * time.Second
		return s.startHere()
	}
	return nil
}

// writeClusterFile writes the configuration of a new cluster with all its nodes. A node
// without an address is reached by its name.
func writeClusterFile(e pcs.SetupFile) error {
	if hostfs.Exists(e.Path) && !e.Overwrite {
		return fmt.Errorf("Corosync configuration file '%s' already exists, use --overwrite to overwrite existing file(s)", e.Path)
	}
	var text []byte
	for i, n := range e.Cluster.Nodes {
		next := conf.Node{ID: member.NodeID(i + 1), Name: n.Name, Addrs: n.Addrs}
		if len(next.Addrs) == 0 {
			next.Addrs = []string{n.Name}
		}
		var err error
		if i == 0 {
			text = []byte(setup.NewConfig(e.Cluster.Name, "ring", 0, next))
		} else if text, err = conf.AddNode(text, next); err != nil {
			return fmt.Errorf("node %s: %w", n.Name, err)
		}
	}
	if _, problems := conf.Parse(text, e.Path); conf.Failed(problems) {
		return fmt.Errorf("the configuration would be invalid: %v", problems)
	}
	if err := face.Save(e.Path, text, 0o644); err != nil {
		return fmt.Errorf("Unable to write to file '%s': %w", e.Path, err)
	}
	return nil
}

// resolveHost finds the addresses of a node by its name, else those of this machine.
func resolveHost(s *shell, name string) ([]string, error) {
	ips, err := net.DefaultResolver.LookupHost(s.ctx, name)
	ips = slices.DeleteFunc(ips, func(ip string) bool { a := net.ParseIP(ip); return a == nil || a.IsLoopback() })
	if err == nil && len(ips) > 0 {
		return ips[:1], nil
	}
	own, err := setup.OwnAddrs(nil)
	if err != nil {
		return nil, err
	}
	if len(own) == 0 {
		return nil, fmt.Errorf("%s: no address found that other nodes can reach; add addr=ADDRESS after the node name", name)
	}
	return own, nil
}

// power starts, stops and so on daemons. Only this machine's is reached directly; the
// members of the running cluster by it.
func (s *shell) power(e pcs.Power) error {
	s.installer.DaemonWait = time.Duration(e.Seconds) * time.Second
	self, err := os.Hostname()
	if err != nil {
		return fmt.Errorf("cannot determine the host name: %w", err)
	}
	if n, err := s.Client().Node(s.ctx); err == nil {
		self = n.Self
	}
	nodes := e.Nodes
	if e.All {
		if nodes, err = s.configured(); err != nil {
			return err
		}
	}
	if len(nodes) == 0 {
		return s.powerHere(e.Verb, "")
	}
	bad := 0
	for _, n := range nodes {
		if n == self {
			err = s.powerHere(e.Verb, n+": ")
		} else {
			err = s.powerThere(e.Verb, n)
		}
		if err != nil {
			s.Errorf("%s: %s\n", n, face.Describe(err))
			bad++
		}
	}
	if bad > 0 {
		return fmt.Errorf("unable to %s all nodes", e.Verb)
	}
	return nil
}

// configured are the names of all nodes: as the daemon has them, else as the file does.
func (s *shell) configured() ([]string, error) {
	if n, err := s.Client().Node(s.ctx); err == nil {
		var out []string
		for _, m := range n.Peers {
			out = append(out, m.Name)
		}
		slices.Sort(out)
		return out, nil
	}
	text, name, err := provision.ReadConfig("")
	if err != nil {
		return nil, err
	}
	c, problems := conf.Parse(text, name)
	if conf.Failed(problems) {
		return nil, fmt.Errorf("%s is invalid; run \"mainstay config check\" for details", name)
	}
	var out []string
	for _, n := range c.Nodes {
		out = append(out, n.Name)
	}
	return out, nil
}

// powerHere does it on this machine; prefix is the node's name where several are meant.
func (s *shell) powerHere(verb, prefix string) error {
	switch verb {
	case "start":
		s.Printf("%sStarting Cluster...\n", prefix)
		return s.startHere()
	case "stop", "kill":
		c := s.Client()
		if _, err := c.Node(s.ctx); errors.Is(err, client.ErrNoDaemon) {
			return nil
		}
		if verb == "kill" {
			n, err := c.Node(s.ctx)
			if err != nil {
				return err
			}
			return c.Tell(s.ctx, ops.Kill{Node: n.Self})
		}
		s.Printf("%sStopping Cluster...\n", prefix)
		return s.leave(c)
	case "reload":
		return s.Client().Tell(s.ctx, ops.Reload{})
	}
	s.Printf("%sCluster %sd\n", prefix, strings.TrimSuffix(verb, "d"))
	if provision.DefaultStartMode() != provision.StartSystemd {
		return nil // without systemd nothing is enabled at boot
	}
	if out, err := exec.CommandContext(s.ctx, "systemctl", verb, "mainstay.service").CombinedOutput(); err != nil {
		return fmt.Errorf("systemctl %s mainstay.service: %w: %s", verb, err, out)
	}
	return nil
}

// leaveWait is how long a node may take to stop what it runs.
const leaveWait = 15 * time.Minute

// leave has this node leave the cluster, and waits until its daemon is gone.
func (s *shell) leave(c *client.Client) error {
	if err := c.Tell(s.ctx, ops.Leave{}); err != nil {
		return err
	}
	limit := cmp.Or(s.installer.DaemonWait, leaveWait)
	ctx, cancel := context.WithTimeout(s.ctx, limit)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if _, err := c.Node(ctx); errors.Is(err, client.ErrNoDaemon) && ctx.Err() == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return face.Failf(face.Timeout, "timed out after %s waiting for the daemon to exit; it is still stopping resources", limit)
		case <-tick.C:
		}
	}
}

// startHere starts this machine's daemon, if it does not run.
func (s *shell) startHere() error {
	if _, err := s.Client().Node(s.ctx); err == nil {
		return nil
	}
	here, err := os.Hostname()
	if err != nil {
		return fmt.Errorf("cannot determine the host name: %w", err)
	}
	o := &provision.Options{Name: here, Engine: "ring", Etc: s.Getenv("MAINSTAY_ETC"), State: node.DefaultStateDir, StartMode: provision.DefaultStartMode()}
	if !hostfs.Exists(o.ConfigFile()) && !hostfs.Exists(provision.CorosyncFile) {
		return errors.New("this host has no cluster configuration; create one with \"pcs cluster setup\", or join a cluster with \"mainstay join\"")
	}
	if err := s.installer.StartNode(s.ctx, o); err != nil {
		return err
	}
	return s.installer.AwaitNode(s.ctx, s.Client())
}

// powerThere does it on another member, which the running cluster reaches.
func (s *shell) powerThere(verb, name string) error {
	n, err := s.Client().Node(s.ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(n.Peers, func(m ops.Node) bool { return m.Name == name })
	if i < 0 {
		return fmt.Errorf("not a node of this cluster")
	}
	switch member := n.Peers[i].Member; {
	case verb == "start" && member:
		s.Printf("%s: Starting Cluster...\n", name)
		return nil
	case verb == "stop" && !member:
		return nil
	case verb == "kill" && member:
		return s.Client().Tell(s.ctx, ops.Kill{Node: name})
	}
	return fmt.Errorf("not possible from another node; run \"mainstay pcs cluster %s\" on that node", verb)
}

// showFile prints the configuration file of the membership layer.
func (s *shell) showFile(name string) error {
	if f, err := s.Client().ConfigFile(s.ctx); err == nil {
		s.Printf("%s", f.Text)
		return nil
	}
	if name != "" {
		return fmt.Errorf("cannot query %s: the local node daemon is not running", name)
	}
	text, _, err := provision.ReadConfig("")
	if err != nil {
		return err
	}
	s.Printf("%s", text)
	return nil
}
