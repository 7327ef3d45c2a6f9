package nova_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/ra/nova"
	"mainstay/internal/ra/nova/novatest"
)

// open serves a cloud and logs in.
func open(t *testing.T, c http.Handler) *nova.Cloud {
	t.Helper()
	s := httptest.NewServer(c)
	t.Cleanup(s.Close)
	cloud, err := nova.Open(t.Context(), nova.Account{URL: s.URL + "/v2.0/", User: novatest.User, Password: novatest.Password, Project: novatest.Project,
		UserDomain: "Default", ProjectDomain: "Default", Endpoint: "internalURL"})
	if err != nil {
		t.Fatal(err)
	}
	return cloud
}

// describeFailure returns the failure of the first of some fenced hosts.
func describeFailure(t *testing.T, c *nova.Cloud, since time.Time, fenced ...string) nova.Failure {
	t.Helper()
	hosts, err := c.Hosts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	h, err := nova.Naming{}.Find(hosts, fenced[0])
	if err != nil {
		t.Fatal(err)
	}
	return nova.Failure{Host: h, Since: since, Hosts: hosts, Fenced: fenced}
}

// evacuate fails the test unless the progress is "BEGUN PENDING STUCK LEFT".
func evacuate(t *testing.T, c *nova.Cloud, since time.Time, want string, fenced ...string) nova.Progress {
	t.Helper()
	p, err := c.Evacuate(t.Context(), describeFailure(t, c, since, fenced...))
	if got := fmt.Sprint(p.Begun, p.Pending, len(p.Stuck), len(p.Left)); err != nil || got != want {
		t.Fatalf("progress %+v, %v; want %s", p, err, want)
	}
	return p
}

// newFailedCloud returns a cloud whose host compute1 is forced down, and whose rebuilds do not end.
func newFailedCloud(instances int, others ...string) *novatest.Cloud {
	c := novatest.New(instances, "compute1")
	c.Hosts["compute1"].Off, c.Rebuild = true, 24*time.Hour
	for _, name := range others {
		c.Hosts[name] = &novatest.Host{Seen: time.Now()}
	}
	return c
}

// age moves all records of a cloud into the past.
func age(c *novatest.Cloud, d time.Duration) {
	c.Change(func() {
		for _, m := range c.Migrations {
			if m.Created = m.Created.Add(-d); !m.Updated.IsZero() {
				m.Updated = m.Updated.Add(-d)
			}
		}
		for _, i := range c.Instances {
			i.Updated = i.Updated.Add(-d)
		}
	})
}

func hoursAgo(n time.Duration) time.Time { return time.Now().Add(-n * time.Hour) }

func TestFind(t *testing.T) {
	for _, c := range []struct{ hosts, nodes, domain, want string }{
		{"c1.hall2.example c1", "c1", "", "c1"},
		{"C1", "c1", "", "C1"},
		{"c10 c1.example", "c1", "", "c1.example"},
		{"c1", "c1.example", "", "c1"},
		{"c1.a c1.b", "c1", "b", "c1.b"},
		{"c1.a c1.b", "c1", "", ""},
		{"c1.a", "c1", "b", ""},
		{"c1.a", "c1.b", "", ""},
		{"c1.a", "c1 c1.a", "", ""},
		{"c1", "c1.a c1.b", "", ""},
		{"c1", "c1 c1.b", "", "c1"},
	} {
		var hosts []nova.Host
		for name := range strings.FieldsSeq(c.hosts) {
			hosts = append(hosts, nova.Host{Name: name})
		}
		nodes := strings.Fields(c.nodes)
		h, err := nova.Naming{Domain: c.domain, Nodes: nodes}.Find(hosts, nodes[0])
		if h.Name != c.want || errors.Is(err, nova.ErrNoHost) != (c.want == "") {
			t.Errorf("%+v: found %q, %v", c, h.Name, err)
		}
	}
}

// A call that ends early leaves the rest to the next one, which does not repeat the request whose
// response was lost.
func TestEvacuateInParts(t *testing.T) {
	c := newFailedCloud(4, "compute2")
	cloud, since := open(t, c), time.Now()
	ctx, end := context.WithCancel(t.Context())
	c.Begun = func(request context.Context, id string) {
		if id == "compute1-2" {
			end()
			<-request.Done()
		}
	}
	if p, err := cloud.Evacuate(ctx, describeFailure(t, cloud, since, "compute1")); err != nil || p.Begun != 1 || p.Pending != 3 {
		t.Errorf("first call: %+v, %v", p, err)
	}
	evacuate(t, cloud, since, "2 2 0 0", "compute1")
}

