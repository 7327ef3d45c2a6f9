package playground

import (
	"os"
	"path/filepath"
)

// Erase powers nodes off and empties their disks. Their next boot is like the first one.
func (r *Room) Erase(names ...string) error {
	if err := r.PowerOff(names...); err != nil {
		return err
	}
	return r.each(names, func(m *machine) error { return os.RemoveAll(filepath.Join(m.plan.Dir, "upper")) })
}
