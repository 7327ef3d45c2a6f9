package novatest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/ra/nova"
)

// Fault is a condition that a Backend can simulate.
type Fault string

// The faults of the contract.
const (
	StalledRebuilds Fault = "stall" // no rebuild finishes
	DroppedRequests Fault = "drop"  // evacuation requests do not reach the conductor
	CellDown        Fault = "cell"  // the cell's database is unreachable
	FailedClaims    Fault = "claim" // the destination lacks capacity
	FailedStarts    Fault = "spawn" // the driver cannot start the guest
	FailedSaves     Fault = "save"  // the guest has started, but the instance cannot be saved
	KeptGuests      Fault = "keep"  // a nova-compute that starts finds its earlier guests, as with libvirt
)

// Backend is a Nova at /compute/v2.1, with the Keystone and Glance of a Cloud.
type Backend interface {
	http.Handler
	StartCompute(t *testing.T, host string)
	KillCompute(t *testing.T, host string)
	// Boot returns the ID of a new instance, which becomes active on a host.
	Boot(t *testing.T, host string) string
	SetFault(t *testing.T, f Fault, on bool)
	// HasGuest reports whether an instance's own host has its guest.
	HasGuest(t *testing.T, host, id string) bool
	// CloseEvacuations changes an instance's records in the database, as the manual describes.
	CloseEvacuations(t *testing.T, id string)
}

// RunContract checks the behavior of Nova that package nova relies on. It runs against both the
// simulated and the real Nova, so that the two cannot drift apart.
func RunContract(t *testing.T, b Backend) {
	server := httptest.NewServer(b)
	defer server.Close()
	client, err := nova.Open(t.Context(), nova.Account{URL: server.URL + "/v3", User: User, Password: Password, Project: Project,
		UserDomain: "Default", ProjectDomain: "Default", Endpoint: "internalURL"})
	if err != nil {
		t.Fatal(err)
	}
	for _, clause := range []struct {
		name  string
		check func(*contract)
	}{
		{"cycle", (*contract).checkCycle}, {"states", (*contract).checkStates}, {"destination-dies", (*contract).checkDestinationDies},
		{"dropped", (*contract).checkDropped}, {"no-host", (*contract).checkNoHost}, {"cell-down", (*contract).checkCellDown},
		{"failed-start", (*contract).checkFailedStart}, {"failed-save", (*contract).checkFailedSave},
		{"return-interrupted", (*contract).checkReturnAfterInterruption},
		{"return-dropped", (*contract).checkReturnAfterDrop},
		{"return-failed", (*contract).checkReturnAfterFailure},
		{"return-remedied", (*contract).checkReturnAfterRemedy},
	} {
		t.Run(clause.name, func(t *testing.T) {
			c := &contract{T: t, backend: b, client: client, source: clause.name + "-1", destination: clause.name + "-2", since: time.Now()}
			defer c.retireHosts()
			c.startCompute(c.source)
			c.startCompute(c.destination)
			c.id = c.boot()
			clause.check(c)
		})
	}
}

// contract is one clause, which starts with two hosts and an instance on the first.
type contract struct {
	*testing.T
	backend                 Backend
	client                  *nova.Cloud
	source, destination, id string
	since                   time.Time
	skipped                 time.Duration // by which the client believes it to be later
	hosts                   []string
}

func (c *contract) call(version, method, path, body string) (int, string) {
	r := httptest.NewRequestWithContext(c.Context(), method, "/compute/v2.1/"+path, strings.NewReader(body))
	r.Header = http.Header{"X-Auth-Token": {AdminToken}, "Content-Type": {"application/json"}, "X-Openstack-Nova-Api-Version": {version}}
	w := httptest.NewRecorder()
	c.backend.ServeHTTP(w, r)
	return w.Code, w.Body.String()
}

