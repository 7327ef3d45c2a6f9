package openstack

import (
	"slices"
	"strings"
	"testing"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/workflow/change"
	"mainstay/shell/crm"
)

// The cluster's part loads without a complaint, and has nothing left to do the second time.
func TestMergeResources(t *testing.T) {
	for _, more := range []string{"", "public: 203.0.113.5/24\n", "mode: active/passive\ndatabase_disk: /dev/a\nqueue_disk: /dev/b\n"} {
		cloud, problems := blueprint.Parse([]byte(blueprint.Example+more), "f")
		if conf.Failed(problems) {
			t.Fatal(problems)
		}
		s := &site{cloud: cloud, root: cib.Empty()}
		after, edits, err := s.mergeResources()
		if err != nil || len(edits) == 0 {
			t.Fatal(err)
		}
		if found := cib.Validate(after); cib.HasErrors(found) {
			t.Errorf("%q: %v", more, found)
		}
		if s.runs("vip") {
			t.Error("the address does not wait for the first setup")
		}
		started, err := change.SetMeta(after, []string{"vip"}, "target-role", "Started")
		if err != nil {
			t.Fatal(err)
		}
		if s.root, err = cib.Apply(after, started); err != nil {
			t.Fatal(err)
		}
		if again, edits, err := s.mergeResources(); err != nil || len(edits) > 0 || !s.runs("vip") {
			t.Errorf("%q: the second time: %v\n%s", more, err, crm.Format(again))
		}
	}
}

// deploy returns the CIB after a description was applied to root.
func deploy(t *testing.T, root *cib.Elem, description string) (*blueprint.Cloud, *cib.Elem) {
	t.Helper()
	cloud, _ := blueprint.Parse([]byte(description), "cloud.conf")
	cloud.Retain(root)
	after, _, err := (&site{cloud: cloud, root: root}).mergeResources()
	if err != nil {
		t.Fatal(err)
	}
	return cloud, after
}

func TestRemovedServiceStaysConfined(t *testing.T) {
	_, root := deploy(t, cib.Empty(), blueprint.Example)
	for range 2 {
		var cloud *blueprint.Cloud
		cloud, root = deploy(t, root, blueprint.Example+"services: keystone glance cinder heat horizon")
		if got := strings.Join(cloud.Retained, " "); got != "placement neutron nova" {
			t.Errorf("retained services: %s", got)
		}
		if text, _ := crm.FormatObjects(root, "controllers-only"); !strings.Contains(text, "nova-conductor-clone") {
			t.Errorf("Nova may now run on any node: %s", text)
		}
		files := cloud.Files(cloud.Nodes[0], blueprint.Secrets{}, blueprint.Machine{})
		if i := slices.IndexFunc(files, func(f blueprint.File) bool { return f.Path == blueprint.Balancer }); !strings.Contains(files[i].Text(""), ":8774 ") {
			t.Error("Nova has left the load balancer while it still runs")
		}
	}
}
