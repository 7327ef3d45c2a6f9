package secrets

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"mainstay/internal/adapter/secret"
)

const retryInterval = 10 * time.Second

// retryingStore keeps in memory what the disk has refused, so that agents get the present value
// meanwhile. Put runs on the work queue.
type retryingStore struct {
	disk     secret.ReadWriter
	later    func(work func()) // queues work after retryInterval
	unstored sync.Map          // name to *secret.Secret
}

// Put implements secret.ReadWriter. It reports a failure although it tries again.
func (s *retryingStore) Put(x secret.Secret) error {
	err := s.disk.Put(x)
	if err == nil || errors.Is(err, secret.ErrName) {
		s.unstored.Delete(nameOf(x))
		return err
	}
	s.unstored.Store(nameOf(x), &x)
	s.later(func() {
		if latest, _ := s.unstored.Load(nameOf(x)); latest != &x {
			return
		}
		if have, err := s.disk.Get(x.Resource, x.Parameter); err == nil && have.Changed.After(x.Changed) {
			s.unstored.Delete(nameOf(x)) // "cibsecret --local" has replaced it
			return
		}
		_ = s.Put(x) // the first failure was logged
	})
	return err
}

// Get implements secret.Reader.
func (s *retryingStore) Get(resource, parameter string) (secret.Secret, error) {
	if x, ok := s.unstored.Load(name{resource, parameter}); ok && !x.(*secret.Secret).Gone {
		return *x.(*secret.Secret), nil
	}
	return s.disk.Get(resource, parameter)
}

// All implements secret.Reader.
func (s *retryingStore) All() ([]secret.Secret, error) {
	all, err := s.disk.All()
	for key, value := range s.unstored.Range {
		all = slices.DeleteFunc(all, func(x secret.Secret) bool { return nameOf(x) == key })
		if x := value.(*secret.Secret); !x.Gone {
			all = append(all, *x)
		}
	}
	slices.SortFunc(all, func(a, b secret.Secret) int {
		return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Parameter, b.Parameter))
	})
	return all, err
}
