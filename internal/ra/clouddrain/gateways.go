package clouddrain

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/internal/ra/neutron"
	"mainstay/procedure"
)

// A drained chassis gets priority 0, below all that Neutron assigns, and its row keeps the former
// priority under savedPriority. Neutron preserves the order when it reschedules a port.
const savedPriority = "mainstay:priority"

// candidate is a row of Gateway_Chassis or HA_Chassis.
type candidate struct {
	ID       references `json:"_uuid"`
	Chassis  string     `json:"chassis_name"`
	Priority int
	IDs      stringMap `json:"external_ids"`
}

// ranking is a router port or an HA chassis group, with the chassis that may host it.
type ranking struct {
	name, table string
	candidates  []candidate
}

// chassis is a row of the southbound database.
type chassis struct {
	ID             references `json:"_uuid"`
	Name, Hostname string
}

// network is what OVN knows of its gateways.
type network struct {
	rankings []ranking
	chassis  []chassis
}

func (w *Worker) readNetwork(ctx context.Context) (n network, err error) {
	tables := [2]string{"Gateway_Chassis", "HA_Chassis"}
	var rows [2][]candidate
	var owners [2][]struct {
		Name     string
		Gateways references `json:"gateway_chassis"`
		Members  references `json:"ha_chassis"`
	}
	columns := []string{"chassis_name", "priority", "external_ids"}
	err = transact(ctx, w.northbound, "OVN_Northbound", []operation{selectRows(tables[0], nil, columns...), selectRows(tables[1], nil, columns...),
		selectRows("Logical_Router_Port", nil, "name", "gateway_chassis"), selectRows("HA_Chassis_Group", nil, "name", "ha_chassis")},
		&rows[0], &rows[1], &owners[0], &owners[1])
	if err != nil {
		return n, err
	}
	for i, table := range tables {
		byID := map[string]candidate{}
		for _, c := range rows[i] {
			byID[c.ID.first()] = c
		}
		for _, owner := range owners[i] {
			r := ranking{name: owner.Name, table: table}
			for _, id := range slices.Concat(owner.Gateways, owner.Members) {
				r.candidates = append(r.candidates, byID[id])
			}
			n.rankings = append(n.rankings, r)
		}
	}
	err = transact(ctx, w.southbound, "OVN_Southbound", []operation{selectRows("Chassis", nil, "name", "hostname")}, &n.chassis)
	return n, err
}

// findChassis prefers an exact name to one that differs in its domain.
func (n network) findChassis(node string) (chassis, bool) {
	short := func(name string) string { name, _, _ = strings.Cut(name, "."); return name }
	for _, matches := range []func(chassis) bool{
		func(c chassis) bool { return strings.EqualFold(c.Hostname, node) },
		func(c chassis) bool {
			return strings.EqualFold(short(c.Hostname), node) || strings.EqualFold(c.Hostname, short(node))
		},
	} {
		if i := slices.IndexFunc(n.chassis, matches); i >= 0 {
			return n.chassis[i], true
		}
	}
	return chassis{}, false
}

// split returns the row of a chassis, if the ranking has one, and the other rows.
func (r ranking) split(c chassis) (own *candidate, others []candidate) {
	for _, x := range r.candidates {
		if x.Chassis == c.Name {
			own = &x
		} else {
			others = append(others, x)
		}
	}
	return own, others
}

func (n network) hasSuccessor(others []candidate) bool {
	return slices.ContainsFunc(others, func(x candidate) bool {
		return x.Priority > 0 && slices.ContainsFunc(n.chassis, func(c chassis) bool { return c.Name == x.Chassis })
	})
}

// listStranded names the rankings that no other chassis can take over.
func (n network) listStranded(c chassis) (names []string) {
	for _, r := range n.rankings {
		if own, others := r.split(c); own != nil && !n.hasSuccessor(others) {
			names = append(names, r.name)
		}
	}
	slices.Sort(names)
	return names
}

// setPriority changes nothing if the row's priority has changed since it was read. An empty saved
// priority deletes the note.
func setPriority(table string, c candidate, priority int, saved string) []operation {
	mutations := []any{[]any{"external_ids", "delete", savedPriority}}
	if saved != "" {
		mutations = append(mutations, []any{"external_ids", "insert", []any{"map", [][2]string{{savedPriority, saved}}}})
	}
	where := []any{[]any{"_uuid", "==", []string{"uuid", c.ID.first()}}, []any{"priority", "==", c.Priority}}
	return []operation{{"op": "mutate", "table": table, "where": where, "mutations": mutations},
		{"op": "update", "table": table, "where": where, "row": map[string]int{"priority": priority}}}
}

