package novatest

import (
	"maps"
	"net/http"
	"slices"
	"time"
)

// Instance is a virtual machine.
type Instance struct {
	ID, Host, State, Task string
	Image, Flavor         string // Nova fails with the image "broken"; the flavor "ft" has ft:enabled
	MACs, Volumes         []string
	BootsFromVolume       bool
	Ephemeral             int  // GiB
	Destroyed             bool // by its own host, which took it for evacuated
	Updated               time.Time
	leftoverHost          string // has its guest from a failed rebuild
}

// Host is a machine with nova-compute.
type Host struct {
	Off      bool // forced down
	Dead     bool // it finishes no rebuild
	Disabled bool
	Reason   string    // why it is disabled
	Full     bool      // the scheduler does not choose it
	Seen     time.Time // when nova-compute last reported
	Changed  time.Time // when an administrator last changed its record
}

// Migration is the record of an evacuation or a live migration.
type Migration struct {
	Instance, Source, Destination, Status string
	Created, Updated                      time.Time
	Live                                  bool
	Traceback                             string // of a failed rebuild
	abandoned                             bool   // its destination died during the rebuild
}

func (c *Cloud) up(name string) bool {
	h := c.Hosts[name]
	return h != nil && !h.Off && time.Since(h.Seen) < c.Patience
}

func (c *Cloud) isDestination(name string) bool {
	return c.up(name) && !c.Hosts[name].Full && !c.Hosts[name].Disabled
}

// conduct does the work of the conductor and the scheduler. Like Nova, it uses the instance's
// oldest accepted migration.
func (c *Cloud) conduct(i *Instance, host string) {
	m := c.Migrations[slices.IndexFunc(c.Migrations, func(m *Migration) bool { return m.Instance == i.ID && m.Status == "accepted" })]
	m.Updated = time.Now()
	for _, name := range slices.Sorted(maps.Keys(c.Hosts)) {
		if c.isDestination(name) && (host == "" || host == name) {
			m.Destination, m.Status, i.Task = name, "pre-migrating", "rebuild_spawning"
			return
		}
	}
	m.Status, i.State, i.Task = "error", "error", ""
	c.note("%s finds no place", i.ID)
}

// settle finishes the rebuilds whose time has come.
func (c *Cloud) settle() {
	for _, m := range c.Migrations {
		n := slices.IndexFunc(c.Instances, func(i *Instance) bool { return i.ID == m.Instance })
		if m.Live && n >= 0 {
			c.settleLive(m, c.Instances[n])
		}
		if m.Status != "pre-migrating" || n < 0 {
			continue
		}
		if m.abandoned = m.abandoned || c.Hosts[m.Destination].Dead; m.abandoned || time.Since(m.Updated) < c.Rebuild {
			continue
		}
		i := c.Instances[n]
		if m.Traceback = c.failRebuild(i, m.Destination); m.Traceback != "" {
			i.Task, m.Status, m.Updated = "", "failed", time.Now()
			continue
		}
		c.note("%s runs on %s", i.ID, m.Destination)
		i.Host, i.Task, i.Updated, m.Status, m.Updated = m.Destination, "", time.Now(), "done", time.Now()
		if i.State != "stopped" {
			i.State = "active"
		}
	}
}

// failRebuild returns the significant line of the traceback if a rebuild fails, and otherwise "".
func (c *Cloud) failRebuild(i *Instance, host string) string {
	switch {
	case c.rebuildFault == FailedClaims:
		return "raise error.inner_exception"
	case c.rebuildFault == FailedSaves || i.leftoverHost == host:
		i.State, i.leftoverHost = "error", host
		return "in _do_rebuild_instance"
	case c.rebuildFault == FailedStarts:
		i.State = "error"
		return "in _rebuild_default_impl"
	}
	return ""
}

// StartCompute simulates a start of a host's nova-compute.
func (c *Cloud) StartCompute(name string) { c.Change(func() { c.startCompute(name) }) }

func (m *Migration) isOpenEvacuation() bool {
	return !m.Live && slices.Contains([]string{"accepted", "pre-migrating", "done"}, m.Status)
}

// CloseEvacuations simulates the manual's change of Nova's database.
func (c *Cloud) CloseEvacuations(id string) {
	c.Change(func() {
		for _, m := range c.Migrations {
			if m.Instance == id && m.isOpenEvacuation() {
				m.Status = "error"
			}
		}
	})
}

// startCompute closes only the last open evacuation of each instance, and destroys the guest even
// if the instance has not left, as Nova does.
func (c *Cloud) startCompute(name string) {
	last := map[string]*Migration{}
	for _, m := range c.Migrations {
		if m.Source == name && m.isOpenEvacuation() {
			last[m.Instance] = m
		}
	}
	for _, i := range c.Instances {
		i.Destroyed = i.Destroyed || i.Host == name && last[i.ID] != nil
	}
	for _, m := range last {
		m.Status, m.Updated = "completed", time.Now()
	}
	c.Hosts[name].Dead, c.Hosts[name].Seen = false, time.Now()
	c.note("%s starts nova-compute", name)
}

// serveCompute lets a program act as a host's nova-compute.
func (c *Cloud) serveCompute(w http.ResponseWriter, name string, starts bool) {
	h := c.Hosts[name]
	if h == nil {
		c.refuse(w, http.StatusNotFound, "there is no host "+name)
		return
	}
	if starts {
		c.startCompute(name)
	}
	h.Seen = time.Now()
	w.WriteHeader(http.StatusNoContent)
}
