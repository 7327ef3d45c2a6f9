// Package novatest has a cloud for tests: as much of Keystone, Nova, Glance and Masakari as
// compute nodes that fail have to do with, with Nova's own rules for evacuations.
package novatest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// The only account.
const User, Password, Project = "admin", "secrete", "admin"

// Tokens of the administrator, of a member and a reader of the instances' project, and of a
// member of another project.
const AdminToken, MemberToken, ReaderToken, StrangerToken = "a-token", "m-token", "r-token", "s-token"

// holder says which role a token has, and in which project; none if it is not valid.
func holder(r *http.Request) (role, project string) {
	role, project, _ = strings.Cut(map[string]string{AdminToken: "admin 1", MemberToken: "member 2", ReaderToken: "reader 2", StrangerToken: "member 3"}[r.Header.Get("X-Auth-Token")], " ")
	return role, project
}

// Instance is a virtual machine.
type Instance struct {
	ID, Host, State, Task string
	Image, Flavor         string // Nova has a fault with the image "broken"; the flavor "ft" has ft:enabled
	MACs                  []string
	Updated               time.Time
	to                    string    // where it is evacuated to,
	ready                 time.Time // and when it will be there
}

// Host is a machine with nova-compute.
type Host struct {
	Off  bool
	Seen time.Time // when nova-compute reported last
}

// Away takes requests and hangs up without an answer.
func Away(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// Cloud answers as the services of a cloud do. Change its fields before it serves only.
type Cloud struct {
	Hosts     map[string]*Host
	Instances []*Instance
	Marked    map[string]bool // images and flavors that are evacuable
	Rebuild   time.Duration   // how long an evacuation takes
	Patience  time.Duration   // how long after its last report a host is still up
	Slowness  time.Duration   // how long Nova thinks about an evacuation
	// Begun is called when an evacuation has begun, before that is answered. The context
	// ends when nobody waits for the answer any more.
	Begun func(ctx context.Context, id string)

	mu      sync.Mutex
	journal []string
}

// New makes a cloud whose hosts report at first, each with as many instances.
func New(instances int, hosts ...string) *Cloud {
	c := &Cloud{Hosts: map[string]*Host{}, Marked: map[string]bool{}, Rebuild: time.Second, Patience: time.Minute}
	for _, h := range hosts {
		c.Hosts[h] = &Host{Seen: time.Now()}
		for i := range instances {
			c.Instances = append(c.Instances, &Instance{ID: fmt.Sprintf("%s-%d", h, i+1), Host: h, State: "active", Updated: time.Now()})
		}
	}
	return c
}

// Journal has a line for everything that changed the cloud.
func (c *Cloud) Journal() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.settle()
	return slices.Clone(c.journal)
}

func (c *Cloud) note(format string, args ...any) {
	c.journal = append(c.journal, fmt.Sprintf(format, args...))
}

// settle ends the evacuations whose time has come.
func (c *Cloud) settle() {
	for _, i := range c.Instances {
		if i.to != "" && !time.Now().Before(i.ready) {
			c.note("%s runs on %s", i.ID, i.to)
			i.Host, i.to, i.Task, i.State, i.Updated = i.to, "", "", "active", time.Now()
		}
	}
}

func (c *Cloud) up(name string) bool {
	h := c.Hosts[name]
	return h != nil && !h.Off && time.Since(h.Seen) < c.Patience
}

type object = map[string]any

// ServeHTTP implements http.Handler.
func (c *Cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if strings.HasSuffix(r.URL.Path, "/action") {
		time.Sleep(c.Slowness)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.settle()
	var body object
	if r.Method != http.MethodGet {
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil && r.ContentLength > 0 {
			c.refuse(w, http.StatusBadRequest, err.Error())
			return
		}
	}
	service, rest, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	if role, _ := holder(r); service != "v3" && service != "beat" && service != "journal" && rest != "" && role == "" {
		c.refuse(w, http.StatusUnauthorized, "The request you have made requires authentication.")
		return
	}
	switch service {
	case "v3", "":
		c.keystone(w, r, rest, body)
	case "compute":
		c.nova(w, r, strings.TrimPrefix(rest, "v2.1/"), body)
	case "image":
		c.glance(w, r, rest)
	case "ha":
		c.masakari(w, r, rest, body)
	case "beat": // a nova-compute reports
		c.beat(w, rest)
	case "journal":
		fmt.Fprintln(w, strings.Join(c.journal, "\n"))
	default:
		http.NotFound(w, r)
	}
}

func (c *Cloud) answer(w http.ResponseWriter, code int, body object) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body)
}

func (c *Cloud) refuse(w http.ResponseWriter, code int, why string) {
	c.answer(w, code, object{"fault": object{"code": code, "message": why}})
}

// version is what a service says of its versions, or of the one that is named.
func (c *Cloud) version(w http.ResponseWriter, r *http.Request, id, path string) {
	one := object{"id": id, "status": "CURRENT", "version": "2.93", "min_version": "2.1", "links": []object{{"rel": "self", "href": "http://" + r.Host + path}}}
	if strings.HasSuffix(strings.TrimSuffix(r.URL.Path, "/"), "/"+id) {
		c.answer(w, http.StatusOK, object{"version": one})
		return
	}
	c.answer(w, http.StatusOK, object{"versions": []object{one}})
}

