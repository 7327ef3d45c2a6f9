package nova_test

import (
	"context"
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

func host(t *testing.T, c *nova.Cloud, name string) nova.Host {
	t.Helper()
	hosts, err := c.Hosts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	h, ok := nova.Find(hosts, name, "")
	if !ok {
		t.Fatalf("no host %s in %v", name, hosts)
	}
	return h
}

// Each instance is evacuated once, whoever looks after it how often.
func TestEvacuate(t *testing.T) {
	c := novatest.New(3, "compute1.example.org", "compute2")
	c.Rebuild = time.Hour
	c.Instances[1].State = "paused"
	cloud, since := open(t, c), time.Now()
	h := host(t, cloud, "compute1")
	if _, err := cloud.Evacuate(t.Context(), h, since); err == nil || !strings.Contains(err.Error(), "still in use") {
		t.Errorf("instances of a host that is on: %v", err)
	}
	if err := cloud.SetOff(t.Context(), h, true); err != nil {
		t.Fatal(err)
	}
	for look, want := range []nova.Progress{{Begun: 2}, {Under: 2}} {
		p, err := open(t, c).Evacuate(t.Context(), h, since)
		if err != nil || p.Begun != want.Begun || p.Under != want.Under || p.Done() {
			t.Errorf("look %d: %+v, %v", look+1, p, err)
		}
		if len(p.Left) != 1 || !strings.Contains(p.Left[0], "compute1.example.org-2") || !strings.Contains(p.Left[0], "paused") {
			t.Errorf("left: %q", p.Left)
		}
	}
	if err := cloud.SetOff(t.Context(), h, false); err != nil {
		t.Fatal(err)
	}
	want := []string{"compute1.example.org is off: true", "compute1.example.org-1 is evacuated from compute1.example.org",
		"compute1.example.org-3 is evacuated from compute1.example.org", "compute1.example.org is off: false"}
	if got := c.Journal(); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// A look that ends early leaves the rest to the next one, also what Nova took up but did
// not answer any more.
func TestEvacuateInParts(t *testing.T) {
	c := novatest.New(4, "compute1", "compute2")
	c.Hosts["compute1"].Off, c.Rebuild = true, time.Hour
	cloud, since := open(t, c), time.Now()
	h := host(t, cloud, "compute1")
	ctx, end := context.WithCancel(t.Context())
	c.Begun = func(asked context.Context, id string) {
		if id == "compute1-2" {
			end()
			<-asked.Done()
		}
	}
	if p, err := cloud.Evacuate(ctx, h, since); err != nil || p.Begun != 1 || p.Under != 3 {
		t.Errorf("first look: %+v, %v", p, err)
	}
	if p, err := cloud.Evacuate(t.Context(), h, since); err != nil || p.Begun != 2 || p.Under != 2 {
		t.Errorf("second look: %+v, %v", p, err)
	}
}

// An evacuation that no host took up is asked for again; one that a host works on is not, however long that takes.
func TestEvacuationDropped(t *testing.T) {
	c := novatest.New(3, "compute1", "compute2")
	c.Hosts["compute1"].Off, c.Rebuild = true, time.Hour
	since := time.Now().Add(-3 * time.Minute)
	for i, task := range []string{"rebuilding", "rebuild_spawning", "rebuilding"} {
		c.Instances[i].Task, c.Instances[i].Updated = task, since
	}
	c.Instances[2].State = "stopped"
	cloud := open(t, c)
	h := host(t, cloud, "compute1")
	if p, err := cloud.Evacuate(t.Context(), h, since.Add(-time.Hour)); err != nil || p.Begun != 0 || p.Under != 1 || len(p.Left) != 2 {
		t.Errorf("after an hour: %+v, %v", p, err)
	}
	if p, err := cloud.Evacuate(t.Context(), h, since); err != nil || p.Begun != 1 || p.Under != 1 || len(p.Left) != 1 {
		t.Errorf("after three minutes: %+v, %v", p, err)
	}
	if p, err := cloud.Evacuate(t.Context(), h, since); err != nil || p.Begun != 0 {
		t.Errorf("at once again: %+v, %v", p, err)
	}
	if got, want := c.Journal(), []string{"compute1-1 is reset to active", "compute1-1 is evacuated from compute1"}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// If an image or a flavor is marked, only what is made of such ones is evacuated.
func TestEvacuable(t *testing.T) {
	for _, c := range []struct{ marked, moved string }{{"", "1 2 3"}, {"large", "1"}, {"image7", "2"}, {"large image7", "1 2"}} {
		cloud := novatest.New(3, "compute1", "compute2")
		cloud.Instances[0].Flavor, cloud.Instances[1].Image = "large", "image7"
		for m := range strings.FieldsSeq(c.marked) {
			cloud.Marked[m] = true
		}
		cloud.Hosts["compute1"].Off = true
		client := open(t, cloud)
		if _, err := client.Evacuate(t.Context(), host(t, client, "compute1"), time.Now()); err != nil {
			t.Fatal(err)
		}
		var moved []string
		for _, line := range cloud.Journal() {
			if id, _, ok := strings.Cut(line, " is evacuated"); ok {
				moved = append(moved, strings.TrimPrefix(id, "compute1-"))
			}
		}
		if got := strings.Join(moved, " "); got != c.moved {
			t.Errorf("marked %q: %q moved, not %q", c.marked, got, c.moved)
		}
	}
}

// Nova's stopped copy of an instance that a pair runs stays where it is. One that is not paired yet moves.
func TestPairedStays(t *testing.T) {
	c := novatest.New(2, "compute1", "compute2")
	c.Hosts["compute1"].Off = true
	c.Instances[0].Flavor, c.Instances[0].State, c.Instances[1].Flavor = "ft", "stopped", "ft"
	cloud := open(t, c)
	if p, err := cloud.Evacuate(t.Context(), host(t, cloud, "compute1"), time.Now()); p.Begun != 1 || len(p.Left) > 0 || err != nil || c.Instances[0].Host != "compute1" {
		t.Errorf("%+v, %v; the paired one is on %s", p, err, c.Instances[0].Host)
	}
}

// One instance that Nova cannot evacuate holds up neither the others nor, for ever, its host.
func TestRefused(t *testing.T) {
	c := novatest.New(2, "compute1", "compute2")
	c.Hosts["compute1"].Off, c.Instances[0].Image = true, "broken"
	cloud := open(t, c)
	h := host(t, cloud, "compute1")
	if p, err := cloud.Evacuate(t.Context(), h, time.Now()); p.Begun != 1 || err == nil || !strings.Contains(err.Error(), "evacuate compute1-1") {
		t.Errorf("%+v, %v", p, err)
	}
	if p, err := cloud.Evacuate(t.Context(), h, time.Now().Add(-11*time.Minute)); len(p.Left) != 1 || err != nil {
		t.Errorf("ten minutes later: %+v, %v", p, err)
	}
}

// An instance without a place is tried again for a while, and stays then.
func TestNoRoom(t *testing.T) {
	c := novatest.New(1, "compute1")
	c.Hosts["compute1"].Off = true
	cloud := open(t, c)
	h := host(t, cloud, "compute1")
	look := func(since time.Time) nova.Progress {
		t.Helper()
		p, err := cloud.Evacuate(t.Context(), h, since)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	off := time.Now().Add(-2 * time.Minute)
	if p := look(off); p.Begun != 1 {
		t.Errorf("first: %+v", p)
	}
	if p := look(off); p.Under != 1 || p.Begun != 0 {
		t.Errorf("at once: %+v", p)
	}
	c.Instances[0].Updated = time.Now().Add(-61 * time.Second)
	if p := look(off); p.Begun != 1 {
		t.Errorf("a minute later: %+v", p)
	}
	if p := look(time.Now().Add(-11 * time.Minute)); !p.Done() || len(p.Left) != 1 {
		t.Errorf("ten minutes later: %+v", p)
	}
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
