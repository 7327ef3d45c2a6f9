package secrets

import (
	"slices"
	"sync"

	"mainstay/internal/adapter/secret"
)

// pendingWrite is a change that waits for receipts, and is repeated in each new membership. It takes
// effect at its first delivery, so a repetition must not undo what has been delivered since.
type pendingWrite struct {
	mu        sync.Mutex
	last      parcel
	delivered bool
}

// nextParcel returns the parcel for another attempt.
func (w *pendingWrite) nextParcel(id string) parcel {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last.ID, w.last.Newer = id, w.delivered
	return w.last
}

// observe takes each parcel in the agreed order.
func (w *pendingWrite) observe(p parcel) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case p.Newer || p.ID == "":
	case p.ID == w.last.ID:
		w.delivered = true
	case w.delivered:
		w.last.Secrets = slices.DeleteFunc(slices.Clone(w.last.Secrets), func(x secret.Secret) bool {
			return slices.ContainsFunc(p.Secrets, func(later secret.Secret) bool { return later.Name() == x.Name() })
		})
	}
}
