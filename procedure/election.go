package procedure

import (
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/workload"
	"mainstay/ops"
	"mainstay/status"
)

// Some agents choose the primary by comparing the instances' data. Withholding a stale replica from
// them keeps the database down: they need its vote, and do not choose again if the winner is banned.

// restartID begins the ID of the ban that forces a new election.
const restartID = barID + "restart."

// electsSafely reports whether an agent would compare the step's replica with a current one.
func (m *machine) electsSafely(r *status.Resource) bool {
	if slices.ContainsFunc(m.Cursor.Stale, func(x ops.Replica) bool { return x.Resource == r.ID }) {
		return false
	}
	_, agent := workload.Find(listPrimitives(r)[0].Agent)
	return forecast.ComparesReplicas(r) || agent.Peers && m.Strength[r.ID].Promoted > 2
}

// lacksElectedPrimary reports whether an election is due. In a pair, a running replica then elects
// itself, whereas one that starts waits for the former primary.
func (m *machine) lacksElectedPrimary(r *status.Resource) bool {
	return forecast.FindElector(r) != "" && !m.hasPrimary(r.ID)
}

// banUntilStopped returns the ban that stops the barred replica of such a clone.
func (m *machine) banUntilStopped(r *status.Resource) cib.Edit {
	ban := disruption.BarPromotion(m.root, restartID+r.ID, r.ID, m.step().Node, m.Now.Add(barLifetime))
	ban.Elem = ban.Elem.Put(ban.Elem.Child("rule").Without("role"))
	return ban
}

// advanceElection reports whether the record must be stored in order to add or lift that ban.
func (m *machine) advanceElection(r *status.Resource) bool {
	isBanned := m.root.Path("configuration", "constraints").ChildID("rsc_location", restartID+r.ID) != nil
	if !m.isBarred(r.ID) || !m.lacksElectedPrimary(r) {
		return isBanned
	}
	isUnclean := func(n status.Node) bool { return n.Unclean }
	if m.Idle && !m.runsOnNode(r) && !slices.ContainsFunc(m.Nodes, isUnclean) {
		m.Cursor.CaughtUp = append(m.Cursor.CaughtUp, r.ID)
		return true
	}
	return !isBanned
}

func (m *machine) runsOnNode(r *status.Resource) bool {
	return slices.Contains(m.Active(r.ID, ""), m.step().Node)
}
