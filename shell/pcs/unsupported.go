package pcs

import (
	"fmt"
	"strings"
)

// elsewhere are the commands of pcs that speak to pcsd or change what Mainstay has
// otherwise, each with what to do instead. A path stands for all that begins with it,
// as far as no longer one is a command.
var elsewhere = []struct{ path, instead string }{
	{"booth destroy", "revoke all tickets, then delete the files in /etc/booth on every node"},
	{"booth disable", "on the arbitrator, run \"systemctl disable mainstay-arbitrator\""},
	{"booth enable", "on the arbitrator, run \"systemctl enable mainstay-arbitrator\""},
	{"booth pull", "there is no pcsd to copy files; copy /etc/booth from that node, for example with \"scp -rp NODE:/etc/booth /etc\""},
	{"booth restart", "cluster nodes reload booth.conf when it changes; on the arbitrator, run \"systemctl restart mainstay-arbitrator\""},
	{"booth start", "on the arbitrator, run \"systemctl start mainstay-arbitrator\""},
	{"booth stop", "on the arbitrator, run \"systemctl stop mainstay-arbitrator\""},
	{"booth sync", "there is no pcsd to copy files; copy /etc/booth to every node, for example with \"scp -rp /etc/booth NODE:/etc\""},
	{"cluster destroy", "run \"pcs cluster stop\" and delete /etc/mainstay and /var/lib/mainstay on this node, then run \"mainstay node remove NODE\" on a remaining node"},
	{"cluster rename", "stop all nodes, and change cluster_name in the configuration file of each"},
	{"cluster uidgid", "to let a user connect through Corosync's libraries, write a uidgid section to a file in /etc/mainstay/uidgid.d"},
	{"dr", "use \"mainstay ticket\" to move resources between sites, and \"mainstay site\" to compare the sites' configurations"},
	{"pcsd", "Mainstay does not use pcsd; nodes authenticate with the cluster's authentication key, and the console has its own certificate"},
	{"qdevice", "use \"systemctl enable --now mainstay-witness\" to run a quorum device server and \"mainstay witness status\" to list its clusters, or set up corosync-qnetd with its own tools"},
	{"status qdevice", "run \"mainstay witness status\" on the quorum device server to list its clusters"},
	{"stonith sbd disable", "on every node, remove SBD_DEVICE and SBD_WATCHDOG_DEV from /etc/mainstay/sbd (if it does not exist, /etc/default/sbd or /etc/sysconfig/sbd) and restart the daemon, after you have set up other fencing"},
	{"stonith sbd enable", "on every node, set SBD_DEVICE and SBD_WATCHDOG_DEV in /etc/mainstay/sbd (if it does not exist, /etc/default/sbd or /etc/sysconfig/sbd) and restart the daemon; without disks, set the cluster option stonith-watchdog-timeout"},
	{"stonith sbd watchdog test", "it would reset this machine; stop the cluster on this node, and check the device with \"wdctl\""},
	{"stonith update-scsi-devices", "use \"pcs stonith update ID devices=…\" to change the devices; nodes are then unfenced again, which can restart resources"},
}

// elsewhereCommands answer what is done in another way.
func elsewhereCommands() []command {
	out := []command{
		{path: "cluster node add", maxArgs: unlimited, options: "start enable wait no-watchdog-validation request-timeout skip-offline", usage: "<node name>", run: (*shell).addNode, apart: true},
		{path: "cluster node remove", maxArgs: unlimited, options: "request-timeout skip-offline", usage: "<node name>...", run: (*shell).removeNode, apart: true},
		{path: "cluster node delete", maxArgs: unlimited, options: "request-timeout skip-offline", usage: "<node name>...", run: (*shell).removeNode, apart: true},
		{path: "cluster authkey corosync", maxArgs: 1, options: "request-timeout skip-offline", run: (*shell).replaceKey, apart: true},
		{path: "quorum expected-votes", maxArgs: 1, usage: "<votes>", run: (*shell).expectedVotes, apart: true},
	}
	for _, e := range elsewhere {
		out = append(out, command{path: e.path, usage: "-", apart: true, unsupported: true, run: func(*shell, []string) error {
			return fmt.Errorf("pcs %s is not supported: %s", e.path, e.instead)
		}})
	}
	return out
}

// addNode prints the command by which a further machine joins.
func (s *shell) addNode(args []string) error {
	if len(args) == 0 {
		return usageError{"cluster node add"}
	}
	if strings.Contains(args[0], "=") {
		return fmt.Errorf("a node name is required before '%s'", args[0])
	}
	join := "mainstay join "
	for _, a := range args[1:] {
		addr, ok := strings.CutPrefix(a, "addr=")
		if strings.HasPrefix(a, "watchdog=") || strings.HasPrefix(a, "device=") {
			s.warn("Warning: '%s' has no effect: write the SBD settings on the new node before it joins", a)
			continue
		}
		if !ok {
			return unexpected(a)
		}
		join += "--addr " + addr + " "
	}
	if s.opt.has("wait") {
		s.warn("Warning: '--wait' has no effect: the node joins when you run the printed command on it")
	}
	s.effect = Own{Before: args[0] + ": run this on the node within an hour: " + join, Args: []string{"invite"}}
	return nil
}

// Sequence asks for several commands of Mainstay's own, up to the first that fails.
type Sequence struct{ Commands []Own }

func (Sequence) effect() {}

// removeNode has the cluster forget nodes that have left.
func (s *shell) removeNode(args []string) error {
	var all Sequence
	for _, name := range args {
		all.Commands = append(all.Commands, Own{Args: []string{"node", "remove", name}})
	}
	switch len(args) {
	case 0:
		return usageError{"cluster node remove"}
	case 1:
		s.effect = all.Commands[0]
	default:
		s.effect = all
	}
	return nil
}

// replaceKey gives all nodes a new authentication key.
func (s *shell) replaceKey(args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("a running cluster cannot switch to the key in '%s'; omit the path to generate a key, or stop all nodes and replace the key file on each", args[0])
	}
	s.effect = Own{Args: []string{"cluster", "rekey"}}
	return nil
}

// expectedVotes changes how many votes are expected while the cluster runs.
func (s *shell) expectedVotes(args []string) error {
	if len(args) != 1 {
		return usageError{"quorum expected-votes"}
	}
	r := s.call("corosync-quorumtool", "-e", args[0])
	if r.Code != 0 {
		return fmt.Errorf("%s", strings.TrimSpace(r.Err+r.Out))
	}
	s.print("%s", r.Out)
	return nil
}
