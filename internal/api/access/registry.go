package access

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

// Record is an entry of the registry: a credential or another cluster. With neither, it says that
// the entry of this ID was removed.
type Record struct {
	ID      string            `json:"id"`
	Expires time.Time         `json:"expires"`
	Grant   *Grant            `json:"grant,omitempty"`
	Cluster *ops.OtherCluster `json:"cluster,omitempty"`
}

func (r Record) removed() bool { return r.Grant == nil && r.Cluster == nil }

// replaces tells which of two records of one ID counts.
func (r Record) replaces(old Record) bool {
	if r.Grant != nil && old.Grant != nil {
		return cmp.Or(cmp.Compare(r.Grant.Revision, old.Grant.Revision), cmp.Compare(r.Grant.Salt, old.Grant.Salt)) > 0
	}
	return r.removed() && !old.removed()
}

// Registry is what all members keep for the console. Of an ID the later revision wins, and its
// removal over all: so members that exchange their records agree, whatever each of them missed.
type Registry struct {
	file string
	now  func() time.Time
	tell func([]Record)

	mu   sync.Mutex
	list []Record // by ID
}

// maxRecords keeps the registry small enough for one message.
const maxRecords = 500

// OpenRegistry reads a registry; tell hands records to Merge on all members. After an error the
// registry is empty, and fills again from the other members.
func OpenRegistry(file string, now func() time.Time, tell func([]Record)) (*Registry, error) {
	r := &Registry{file: file, now: now, tell: tell}
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &r.list)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.list = nil
		return r, fmt.Errorf("read %s: %w", file, err)
	}
	return r, nil
}

// Merge takes records over and writes the file. They are in force even if that fails.
func (r *Registry) Merge(records []Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	changed := false
	for _, x := range records {
		at, known := slices.BinarySearchFunc(r.list, x.ID, func(o Record, id string) int { return cmp.Compare(o.ID, id) })
		switch {
		case !known:
			r.list, changed = slices.Insert(r.list, at, x), true
		case x.replaces(r.list[at]):
			r.list[at], changed = x, true
		}
	}
	if !changed {
		return nil
	}
	r.list = slices.DeleteFunc(r.list, r.expired)
	text, err := json.Marshal(r.list)
	if err == nil {
		err = hostfs.WriteFile(r.file, text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", r.file, err)
	}
	return nil
}

// Share tells all members what this one has.
func (r *Registry) Share() {
	if all := r.records(); len(all) > 0 {
		r.tell(all)
	}
}

func (r *Registry) expired(x Record) bool { return !r.now().Before(x.Expires) }

func (r *Registry) records() []Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.list), r.expired)
}

// find returns the record of an ID, or an empty one.
func (r *Registry) find(id string) Record {
	for _, x := range r.records() {
		if x.ID == id {
			return x
		}
	}
	return Record{}
}

func (r *Registry) add(x Record) error {
	if len(slices.DeleteFunc(r.records(), Record.removed)) >= maxRecords {
		return &ops.Problem{Kind: ops.Invalid, Msg: fmt.Sprintf("the console has reached its limit of %d credentials and clusters", maxRecords),
			Remedy: "revoke unused credentials with \"mainstay console revoke\""}
	}
	return r.put(x)
}

func (r *Registry) remove(list ...Record) error { return r.put(removals(list)...) }

// removals are the records that say that these were removed.
func removals(list []Record) []Record {
	var out []Record
	for _, x := range list {
		out = append(out, Record{ID: x.ID, Expires: x.Expires})
	}
	return out
}

func (r *Registry) put(list ...Record) error {
	err := r.Merge(list)
	r.tell(list)
	return err
}
