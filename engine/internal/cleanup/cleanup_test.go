package cleanup

import (
	"slices"
	"testing"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/lrm"
)

func configured(t *testing.T) cluster.Facts {
	t.Helper()
	resources, err := cib.ParseString(`<resources><group id="g"><primitive id="db" class="ocf" provider="x" type="y"/><primitive id="web" class="ocf" provider="x" type="y"/></group>` +
		`<primitive id="far" class="ocf" provider="pacemaker" type="remote"/></resources>`)
	if err != nil {
		t.Fatal(err)
	}
	f := clustertest.Facts(3)
	f.CIB = f.CIB.Put(f.CIB.Child("configuration").Put(resources))
	clustertest.PutState(&f, cib.RemoteState("far"))
	return f
}

func sent(effects effect.List) (ids []string) {
	for _, x := range clustertest.Find[effect.Multicast](effects) {
		ids = append(ids, x.Message.Cleanup.Rsc)
	}
	return ids
}

func TestScope(t *testing.T) {
	for rsc, want := range map[string]struct {
		deleted      []string
		failuresOnly int
	}{"db": {[]string{"db"}, 0}, "g": {[]string{"db", "web"}, 0}, "far": {nil, 1}, "": {[]string{"db", "web"}, 1}} {
		out := Request(configured(t), message.Cleanup{Rsc: rsc})
		if !slices.Equal(sent(out), want.deleted) || len(clustertest.Find[effect.Submit](out)) != want.failuresOnly {
			t.Errorf("cleanup of %q: %+v", rsc, out)
		}
	}
}

func TestInstancesAreForgottenButNotNamesakes(t *testing.T) {
	f, resources := configured(t), cib.New("lrm_resources")
	for _, id := range []string{"db", "db:1", "db2"} {
		resources = resources.Append(cib.New("lrm_resource").With("id", id))
	}
	var forgotten []string
	for _, x := range clustertest.Find[effect.Executor](new(Machine).Delivered(f, 2, message.Cleanup{Rsc: "db"}, cib.New("lrm").Append(resources))) {
		forgotten = append(forgotten, x.In.(lrm.Forget).Rsc)
	}
	if !slices.Equal(forgotten, []string{"db", "db:1"}) {
		t.Errorf("forgot %v", forgotten)
	}
}

func TestOwnMissedCleanupIsSentAgain(t *testing.T) {
	var m Machine
	f := configured(t)
	f.Synced = false
	if out := slices.Concat(m.Delivered(f, 1, message.Cleanup{Rsc: "db"}, nil), m.Delivered(f, 2, message.Cleanup{Rsc: "web"}, nil), m.Tick(f)); len(out) > 0 {
		t.Errorf("before the sync: %+v", out)
	}
	f.Synced, f.Now = true, m.Wake()
	if got := sent(m.Tick(f)); !slices.Equal(got, []string{"db"}) || m.Wake() != 0 {
		t.Errorf("sent again: %v", got)
	}
}
