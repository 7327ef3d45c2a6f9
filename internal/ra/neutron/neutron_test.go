package neutron

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

func startTime() time.Time { return time.Date(2024, 5, 1, 12, 0, 0, 0, time.UTC) }

type fakeAgent struct {
	reported       time.Duration // after startTime
	dead, disabled bool
	routers        []string // those that begin with "ha" are HA routers
}

// fakeNeutron serves the scheduling API of L3 agents, whose IDs are their host names.
// TestTenantTraffic in test/e2e covers the real server.
type fakeNeutron struct {
	mu       sync.Mutex
	agents   map[string]*fakeAgent
	routers  []string
	failAdds int
}

type object = map[string]any

func describeRouters(ids []string) (list []object) {
	for _, id := range ids {
		list = append(list, object{"id": id, "ha": strings.HasPrefix(id, "ha")})
	}
	return list
}

func (f *fakeNeutron) serve(t *testing.T) Account {
	t.Helper()
	mux := http.NewServeMux()
	handle := func(pattern string, respond func(*http.Request) (int, any)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			f.mu.Lock()
			defer f.mu.Unlock()
			status, body := respond(r)
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(body)
		})
	}
	handle("POST /v3/auth/tokens", func(r *http.Request) (int, any) {
		endpoints := []object{{"interface": "internal", "region": "one", "url": "http://" + r.Host}}
		return http.StatusCreated, object{"token": object{"catalog": []object{{"type": "network", "endpoints": endpoints}}}}
	})
	handle("GET /{$}", func(*http.Request) (int, any) {
		return http.StatusOK, object{"versions": []object{{"id": "v2.0", "status": "CURRENT"}}}
	})
	handle("GET /v2.0/agents", func(*http.Request) (int, any) {
		var list []object
		for host, a := range f.agents {
			list = append(list, object{"id": host, "host": host, "alive": !a.dead, "admin_state_up": !a.disabled,
				"heartbeat_timestamp": startTime().Add(a.reported).Format(time.DateTime)})
		}
		return http.StatusOK, object{"agents": list}
	})
	handle("GET /v2.0/routers", func(r *http.Request) (int, any) {
		if r.URL.Query().Has("marker") {
			return http.StatusOK, object{"routers": describeRouters(f.routers[1:])}
		}
		next := []object{{"rel": "next", "href": "http://" + r.Host + "/v2.0/routers?marker=1"}}
		return http.StatusOK, object{"routers": describeRouters(f.routers[:1]), "routers_links": next}
	})
	handle("GET /v2.0/agents/{id}/l3-routers", func(r *http.Request) (int, any) {
		return http.StatusOK, object{"routers": describeRouters(f.agents[r.PathValue("id")].routers)}
	})
	handle("DELETE /v2.0/agents/{id}/l3-routers/{router}", func(r *http.Request) (int, any) {
		a := f.agents[r.PathValue("id")]
		a.routers = slices.DeleteFunc(a.routers, func(id string) bool { return id == r.PathValue("router") })
		return http.StatusNoContent, nil
	})
	handle("POST /v2.0/agents/{id}/l3-routers", func(r *http.Request) (int, any) {
		var body map[string]string
		if f.failAdds--; f.failAdds >= 0 || json.NewDecoder(r.Body).Decode(&body) != nil {
			return http.StatusServiceUnavailable, nil
		}
		a := f.agents[r.PathValue("id")]
		a.routers = append(a.routers, body["router_id"])
		return http.StatusCreated, nil
	})
	handle("PUT /v2.0/networks/{status}", func(r *http.Request) (int, any) {
		status, _ := strconv.Atoi(r.PathValue("status"))
		return status, object{}
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return Account{URL: server.URL + "/v2.0", User: "u", Password: "p", Project: "services", UserDomain: defaultDomain, ProjectDomain: defaultDomain, Region: "other"}
}

// newFake has two routers on another host, and an agent that has just started on node1.
func newFake(host string, other fakeAgent) *fakeNeutron {
	other.routers = []string{"ha1", "r1"}
	return &fakeNeutron{routers: []string{"ha1", "r1"}, agents: map[string]*fakeAgent{"node1": {reported: time.Second}, host: &other}}
}

func (f *fakeNeutron) reschedule(t *testing.T, previous ...string) (placement string, p Progress, err error) {
	t.Helper()
	client, err := Open(t.Context(), f.serve(t))
	if err != nil {
		t.Fatal(err)
	}
	p, err = client.Reschedule(t.Context(), Takeover{Kind: L3, Host: "node1", Started: startTime(), Previous: previous, Nodes: []string{"node1", "node2"}})
	for _, host := range slices.Sorted(maps.Keys(f.agents)) {
		placement += fmt.Sprint(f.agents[host].routers)
	}
	return placement, p, err
}

func TestRescheduleTakesOnlyFromStoppedAgents(t *testing.T) {
	const moved, kept = "[ha1 r1][ha1]", "[][ha1 r1]"
	for _, c := range []struct {
		name, host string
		other      fakeAgent
		previous   string
		want       string
		done       bool
	}{
		{"predecessor that Neutron considers alive", "node2", fakeAgent{reported: -time.Second}, "node2", moved, false},
		{"predecessor with a name of its own", "router-b", fakeAgent{reported: -time.Hour, dead: true}, "router-b", moved, true},
		{"predecessor that has reported since", "node2", fakeAgent{reported: time.Second}, "node2", kept, false},
		{"predecessor that keeps reporting", "node2", fakeAgent{reported: time.Hour}, "node2", kept, true},
		{"dead agent on a cluster node", "node2.example.org", fakeAgent{reported: -time.Hour, dead: true}, "", moved, true},
		{"living agent on a cluster node", "node2", fakeAgent{reported: -time.Second}, "", kept, false},
		{"dead agent outside the cluster", "node22", fakeAgent{reported: -time.Hour, dead: true}, "", kept, true},
	} {
		got, p, err := newFake(c.host, c.other).reschedule(t, c.previous)
		if err != nil || got != c.want || p.Done != c.done {
			t.Errorf("%s: routers %s, %+v, %v; want %s, done %t", c.name, got, p, err, c.want, c.done)
		}
	}
}

func TestRescheduleNeedsAWorkingAgent(t *testing.T) {
	for want, own := range map[string]fakeAgent{"has not reported": {reported: -time.Minute}, "is disabled": {disabled: true}} {
		f := newFake("node2", fakeAgent{reported: -time.Hour, dead: true})
		f.agents["node1"] = &own
		if got, p, err := f.reschedule(t); err == nil || !strings.Contains(err.Error(), want) || p.Done || got != "[][ha1 r1]" {
			t.Errorf("%s: routers %s, %+v, %v", want, got, p, err)
		}
	}
}

func TestRescheduleResumesAnInterruptedMove(t *testing.T) {
	f := newFake("node2", fakeAgent{reported: -time.Hour, dead: true})
	f.failAdds = 2
	if got, p, err := f.reschedule(t); err == nil || p.Done || got != "[][ha1]" {
		t.Fatalf("first pass: routers %s, %+v, %v", got, p, err)
	}
	if got, p, err := f.reschedule(t); err != nil || !p.Done || got != "[ha1 r1][ha1]" {
		t.Errorf("second pass: routers %s, %+v, %v", got, p, err)
	}
}

func TestListKeystoneURLs(t *testing.T) {
	for address, want := range map[string]string{
		"https://[2001:db8::1]:35357/v2.0": "[https://[2001:db8::1]:35357/v2.0 https://[2001:db8::1]:5000/v2.0]",
		"http://keystone.test/v3":          "[http://keystone.test/v3]",
	} {
		if got := fmt.Sprint(listKeystoneURLs(address)); got != want {
			t.Errorf("%s: %s", address, got)
		}
	}
}

func TestReadConfig(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"a": "[DEFAULT]\nhost = old\n[keystone_authtoken]\r\nauth_url = http://keystone.test:5000\n#username = no\nusername=neutron\npassword = 'a=$$b'\nproject_name = service\n[nova]\nusername = nova\n",
		"b": "[DEFAULT]\nhost: new\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want := Config{Host: "new", Account: Account{URL: "http://keystone.test:5000", User: "neutron", Password: "a=$b", Project: "service", UserDomain: "Default", ProjectDomain: "Default"}}
	if got, err := ReadConfig(dir+"/a", dir+"/missing", dir+"/b"); err != nil || got != want {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestRescheduleReportsWhatTheAgentHosts(t *testing.T) {
	f := newFake("node2", fakeAgent{dead: true})
	f.agents["node1"].routers, f.agents["node2"].routers = []string{"ha1"}, []string{"r1"}
	if _, p, err := f.reschedule(t); err != nil || !slices.Equal(p.Hosted, []string{"ha1", "r1"}) {
		t.Errorf("hosted %v, error %v", p.Hosted, err)
	}
}

func TestAnnounceNetwork(t *testing.T) {
	client, err := Open(t.Context(), new(fakeNeutron).serve(t))
	if err != nil {
		t.Fatal(err)
	}
	for id, fails := range map[string]bool{"200": false, "404": false, "503": true} {
		if err := client.AnnounceNetwork(t.Context(), id); (err != nil) != fails {
			t.Errorf("status %s: %v", id, err)
		}
	}
}
