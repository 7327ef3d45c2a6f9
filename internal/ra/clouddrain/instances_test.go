package clouddrain

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/ra/nova"
	"mainstay/internal/ra/nova/novatest"
	"mainstay/procedure"
)

// drainedHost is c1, which has two instances, in a simulated cloud with the host c2.
type drainedHost struct {
	*novatest.Cloud
	t      *testing.T
	worker *Worker
	work   procedure.Work
}

func newDrainedHost(t *testing.T) *drainedHost {
	h := &drainedHost{Cloud: novatest.New(2, "c1"), t: t, worker: &Worker{secrets: secret.Store{Dir: t.TempDir()}}}
	h.Hosts["c2"], h.Rebuild, h.Patience = &novatest.Host{Seen: time.Now()}, 0, time.Hour
	server := httptest.NewServer(h.Cloud)
	t.Cleanup(server.Close)
	h.store(blueprint.Evacuator, "password", novatest.Password)
	h.store("openstack", "storage", `{"live_migration":true}`)
	h.work = procedure.Work{Name: instances, Nodes: []string{"c1"}, Since: time.Now(), InService: true,
		Args: map[string]string{"auth_url": server.URL + "/v3", "username": novatest.User, "tenant_name": novatest.Project}}
	return h
}

func (h *drainedHost) store(resource, parameter, value string) {
	if err := h.worker.secrets.Put(secret.Secret{Resource: resource, Parameter: parameter, Value: []byte(value), Changed: time.Now()}); err != nil {
		h.t.Fatal(err)
	}
}

// repeat performs a task until it no longer waits, or is unlikely to get further.
func (h *drainedHost) repeat(kind procedure.TaskKind) (r procedure.Result) {
	for range 8 {
		if r = h.worker.Perform(h.t.Context(), procedure.Task{Kind: kind, Work: &h.work}); r.Waiting == "" {
			break
		}
	}
	return r
}

func describe(r procedure.Result) string {
	for _, kind := range [][2]string{{"error", r.Error}, {"failure", r.Failure}, {"waiting", r.Waiting}} {
		if kind[1] != "" {
			return kind[0] + ": " + kind[1]
		}
	}
	return "done" + strings.Join(append([]string{""}, r.Notes...), "; ")
}

func (h *drainedHost) expect(kind procedure.TaskKind, want string) {
	h.t.Helper()
	if got := describe(h.repeat(kind)); !strings.HasPrefix(got, want) || want == "done" && got != want {
		h.t.Errorf("%s: got %q, want %q", kind, got, want)
	}
}

func TestInstancesLeaveOneAtATime(t *testing.T) {
	h := newDrainedHost(t)
	h.Rebuild, h.Instances[1].State = time.Hour, "paused"
	h.expect(procedure.Prepare, "waiting: c1-1 (c1-1) is migrating; 2 left")
	if left := h.repeat(procedure.Prepare).Left; left != 2 {
		t.Errorf("%d left, want 2", left)
	}
	h.Change(func() {
		if h.Rebuild = 0; len(h.Migrations) != 1 || h.Hosts["c1"].Reason != nova.MaintenanceReason {
			t.Errorf("%d migrations, host %+v", len(h.Migrations), h.Hosts["c1"])
		}
	})
	h.expect(procedure.Prepare, "done")
	h.Change(func() { h.Hosts["c1"].Seen = time.Time{} })
	h.expect(procedure.Restore, "waiting: its nova-compute has not reported")
	h.Change(func() { h.Hosts["c1"].Seen = time.Now() })
	h.expect(procedure.Restore, "done")
	h.expect(procedure.Restore, "done")
	if got, want := h.Journal(), []string{"c1 is disabled", "c1-1 has migrated to c2", "c1-2 has migrated to c2", "c1 is enabled"}; !slices.Equal(got, want) {
		t.Errorf("journal: %q", got)
	}
}

