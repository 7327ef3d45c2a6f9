// Package novatest simulates the parts of Keystone, Nova, Glance and Masakari that matter when a
// compute node fails. The contract test of package nova compares it with the real Nova.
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

// BootstrapProject is the ID of the project admin in the default domain. The account's is "1".
const BootstrapProject = "0"

// Image describes a marked image. By default, it is public and belongs to the account's project.
type Image struct{ Owner, Visibility string }

// Tokens of the administrator, of a member and a reader of the instances' project, and of a
// member of another project.
const AdminToken, MemberToken, ReaderToken, StrangerToken = "a-token", "m-token", "r-token", "s-token"

// holder says which role a token has, and in which project; none if it is not valid.
func holder(r *http.Request) (role, project string) {
	role, project, _ = strings.Cut(map[string]string{AdminToken: "admin 1", MemberToken: "member 2", ReaderToken: "reader 2", StrangerToken: "member 3"}[r.Header.Get("X-Auth-Token")], " ")
	return role, project
}

// Away takes requests and hangs up without an answer.
func Away(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// Cloud is the simulated cloud. While it serves requests, change its fields only inside Change.
type Cloud struct {
	Hosts        map[string]*Host
	Instances    []*Instance
	Migrations   []*Migration
	Logins       int             // attempts so far
	CellDown     bool            // the database of the hosts' cell is unreachable
	DropRequests bool            // the broker loses evacuation requests
	Legacy       bool            // Nova predates microversion 2.69, and does not evacuate an instance that has a task
	Marked       map[string]bool // images and flavors that are evacuable
	Images       map[string]Image
	Rebuild      time.Duration // how long an evacuation or a live migration takes
	Patience     time.Duration // how long after its last report a host is still up
	Slowness     time.Duration // how long Nova thinks about an evacuation
	// Begun is called when an evacuation has begun, before that is answered. The context
	// ends when nobody waits for the answer any more.
	Begun func(ctx context.Context, id string)

	mu           sync.Mutex
	journal      []string
	rebuildFault Fault
}

// New makes a cloud whose hosts report at first, each with as many instances.
func New(instances int, hosts ...string) *Cloud {
	c := &Cloud{Hosts: map[string]*Host{}, Marked: map[string]bool{}, Images: map[string]Image{},
		Rebuild: time.Second, Patience: time.Minute}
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

// Change runs a function while no request is in progress.
func (c *Cloud) Change(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.settle()
	change()
}

func (c *Cloud) note(format string, args ...any) {
	c.journal = append(c.journal, fmt.Sprintf(format, args...))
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
	if role, _ := holder(r); service != "v3" && service != "beat" && service != "start" && service != "journal" && rest != "" && role == "" {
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
	case "start", "beat": // of a nova-compute
		c.serveCompute(w, rest, service == "start")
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
	name := map[int]string{400: "badRequest", 404: "itemNotFound", 409: "conflictingRequest"}[code]
	c.answer(w, code, object{cmp.Or(name, "computeFault"): object{"code": code, "message": why}})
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
	if path == "projects" {
		c.answer(w, http.StatusOK, object{"projects": []object{{"id": BootstrapProject, "name": "admin"}}})
		return
	}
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
	c.Logins++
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

func (c *Cloud) glance(w http.ResponseWriter, r *http.Request, path string) {
	if !strings.HasSuffix(path, "images") {
		c.version(w, r, "v2.16", "/image/v2/")
		return
	}
	list := []object{}
	for _, id := range slices.Sorted(maps.Keys(c.Marked)) {
		if strings.HasPrefix(id, "image") {
			list = append(list, object{"id": id, "name": id, "tags": []string{"evacuable"}, "status": "active",
				"owner": cmp.Or(c.Images[id].Owner, "1"), "visibility": cmp.Or(c.Images[id].Visibility, "public")})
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
