package novatest

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// readMicroversion returns the minor number of a request's microversion.
func readMicroversion(r *http.Request) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(r.Header.Get("X-OpenStack-Nova-API-Version"), "2."))
	return n
}

// formatTime has the resolution of Nova's database. The zero time is null.
func formatTime(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t.UTC().Format("2006-01-02T15:04:05") + ".000000"
}

func (c *Cloud) nova(w http.ResponseWriter, r *http.Request, path string, body object) {
	first, rest, _ := strings.Cut(path, "/")
	id, _, _ := strings.Cut(rest, "/")
	version := readMicroversion(r)
	switch {
	case c.Legacy && version >= 69:
		c.refuse(w, http.StatusNotAcceptable, "The version is not supported by the API.")
	case r.Method == http.MethodGet && first == "os-services":
		c.listServices(w, version)
	case first == "servers" && (id == "" || id == "detail"):
		list := []object{}
		for _, i := range c.Instances {
			if !c.CellDown && i.Host == cmp.Or(r.URL.Query().Get("host"), i.Host) {
				list = append(list, c.server(i))
			}
		}
		c.answer(w, http.StatusOK, object{"servers": list})
	case first == "flavors":
		specs := object{}
		if c.Marked["large"] {
			specs["evacuable"] = "true"
		}
		c.answer(w, http.StatusOK, object{"flavors": []object{{"id": "1", "name": "large", "extra_specs": specs}, {"id": "2", "name": "small", "extra_specs": object{}}}})
	case path == "" || path == "v2.1":
		c.version(w, r, "v2.1", "/compute/v2.1/")
	case first == "os-migrations" && (!c.CellDown || version >= 59):
		c.listMigrations(w, r.URL.Query())
	case c.CellDown:
		c.refuse(w, http.StatusInternalServerError, "Unexpected API Error.")
	case r.Method == http.MethodPut && first == "os-services" && c.Hosts[id] != nil && body["status"] != nil:
		c.setStatus(w, id, body)
	case r.Method == http.MethodPut && first == "os-services" && c.Hosts[id] != nil:
		c.forceDown(w, id, body["forced_down"] == true)
	case first == "servers" && strings.Contains(rest, "/os-instance-actions"):
		c.listActions(w, id, strings.TrimPrefix(rest, id+"/os-instance-actions/"))
	case first == "servers":
		c.instance(w, r, id, body)
	default:
		c.refuse(w, http.StatusNotFound, "there is no "+path)
	}
}

func (c *Cloud) listServices(w http.ResponseWriter, version int) {
	list := []object{}
	for _, name := range slices.Sorted(maps.Keys(c.Hosts)) {
		if !c.CellDown {
			list = append(list, c.service(name))
		} else if version >= 69 {
			list = append(list, object{"binary": "nova-compute", "host": name, "status": "UNKNOWN"})
		}
	}
	c.answer(w, http.StatusOK, object{"services": list})
}

func (c *Cloud) listMigrations(w http.ResponseWriter, filter url.Values) {
	list := []object{}
	for n, m := range c.Migrations {
		var destination any
		if m.Destination != "" {
			destination = m.Destination
		}
		kind, host := map[bool]string{false: "evacuation", true: "live-migration"}[m.Live], filter.Get("host")
		if !c.CellDown && kind == cmp.Or(filter.Get("migration_type"), kind) && slices.Contains([]string{"", m.Source, m.Destination}, host) {
			list = append(list, object{"id": n + 1, "instance_uuid": m.Instance, "source_compute": m.Source, "dest_compute": destination,
				"migration_type": kind, "status": m.Status, "created_at": formatTime(m.Created), "updated_at": formatTime(m.Updated)})
		}
	}
	c.answer(w, http.StatusOK, object{"migrations": list})
}

// listActions shows the action with a request ID, or else lists the evacuations of an instance.
func (c *Cloud) listActions(w http.ResponseWriter, id, request string) {
	list := []object{}
	for n, m := range c.Migrations {
		action := object{"action": "evacuate", "request_id": fmt.Sprint("req-", n), "start_time": formatTime(m.Created)}
		if action["request_id"] == request {
			events := []object{}
			if m.Traceback != "" {
				events = append(events, object{"event": "compute_rebuild_instance", "result": "Error", "traceback": m.Traceback})
			}
			action["events"] = events
			c.answer(w, http.StatusOK, object{"instanceAction": action})
			return
		}
		if m.Instance == id && !m.Live {
			list = append(list, action)
		}
	}
	c.answer(w, http.StatusOK, object{"instanceActions": list})
}

func (c *Cloud) forceDown(w http.ResponseWriter, name string, down bool) {
	if !down && slices.ContainsFunc(c.Migrations, func(m *Migration) bool { return m.Source == name && m.Status == "done" }) {
		c.refuse(w, http.StatusBadRequest, "Unable to force up host "+name+" before its compute service has been restarted.")
		return
	}
	if h := c.Hosts[name]; h.Off != down {
		h.Off, h.Changed = down, time.Now()
	}
	c.note("%s is off: %v", name, down)
	c.answer(w, http.StatusOK, object{"service": c.service(name)})
}

