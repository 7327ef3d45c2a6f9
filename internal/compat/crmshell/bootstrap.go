package crmshell

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"mainstay/internal/adapter/ssh"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// bootstrapOptions are those of "cluster init", "cluster join" and "cluster remove".
type bootstrapOptions struct {
	name, peer, adminIP, transport string
	qnetd, algorithm, tieBreaker   string
	nodes, interfaces              []string
	yes, ipv6, force, qdevice      bool
}

// unsupportedFlags are the flags of "cluster init" that are refused, by remedy. A flag is
// written "LONG [SHORT]", with "=" at the end if it takes a value.
var unsupportedFlags = map[string][]string{
	"create the cluster without it, then set up SBD as described in sbd.md in the manual":   {"sbd-device s=", "enable-sbd S", "watchdog w="},
	"create the cluster without it, then follow cluster-filesystems.md in the manual":       {"ocfs2-device o=", "gfs2-device g=", "cluster-lvm2 C", "mount-point m="},
	"add the device without it, then change quorum.device with \"corosync set\" and reload": {"qdevice-port=", "qdevice-tls=", "qdevice-heuristics=", "qdevice-heuristics-mode="},
}

func newFlagSet(name string) *pflag.FlagSet {
	f := pflag.NewFlagSet(name, pflag.ContinueOnError)
	f.SetOutput(io.Discard)
	return f
}

// flagsOf returns the flags of a command such as "cluster init" for its help, or nil.
func flagsOf(command string) *pflag.FlagSet {
	switch command {
	case "cluster init", "cluster join", "cluster remove":
		return new(bootstrapOptions).flags(strings.TrimPrefix(command, "cluster "))
	case "report":
		return new(reportOptions).flags()
	}
	return nil
}

func (o *bootstrapOptions) flags(command string) *pflag.FlagSet {
	f := newFlagSet(command)
	f.BoolVarP(&o.yes, "yes", "y", false, "do not ask for confirmation")
	f.BoolP("quiet", "q", false, "accepted for compatibility")
	if command == "remove" {
		f.StringVarP(&o.peer, "cluster-node", "c", "", "node to remove")
		f.BoolVarP(&o.force, "force", "F", false, "stop the node even if the others lose quorum")
		f.BoolVar(&o.qdevice, "qdevice", false, "remove the quorum device")
		return f
	}
	f.StringArrayVarP(&o.interfaces, "interface", "i", nil, "interface or address of a link; may be repeated")
	f.BoolVarP(&o.ipv6, "ipv6", "I", false, "use the IPv6 addresses of the interfaces")
	f.Bool("use-ssh-agent", false, "accepted for compatibility; your ssh configuration applies")
	f.Bool("no-use-ssh-agent", false, "accepted for compatibility; your ssh configuration applies")
	if command == "join" {
		f.StringVarP(&o.peer, "cluster-node", "c", "", "[USER@]HOST of a cluster node, which is asked for a token over ssh")
		return f
	}
	f.StringVarP(&o.name, "name", "n", "hacluster", "name of the cluster")
	f.StringArrayVarP(&o.nodes, "node", "N", nil, "[USER@]HOST of another node to add over ssh; may be repeated")
	f.Var(f.Lookup("node").Value, "nodes", "alias for --node")
	f.StringVarP(&o.adminIP, "admin-ip", "A", "", "virtual IP address to define as the resource admin-ip")
	f.StringVarP(&o.transport, "transport", "t", "", "accepted for compatibility; links always use unicast UDP")
	f.BoolP("unicast", "u", false, "accepted for compatibility; links always use unicast UDP")
	f.BoolP("multi-heartbeats", "M", false, "accepted for compatibility; repeat -i instead")
	f.BoolP("skip-csync2-sync", "x", false, "accepted for compatibility; csync2 is never configured")
	f.Bool("no-overwrite-sshkey", false, "accepted for compatibility; ssh keys are never changed")
	f.StringVar(&o.qnetd, "qnetd-hostname", "", "[USER@]HOST that runs \"mainstay witness\"")
	f.StringVar(&o.algorithm, "qdevice-algo", "", "algorithm of the quorum device: ffsplit or lms")
	f.StringVar(&o.tieBreaker, "qdevice-tie-breaker", "", "lowest, highest or a node ID")
	for remedy, specs := range unsupportedFlags {
		for _, spec := range specs {
			long, short, _ := strings.Cut(strings.TrimSuffix(spec, "="), " ")
			f.FuncP(long, short, "", func(string) error { return unsupported("--"+long, remedy) })
			if f.Lookup(long).Hidden = true; !strings.HasSuffix(spec, "=") {
				f.Lookup(long).NoOptDefVal = "true"
			}
		}
	}
	return f
}

