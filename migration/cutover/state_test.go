package cutover

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/graph"
)

const saved = `<cib epoch="9" admin_epoch="1" num_updates="5"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="m" name="maintenance-mode" value="true"/><nvpair id="v" name="dc-version" value="old"/><nvpair id="w" name="have-watchdog" value="true"/>
</cluster_property_set></crm_config><nodes/><resources><primitive id="db" class="ocf" provider="p" type="T"/></resources><constraints/></configuration><status>
<node_state id="1" uname="a"><transient_attributes id="1"><instance_attributes id="s1">
<nvpair id="1" name="master-db" value="10"/><nvpair id="2" name="#feature-set" value="3"/><nvpair id="3" name="#health-disk" value="red"/><nvpair id="4" name="newer" value="1"/>
</instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="b"><transient_attributes id="2"><instance_attributes id="s2"><nvpair id="5" name="master-db" value="5"/></instance_attributes></transient_attributes></node_state>
<tickets><ticket_state id="manual" granted="true"/><ticket_state id="valid" granted="true" expires="200"/>
<ticket_state id="expired" granted="true" expires="50"/><ticket_state id="revoked" granted="true"/></tickets></status></cib>`

const started = `<cib><configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="v" name="dc-version" value="new"/></cluster_property_set></crm_config></configuration>
<status><node_state id="1" uname="a"><transient_attributes id="1"><instance_attributes id="s1"><nvpair id="4" name="newer" value="2"/></instance_attributes></transient_attributes></node_state>
<tickets><ticket_state id="revoked" granted="false"/></tickets></status></cib>`

func parseBoth(t *testing.T) (*Journal, *cib.Elem) {
	t.Helper()
	snapshot, err := cib.ParseString(saved)
	if err != nil {
		t.Fatal(err)
	}
	root, err := cib.ParseString(started)
	if err != nil {
		t.Fatal(err)
	}
	return &Journal{Snapshot: snapshot, Nodes: []Node{{"a", "1", "first"}, {"b", "2", "first"}}}, root
}

func TestAttributesOfRebootedNodesAreDropped(t *testing.T) {
	j, root := parseBoth(t)
	got := j.MissingAttributes(root, map[string]string{"1": "first", "2": "second"})
	if want := []Attribute{{"a", "master-db", "10"}, {"a", "#health-disk", "red"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestExpiredTicketsAreNotGranted(t *testing.T) {
	j, root := parseBoth(t)
	var got []string
	for _, e := range j.MissingTickets(root, time.Unix(100, 0)).Kids() {
		got = append(got, e.ID()+"="+e.Get("granted"))
	}
	if want := []string{"manual=true", "valid=true", "expired=false"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestDocumentDescribesTheNewManager(t *testing.T) {
	j, root := parseBoth(t)
	doc, err := j.Document(root)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"dc-version": "new", "have-watchdog": "", "maintenance-mode": "true"} {
		if got := cib.StoredProperty(doc, name, ""); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if blank := j.BlankCIB(); !HasResources(doc) || HasResources(blank) || !ReadOriginal(blank, Pacemaker, time.Time{}).InMaintenance {
		t.Errorf("loaded:\n%s\nblank:\n%s", doc, blank)
	}
}

func TestChangesIgnoreFenceDevicesAndMonitors(t *testing.T) {
	db := &graph.Rsc{ID: "db", Class: "ocf"}
	got := Changes(&graph.Graph{Actions: []*graph.Action{
		{Kind: graph.Resource, Task: "start", Rsc: &graph.Rsc{ID: "ipmi", Class: "stonith"}, Node: "a"}, {Kind: graph.Resource, Task: "monitor", Rsc: db, Node: "a"},
		{Kind: graph.Resource, Task: "demote", Rsc: db, Node: "a"}, {Kind: graph.Cluster, Task: "stonith", Node: "b"}}})
	if want := []string{"demote db on a", "fence b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyTheLatestCommandMayWrite(t *testing.T) {
	stored := &Journal{Generation: 2, Owner: "b", Serial: 3}
	for _, c := range []struct {
		j    Journal
		want bool
	}{{Journal{Generation: 1, Owner: "a", Serial: 9}, false}, {Journal{Generation: 2, Owner: "c", Serial: 9}, false},
		{Journal{Generation: 2, Owner: "b", Serial: 2}, false}, {Journal{Generation: 2, Owner: "b", Serial: 4}, true}, {Journal{Generation: 3, Owner: "c"}, true}} {
		if got := c.j.Supersedes(stored); got != c.want {
			t.Errorf("%+v: got %v", c.j, got)
		}
	}
}