func (c *Cloud) service(name string) object {
	h, state := c.Hosts[name], "down"
	if c.up(name) {
		state = "up"
	}
	status, reason := "enabled", any(nil)
	if h.Disabled {
		status = "disabled"
	}
	if h.Reason != "" {
		reason = h.Reason
	}
	return object{"id": name, "binary": "nova-compute", "host": name, "state": state, "status": status, "forced_down": h.Off, "zone": "nova",
		"disabled_reason": reason, "updated_at": formatTime(slices.MaxFunc([]time.Time{h.Seen, h.Changed}, time.Time.Compare))}
}

func (c *Cloud) server(i *Instance) object {
	var task any
	if i.Task != "" {
		task = i.Task
	}
	var image any = object{"id": i.Image}
	if i.BootsFromVolume {
		image = ""
	}
	specs := object{}
	if c.Marked[i.Flavor] {
		specs["evacuable"] = "true"
	}
	if i.Flavor == "ft" {
		specs["ft:enabled"] = "1"
	}
	ports, volumes := []object{}, []object{}
	for _, mac := range i.MACs {
		ports = append(ports, object{"addr": "192.0.2.7", "OS-EXT-IPS-MAC:mac_addr": mac})
	}
	for _, id := range i.Volumes {
		volumes = append(volumes, object{"id": id, "delete_on_termination": false})
	}
	return object{"id": i.ID, "tenant_id": "2", "addresses": object{"flat": ports}, "name": i.ID, "status": strings.ToUpper(i.State),
		"updated": i.Updated.UTC().Format(time.RFC3339), "created": i.Updated.UTC().Format(time.RFC3339),
		"image": image, "os-extended-volumes:volumes_attached": volumes,
		"flavor": object{"original_name": cmp.Or(i.Flavor, "small"), "ram": 128, "vcpus": 1,
			"ephemeral": i.Ephemeral, "extra_specs": specs},
		"OS-EXT-SRV-ATTR:host": i.Host, "OS-EXT-STS:vm_state": i.State, "OS-EXT-STS:task_state": task, "OS-EXT-STS:power_state": 1}
}

// instance shows, deletes, stops, pauses, resets, migrates or evacuates one.
func (c *Cloud) instance(w http.ResponseWriter, r *http.Request, id string, body object) {
	n := slices.IndexFunc(c.Instances, func(i *Instance) bool { return strings.EqualFold(i.ID, strings.TrimRight(id, " ")) }) // as MariaDB compares
	_, stop := body["os-stop"]
	_, pause := body["pause"]
	reset, _ := body["os-resetState"].(object)
	switch {
	case n < 0 || r.Header.Get("X-Auth-Token") == StrangerToken:
		c.refuse(w, http.StatusNotFound, "Instance "+id+" could not be found.")
	case r.Method == http.MethodGet:
		c.answer(w, http.StatusOK, object{"server": c.server(c.Instances[n])})
	case r.Method == http.MethodDelete:
		c.note("%s is deleted", id)
		c.Instances = slices.Delete(c.Instances, n, n+1)
		c.Migrations = slices.DeleteFunc(c.Migrations, func(m *Migration) bool { return m.Instance == id })
		w.WriteHeader(http.StatusNoContent)
	case stop:
		c.note("%s is stopped", id)
		c.Instances[n].State = "stopped"
		w.WriteHeader(http.StatusAccepted)
	case pause:
		c.Instances[n].State = "paused"
		w.WriteHeader(http.StatusAccepted)
	case body["os-migrateLive"] != nil:
		c.migrateLive(w, c.Instances[n], body)
	case reset != nil:
		c.note("%s is reset to %v", id, reset["state"])
		c.Instances[n].State, c.Instances[n].Task = fmt.Sprint(reset["state"]), ""
		w.WriteHeader(http.StatusAccepted)
	default:
		c.evacuate(w, r, c.Instances[n], body)
	}
}

func (c *Cloud) evacuate(w http.ResponseWriter, r *http.Request, i *Instance, body object) {
	options, requested := body["evacuate"].(object)
	host, _ := options["host"].(string)
	delete(options, "host")
	switch {
	case i.Image == "broken":
		c.refuse(w, http.StatusInternalServerError, "Unexpected API Error.")
	case !requested:
		c.refuse(w, http.StatusBadRequest, "There is no such action")
	case len(options) > 0 && readMicroversion(r) >= 14:
		c.refuse(w, http.StatusBadRequest, "Additional properties are not allowed")
	case !slices.Contains([]string{"active", "stopped", "error"}, i.State):
		c.refuse(w, http.StatusConflict, "Cannot 'evacuate' instance "+i.ID+" while it is in vm_state "+i.State)
	case c.Legacy && i.Task != "":
		c.refuse(w, http.StatusConflict, "Cannot 'evacuate' instance "+i.ID+" while it is in task_state "+i.Task)
	case c.up(i.Host):
		c.refuse(w, http.StatusBadRequest, "Compute service of "+i.Host+" is still in use.")
	default:
		c.note("%s is evacuated from %s", i.ID, i.Host)
		i.Task, i.Updated = "rebuilding", time.Now()
		c.Migrations = append(c.Migrations, &Migration{Instance: i.ID, Source: i.Host, Status: "accepted", Created: time.Now()})
		if !c.DropRequests {
			c.conduct(i, host)
		}
		if c.Begun != nil {
			c.Begun(r.Context(), i.ID)
		}
		if readMicroversion(r) < 14 {
			c.answer(w, http.StatusOK, object{"adminPass": "x"})
		}
	}
}
