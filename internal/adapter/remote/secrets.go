package remote

import (
	"slices"
	"sync"

	"mainstay/cib"
	"mainstay/internal/adapter/secret"
)

// A remote node receives only the secret parameters of the resources that are probed or run on it.
// They accompany each operation. Changes follow by themselves, for the monitors that recur there.

// secretFeed selects the secrets for one link.
type secretFeed struct {
	mu        sync.Mutex
	current   secret.Snapshot
	resources map[string]bool // that have had an operation on the node; true if this member has ordered one
}

// permits does not rely on the history that the node reports.
func (f *secretFeed) permits(s secret.Secret, node string) bool {
	isOrdered, isKnown := f.resources[s.Resource]
	return isOrdered || isKnown && (s.Gone || f.current.MayRun(s.Resource, node))
}

func (f *secretFeed) note(resource string, isOrdered bool) {
	f.resources[resource] = f.resources[resource] || isOrdered
}

// SetSecrets sets the secrets of all present and future connections.
func (l *Links) SetSecrets(s secret.Snapshot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, x := range l.links { //order: each has its own
		x.setSecrets(s)
	}
	l.secrets, l.secrets.Forced = s, nil
}

// SetSecrets is Links.SetSecrets.
func (x *Line) SetSecrets(s secret.Snapshot) { x.link.setSecrets(s) }

func (x *link) setSecrets(s secret.Snapshot) {
	x.secrets.mu.Lock()
	defer x.secrets.mu.Unlock()
	x.secrets.current = s
	x.sendSecrets(slices.Concat(s.Forced, s.InUse))
}

// resumeSecrets sends what may have changed while the node was not connected to this member.
func (x *link) resumeSecrets(history *cib.Elem) {
	x.secrets.mu.Lock()
	defer x.secrets.mu.Unlock()
	for r := range history.Child("lrm_resources").Named("lrm_resource") {
		x.secrets.note(secret.Base(r.ID()), false)
	}
	x.sendSecrets(slices.Clone(x.secrets.current.InUse))
}

// sendSecrets modifies list. The caller holds the feed's lock.
func (x *link) sendSecrets(list []secret.Secret) {
	list = slices.DeleteFunc(list, func(s secret.Secret) bool { return !x.secrets.permits(s, x.node) })
	if len(list) > 0 {
		x.session.say(order{Secrets: list})
	}
}

// attach adds to an operation the secrets that its parameters refer to.
func (f *secretFeed) attach(o order) order {
	if o.Order == nil {
		return o
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	resource, names := secret.Base(o.Order.Rsc), secret.Of(o.Order.Params)
	f.note(resource, true)
	for _, s := range f.current.All {
		if s.Resource == resource && slices.Contains(names, s.Parameter) {
			o.Secrets = append(o.Secrets, s)
		}
	}
	return o
}

// StoreSecrets stores what a member has sent, if it is newer or forced. It may block.
func (s *Server) StoreSecrets(list []secret.Secret) {
	for _, x := range list {
		if !x.Force && !secret.IsNewer(s.cfg.Secrets, x) {
			continue
		}
		if err := s.cfg.Secrets.Put(x); err != nil {
			s.cfg.Log.Error("cannot store a resource secret", "resource", x.Resource, "error", err)
		}
	}
}
