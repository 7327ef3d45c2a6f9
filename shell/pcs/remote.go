package pcs

import (
	"fmt"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
)

// addRemote makes the connection to a remote node, and prints the command by which the
// machine gets the cluster's key.
func (s building) addRemote(args []string) error {
	if err := need(args, 1, -1, "cluster node add-remote"); err != nil {
		return err
	}
	addr, name, rest := args[0], args[0], args[1:]
	if len(rest) > 0 && !strings.Contains(rest[0], "=") && rest[0] != "op" && rest[0] != "meta" {
		addr, rest = rest[0], rest[1:]
	}
	if looksLikeAddress(name) && !looksLikeAddress(addr) { // the order of pcs 0.9
		name, addr = addr, name
	}
	if intent.Node(s.root, name) != nil && intent.Node(s.root, name).Elem.Get("type") != "remote" {
		return fmt.Errorf("'%s' already exists", name)
	}
	params := []string{name, "ocf:pacemaker:remote"}
	if addr != name {
		params = append(params, "server="+addr)
	}
	if err := s.create(append(params, rest...)); err != nil {
		return err
	}
	if s.opt.has("f") {
		return nil // an invitation would change the running cluster
	}
	s.effect = Own{Before: fmt.Sprintf("%s: run this on the node within an hour: mainstay join --remote --name %s ", name, name), Args: []string{"invite"}}
	return nil
}

// removeRemote deletes the connections to a remote node, which is named as the cluster calls
// it or by its address.
func (s resources) removeRemote(args []string) error {
	if err := need(args, 1, 1, "cluster node remove-remote"); err != nil {
		return err
	}
	var ids []string
	for _, e := range allPrimitives(s.conf("resources")) {
		if isRemote(e) && (e.ID() == args[0] || remoteServer(e) == args[0]) {
			ids = append(ids, e.ID())
		}
	}
	if len(ids) == 0 {
		return fmt.Errorf("remote node '%s' does not appear to exist in configuration", args[0])
	}
	if len(ids) > 1 && !s.opt.has("force") {
		return fmt.Errorf("more than one resource for '%s' found: %s, use --force to override", args[0], quote(ids))
	}
	return s.remove(ids)
}

// isRemote tells whether a resource is the connection to a remote node.
func isRemote(e *cib.Elem) bool {
	return e.Get("class") == "ocf" && e.Get("provider") == "pacemaker" && e.Get("type") == "remote"
}

func remoteServer(e *cib.Elem) string {
	v, _ := value(pairsOf(e, "instance_attributes"), "server")
	return v
}

// looksLikeAddress tells whether a word is an IP address or a qualified host name.
func looksLikeAddress(word string) bool { return strings.ContainsAny(word, ".:") }