// parse reads the flags of a command, and returns its other arguments.
func (o *bootstrapOptions) parse(command string, args []string) ([]string, error) {
	f := o.flags(command)
	if err := f.Parse(args); err != nil {
		if refusal := (*face.Failure)(nil); errors.As(err, &refusal) {
			return nil, refusal
		}
		return nil, face.Failf(face.Usage, "%s: %v\n  remedy: see \"help cluster %[1]s\"", command, err)
	}
	o.nodes, o.interfaces = splitLists(o.nodes), splitLists(o.interfaces)
	return f.Args(), nil
}

// splitLists splits values that hold several items, as in "eth0;eth1".
func splitLists(values []string) []string {
	return strings.FieldsFunc(strings.Join(values, " "), func(r rune) bool { return r == ' ' || r == ';' })
}

// addressFlags returns the --addr flags of "mainstay init" and "mainstay join".
func (o *bootstrapOptions) addressFlags() ([]string, error) {
	if o.ipv6 && len(o.interfaces) == 0 {
		return nil, face.Failf(face.Usage, "--ipv6 needs an interface\n  remedy: add -i INTERFACE")
	}
	var flags []string
	for _, name := range o.interfaces {
		address, err := netip.ParseAddr(name)
		if err != nil {
			if address, err = interfaceAddress(name, o.ipv6); err != nil {
				return nil, err
			}
		}
		flags = append(flags, "--addr="+address.String())
	}
	return flags, nil
}

func interfaceAddress(name string, ipv6 bool) (netip.Addr, error) {
	device, err := net.InterfaceByName(name)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("interface %s: %w", name, err)
	}
	addresses, err := device.Addrs()
	for _, a := range addresses {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil && prefix.Addr().Is6() == ipv6 && !prefix.Addr().IsLinkLocalUnicast() {
			return prefix.Addr(), nil
		}
	}
	return netip.Addr{}, cmp.Or(err, fmt.Errorf("interface %s has no usable address", name))
}

// skipStage handles the stages that prepare crmsh's own tools, and reports whether it did.
func (s *Shell) skipStage(stage string) bool {
	if !slices.Contains([]string{"ssh", "ssh_merge", "csync2", "firewalld"}, stage) {
		return false
	}
	s.warnf("the stage %s was skipped: Mainstay does not configure ssh, csync2 or the firewall", stage)
	return true
}

func (s *Shell) initCluster(ctx context.Context, args crm.Arguments) error {
	var o bootstrapOptions
	rest, err := o.parse("init", args["OPTION"])
	if err != nil {
		return err
	}
	switch stage := strings.Join(rest, " "); {
	case s.skipStage(stage):
		return nil
	case o.qnetd == "" && (stage == "qdevice" || o.algorithm+o.tieBreaker != ""):
		return face.Failf(face.Usage, "init: a quorum device needs --qnetd-hostname")
	case stage == "admin" && o.adminIP == "":
		return face.Failf(face.Usage, "init: the stage admin needs --admin-ip")
	case o.adminIP != "" && net.ParseIP(o.adminIP) == nil:
		return face.Failf(face.Usage, "init: invalid address %q", o.adminIP)
	case stage == "" || stage == "corosync":
		if err := s.createCluster(ctx, &o); err != nil {
			return err
		}
	case stage == "cluster": // the stage corosync has started the daemon
		if _, err := s.CIB(ctx); err != nil {
			return err
		}
	case stage != "admin" && stage != "qdevice":
		return unsupported("the stage "+stage, "use ssh, csync2, corosync, cluster, admin or qdevice; for SBD, see sbd.md in the manual")
	}
	if o.adminIP != "" {
		line := "configure primitive admin-ip ocf:heartbeat:IPaddr2 params ip=" + o.adminIP + " op monitor interval=10s timeout=20s"
		if err := (&Shell{Session: s.Session}).line(ctx, line); err != nil {
			return err
		}
	}
	if o.qnetd != "" {
		return s.addQuorumDevice(ctx, &o)
	}
	return nil
}

// createCluster initializes this node, and lets the other nodes join over ssh.
func (s *Shell) createCluster(ctx context.Context, o *bootstrapOptions) error {
	addresses, err := o.addressFlags()
	if err != nil {
		return err
	}
	var remote ssh.Client
	if len(o.nodes) > 0 {
		if remote, err = s.sshClient(ctx); err != nil {
			return err
		}
	}
	others := slices.DeleteFunc(o.nodes, func(n string) bool { return n[strings.IndexByte(n, '@')+1:] == remote.Local })
	for _, node := range others { // before anything is changed
		if _, err := remote.Run(ctx, node, nil, face.Program, "version"); err != nil {
			return err
		}
	}
	if err := s.runNative(ctx, append([]string{"init", "--cluster=" + o.name}, addresses...)...); err != nil {
		return err
	}
	for _, node := range others {
		token, err := remote.Run(ctx, remote.Local, nil, face.Program, "invite")
		if err != nil {
			return err
		}
		argv := []string{face.Program, "crm", "cluster", "join", "--yes", "--cluster-node=-", fmt.Sprint("--ipv6=", o.ipv6)}
		for _, name := range o.interfaces {
			if net.ParseIP(name) == nil { // an address is this node's own
				argv = append(argv, "--interface="+name)
			}
		}
		if _, err := remote.Run(ctx, node, strings.NewReader(string(token)), argv...); err != nil {
			return err
		}
		s.infof("%s has joined the cluster", node)
	}
	s.warnf("unlike crmsh, Mainstay leaves fencing enabled: no resource starts until you define a fence device or set stonith-enabled=false")
	return nil
}

