package pcs

import (
	"fmt"
	"strings"
)

// elsewhere are the commands of pcs that speak to pcsd or change what Mainstay has
// otherwise, each with what to do instead. A path stands for all that begins with it,
// as far as no longer one is a command.
var elsewhere = []struct{ path, instead string }{
	{"booth", "define sites, arbitrators and tickets in /etc/booth/booth.conf, which must be identical on all booth members; no booth resource is needed"},
	{"client", "Mainstay does not use pcsd; root and members of the haclient group can use the cluster socket, and \"pcs acl\" sets their permissions"},
	{"cluster authkey", "use \"mainstay cluster rekey\" to replace the authentication key while the cluster is running"},
	{"cluster config update", "edit the configuration file, verify it with \"mainstay config check\", and apply it to all nodes with \"mainstay cluster reload\""},
	{"cluster config uuid", "a cluster is identified by its name and authentication key, and does not need a UUID"},
	{"cluster destroy", "run \"pcs cluster stop\" and delete /etc/mainstay and /var/lib/mainstay on this node, then run \"mainstay node remove NODE\" on a remaining node"},
	{"cluster link", "set ringN_addr for each node in the configuration file (up to eight links), then run \"mainstay cluster reload\""},
	{"cluster node add-guest", "use \"pcs resource update RESOURCE meta remote-node=NAME\" to make a resource a guest node; the guest needs the same /etc/pacemaker/authkey"},
	{"cluster node delete-guest", "use \"pcs resource meta RESOURCE remote-node=\" to turn a guest node back into an ordinary resource"},
	{"cluster node remove-guest", "use \"pcs resource meta RESOURCE remote-node=\" to turn a guest node back into an ordinary resource"},
	{"cluster pcsd-status", "Mainstay does not use pcsd; use \"mainstay status --links\" to show connectivity between nodes"},
	{"cluster uidgid", "programs do not connect to the membership layer directly; root and members of the haclient group can use the cluster socket"},
	{"dr", "use \"mainstay ticket\" to move resources between sites, and \"mainstay site\" to compare the sites' configurations"},
	{"host deauth", "nodes do not authenticate with passwords; use \"mainstay node remove NODE\" to remove a node"},
	{"pcsd", "Mainstay does not use pcsd; nodes authenticate with the cluster's authentication key, and the console has its own certificate"},
	{"qdevice", "use \"mainstay witness\" to run a quorum device server, or set up corosync-qnetd with its own tools"},
	{"quorum device add", "run \"mainstay witness invite\" on the quorum device server and \"mainstay witness join TOKEN\" on this node, or add quorum { device { … } } to the configuration file and run \"mainstay cluster reload\""},
	{"quorum device", "use \"corosync-quorumtool\" to show the quorum device's vote and \"mainstay witness leave\" to remove the device; its settings are in the configuration file"},
	{"quorum unblock", "change wait_for_all in the configuration file, then start the nodes that should form the cluster"},
	{"quorum update", "edit quorum { … } in the configuration file, then apply it to all nodes with \"mainstay cluster reload\""},
	{"status booth", "use \"pcs booth status\", or \"mainstay ticket\" for more detail"},
	{"status pcsd", "Mainstay does not use pcsd; use \"mainstay status --links\" to show connectivity between nodes"},
	{"status qdevice", "run \"mainstay witness status\" on the quorum device server to list its clusters"},
	{"stonith sbd", "the daemon feeds the watchdog itself; set the cluster option stonith-watchdog-timeout, and resources { watchdog_device } in the configuration file"},
	{"stonith update-scsi-devices", "use \"pcs stonith update ID devices=…\" to change the devices; active nodes are then unfenced again"},
}

// elsewhereCommands answer what is done in another way.
func elsewhereCommands() []command {
	out := []command{
		{path: "cluster node add", maxArgs: unlimited, options: "start enable wait no-watchdog-validation request-timeout skip-offline", usage: "<node name>", run: (*shell).addNode, apart: true},
		{path: "cluster node remove", maxArgs: 1, options: "request-timeout skip-offline", usage: "<node name>", run: (*shell).removeNode, apart: true},
		{path: "cluster node delete", maxArgs: 1, options: "request-timeout skip-offline", usage: "<node name>", run: (*shell).removeNode, apart: true},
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

// removeNode has the cluster forget a node that has left.
func (s *shell) removeNode(args []string) error {
	if len(args) != 1 {
		return usageError{"cluster node remove"}
	}
	s.effect = Own{Args: []string{"node", "remove", args[0]}}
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