func (w *Worker) assessGateways(ctx context.Context, work procedure.Work) (out procedure.Outcome, err error) {
	n, err := w.readNetwork(ctx)
	for _, node := range work.Nodes {
		if c, ok := n.findChassis(node); ok && len(n.listStranded(c)) > 0 {
			out.Warnings = append(out.Warnings, procedure.Warning{Node: node, Problem: "no other chassis can take over " + listSome(n.listStranded(c)) + " from " + node,
				Remedy: "give another gateway chassis the same bridge mappings; with --force, a reboot interrupts their traffic"})
		}
	}
	return out, err
}

// moveGateways also demotes the chassis where it is a backup, so that no gateway fails over to it.
func (w *Worker) moveGateways(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	n, err := w.readNetwork(ctx)
	c, ok := n.findChassis(work.Nodes[0])
	if err != nil || !ok {
		return procedure.Outcome{Notes: []string{"no gateway was moved: OVN has no chassis with the host name " + work.Nodes[0]}}, err
	}
	var operations []operation
	var moved []string
	for _, r := range n.rankings {
		if own, others := r.split(c); own != nil && n.hasSuccessor(others) {
			if moved = append(moved, r.name); own.Priority > 0 {
				operations = append(operations, setPriority(r.table, *own, 0, strconv.Itoa(own.Priority))...)
			}
		}
	}
	if err := transact(ctx, w.northbound, "OVN_Northbound", operations); err != nil {
		return procedure.Outcome{}, err
	}
	out, err := poll(ctx, 100*time.Millisecond, w.wait, func() (procedure.Outcome, error) { return w.checkBindings(ctx, c, moved) })
	if stranded := n.listStranded(c); len(stranded) > 0 {
		out.Notes = []string{"no other chassis could take over " + listSome(stranded)}
	}
	return out, err
}

// checkBindings waits for the ports of some rankings to be bound to another chassis. Northd gives each
// ranking a group of the same name.
func (w *Worker) checkBindings(ctx context.Context, c chassis, rankings []string) (procedure.Outcome, error) {
	var groups []struct {
		ID   references `json:"_uuid"`
		Name string
	}
	var ports []struct {
		Name    string `json:"logical_port"`
		Type    string
		Chassis references
		Group   references `json:"ha_chassis_group"`
	}
	err := transact(ctx, w.southbound, "OVN_Southbound", []operation{selectRows("HA_Chassis_Group", nil, "name"),
		selectRows("Port_Binding", []any{[]any{"ha_chassis_group", "!=", []any{"set", []any{}}}}, "logical_port", "type", "chassis", "ha_chassis_group")}, &groups, &ports)
	moved := map[string]bool{}
	for _, g := range groups {
		moved[g.ID.first()] = slices.Contains(rankings, g.Name)
	}
	var late []string
	for _, p := range ports {
		if at := p.Chassis.first(); moved[p.Group.first()] && (at == c.ID.first() || at == "" && p.Type == "chassisredirect") {
			late = append(late, p.Name)
		}
	}
	if slices.Sort(late); len(late) > 0 {
		return waiting("no other chassis has claimed %s", listSome(late)), err
	}
	return procedure.Outcome{}, err
}

// restoreGateways keeps the priorities that Neutron or an operator has assigned in the meantime.
func (w *Worker) restoreGateways(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	n, err := w.readNetwork(ctx)
	c, ok := n.findChassis(work.Nodes[0])
	if err != nil || !ok { // Neutron deletes the rows of a chassis that has left
		return procedure.Outcome{}, err
	}
	var operations []operation
	for _, r := range n.rankings {
		own, others := r.split(c)
		if own == nil || own.IDs[savedPriority] == "" {
			continue
		}
		priority, err := strconv.Atoi(own.IDs[savedPriority])
		if err != nil || own.Priority != 0 || slices.ContainsFunc(others, func(x candidate) bool { return x.Priority == priority }) {
			priority = own.Priority
		}
		operations = append(operations, setPriority(r.table, *own, priority, "")...)
	}
	if len(operations) > 0 && !work.InService {
		return procedure.Outcome{Notes: []string{"the gateways of " + work.Nodes[0] + " stay on the other chassis until it is patched again"}}, nil
	}
	return procedure.Outcome{}, transact(ctx, w.northbound, "OVN_Northbound", operations)
}

// handOverRouters needs no restoration, because HA routers do not preempt.
func (w *Worker) handOverRouters(ctx context.Context, _ procedure.Work) (procedure.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*w.wait)
	defer cancel()
	return procedure.Outcome{}, neutron.HandOverRouters(ctx)
}
