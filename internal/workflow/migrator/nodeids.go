package migrator

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"slices"
	"strconv"

	"mainstay/conf"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/migration/cutover"
)

// Corosync derives a missing nodeid from the node's IPv4 address, whereas Mainstay uses the position in
// the nodelist. Clusters of both kinds exist, so neither rule can change. Instead, a migration or
// rollback writes the IDs that are in use into the file.

// ReadNodes returns the nodes of a configuration file, with the IDs that they have in the cluster.
func ReadNodes(ctx context.Context, path string) ([]cutover.Node, error) {
	text, err := setup.ReadConfig(path)
	if err != nil {
		return nil, err
	}
	j, _ := loadJournal() // the inspection of the node reports an error
	switch {
	case new(handover.Host).FindPacemaker() != 0:
		derived, err := deriveIDs(ctx, text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		text = pinIDs(text, derived)
	case j.Unfinished():
		text = pinIDs(text, j.Nodes)
	}
	config, _ := conf.Parse(text, path)
	return ListNodes(config), nil
}

// listUnnumbered returns the node sections that have no nodeid.
func listUnnumbered(text []byte) []conf.Section {
	file, _ := conf.Outline(text, "")
	return slices.DeleteFunc(file.All("nodelist.node"), func(s conf.Section) bool { return s.Get("nodeid") != "" })
}

func nameOf(s conf.Section) string { return cmp.Or(s.Get("name"), s.Get("ring0_addr")) }

// deriveIDs returns the IDs that Corosync gives the nodes without a nodeid.
func deriveIDs(ctx context.Context, text []byte) ([]cutover.Node, error) {
	file, _ := conf.Outline(text, "")
	totem, _ := file.Find(conf.Place{Path: "totem"})
	var nodes []cutover.Node
	for _, s := range listUnnumbered(text) {
		addresses, err := net.DefaultResolver.LookupNetIP(ctx, "ip4", s.Get("ring0_addr"))
		if err != nil {
			return nil, fmt.Errorf(`cannot derive the ID of %s: %w; add the nodeid that "crm_node --list" shows`,
				nameOf(s), err)
		}
		id := binary.BigEndian.Uint32(addresses[0].Unmap().AsSlice())
		if totem.Get("clear_node_high_bit") == "yes" {
			id &^= 1 << 31
		}
		nodes = append(nodes, cutover.Node{Name: nameOf(s), ID: strconv.FormatUint(uint64(id), 10)})
	}
	return nodes, nil
}

// keepNodeIDs makes the target number the nodes as the journal does.
func keepNodeIDs(ctx context.Context, j *cutover.Journal) error {
	if !hostfs.Exists(node.CorosyncConfig) { // a rollback is about to restore it
		return nil
	}
	return editFile(node.CorosyncConfig, func(text []byte) []byte {
		pinned := pinIDs(text, j.Nodes)
		if j.Target == cutover.Pacemaker { // a rollback must not depend on a write that the migration failed at
			if derived, err := deriveIDs(ctx, text); err == nil && bytes.Equal(pinIDs(text, derived), pinned) {
				return text
			}
		}
		return pinned
	})
}

// pinIDs adds the IDs of nodes to the sections that have none.
func pinIDs(text []byte, nodes []cutover.Node) []byte {
	lines := bytes.SplitAfter(text, []byte("\n"))
	for _, s := range slices.Backward(listUnnumbered(text)) {
		i := slices.IndexFunc(nodes, func(n cutover.Node) bool { return n.Name == nameOf(s) })
		if i >= 0 && len(s.Keys) > 0 {
			first := lines[s.Keys[0].Line-1]
			indent := first[:len(first)-len(bytes.TrimLeft(first, " \t"))]
			lines = slices.Insert(lines, s.Line, fmt.Appendf(nil, "%snodeid: %s\n", indent, nodes[i].ID))
		}
	}
	return bytes.Join(lines, nil)
}
