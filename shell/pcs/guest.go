package pcs

import (
	"fmt"
	"slices"

	"mainstay/cib"
)

// guestOptions are the meta-attributes that describe the connection to a guest node.
var guestOptions = []string{"remote-addr", "remote-connect-timeout", "remote-port"}

func guestCommands() []command {
	const options = "wait request-timeout skip-offline"
	return []command{
		{path: "cluster node add-guest", maxArgs: unlimited, options: options, usage: "<node name> <resource id> [remote-addr=<address>] [remote-port=<port>] [remote-connect-timeout=<time>] [--wait[=n]]", run: (*shell).addGuest},
		{path: "cluster node delete-guest", maxArgs: 1, options: options, usage: "<node name | address | resource id>", run: (*shell).removeGuest},
		{path: "cluster node remove-guest", maxArgs: 1, options: options, usage: "<node name | address | resource id>", run: (*shell).removeGuest},
		replaced("cluster remote-node add", "cluster node add-guest", (*shell).addGuest),
		replaced("cluster remote-node remove", "cluster node remove-guest", (*shell).removeGuest),
	}
}

// ownMeta returns a meta-attribute that a resource sets itself.
func ownMeta(e *cib.Elem, name string) string {
	v, _ := value(pairsOf(e, "meta_attributes"), name)
	return v
}

// addGuest makes a resource, such as a virtual machine, a guest node.
func (s *shell) addGuest(args []string) error {
	if err := need(args, 2, -1, "cluster node add-guest"); err != nil {
		return err
	}
	name, id := args[0], args[1]
	ps, err := pairs(args[2:])
	if err != nil {
		return err
	}
	if bad := without(ps, guestOptions...); len(bad) > 0 {
		s.fault("invalid option '%s', allowed options are: %s", bad[0].name, quote(guestOptions))
	}
	if s.node(name) != nil || s.taken(name) {
		s.fault("'%s' already exists", name)
	}
	if p := s.exact(id); p == nil || p.Elem.Name() != "primitive" {
		s.fault("resource '%s' does not exist", id)
	} else if guestName(p.Elem) != "" {
		s.fault("the resource '%s' is already a guest node", id)
	}
	if err := s.verdict(); err != nil {
		return err
	}
	s.metaOf(id, append(ps, pair{remoteNodeKey, name})...)
	if !s.opt.has("f") {
		s.warn("Warning: nothing was installed on '%s'; it needs the cluster's /etc/pacemaker/authkey, and must run \"mainstay remote\"", name)
	}
	return s.waiting()
}

// removeGuest makes a guest node an ordinary resource again.
func (s *shell) removeGuest(args []string) error {
	if err := need(args, 1, 1, "cluster node remove-guest"); err != nil {
		return err
	}
	guests := slices.DeleteFunc(allPrimitives(s.conf("resources")), func(e *cib.Elem) bool {
		return guestName(e) == "" || !slices.Contains([]string{e.ID(), guestName(e), ownMeta(e, guestOptions[0])}, args[0])
	})
	if len(guests) == 0 {
		return fmt.Errorf("guest node '%s' does not appear to exist in configuration", args[0])
	}
	if len(guests) > 1 {
		s.doubt("more than one resource for '%s' found: %s", args[0], quote(idsOf(slices.Values(guests))))
	}
	for _, e := range guests {
		for _, name := range append([]string{remoteNodeKey}, guestOptions...) {
			s.metaOf(e.ID(), pair{name, ""})
		}
	}
	if err := s.verdict(); err != nil {
		return err
	}
	return s.waiting()
}

const remoteNodeKey = "remote-node"

func guestName(e *cib.Elem) string { return ownMeta(e, remoteNodeKey) }
