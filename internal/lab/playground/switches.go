package playground

import "fmt"

// SetSwitches turns the bridges of both networks on or off. Unlike Cut, it leaves the
// nodes their carrier, so they notice only that packets are lost.
func (r *Room) SetSwitches(on bool) error {
	set := r.hub.wires.LinkSetDown
	if on {
		set = r.hub.wires.LinkSetUp
	}
	for _, n := range Networks() {
		bridge, err := r.hub.wires.LinkByName(n.Nic)
		if err == nil {
			err = set(bridge)
		}
		if err != nil {
			return fmt.Errorf("bridge %s: %w", n.Nic, err)
		}
	}
	return nil
}
