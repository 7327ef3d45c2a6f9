package nova_test

import (
	"net/http"
	"testing"
	"time"

	"mainstay/internal/ra/nova"
	"mainstay/internal/ra/nova/novatest"
)

func TestOnlyOperatorRestricts(t *testing.T) {
	for _, c := range []struct {
		scope             nova.Scope
		owner, visibility string
		begun             int
	}{
		{nova.ScopeAuto, "2", "private", 3},
		{nova.ScopeAuto, "2", "shared", 3},
		{nova.ScopeAuto, "2", "public", 3},
		{nova.ScopeAuto, "1", "private", 3},
		{nova.ScopeAuto, "1", "community", 3},
		{nova.ScopeAuto, "1", "public", 1},
		{nova.ScopeAuto, novatest.BootstrapProject, "shared", 3},
		{nova.ScopeAuto, novatest.BootstrapProject, "public", 1},
		{nova.ScopeAll, "1", "public", 3},
		{nova.ScopeMarked, "2", "private", 1},
	} {
		cloud := newFailedCloud(3, "compute2")
		cloud.Instances[0].Image, cloud.Marked["image7"] = "image7", true
		cloud.Images["image7"] = novatest.Image{Owner: c.owner, Visibility: c.visibility}
		client := open(t, cloud)
		f := describeFailure(t, client, time.Now(), "compute1")
		f.Scope = c.scope
		if p, err := client.Evacuate(t.Context(), f); err != nil || p.Begun != c.begun || len(p.Left) != 3-c.begun {
			t.Errorf("%+v: %+v, %v", c, p, err)
		}
	}
}

func TestTenantTagNeedsNoProjectList(t *testing.T) {
	c, mux := newFailedCloud(1, "compute2"), http.NewServeMux()
	c.Marked["image7"], c.Images["image7"] = true, novatest.Image{Owner: "2", Visibility: "public"}
	mux.Handle("/", c)
	mux.HandleFunc("/v3/projects", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	evacuate(t, open(t, mux), time.Now(), "1 0 0 0", "compute1")
}

func TestBegunEvacuationIgnoresMarks(t *testing.T) {
	c := newFailedCloud(1, "compute2", "compute3")
	cloud := open(t, c)
	evacuate(t, cloud, hoursAgo(1), "1 0 0 0", "compute1")
	c.Change(func() { c.Marked["large"], c.Hosts["compute2"].Off = true, true })
	age(c, 11*time.Minute)
	evacuate(t, cloud, hoursAgo(1), "0 1 1 0", "compute2", "compute1")
	evacuate(t, cloud, hoursAgo(1), "1 0 0 0", "compute1", "compute2")
}