// A dropped request is repeated. A rebuild on a host that may be running is not.
func TestEvacuationDropped(t *testing.T) {
	for _, legacy := range []bool{false, true} {
		c := newFailedCloud(1, "compute2")
		c.DropRequests, c.Legacy = true, legacy
		cloud := open(t, c)
		evacuate(t, cloud, hoursAgo(1), "1 0 0 0", "compute1")
		evacuate(t, cloud, hoursAgo(1), "0 1 0 0", "compute1")
		age(c, 3*time.Minute)
		c.Change(func() { c.DropRequests = false })
		evacuate(t, cloud, hoursAgo(1), "1 0 0 0", "compute1")
		age(c, 3*time.Minute)
		evacuate(t, cloud, hoursAgo(1), "0 1 0 0", "compute1")
		c.Change(func() { c.Instances[0].Task = "" }) // Nova clears the task before it changes the host
		evacuate(t, cloud, hoursAgo(1), "0 1 0 0", "compute1")
		age(c, 10*time.Minute)
		evacuate(t, cloud, hoursAgo(1), "0 1 1 0", "compute1")
		if reset := slices.Contains(c.Journal(), "compute1-1 is reset to active"); reset != legacy {
			t.Errorf("legacy %t: %q", legacy, c.Journal())
		}
	}
}

func TestRebuildOfOwnerIsEvacuated(t *testing.T) {
	c := newFailedCloud(2, "compute2")
	c.Instances[0].Task, c.Instances[1].Task = "rebuild_spawning", "rebuilding"
	age(c, time.Minute)
	evacuate(t, open(t, c), time.Now(), "2 0 0 0", "compute1")
}

// newInterruptedCloud returns a failed cloud whose first instance was moving to compute2. The
// states are those of its migrations, from the oldest.
func newInterruptedCloud(task string, states ...string) *novatest.Cloud {
	c := newFailedCloud(2, "compute2", "compute3")
	c.Instances[0].Task = task
	for _, status := range states {
		c.Migrations = append(c.Migrations, &novatest.Migration{Instance: "compute1-1", Source: "compute1", Destination: "compute2",
			Status: status, Live: true, Created: time.Now(), Updated: time.Now()})
		age(c, time.Minute)
	}
	return c
}

// An instance that may be running on its destination is not evacuated. Its host is not released
// either, because nova-compute would resume it there.
func TestInterruptedMigration(t *testing.T) {
	const held, evacuated = "1 1 1 0", "2 0 0 0"
	for _, c := range []struct{ state, image, task, migrations, fenced, want string }{
		{"active", "", "migrating", "running", "compute1", held},
		{"active", "", "migrating", "failed running", "compute1", held},
		{"active", "", "migrating", "error", "compute1", held},
		{"paused", "", "migrating", "running", "compute1", held},
		{"active", "unmarked", "migrating", "running", "compute1", held},
		{"active", "", "resize_migrated", "post-migrating", "compute1", held},
		{"active", "", "migrating", "running", "compute1 compute2", evacuated},
		{"active", "", "migrating", "running preparing", "compute1", evacuated},
		{"active", "", "migrating", "", "compute1", evacuated},
		{"active", "", "resize_migrating", "migrating", "compute1", evacuated},
		{"error", "", "", "running", "compute1", evacuated}, // after the remedy
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			cloud := newInterruptedCloud(c.task, strings.Fields(c.migrations)...)
			cloud.Instances[0].State, cloud.Instances[0].Image = c.state, c.image
			cloud.Instances[1].Flavor, cloud.Marked["large"] = "large", c.image != ""
			p := evacuate(t, open(t, cloud), time.Now(), c.want, strings.Fields(c.fenced)...)
			if c.want == held && (cloud.Instances[0].Task != c.task || !strings.Contains(p.Stuck[0], "may be running on compute2")) {
				t.Errorf("task %q, progress %+v", cloud.Instances[0].Task, p)
			}
		})
	}
}

// If an image or a flavor is marked, only its instances are evacuated.
func TestEvacuable(t *testing.T) {
	for _, c := range []struct{ marked, moved string }{{"", "1 2 3"}, {"large", "1"}, {"image7", "2"}, {"large image7", "1 2"}} {
		cloud := newFailedCloud(3, "compute2")
		cloud.Instances[0].Flavor, cloud.Instances[1].Image = "large", "image7"
		for m := range strings.FieldsSeq(c.marked) {
			cloud.Marked[m] = true
		}
		begun := len(strings.Fields(c.moved))
		evacuate(t, open(t, cloud), time.Now(), fmt.Sprint(begun, 0, 0, 3-begun), "compute1")
		var moved []string
		for _, m := range cloud.Migrations {
			moved = append(moved, strings.TrimPrefix(m.Instance, "compute1-"))
		}
		if got := strings.Join(moved, " "); got != c.moved {
			t.Errorf("marked %q: %q moved, not %q", c.marked, got, c.moved)
		}
	}
}

