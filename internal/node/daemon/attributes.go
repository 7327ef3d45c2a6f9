package daemon

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/adapter/remote"
	"mainstay/ops"
	"mainstay/replica"
)

// attributeFile is the stored form of engine.SavedAttributes.
type attributeFile struct {
	Status string `json:",omitempty"` // XML
	Table  attr.Table

	StoresAbsences bool                // see daemonStoresAbsences
	Unconfirmed    []replica.Attribute `json:",omitempty"`
}

// attributePath does not end in ".json", so no resource's note has the same name.
func (n noteFiles) attributePath() string { return filepath.Join(n.dir, "attributes") }

// Attributes implements node.Notes.
func (n noteFiles) Attributes() *engine.SavedAttributes {
	saved, err := readAttributes(n.attributePath())
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			n.log.Warn("cannot read saved node attributes; using those known to the other nodes", "file", n.attributePath(), "error", err)
		}
		return nil
	}
	return &saved
}

func readAttributes(path string) (saved engine.SavedAttributes, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return saved, err
	}
	var f attributeFile
	if err = json.Unmarshal(text, &f); err == nil && f.Status != "" {
		saved.Status, err = cib.ParseString(f.Status)
	}
	saved.Table, saved.Unconfirmed = f.Table, f.Unconfirmed
	return saved, err
}

// SaveAttributes implements node.Notes.
func (n noteFiles) SaveAttributes(x engine.SavedAttributes) {
	text, err := json.Marshal(attributeFile{string(x.Status.AppendXML(nil, false)), x.Table, true, x.Unconfirmed})
	if err = errors.Join(err, os.MkdirAll(n.dir, 0o700)); err == nil {
		err = remote.File(n.attributePath()).Store(text)
	}
	if err != nil {
		n.log.Warn("cannot save node attributes for a daemon restart", "error", err)
	}
}

// currentAttributes overlays the values in the CIB with private, dampened and deleted ones. An
// undampened value is not shown before the members have agreed on it: the Galera agent reads its
// own value back to learn that the others have it.
func currentAttributes(written []ops.Attribute, held []attr.Attribute) []ops.Attribute {
	var newer, older []ops.Attribute
	for _, a := range held {
		shown := ops.Attribute{Node: a.Node, Name: a.Name, Value: a.Value, Deleted: a.Deleted}
		switch {
		case a.Written:
			older = append(older, shown)
		case a.Private || a.Pending || a.Delay > 0:
			newer = append(newer, shown)
		}
	}
	compare := func(a, b ops.Attribute) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), strings.Compare(a.Name, b.Name))
	}
	all := slices.Concat(newer, written, older)
	slices.SortStableFunc(all, compare)
	return slices.CompactFunc(all, func(a, b ops.Attribute) bool { return compare(a, b) == 0 })
}
