package daemon

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/client"
)

// TestOneHistory looks on every node for what two coordinators did, one of which is gone,
// and on one that was away meanwhile.
func TestOneHistory(t *testing.T) {
	c := newTestCluster(t, 3)
	all := []*daemon{c.start(1), c.start(2), c.start(3)}
	all[0].member(t, 3)
	add := func(d *daemon, name string) {
		t.Helper()
		edits := []cib.Edit{
			{Op: cib.OpModify, Scope: "crm_config", Elem: mustParse(t, `<crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>`)},
			{Op: cib.OpModify, Scope: "resources", Elem: mustParse(t, `<resources><primitive id="`+name+`" class="ocf" provider="pacemaker" type="Dummy"/></resources>`)},
		}
		if _, err := client.New(d.socket, "test").Edit(t.Context(), edits, nil); err != nil {
			t.Fatal(err)
		}
	}
	keys := func(d *daemon) []string {
		list, err := client.New(d.socket, "test").History(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var out []string
		for _, x := range list {
			if !x.Ended.IsZero() {
				out = append(out, x.Key+" "+x.Started.Format(time.RFC3339Nano))
			}
		}
		return out
	}
	both := func(d *daemon) bool {
		k := strings.Join(keys(d), " ")
		return strings.Contains(k, "t1-") && strings.Contains(k, "t2-")
	}
	add(all[0], "a")
	for _, d := range all[:2] { // the first coordinator leaves soon, and cannot tell of it then
		d.eventually(t, "a transition", func(*client.Client) bool { return len(keys(d)) > 0 })
	}
	all[2].stop()
	<-all[2].ended
	all[0].member(t, 2)
	all[0].stop()
	<-all[0].ended
	all[2] = c.start(3)
	all[2].member(t, 2)
	add(all[1], "b")
	for _, d := range all[1:] {
		d.eventually(t, "the history of both coordinators", func(*client.Client) bool { return both(d) })
	}
	all[1].eventually(t, "one history", func(*client.Client) bool { return slices.Equal(keys(all[1]), keys(all[2])) })
	first := keys(all[1])
	old, err := client.New(all[1].socket, "test").Transition(t.Context(), strings.Fields(first[len(first)-1])[0])
	if err != nil || old.Coordinator != "t1" || old.Graph != nil || old.Input == nil || old.Input.Path("configuration", "resources").ChildID("primitive", "a") == nil {
		t.Errorf("the first coordinator's first transition: %+v, %v", old, err)
	}
	for _, d := range all[1:] {
		d.stop()
		if err := <-d.ended; err != nil {
			t.Error(err)
		}
	}
}