func (c *Cloud) keystone(w http.ResponseWriter, r *http.Request, path string, body object) {
	if path != "auth/tokens" {
		self := object{"id": "v3.14", "status": "stable", "links": []object{{"rel": "self", "href": "http://" + r.Host + "/v3/"}}}
		if r.URL.Path == "/" {
			c.answer(w, http.StatusMultipleChoices, object{"versions": object{"values": []object{self}}})
			return
		}
		c.answer(w, http.StatusOK, object{"version": self})
		return
	}
	if role, project := holder(r); r.Method == http.MethodGet && role != "" {
		c.answer(w, http.StatusOK, object{"token": object{"user": object{"name": role}, "project": object{"id": project}, "roles": []object{{"name": role}}}})
		return
	}
	var asked struct {
		Auth struct {
			Identity struct {
				Password struct {
					User struct{ Name, Password string }
				}
			}
			Scope struct{ Project struct{ Name string } }
		}
	}
	text, _ := json.Marshal(body)
	_ = json.Unmarshal(text, &asked)
	if u := asked.Auth.Identity.Password.User; u.Name != User || u.Password != Password || asked.Auth.Scope.Project.Name != Project {
		c.refuse(w, http.StatusUnauthorized, "The request you have made requires authentication.")
		return
	}
	var catalog []object
	for kind, path := range map[string]string{"identity": "/v3", "compute": "/compute/v2.1", "image": "/image", "instance-ha": "/ha/v1"} {
		var endpoints []object
		for _, i := range []string{"public", "internal", "admin"} {
			endpoints = append(endpoints, object{"id": kind + i, "interface": i, "region": "RegionOne", "region_id": "RegionOne", "url": "http://" + r.Host + path})
		}
		catalog = append(catalog, object{"id": kind, "type": kind, "name": kind, "endpoints": endpoints})
	}
	w.Header().Set("X-Subject-Token", AdminToken)
	c.answer(w, http.StatusCreated, object{"token": object{
		"methods": []string{"password"}, "issued_at": time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"),
		"expires_at": time.Now().Add(time.Hour).UTC().Format("2006-01-02T15:04:05.000000Z"),
		"user":       object{"id": "1", "name": User, "domain": object{"id": "default", "name": "Default"}},
		"project":    object{"id": "1", "name": Project, "domain": object{"id": "default", "name": "Default"}},
		"roles":      []object{{"id": "1", "name": "admin"}}, "catalog": catalog}})
}

