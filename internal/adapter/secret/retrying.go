package secret

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"
)

// RetryInterval is the pause after a failed write.
const RetryInterval = 10 * time.Second

// Retrying keeps in memory what the disk has refused, so that agents get the present value meanwhile.
type Retrying struct {
	Disk      ReadWriter
	AfterFunc func(d time.Duration, work func())

	writing  sync.Mutex
	unstored sync.Map // Name to *Secret
}

// Put implements ReadWriter. It reports a failure although it tries again.
func (s *Retrying) Put(x Secret) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	return s.write(&x)
}

func (s *Retrying) write(x *Secret) error {
	err := s.Disk.Put(*x)
	if err == nil || errors.Is(err, ErrName) {
		s.unstored.Delete(x.Name())
		return err
	}
	s.unstored.Store(x.Name(), x)
	old, _ := s.Disk.Get(x.Resource, x.Parameter) // there may be none
	s.AfterFunc(RetryInterval, func() { s.retry(x, old) })
	return err
}

func (s *Retrying) retry(x *Secret, old Secret) {
	s.writing.Lock()
	defer s.writing.Unlock()
	if latest, _ := s.unstored.Load(x.Name()); latest != x {
		return
	}
	have, err := s.Disk.Get(x.Resource, x.Parameter)
	if err == nil && !have.Changed.Equal(old.Changed) && have.Changed.After(x.Changed) {
		s.unstored.Delete(x.Name()) // "cibsecret --local" has replaced it
		return
	}
	_ = s.write(x) // the first failure was reported
}

// Get implements Reader.
func (s *Retrying) Get(resource, parameter string) (Secret, error) {
	if x, ok := s.unstored.Load(Name{resource, parameter}); ok && !x.(*Secret).Gone {
		return *x.(*Secret), nil
	}
	return s.Disk.Get(resource, parameter)
}

// All implements Reader.
func (s *Retrying) All() ([]Secret, error) {
	all, err := s.Disk.All()
	for key, value := range s.unstored.Range {
		all = slices.DeleteFunc(all, func(x Secret) bool { return x.Name() == key })
		if x := value.(*Secret); !x.Gone {
			all = append(all, *x)
		}
	}
	slices.SortFunc(all, func(a, b Secret) int {
		return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Parameter, b.Parameter))
	})
	return all, err
}
