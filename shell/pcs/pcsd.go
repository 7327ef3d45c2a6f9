package pcs

import (
	"fmt"
	"slices"
	"strings"
)

// pcsdCommands are the commands about pcsd whose purpose is already met without it. They
// succeed, so that guides and scripts can continue.
func pcsdCommands() []command {
	needless := func(path, usage string, maxArgs int, options, reason string) command {
		return command{path: path, usage: usage, maxArgs: maxArgs, options: options, apart: true, run: func(s *shell, args []string) error {
			s.warn("Note: nothing to do for \"pcs %s\": Mainstay does not use pcsd; %s", strings.Join(append([]string{path}, args...), " "), reason)
			return nil
		}}
	}
	status := withClusterFile((*clusterFile).showNodeDaemons)
	const noTokens = "there are no tokens. To exclude a node, use \"mainstay node remove\" and \"mainstay cluster rekey\""
	return []command{
		{path: "pcsd status", maxArgs: unlimited, options: "request-timeout", usage: "[<node>]...", run: status, apart: true},
		{path: "status pcsd", maxArgs: unlimited, options: "request-timeout", usage: "[<node>]...", run: status, apart: true},
		{path: "cluster pcsd-status", usage: "-", run: status, instead: "pcs pcsd status", apart: true},
		needless("host deauth", "[<host name>]...", unlimited, "", noTokens),
		needless("pcsd deauth", "[<token>]...", unlimited, "", noTokens),
		needless("pcsd sync-certificates", "", 0, "skip-offline request-timeout", "nodes authenticate with the cluster's key"),
		needless("client local-auth", "[<pcsd port>] [-u <username>] [-p <password>]", 1, "u p request-timeout", "root and members of the haclient group can use the cluster socket"),
	}
}

// showNodeDaemons reports which nodes' daemons this node can reach. Like pcs, it exits with
// 2 if one cannot be reached.
func (f *clusterFile) showNodeDaemons(names []string) error {
	members, err := f.listMembers()
	if err != nil {
		return fmt.Errorf("Mainstay does not use pcsd, and can show other nodes only while its daemon runs: %w", err)
	}
	if len(names) == 0 {
		for _, node := range f.nodes() {
			names = append(names, nodeName(node))
		}
	}
	f.warn("Note: Mainstay does not use pcsd; a node is shown as online if it is a member of this partition")
	for _, name := range names {
		state := "Online"
		if !slices.Contains(members, name) {
			state, err = "Offline", exitCode(2)
		}
		f.print("  %s: %s\n", name, state)
	}
	return err
}