// act sends a server action, whose response must contain a text, or be empty if that is "".
func (c *contract) act(id, action string, code int, text string) {
	c.Helper()
	if got, body := c.call("2.61", http.MethodPost, "servers/"+id+"/action", action); got != code || !strings.Contains(body, text) || text == "" && body != "" {
		c.Fatalf("%s: %d %q, want %d %q", action, got, body, code, text)
	}
}

const evacuateAction = `{"evacuate": {}}`

func (c *contract) get(version, path string, into any) {
	c.Helper()
	code, body := c.call(version, http.MethodGet, path, "")
	if err := json.Unmarshal([]byte(body), into); code != http.StatusOK || err != nil {
		c.Fatalf("GET %s: %d %s, %v", path, code, body, err)
	}
}

func (c *contract) await(want string, observe func() string) {
	c.Helper()
	tick, timeout := time.NewTicker(100*time.Millisecond), time.After(3*time.Minute)
	defer tick.Stop()
	for got := observe(); got != want; got = observe() {
		select {
		case <-timeout:
			c.Fatalf("got %q, want %q", got, want)
		case <-tick.C:
		}
	}
}

// awaitInstance waits for "STATE TASK on HOST", followed by the instance's evacuations in order.
func (c *contract) awaitInstance(id, state, host string, evacuations ...string) {
	c.Helper()
	c.await(fmt.Sprint(state, " on ", host, evacuations), func() string {
		var shown struct{ Server map[string]any }
		c.get("2.61", "servers/"+id, &shown)
		var listed struct{ Migrations []map[string]any }
		c.get("2.58", "os-migrations?migration_type=evacuation", &listed)
		slices.SortFunc(listed.Migrations, func(a, b map[string]any) int { return cmp.Compare(a["id"].(float64), b["id"].(float64)) })
		var have []string
		for _, m := range listed.Migrations {
			if m["instance_uuid"] == id {
				have = append(have, fmt.Sprint(m["status"]))
			}
		}
		task, _ := shown.Server["OS-EXT-STS:task_state"].(string)
		return fmt.Sprint(strings.TrimSpace(fmt.Sprint(shown.Server["OS-EXT-STS:vm_state"], " ", task)), " on ", shown.Server["OS-EXT-SRV-ATTR:host"], have)
	})
}

func (c *contract) boot() string {
	c.Helper()
	id := c.backend.Boot(c.T, c.source)
	c.awaitInstance(id, "active", c.source)
	return id
}

func (c *contract) startCompute(host string) {
	c.hosts = append(c.hosts, host)
	c.backend.StartCompute(c.T, host)
}

func (c *contract) describe(fenced ...string) nova.Failure {
	c.Helper()
	hosts, err := c.client.Hosts(c.Context())
	if err != nil {
		c.Fatal(err)
	}
	host, err := nova.Naming{}.Find(hosts, fenced[0])
	if err != nil {
		c.Fatal(err)
	}
	return nova.Failure{Host: host, Since: c.since, Hosts: hosts, Fenced: fenced, Now: time.Now().Add(c.skipped)}
}

func (c *contract) fence(host string) {
	c.Helper()
	c.backend.KillCompute(c.T, host)
	if err := c.client.ForceDown(c.Context(), c.describe(host).Host, true); err != nil {
		c.Fatal(err)
	}
}

// retireHosts keeps later clauses from using this one's hosts.
func (c *contract) retireHosts() {
	for _, f := range []Fault{StalledRebuilds, DroppedRequests, CellDown, FailedClaims, FailedStarts, FailedSaves,
		KeptGuests} {
		c.backend.SetFault(c.T, f, false)
	}
	for _, host := range c.hosts {
		c.fence(host)
	}
}

func (c *contract) evacuate(begun, pending, left int, fenced ...string) {
	c.Helper()
	if p, err := c.client.Evacuate(c.Context(), c.describe(fenced...)); err != nil || p.Begun != begun || p.Pending != pending || len(p.Left) != left {
		c.Fatalf("%+v, %v; want %d begun, %d pending and %d left", p, err, begun, pending, left)
	}
}

