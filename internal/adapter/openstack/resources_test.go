package openstack

import (
	"testing"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/plan/change"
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
