package novatest

import (
	"maps"
	"net/http"
	"slices"
	"time"
)

func (c *Cloud) setStatus(w http.ResponseWriter, name string, body object) {
	reason, hasReason := body["disabled_reason"].(string)
	if body["status"] == "enabled" && hasReason {
		c.refuse(w, http.StatusBadRequest, "Specifying 'disabled_reason' with status 'enabled' is invalid.")
		return
	}
	h := c.Hosts[name]
	h.Disabled, h.Reason, h.Changed = body["status"] == "disabled", reason, time.Now()
	c.note("%s is %v", name, body["status"])
	c.answer(w, http.StatusOK, object{"service": c.service(name)})
}

// migrateLive accepts a request that has no destination, as Nova does since microversion 2.34.
func (c *Cloud) migrateLive(w http.ResponseWriter, i *Instance, body object) {
	options, _ := body["os-migrateLive"].(object)
	_, hasHost := options["host"]
	switch {
	case !hasHost || options["block_migration"] == nil:
		c.refuse(w, http.StatusBadRequest, "'host' and 'block_migration' are required properties")
	case i.Flavor == "vtpm":
		c.refuse(w, http.StatusBadRequest, "Operation 'live-migration' not supported for vTPM-enabled instance ("+i.ID+").")
	case i.Task != "":
		c.refuse(w, http.StatusConflict, "Cannot 'os-migrateLive' instance "+i.ID+" while it is in task_state "+i.Task)
	case i.State != "active" && i.State != "paused":
		c.refuse(w, http.StatusConflict, "Cannot 'os-migrateLive' instance "+i.ID+" while it is in vm_state "+i.State)
	default:
		m := &Migration{Instance: i.ID, Source: i.Host, Status: "error", Live: true, Created: time.Now(), Updated: time.Now()}
		c.Migrations = append(c.Migrations, m)
		for _, name := range slices.Sorted(maps.Keys(c.Hosts)) {
			if m.Destination == "" && name != i.Host && c.up(i.Host) && c.isDestination(name) {
				m.Destination, m.Status, i.Task = name, "running", "migrating"
			}
		}
		w.WriteHeader(http.StatusAccepted)
	}
}

func (c *Cloud) settleLive(m *Migration, i *Instance) {
	if m.Status == "running" && time.Since(m.Updated) >= c.Rebuild {
		c.note("%s has migrated to %s", i.ID, m.Destination)
		i.Host, i.Task, i.Updated, m.Status, m.Updated = m.Destination, "", time.Now(), "completed", time.Now()
	}
}
