package fence

import "fmt"

// noDevice explains why a request had no device to try.
func (m *Machine) noDevice(r *Request) string {
	for _, d := range m.setup.forRequest(r).Devices {
		if d.Disabled && !d.advises() && d.mayFence(r.Target) {
			return fmt.Sprintf("fence device %s is disabled (target-role=Stopped); enable it to fence %s", d.ID, r.Target)
		}
	}
	return "no fence device is configured for " + r.Target
}
