// Package clustertest builds situations for the tests of the engine's state machines.
package clustertest

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/member"
	"mainstay/protocol"
	"mainstay/quorum"
	"mainstay/replica"
)

// Facts returns what n1 knows as the DC of a healthy cluster of the nodes n1, n2 and so on, with a
// token timeout of one second and no stall tolerance.
func Facts(nodes int) cluster.Facts {
	f := cluster.Facts{Now: time.Hour, Wall: time.Unix(1_700_000_000, 0).UTC(), Self: 1, Name: "n1", Conf: &conf.Config{},
		View: member.View{Ring: member.RingID{Rep: 1, Seq: 4}}, Operational: true, Synced: true, DC: 1,
		Votes: quorum.State{Quorate: true, Votes: nodes, Expected: nodes, Quorum: nodes/2 + 1},
		Caps:  protocol.For(protocol.Latest, protocol.Ring)}
	f.Conf.Totem.Token = time.Second
	list, states := cib.New("nodes"), cib.New("status")
	for id := member.NodeID(1); int(id) <= nodes; id++ {
		name := "n" + id.String()
		f.Conf.Nodes = append(f.Conf.Nodes, conf.Node{ID: id, Name: name, Votes: 1})
		f.View.Members = append(f.View.Members, id)
		f.Votes.Members = append(f.Votes.Members, quorum.Voter{Node: id, Votes: 1})
		list = list.Append(cib.New("node").With("id", id.String()).With("uname", name))
		states = states.Append(cib.New("node_state").With("id", id.String()).With("uname", name).With("expected", "member"))
	}
	f.CIB = cib.New("cib").With("have-quorum", "1").Append(cib.New("configuration").Append(cib.New("crm_config"), list, cib.New("resources")), states)
	return f
}

// Advance lets time pass on both clocks.
func Advance(f *cluster.Facts, d time.Duration) { f.Now, f.Wall = f.Now+d, f.Wall.Add(d) }

// Remove begins a membership without a node, and counts the votes. The CIB does not change.
func Remove(f *cluster.Facts, id member.NodeID) {
	f.View.Ring.Seq++
	f.View.Members = slices.DeleteFunc(slices.Clone(f.View.Members), func(m member.NodeID) bool { return m == id })
	f.Votes.Members = slices.DeleteFunc(slices.Clone(f.Votes.Members), func(p quorum.Voter) bool { return p.Node == id })
	f.Votes.Votes = len(f.View.Members)
	f.Votes.Quorate = f.Votes.Votes >= f.Votes.Quorum
}

// SetState sets an XML attribute of the node_state with an ID.
func SetState(f *cluster.Facts, id, name, value string) {
	PutState(f, f.CIB.Child("status").ChildID("node_state", id).With(name, value))
}

// PutState adds or replaces a node_state.
func PutState(f *cluster.Facts, state *cib.Elem) { f.CIB = f.CIB.Put(f.CIB.Child("status").Put(state)) }

// Apply changes the CIB as the updates among the effects would.
func Apply(f *cluster.Facts, effects effect.List) error {
	for _, x := range Find[effect.Submit](effects) {
		next, err := replica.Applied(f.CIB, x.Update)
		if err != nil {
			return fmt.Errorf("apply %+v: %w", x.Update, err)
		}
		f.CIB = next
	}
	return nil
}

// Find returns the effects of one type.
func Find[T effect.Effect](effects effect.List) (found []T) {
	for _, x := range effects {
		if v, ok := x.(T); ok {
			found = append(found, v)
		}
	}
	return found
}

// Has reports whether an effect is in a list.
func Has(effects effect.List, want effect.Effect) bool {
	return slices.ContainsFunc(effects, func(x effect.Effect) bool { return reflect.DeepEqual(x, want) })
}
