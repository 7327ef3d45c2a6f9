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

const (
	// rankPrefix and a node's name are the key under which a ranking keeps the former rank of a drained
	// chassis. The chassis's own row would not do: Neutron deletes it when ovn-controller stops, and
	// adds a new one in the last place when it starts.
	rankPrefix = "mainstay:rank:"
	// rejoinWait is how long Neutron may take to add those rows.
	rejoinWait = time.Minute
)

// candidate is a row of Gateway_Chassis or HA_Chassis.
type candidate struct {
	ID       references `json:"_uuid"`
	Chassis  string     `json:"chassis_name"`
	Priority int
}

// ranking is a router port or an HA chassis group, with the chassis that may host it.
type ranking struct {
	id, name              string
	table, candidateTable string
	externalIDs           stringMap
	candidates            []candidate // from the highest priority, which is rank 1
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
	tables, ownerTables := [2]string{"Gateway_Chassis", "HA_Chassis"}, [2]string{"Logical_Router_Port", "HA_Chassis_Group"}
	var rows [2][]candidate
	var owners [2][]struct {
		ID       references `json:"_uuid"`
		IDs      stringMap  `json:"external_ids"`
		Name     string
		Gateways references `json:"gateway_chassis"`
		Members  references `json:"ha_chassis"`
	}
	columns := []string{"chassis_name", "priority"}
	err = transact(ctx, w.northbound, "OVN_Northbound", []operation{selectRows(tables[0], nil, columns...), selectRows(tables[1], nil, columns...),
		selectRows(ownerTables[0], nil, "name", "external_ids", "gateway_chassis"), selectRows(ownerTables[1], nil, "name", "external_ids", "ha_chassis")},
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
			r := ranking{id: owner.ID.first(), name: owner.Name, table: ownerTables[i], candidateTable: table, externalIDs: owner.IDs}
			for _, id := range slices.Concat(owner.Gateways, owner.Members) {
				r.candidates = append(r.candidates, byID[id])
			}
			slices.SortStableFunc(r.candidates, func(a, b candidate) int { return b.Priority - a.Priority })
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

// findRank returns 0 for a chassis that is not a candidate.
func (r ranking) findRank(c chassis) int {
	return 1 + slices.IndexFunc(r.candidates, func(x candidate) bool { return x.Chassis == c.Name })
}

func (n network) hasSuccessor(r ranking, leaving chassis) bool {
	return slices.ContainsFunc(n.chassis, func(c chassis) bool { return c.Name != leaving.Name && r.findRank(c) > 0 })
}

// listStranded names the rankings that no other chassis can take over.
func (n network) listStranded(c chassis) (names []string) {
	for _, r := range n.rankings {
		if r.findRank(c) > 0 && !n.hasSuccessor(r, c) {
			names = append(names, r.name)
		}
	}
	slices.Sort(names)
	return names
}

// move changes the rank of a candidate, and fails if a priority has changed since it was read. The
// new priorities count down from the highest, because Neutron adds a chassis below the lowest.
func (r ranking) move(from, to int) (operations []operation) {
	if to = min(max(to, 1), len(r.candidates)); from == to {
		return nil
	}
	order := slices.Insert(slices.Delete(slices.Clone(r.candidates), from-1, from), to-1, r.candidates[from-1])
	highest := max(r.candidates[0].Priority, len(order))
	for i, c := range order {
		where := whereID(c.ID.first())
		operations = append(operations,
			operation{"op": "wait", "table": r.candidateTable, "where": where, "timeout": 0, "until": "==",
				"columns": []string{"priority"}, "rows": []any{map[string]int{"priority": c.Priority}}},
			operation{"op": "update", "table": r.candidateTable, "where": where, "row": map[string]int{"priority": highest - i}})
	}
	return operations
}

// saveRank keeps a rank that is already saved.
func (r ranking) saveRank(node string, rank int) operation {
	return r.mutateIDs("insert", []any{"map", [][2]string{{rankPrefix + node, strconv.Itoa(rank)}}})
}

func (r ranking) forgetRank(node string) operation { return r.mutateIDs("delete", rankPrefix+node) }

func (r ranking) mutateIDs(mutator string, value any) operation {
	return operation{"op": "mutate", "table": r.table, "where": whereID(r.id), "mutations": []any{[]any{"external_ids", mutator, value}}}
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
		if rank := r.findRank(c); rank > 0 && n.hasSuccessor(r, c) {
			moved = append(moved, r.name)
			operations = append(append(operations, r.saveRank(work.Nodes[0], rank)), r.move(rank, len(r.candidates))...)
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

// restoreGateways returns the chassis to its former ranks, as soon as Neutron has added it again.
func (w *Worker) restoreGateways(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	n, err := w.readNetwork(ctx)
	if err != nil {
		return procedure.Outcome{}, err
	}
	node, isPatient := work.Nodes[0], time.Since(work.Since) < rejoinWait
	c, isRegistered := n.findChassis(node)
	var operations []operation
	var missing []string
	for _, r := range n.rankings {
		saved, err := strconv.Atoi(r.externalIDs[rankPrefix+node])
		switch rank := r.findRank(c); {
		case err != nil: // no rank is saved
		case !work.InService:
			return procedure.Outcome{Notes: []string{"the gateways of " + node + " stay on the other chassis until it is patched again"}}, nil
		case isRegistered && rank > 0:
			operations = append(append(operations, r.forgetRank(node)), r.move(rank, saved)...)
		default:
			if missing = append(missing, r.name); !isPatient {
				operations = append(operations, r.forgetRank(node))
			}
		}
	}
	if err := transact(ctx, w.northbound, "OVN_Northbound", operations); err != nil || len(missing) == 0 {
		return procedure.Outcome{}, err
	}
	slices.Sort(missing)
	why := "Neutron has not added the chassis of " + node + " to " + listSome(missing) + " again"
	if isPatient {
		return procedure.Outcome{Waiting: why}, nil
	}
	return procedure.Outcome{Notes: []string{why}}, nil
}

// handOverRouters needs no restoration, because HA routers do not preempt.
func (w *Worker) handOverRouters(ctx context.Context, _ procedure.Work) (procedure.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*w.wait)
	defer cancel()
	return procedure.Outcome{}, neutron.HandOverRouters(ctx)
}