// Nova's stopped copy of a paired instance stays. Instances that are not paired move.
func TestPairedStays(t *testing.T) {
	c := newFailedCloud(3, "compute2")
	for n, i := range c.Instances {
		i.Flavor, i.State, i.BootsFromVolume = "ft", []string{"stopped", "active", "stopped"}[n], n == 2
	}
	evacuate(t, open(t, c), time.Now(), "2 0 0 0", "compute1")
	if c.Instances[0].Task != "" {
		t.Error("the paired instance was evacuated")
	}
}

// An instance that Nova cannot evacuate blocks neither the others nor, indefinitely, its host.
func TestRefused(t *testing.T) {
	c := newFailedCloud(2, "compute2")
	c.Instances[0].Image = "broken"
	cloud := open(t, c)
	if p, err := cloud.Evacuate(t.Context(), describeFailure(t, cloud, time.Now(), "compute1")); p.Begun != 1 || err == nil || !strings.Contains(err.Error(), "evacuate compute1-1") {
		t.Errorf("%+v, %v", p, err)
	}
	evacuate(t, cloud, hoursAgo(1), "0 1 0 1", "compute1")
}

func TestProxyErrorsAreRetried(t *testing.T) {
	for _, code := range []int{http.StatusServiceUnavailable, http.StatusGatewayTimeout, http.StatusNotFound, http.StatusUnauthorized} {
		mux := http.NewServeMux()
		mux.Handle("/", newFailedCloud(1, "compute2"))
		mux.HandleFunc("/compute/v2.1/servers/compute1-1/action", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) })
		cloud := open(t, mux)
		if p, err := cloud.Evacuate(t.Context(), describeFailure(t, cloud, hoursAgo(1), "compute1")); p.Done() || err == nil {
			t.Errorf("%d: %+v, %v", code, p, err)
		}
	}
}

func TestEmptyInstanceListIsConfirmed(t *testing.T) {
	c, blind := newFailedCloud(1, "compute2"), true
	cloud := open(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.Change(func() {
			c.CellDown = blind && strings.HasSuffix(r.URL.Path, "/servers/detail")
			blind = blind && !c.CellDown
		})
		c.ServeHTTP(w, r)
	}))
	evacuate(t, cloud, time.Now(), "1 0 0 0", "compute1")
}

func TestNoCapacity(t *testing.T) {
	c := newFailedCloud(1)
	cloud := open(t, c)
	if evacuate(t, cloud, hoursAgo(2), "0 0 0 1", "compute1"); c.Instances[0].State != "active" {
		t.Error("an evacuation was requested although no host is up")
	}
	c.Change(func() { c.Hosts["compute2"] = &novatest.Host{Seen: time.Now(), Full: true} })
	for range 9 {
		evacuate(t, cloud, hoursAgo(2), "1 0 0 0", "compute1")
		evacuate(t, cloud, hoursAgo(2), "0 1 1 0", "compute1")
		age(c, 61*time.Second)
	}
	evacuate(t, cloud, hoursAgo(2), "1 0 0 0", "compute1")
	age(c, 5*time.Minute)
	evacuate(t, cloud, hoursAgo(2), "0 0 0 1", "compute1")
	age(c, 6*time.Minute)
	evacuate(t, cloud, hoursAgo(2), "1 0 0 0", "compute1")
}

// Errors name what is wrong, and no password.
func TestErrors(t *testing.T) {
	s := httptest.NewServer(novatest.New(0))
	t.Cleanup(s.Close)
	a := nova.Account{URL: s.URL, User: novatest.User, Password: "wronge", Project: novatest.Project, UserDomain: "Default", ProjectDomain: "Default"}
	if _, err := nova.Open(t.Context(), a); err == nil || !strings.Contains(err.Error(), "rejected user admin for project admin") || strings.Contains(err.Error(), "wronge") {
		t.Errorf("wrong password: %v", err)
	}
	away := httptest.NewServer(http.HandlerFunc(novatest.Away))
	t.Cleanup(away.Close)
	a.URL = away.URL
	if _, err := nova.Open(t.Context(), a); err == nil || !strings.Contains(err.Error(), away.URL) || strings.Contains(err.Error(), "wronge") {
		t.Errorf("no answer: %v", err)
	}
	a.URL = "::"
	if _, err := nova.Open(t.Context(), a); err == nil || !strings.Contains(err.Error(), "invalid Keystone URL") {
		t.Errorf("no address: %v", err)
	}
}

func TestOnlyNovaConfirmsDeletion(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("/", novatest.New(1, "h"))
	mux.HandleFunc("/compute/v2.1/servers/h-1", http.NotFound)
	if cloud := open(t, mux); cloud.Deleted(t.Context(), "h-1") || !cloud.Deleted(t.Context(), "h-2") {
		t.Error("want h-2 deleted, but not h-1, for which a proxy responds")
	}
}