func TestOperatorsDisablingStays(t *testing.T) {
	for _, reason := range []string{"", "bad memory"} {
		h := newDrainedHost(t)
		h.Hosts["c1"].Disabled, h.Hosts["c1"].Reason = true, reason
		h.expect(procedure.Prepare, "done")
		h.expect(procedure.Restore, "done")
		if got := fmt.Sprint(h.Journal()); strings.Contains(got, "abled") || !strings.Contains(got, "c1-2 has migrated") {
			t.Errorf("journal: %s", got)
		}
	}
}

func TestInstancesThatCannotLeave(t *testing.T) {
	const first, both = "c1-1 (c1-1)", "c1-1 (c1-1), c1-2 (c1-2)"
	for name, c := range map[string]struct {
		change func(*drainedHost)
		// The plan's warning, and the results without and with its acceptance.
		warning, unexpected, accepted string
	}{
		"stopped": {func(h *drainedHost) { h.Instances[0].State = "stopped" }, "in the state stopped", "done; left on the host: " + first, "done; left on the host: " + first},
		"error":   {func(h *drainedHost) { h.Instances[0].State = "error" }, "in the state error", "failure: " + first + " cannot leave c1", "done; left on the host: " + first},
		"no transport": {func(h *drainedHost) { h.store("openstack", "storage", "{}") },
			"has no live migration", "failure: " + both + " cannot leave c1", "done; left on the host: " + both},
		"no other host": {func(h *drainedHost) { h.Hosts["c2"].Disabled = true }, "no other compute host", "waiting: " + both + " cannot leave c1", "done; left on the host: " + both},
		"host is down":  {func(h *drainedHost) { h.Hosts["c1"].Off = true }, "nova-compute is down", "waiting: " + both + " cannot leave c1", "done; left on the host: " + both},
		"unknown host":  {func(h *drainedHost) { h.work.Nodes[0] = "c3" }, "none is named c3", "error: cannot identify", "done; no instance was migrated"},
		"no capacity":   {func(h *drainedHost) { h.Hosts["c2"].Full = true }, "", "failure: " + first + " cannot leave c1: 2 live migrations have failed", "failure"},
		"refused":       {func(h *drainedHost) { h.Instances[0].Flavor = "vtpm" }, "", "failure: " + first + " cannot leave c1: Nova refuses to migrate it: Operation", "failure"},
		"busy":          {func(h *drainedHost) { h.Instances[0].Task = "image_snapshot" }, "", "waiting: " + first + " has the task image_snapshot", "waiting"},
		"pair":          {func(h *drainedHost) { h.Instances[0].State, h.Instances[0].Flavor = "stopped", "ft" }, "", "done", "done"},
		"cell is down":  {func(h *drainedHost) { h.CellDown = true }, "", "error: Nova does not list", "error"},
		"arriving": {func(h *drainedHost) {
			h.Migrations = []*novatest.Migration{{Instance: "x", Source: "c2", Destination: "c1", Status: "preparing", Live: true, Created: time.Now()}}
		}, "", "waiting: a migration from or to c1", "waiting"},
		"old records": {func(h *drainedHost) {
			for _, status := range []string{"running", "error", "error"} {
				h.Migrations = append(h.Migrations, &novatest.Migration{Instance: "c1-1", Source: "c1", Status: status, Created: time.Now().Add(-time.Hour)})
			}
			h.Migrations[1].Live, h.Migrations[2].Live = true, true
		}, "", "done", "done"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newDrainedHost(t)
			c.change(h)
			warnings := h.repeat(procedure.Assess).Warnings
			if got := fmt.Sprint(warnings); (len(warnings) > 0) != (c.warning != "") || !strings.Contains(got, c.warning) || len(h.Journal()) > 0 {
				t.Errorf("warnings %s, journal %q", got, h.Journal())
			}
			h.expect(procedure.Prepare, c.unexpected)
			for _, w := range warnings {
				h.work.Accepted = append(h.work.Accepted, w.Keys...)
			}
			h.expect(procedure.Prepare, c.accepted)
		})
	}
}
