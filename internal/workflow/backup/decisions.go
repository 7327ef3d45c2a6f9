package backup

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
	"mainstay/replica"
)

// decisionsName is written by a restore, and is never part of an archive.
const decisionsName = stateArea + "restore-decisions.json"

// Decision is what an operator knows about the data of a Replicated resource. The zero value holds it.
type Decision struct {
	Newest    string `json:"newest,omitempty"`    // the node with the newest data
	Unchanged bool   `json:"unchanged,omitempty"` // every replica is as it was at the backup
}

// Decisions maps the IDs of resources to decisions.
type Decisions map[string]Decision

// Apply returns the CIB that a restore installs. It lacks the cluster's records, because their
// procedures, errands and fencings concerned the old hosts.
func (ds Decisions) Apply(archived *cib.Elem) (root *cib.Elem, err error) {
	// The guards of an earlier restore stay, because the replicas were still in doubt at this backup.
	root = ownership.Without(archived, func(i ownership.Item) bool {
		return i.Kind == ownership.ClusterRecord && !i.IsRestoreGuard()
	})
	for _, r := range ListReplicated(root) {
		var edits []cib.Edit
		if d := ds[r.ID]; d.Newest != "" {
			edits, err = r.Release(root, d.Newest)
		} else if !d.Unchanged && !r.IsHeld(root) {
			edits = []cib.Edit{r.hold(root)}
		}
		if err == nil {
			root, err = cib.Apply(root, edits)
		}
		if err != nil {
			return nil, fmt.Errorf("resource %s: %w", r.ID, err)
		}
	}
	return root, nil
}

// RecallDecisions returns those of an earlier restore of the same CIB, if the node has not run since.
// After any error it returns none, so that the operator is asked again.
func RecallDecisions(archived *cib.Elem, l Layout) (ds Decisions) {
	text, err := os.ReadFile(l.Locate(l.Path(decisionsName)))
	if err != nil || json.Unmarshal(text, &ds) != nil {
		return nil
	}
	installed, err := os.ReadFile(l.Locate(l.Path(cibName)))
	if err != nil {
		return nil
	}
	if root, err := ds.Apply(archived); err != nil || !bytes.Equal(installed, replica.EncodeFile(root)) {
		return nil
	}
	return ds
}

// addDecisions stores them for RecallDecisions.
func (r *Restore) addDecisions(ds Decisions) error {
	text, err := json.Marshal(ds)
	if err != nil || len(ds) == 0 {
		return err
	}
	return r.compareFile(File{Name: decisionsName, Mode: 0o640, DirMode: 0o750, Data: text}, r.layout.Path(decisionsName))
}