// requestToken asks a host for a token over ssh. The host "-" stands for standard input.
func (s *Shell) requestToken(ctx context.Context, host string, command ...string) (string, error) {
	if host == "-" {
		token, err := s.Input("-")
		return strings.TrimSpace(string(token)), err
	}
	results, err := s.callNodes(ctx, []string{host}, false, nil, append([]string{face.Program}, command...)...)
	if err != nil {
		return "", err
	}
	if results[0].err != nil {
		return "", fmt.Errorf("%w\nwithout ssh, run \"%s %s\" on %s, and use its token here", results[0].err, face.Program, strings.Join(command, " "), host)
	}
	token, _, _ := strings.Cut(strings.TrimSpace(string(results[0].output)), "\n")
	return token, nil
}

func (s *Shell) addQuorumDevice(ctx context.Context, o *bootstrapOptions) error {
	state, err := s.Client().Node(ctx)
	if err != nil {
		return err
	}
	token, err := s.requestToken(ctx, o.qnetd, "witness", "invite", state.Cluster)
	if err != nil {
		return err
	}
	argv := []string{"witness", "join", token}
	if o.algorithm != "" {
		argv = append(argv, "--algorithm="+o.algorithm)
	}
	if o.tieBreaker != "" {
		argv = append(argv, "--tie-breaker="+o.tieBreaker)
	}
	return s.runNative(ctx, argv...)
}

func (s *Shell) joinCluster(ctx context.Context, args crm.Arguments) error {
	var o bootstrapOptions
	rest, err := o.parse("join", args["OPTION"])
	stage := strings.Join(rest, " ")
	switch {
	case err != nil || s.skipStage(stage):
		return err
	case stage != "" && stage != "cluster":
		return face.Failf(face.Usage, "join: unknown stage %q", stage)
	case o.peer == "":
		return face.Failf(face.Usage, "join: no cluster node was named\n  remedy: add -c NODE")
	}
	addresses, err := o.addressFlags()
	if err != nil {
		return err
	}
	token, err := s.requestToken(ctx, o.peer, "invite")
	if err != nil {
		return err
	}
	return s.runNative(ctx, append([]string{"join", token}, addresses...)...)
}

// removeFromCluster stops nodes and removes them from the configuration, or removes the quorum device.
func (s *Shell) removeFromCluster(ctx context.Context, args crm.Arguments) error {
	var o bootstrapOptions
	names, err := o.parse("remove", args["OPTION"])
	if err != nil {
		return err
	}
	if names = tidy(append(names, o.peer), ""); o.qdevice == (len(names) > 0) {
		return face.Failf(face.Usage, "remove: name either nodes or --qdevice")
	}
	if !o.yes {
		if err := s.requireConsent("Do you want to remove " + cmp.Or(strings.Join(names, ", "), "the quorum device") + " from the cluster"); err != nil {
			return err
		}
	}
	if o.qdevice {
		return s.runNative(ctx, "witness", "leave")
	}
	for i := 0; err == nil && i < len(names); i++ {
		err = s.removeNode(ctx, names[i], o.force || s.force)
	}
	return err
}

func (s *Shell) removeNode(ctx context.Context, name string, force bool) error {
	state, err := s.Client().Node(ctx)
	if err != nil {
		return err
	}
	for _, peer := range state.Peers {
		if peer.Name != name && !slices.Contains(peer.Addrs, name) {
			continue
		}
		if name = peer.Name; name == state.Self {
			return unsupported("a node cannot remove itself", "run the command on another node; for the last node, run \"cluster stop\" and \"cluster disable\"")
		}
		if peer.Member {
			if err := s.runNative(ctx, "cluster", "stop", name, fmt.Sprint("--force=", force)); err != nil {
				return err
			}
		}
	}
	if err := s.runNative(ctx, "node", "remove", name); err != nil {
		return err
	}
	s.infof("removed %s; run \"systemctl disable mainstay\" there, so that its daemon does not start at boot", name)
	return nil
}