// checkForceUp tries to clear forced_down of the source.
func (c *contract) checkForceUp(uncleaned int, accepted bool) {
	c.Helper()
	host := c.describe(c.source).Host
	if n, err := c.client.CountUncleaned(c.Context(), host); err != nil || n != uncleaned {
		c.Fatalf("%d uncleaned evacuations, %v; want %d", n, err, uncleaned)
	}
	err := c.client.ForceDown(c.Context(), host, false)
	if (err == nil) != accepted || err != nil && !strings.Contains(err.Error(), "400: Unable to force up") {
		c.Fatalf("force up: %v; want accepted=%t", err, accepted)
	}
}

// awaitNextSecond makes later changes distinguishable in Nova's timestamps.
func (c *contract) awaitNextSecond() {
	now := time.Now().Unix()
	c.await("true", func() string { return fmt.Sprint(time.Now().Unix() > now) })
}

func (c *contract) checkCycle() {
	c.act(c.id, evacuateAction, http.StatusBadRequest, "still in use")
	c.backend.KillCompute(c.T, c.source)
	before := c.describe(c.source).Host
	c.awaitNextSecond()
	c.fence(c.source)
	down := c.describe(c.source).Host
	if !before.Up || !before.Enabled || down.Up || !down.ForcedDown || !down.Updated.After(before.Updated) {
		c.Fatalf("before and after forcing down: %+v, %+v", before, down)
	}
	c.act(c.id, evacuateAction, http.StatusOK, "")
	c.awaitInstance(c.id, "active", c.destination, "done")
	c.evacuate(0, 0, 0, c.source)
	c.checkForceUp(1, false)
	c.awaitNextSecond()
	if got := c.describe(c.source).Host; !got.Updated.Equal(down.Updated) {
		c.Errorf("the record changed without a report: %+v, %+v", down, got)
	}
	c.startCompute(c.source)
	c.await("true", func() string { return fmt.Sprint(c.describe(c.source).Host.Updated.After(down.Updated)) })
	c.checkForceUp(0, true)

	c.fence(c.destination)
	c.evacuate(1, 0, 0, c.destination)
	c.awaitInstance(c.id, "active", c.source, "completed", "done")
}

func (c *contract) checkStates() {
	paused, deleted := c.boot(), c.boot()
	c.act(c.id, `{"os-stop": null}`, http.StatusAccepted, "")
	c.act(paused, `{"pause": null}`, http.StatusAccepted, "")
	c.call("2.61", http.MethodDelete, "servers/"+deleted, "")
	c.awaitInstance(c.id, "stopped", c.source)
	c.awaitInstance(paused, "paused", c.source)
	c.await("true", func() string { return fmt.Sprint(c.client.Deleted(c.Context(), deleted)) })
	c.fence(c.source)
	c.act(paused, evacuateAction, http.StatusConflict, "vm_state paused")
	c.act(deleted, evacuateAction, http.StatusNotFound, deleted)
	c.evacuate(1, 0, 1, c.source)
	c.awaitInstance(c.id, "stopped", c.destination, "done")
}

func (c *contract) checkDestinationDies() {
	c.backend.SetFault(c.T, StalledRebuilds, true)
	c.fence(c.source)
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, "active rebuild_spawning", c.source, "pre-migrating")
	c.evacuate(0, 1, 0, c.source)
	c.fence(c.destination)
	c.evacuate(0, 1, 0, c.source) // down is not fenced
	c.evacuate(0, 1, 0, c.destination, c.source)
	c.backend.SetFault(c.T, StalledRebuilds, false)
	third := c.destination + "b"
	c.startCompute(third)
	c.awaitNextSecond()
	c.evacuate(1, 0, 0, c.source, c.destination)
	c.awaitInstance(c.id, "active", third, "pre-migrating", "done")
	c.evacuate(0, 0, 0, c.destination, c.source)
	c.checkForceUp(2, false)
	c.startCompute(c.source)
	c.awaitInstance(c.id, "active", third, "pre-migrating", "completed")
	c.startCompute(c.source)
	c.checkForceUp(0, true)
}