func (c *Cloud) nova(w http.ResponseWriter, r *http.Request, path string, body object) {
	first, rest, _ := strings.Cut(path, "/")
	id, _, _ := strings.Cut(rest, "/")
	switch {
	case r.Method == http.MethodGet && first == "os-services":
		list := []object{}
		for _, name := range slices.Sorted(maps.Keys(c.Hosts)) {
			list = append(list, c.service(name))
		}
		c.answer(w, http.StatusOK, object{"services": list})
	case r.Method == http.MethodPut && first == "os-services" && c.Hosts[id] != nil:
		off, _ := body["forced_down"].(bool)
		c.Hosts[id].Off = off
		c.note("%s is off: %v", id, off)
		c.answer(w, http.StatusOK, object{"service": c.service(id)})
	case first == "servers" && id != "" && id != "detail":
		c.instance(w, r, id, body)
	case r.Method == http.MethodGet && first == "servers":
		list := []object{}
		for _, i := range c.Instances {
			if i.Host == cmp.Or(r.URL.Query().Get("host"), i.Host) {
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
	default:
		c.refuse(w, http.StatusNotFound, "there is no "+path)
	}
}

func (c *Cloud) service(name string) object {
	h, state := c.Hosts[name], "down"
	if c.up(name) {
		state = "up"
	}
	return object{"id": name, "binary": "nova-compute", "host": name, "state": state, "status": "enabled", "forced_down": h.Off, "zone": "nova",
		"disabled_reason": nil, "updated_at": h.Seen.UTC().Format("2006-01-02T15:04:05.000000")}
}

func (c *Cloud) server(i *Instance) object {
	var task any
	if i.Task != "" {
		task = i.Task
	}
	specs := object{}
	if c.Marked[i.Flavor] {
		specs["evacuable"] = "true"
	}
	if i.Flavor == "ft" {
		specs["ft:enabled"] = "1"
	}
	ports := []object{}
	for _, mac := range i.MACs {
		ports = append(ports, object{"addr": "192.0.2.7", "OS-EXT-IPS-MAC:mac_addr": mac})
	}
	return object{"id": i.ID, "tenant_id": "2", "addresses": object{"flat": ports}, "name": i.ID, "status": strings.ToUpper(i.State), "updated": i.Updated.UTC().Format(time.RFC3339), "created": i.Updated.UTC().Format(time.RFC3339),
		"image": object{"id": i.Image}, "flavor": object{"original_name": cmp.Or(i.Flavor, "small"), "ram": 128, "vcpus": 1, "extra_specs": specs},
		"OS-EXT-SRV-ATTR:host": i.Host, "OS-EXT-STS:vm_state": i.State, "OS-EXT-STS:task_state": task, "OS-EXT-STS:power_state": 1}
}

// instance shows, deletes, stops, resets or evacuates one.
func (c *Cloud) instance(w http.ResponseWriter, r *http.Request, id string, body object) {
	n := slices.IndexFunc(c.Instances, func(i *Instance) bool { return strings.EqualFold(i.ID, strings.TrimRight(id, " ")) }) // as MariaDB compares
	_, stop := body["os-stop"]
	reset, _ := body["os-resetState"].(object)
	switch {
	case n < 0 || r.Header.Get("X-Auth-Token") == StrangerToken:
		c.refuse(w, http.StatusNotFound, "Instance "+id+" could not be found.")
	case r.Method == http.MethodGet:
		c.answer(w, http.StatusOK, object{"server": c.server(c.Instances[n])})
	case r.Method == http.MethodDelete:
		c.note("%s is deleted", id)
		c.Instances = slices.Delete(c.Instances, n, n+1)
		w.WriteHeader(http.StatusNoContent)
	case stop:
		c.note("%s is stopped", id)
		c.Instances[n].State = "stopped"
		w.WriteHeader(http.StatusAccepted)
	case reset != nil:
		c.note("%s is reset to %v", id, reset["state"])
		c.Instances[n].State, c.Instances[n].Task = fmt.Sprint(reset["state"]), ""
		w.WriteHeader(http.StatusAccepted)
	default:
		c.evacuate(w, r, c.Instances[n], body)
	}
}

// evacuate follows the rules of Nova's API.
func (c *Cloud) evacuate(w http.ResponseWriter, r *http.Request, i *Instance, body object) {
	id := i.ID
	how, asked := body["evacuate"].(object)
	switch {
	case i.Image == "broken":
		c.refuse(w, http.StatusInternalServerError, "Unexpected API Error.")
		return
	case !asked:
		c.refuse(w, http.StatusBadRequest, "There is no such action")
		return
	case len(how) > 0 && r.Header.Get("X-OpenStack-Nova-API-Version") != "":
		c.refuse(w, http.StatusBadRequest, "Additional properties are not allowed")
		return
	case c.up(i.Host):
		c.refuse(w, http.StatusBadRequest, "Compute service of "+i.Host+" is still in use.")
		return
	case !slices.Contains([]string{"active", "stopped", "error"}, i.State):
		c.refuse(w, http.StatusConflict, "Cannot 'evacuate' instance "+id+" while it is in vm_state "+i.State)
		return
	case strings.HasPrefix(i.Task, "rebuild"):
		c.refuse(w, http.StatusConflict, "Cannot 'evacuate' instance "+id+" while it is in task_state "+i.Task)
		return
	}
	c.note("%s is evacuated from %s", id, i.Host)
	for _, name := range slices.Sorted(maps.Keys(c.Hosts)) {
		if c.up(name) {
			i.Task, i.to, i.ready, i.Updated = "rebuilding", name, time.Now().Add(c.Rebuild), time.Now()
		}
	}
	if i.to == "" {
		i.State, i.Updated = "error", time.Now()
		c.note("%s finds no place", id)
	}
	if c.Begun != nil {
		c.Begun(r.Context(), id)
	}
	c.answer(w, http.StatusOK, object{"adminPass": "x"})
}

func (c *Cloud) glance(w http.ResponseWriter, r *http.Request, path string) {
	if !strings.HasSuffix(path, "images") {
		c.version(w, r, "v2.16", "/image/v2/")
		return
	}
	list := []object{}
	for _, id := range slices.Sorted(maps.Keys(c.Marked)) {
		if strings.HasPrefix(id, "image") {
			list = append(list, object{"id": id, "name": id, "tags": []string{"evacuable"}, "status": "active"})
		}
	}
	c.answer(w, http.StatusOK, object{"images": list})
}

func (c *Cloud) masakari(w http.ResponseWriter, r *http.Request, path string, body object) {
	if !strings.HasSuffix(path, "notifications") {
		c.version(w, r, "v1.0", "/ha/v1/")
		return
	}
	n, _ := body["notification"].(object)
	payload, _ := json.Marshal(n["payload"])
	c.note("notification: %v %v %s", n["type"], n["hostname"], payload)
	n["notification_uuid"], n["status"] = "1", "new"
	c.answer(w, http.StatusAccepted, object{"notification": n})
}

func (c *Cloud) beat(w http.ResponseWriter, name string) {
	h := c.Hosts[name]
	if h == nil {
		c.refuse(w, http.StatusNotFound, "there is no host "+name)
		return
	}
	if time.Since(h.Seen) > 3*time.Second {
		c.note("%s reports again", name)
	}
	h.Seen = time.Now()
	w.WriteHeader(http.StatusNoContent)
}
