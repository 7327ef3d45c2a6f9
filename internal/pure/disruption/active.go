package disruption

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
)

// The marks that operations leave in the CIB.
const (
	// RollID identifies the meta-attributes that record a rolling restart. Their names begin with RollPrefix.
	RollID     = intent.ErrandID + "roll"
	RollPrefix = "rolling-restart-"
	// RollBanID begins the IDs of its bans.
	RollBanID = intent.ErrandID + "restart-roll-"
	// DrainAttribute is the transient attribute of a node that is drained to replace its daemon.
	DrainAttribute = "#daemon-replacement"
)

// Operation is a planned disruption that is in progress.
type Operation struct {
	Kind            Kind
	ID              string // of a procedure or rolling restart
	Node            string // that it works on, if any
	HoldsStandby    bool   // it has put Node in permanent standby
	Problem, Remedy string // for whoever it excludes
}

// Active lists the operations in progress.
func Active(root *cib.Elem) []Operation {
	return slices.Concat(listProcedures(root), listRestarts(root.Path("configuration", "resources")),
		listPlacements(root), listDrains(root))
}

// FindStandbyHolder returns the running procedure that has put a node in standby.
func FindStandbyHolder(root *cib.Elem, node string) (Operation, bool) {
	for _, o := range listProcedures(root) {
		if o.HoldsStandby && o.Node == node {
			return o, true
		}
	}
	return Operation{}, false
}

// listProcedures ignores a damaged record, which the DC removes.
func listProcedures(root *cib.Elem) []Operation {
	sets := root.Path("configuration", "crm_config").Kids()
	i := slices.IndexFunc(sets, func(e *cib.Elem) bool { return e.ID() == ownership.ProcedureID })
	if i < 0 {
		return nil
	}
	var r struct {
		ops.Procedure
		Cursor struct {
			Step    int
			Drained bool
			Undo    []json.RawMessage
		}
	}
	text, err := base64.RawURLEncoding.DecodeString(sets[i].Child("nvpair").Get("value"))
	if err != nil || json.Unmarshal(text, &r) != nil || r.Kind == "" ||
		r.Cursor.Step < 0 || r.Cursor.Step >= len(r.Steps) {
		return nil
	}
	o := Operation{Kind: Kind(r.Kind), ID: r.ID, Node: r.Steps[r.Cursor.Step].Node}
	switch {
	case r.State == ops.ProgressRunning:
		o.HoldsStandby = r.Cursor.Drained
		o.Problem = o.Kind.Title() + " is in progress"
		o.Remedy = fmt.Sprintf(`wait for it, or run "mainstay %s cancel"`, r.Kind)
	case len(r.Cursor.Undo) > 0:
		o.Problem = "the last " + o.Kind.Title() + " is still undoing the preparations of " + o.Node
		o.Remedy = "wait for it"
	default:
		return nil
	}
	return []Operation{o}
}

// Title names a kind in a sentence.
func (k Kind) Title() string {
	if k == Patch {
		return "rolling maintenance"
	}
	return string(k)
}

// listRestarts finds the operations that are recorded in resources.
func listRestarts(parent *cib.Elem) []Operation {
	var out []Operation
	for _, e := range parent.Kids() {
		switch {
		case intent.IsResource(e):
			out = append(out, listRestarts(e)...)
		case e.Name() != "meta_attributes":
		case e.ID() == RollID:
			out = append(out, readRoll(parent.ID(), e)...)
		case intent.OfErrand(e):
			out = append(out, describeErrand(Restart, parent.ID()))
		}
	}
	return out
}

func readRoll(holder string, set *cib.Elem) []Operation {
	values := map[string]string{}
	for pair := range set.Named("nvpair") {
		values[strings.TrimPrefix(pair.Get("name"), RollPrefix)] = pair.Get("value")
	}
	resources := strings.Fields(values["resources"])
	if values["phase"] == "finished" || values["phase"] == "halted" || slices.Index(resources, holder) != 0 {
		return nil
	}
	o := describeErrand(Roll, strings.Join(resources, ", "))
	o.ID, o.Node = values["id"], values["node"]
	o.Remedy = fmt.Sprintf(`wait for it, or cancel it with "mainstay resource clear %s"`, holder)
	return []Operation{o}
}

// listPlacements finds the operations that consist of a location constraint.
func listPlacements(root *cib.Elem) []Operation {
	var out []Operation
	for e := range root.Path("configuration", "constraints").Named("rsc_location") {
		for _, k := range []Kind{Restart, Move} {
			if strings.HasPrefix(e.Child("rule").ID(), intent.ErrandID+string(k)+"-") &&
				!strings.HasPrefix(e.ID(), RollBanID) {
				out = append(out, describeErrand(k, e.Get("rsc")))
			}
		}
	}
	return out
}

func describeErrand(k Kind, resource string) Operation {
	return Operation{Kind: k, Problem: fmt.Sprintf("the %s of %s is in progress", k, resource), Remedy: "wait for it"}
}

func listDrains(root *cib.Elem) []Operation {
	var out []Operation
	for state := range root.Child("status").Named("node_state") {
		if value, _ := cib.Transient(state, "", DrainAttribute); value != "" {
			node := state.Get("uname")
			out = append(out, Operation{Kind: DLMDrain, Node: node,
				Problem: "the replacement of the daemon on " + node + " has not finished",
				Remedy:  "wait for it, or repeat its command on " + node + " if that was interrupted"})
		}
	}
	return out
}

func (a *admission) checkExclusion() {
	for _, o := range Active(a.CIB) {
		if !a.step.belongsTo(o) && (o.Kind != DLMDrain || a.findNode(o.Node).Online) {
			a.refuse(Excluded, o.Problem, o.Remedy)
		}
	}
}

// belongsTo counts a daemon upgrade on the node that is being patched as part of that patch.
func (s Step) belongsTo(o Operation) bool {
	if s.Kind == DLMDrain {
		return s.Node == o.Node && (o.Kind == DLMDrain || o.Kind == Patch)
	}
	return s.ID != "" && s.ID == o.ID
}
