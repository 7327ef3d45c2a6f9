package novatest

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// simulated is the Backend of a Cloud.
type simulated struct {
	*Cloud
	booted int
}

func (s *simulated) StartCompute(_ *testing.T, host string) {
	s.Change(func() {
		if s.Hosts[host] == nil {
			s.Hosts[host] = &Host{}
		}
		s.startCompute(host)
	})
}

func (s *simulated) KillCompute(_ *testing.T, host string) {
	s.Change(func() { s.Hosts[host].Dead = true })
}

func (s *simulated) Boot(_ *testing.T, host string) string {
	s.booted++
	id := fmt.Sprint("instance-", s.booted)
	s.Change(func() {
		s.Instances = append(s.Instances, &Instance{ID: id, Host: host, State: "active", Updated: time.Now()})
	})
	return id
}

func (s *simulated) HasGuest(_ *testing.T, host, id string) bool {
	return slices.ContainsFunc(s.Instances, func(i *Instance) bool { return i.ID == id && i.Host == host && !i.Destroyed })
}

func (s *simulated) CloseEvacuations(_ *testing.T, id string) { s.Cloud.CloseEvacuations(id) }

func (s *simulated) SetFault(_ *testing.T, f Fault, on bool) {
	s.Change(func() {
		switch f {
		case StalledRebuilds:
			if s.Rebuild = 0; on {
				s.Rebuild = time.Hour
			}
		case DroppedRequests:
			s.DropRequests = on
		case CellDown:
			s.CellDown = on
		case KeptGuests: // always
		default:
			if s.rebuildFault = ""; on {
				s.rebuildFault = f
			}
		}
	})
}

// TestNovaContract in test/e2e runs the same contract against the real Nova.
func TestContract(t *testing.T) {
	c := New(0)
	c.Rebuild = 0
	RunContract(t, &simulated{Cloud: c})
}
