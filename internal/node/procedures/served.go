package procedures

import (
	"encoding/json"
	"path/filepath"

	"mainstay/ops"
	"mainstay/procedure"
)

// servedFile has the successful client probes of all procedures, from which doctor derives its proofs.
const servedFile = "served.json"

// ListServed returns the latest successful client probe of each resource on each node.
func (s *Service) ListServed() []ops.Served { return s.reports.archive.loadServed() }

// loadServed returns nothing if the file is missing or damaged, so that nothing counts as proven.
func (a *archive) loadServed() (served []ops.Served) {
	if text, err := a.files.ReadFile(filepath.Join(a.dir, servedFile)); err != nil || json.Unmarshal(text, &served) != nil {
		return nil
	}
	return served
}

func (a *archive) saveServed(p ops.Procedure) error {
	text, err := json.Marshal(procedure.UpdateServed(a.loadServed(), p))
	if err != nil {
		return err
	}
	return a.files.WriteFile(filepath.Join(a.dir, servedFile), text)
}
