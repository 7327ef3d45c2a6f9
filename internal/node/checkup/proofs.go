package checkup

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"

	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/internal/node/linefile"
	"mainstay/ops"
)

// maxUnobserved bounds the versions of the CIB that wait for the next round.
const maxUnobserved = 256

// noteHistory keeps a CIB in which this node's history has changed, because the next operation
// overwrites the record of a start. The caller holds the lock.
func (s *Service) noteHistory(before, now *cib.Elem) {
	if id := s.cfg.Self.ID.String(); doctor.History(before, id) != doctor.History(now, id) {
		s.unobserved = append(s.unobserved[:min(len(s.unobserved), maxUnobserved-1)], now)
		s.interruptInspection()
	}
}

// proofKeeper stores a node's ledger. It belongs to the goroutine that inspects the resources.
type proofKeeper struct {
	*Service
	ledger doctor.Ledger
	saved  map[string]doctor.Run
}

func (s *Service) loadProofs() *proofKeeper {
	k := &proofKeeper{Service: s}
	text, err := os.ReadFile(s.cfg.ProofFile)
	if err == nil {
		err = json.Unmarshal(text, &k.saved)
	}
	if err == nil {
		k.ledger.Proven = maps.Clone(k.saved)
	} else if !errors.Is(err, fs.ErrNotExist) {
		s.cfg.Log.Warn("cannot read which resources have run on this node; none counts as proven", "event", "doctor", "file", s.cfg.ProofFile, "error", err)
	}
	return k
}

// observe must precede the inspection whose results go to conclude.
func (k *proofKeeper) observe() {
	k.mu.Lock()
	versions := k.unobserved
	k.unobserved = nil
	k.mu.Unlock()
	k.cfg.Background(func() {
		for _, root := range versions {
			k.ledger.Observe(root, k.cfg.Self.ID.String())
		}
	})
}

// conclude returns the proofs that hold, and saves the ledger if it has changed.
func (k *proofKeeper) conclude(root *cib.Elem, inspections map[string]ops.Inspection) (proofs map[string]ops.Proof) {
	k.cfg.Background(func() {
		proofs = k.ledger.Conclude(doctor.Surroundings{CIB: root, NodeID: k.cfg.Self.ID.String(), Now: k.now(), Inspections: inspections, SecretVersion: k.cfg.SecretVersion})
	})
	if k.cfg.ProofFile == "" || maps.Equal(k.saved, k.ledger.Proven) {
		return proofs
	}
	text, err := json.Marshal(k.ledger.Proven)
	if err == nil {
		err = linefile.Write(k.cfg.ProofFile, text, true)
	}
	if err != nil {
		k.cfg.Log.Warn("cannot save which resources have run on this node", "event", "doctor", "file", k.cfg.ProofFile, "error", err)
	} else {
		k.saved = maps.Clone(k.ledger.Proven)
	}
	return proofs
}
