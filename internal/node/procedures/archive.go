package procedures

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"mainstay/internal/node/platform"
	"mainstay/ops"
	"mainstay/procedure"
)

// archive keeps the report of the latest procedure of each kind after it has left the CIB.
type archive struct {
	files platform.Files
	dir   string
	saved [2]string // ID and summary, which a restoration can extend; used only by save
}

func (a *archive) path(k ops.ProcedureKind) string {
	if k != ops.ProcedurePatch { // the kind comes from the CIB
		k = ops.ProcedureDrill
	}
	return filepath.Join(a.dir, "last-"+string(k)+".json")
}

func (a *archive) save(p ops.Procedure) error {
	if a.saved == [2]string{p.ID, p.Summary} {
		return nil
	}
	text, err := json.MarshalIndent(p, "", "  ")
	if err == nil {
		err = a.files.WriteFile(a.path(p.Kind), text)
	}
	if err == nil {
		err = a.saveFailures(p)
	}
	if err == nil {
		err = a.saveServed(p)
	}
	if err == nil {
		a.saved = [2]string{p.ID, p.Summary}
	}
	return err
}

// failuresFile has the failed steps of all drills. A drill of other services must not hide them.
const failuresFile = "failed-drills.json"

func (a *archive) saveFailures(p ops.Procedure) error {
	failed, _ := a.loadFailures() // a damaged file is replaced
	text, err := json.MarshalIndent(procedure.UpdateFailures(failed, p), "", "  ")
	if err != nil {
		return err
	}
	return a.files.WriteFile(filepath.Join(a.dir, failuresFile), text)
}

func (a *archive) loadFailures() (failed []ops.ProcedureStep, err error) {
	path := filepath.Join(a.dir, failuresFile)
	text, err := a.files.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &failed)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return failed, nil
}

func (a *archive) load() ([]ops.Procedure, error) {
	out := []ops.Procedure{}
	for _, k := range []ops.ProcedureKind{ops.ProcedurePatch, ops.ProcedureDrill} {
		var p ops.Procedure
		text, err := a.files.ReadFile(a.path(k))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = json.Unmarshal(text, &p)
		}
		if err != nil {
			return nil, &ops.Problem{Kind: ops.Failed, Msg: fmt.Sprintf("cannot read %s: %v", a.path(k), err), Remedy: "delete the file"}
		}
		out = append(out, p)
	}
	return out, nil
}