func (c *contract) checkDropped() {
	c.backend.SetFault(c.T, DroppedRequests, true)
	c.fence(c.source)
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, "active rebuilding", c.source, "accepted")
	c.evacuate(0, 1, 0, c.source)
	c.backend.SetFault(c.T, DroppedRequests, false)
	c.act(c.id, evacuateAction, http.StatusOK, "")
	c.awaitInstance(c.id, "active", c.destination, "done", "accepted")
	c.startCompute(c.source)
	c.checkForceUp(1, false)
	c.startCompute(c.source)
	c.checkForceUp(0, true)
}

func (c *contract) checkNoHost() {
	c.fence(c.source)
	c.fence(c.destination)
	c.evacuate(0, 0, 1, c.source)
	c.act(c.id, evacuateAction, http.StatusOK, "")
	c.awaitInstance(c.id, "error", c.source, "error")
	c.evacuate(0, 1, 0, c.source)
	c.startCompute(c.destination + "b")
	c.act(c.id, evacuateAction, http.StatusOK, "")
	c.awaitInstance(c.id, "active", c.destination+"b", "error", "done")
}

// failRebuild has one more evacuation fail on the destination, and skips the wait for the next.
func (c *contract) failRebuild(f Fault, state string, evacuations ...string) {
	c.Helper()
	c.backend.SetFault(c.T, f, true)
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, state, c.source, evacuations...)
	c.backend.SetFault(c.T, f, false)
	c.skipped = 90 * time.Second
}

// preferOtherHost leaves the scheduler no choice but a new host, while the destination stays up.
func (c *contract) preferOtherHost() string {
	c.startCompute(c.destination + "b")
	if err := c.client.Disable(c.Context(), c.describe(c.destination).Host); err != nil {
		c.Fatal(err)
	}
	return c.destination + "b"
}

func (c *contract) checkFailedStart() {
	c.fence(c.source)
	c.failRebuild(FailedClaims, "active", "failed")
	c.failRebuild(FailedStarts, "error", "failed", "failed")
	other := c.preferOtherHost()
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, "active", other, "failed", "failed", "done")
}

func (c *contract) checkFailedSave() {
	c.fence(c.source)
	c.failRebuild(FailedSaves, "error", "failed")
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, "error", c.source, "failed", "failed") // the destination still has the guest
	other := c.preferOtherHost()
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, "error", c.source, "failed", "failed", "error")
	c.fence(c.destination)
	c.evacuate(1, 0, 0, c.source, c.destination)
	c.awaitInstance(c.id, "active", other, "failed", "failed", "error", "done")
}

func (c *contract) checkCellDown() {
	c.fence(c.source)
	failure := c.describe(c.source)
	c.backend.SetFault(c.T, CellDown, true)
	for _, path := range []string{"os-services?binary=nova-compute", "servers/detail?all_tenants=true&host=" + c.source, "os-migrations"} {
		var body map[string][]any
		c.get("2.61", path, &body)
		for _, list := range body {
			if len(list) > 0 {
				c.Errorf("GET %s: %v, want an empty list", path, body)
			}
		}
	}
	hosts, err := c.client.Hosts(c.Context())
	if err != nil || !slices.Contains(hosts, nova.Host{Name: c.source, Unknown: true}) {
		c.Errorf("hosts: %+v, %v", hosts, err)
	}
	if p, err := c.client.Evacuate(c.Context(), failure); err == nil || !strings.Contains(err.Error(), "os-migrations") {
		c.Errorf("evacuation: %+v, %v", p, err)
	}
	if n, err := c.client.CountInstances(c.Context(), c.source); err == nil || c.client.Deleted(c.Context(), c.id) {
		c.Errorf("the instance seems to be gone: %d, %v", n, err)
	}
}
