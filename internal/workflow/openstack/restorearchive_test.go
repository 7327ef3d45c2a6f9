package openstack

import (
	"slices"
	"strings"
	"testing"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/fence"
	"mainstay/internal/pure/cloudbackup"
	"mainstay/internal/workflow/change"
	"mainstay/shell/crm"
)

func TestRestoredCIBActsOnNoOldRecord(t *testing.T) {
	const rest = `node 1: node1 attributes standby=on ovn-nb-holder=yes galera-galera-passed=x rack=7
node c1:remote attributes evacuate=yesterday openstack-compute=digest
primitive power stonith:fence_ipmilan
primitive own ocf:pacemaker:Dummy
property stonith-enabled=true maintenance-mode=true
`
	for _, mode := range []string{"network: ovn\n",
		"mode: active/passive\ndatabase_disk: /dev/a\nqueue_disk: /dev/b\n"} {
		cloud, err := applied{Description: blueprint.Example + mode + "computes {\n c1: 10.0.0.21\n}\n"}.parse()
		if err != nil {
			t.Fatal(err)
		}
		cloud.Release = blueprint.Epoxy
		parsed := change.Parse(cib.Empty(), []byte(cloud.Cluster(false)+rest), false)
		if parsed.Broken {
			t.Fatal(parsed.Problems)
		}
		saved := &savedCloud{cloud: cloud, root: parsed.After}
		root, err := saved.prepareCIB(nil)
		if err != nil {
			t.Fatal(err)
		}
		text, s := crm.Format(root), &site{root: root}
		for word, want := range map[string]bool{"yesterday": false, "standby": false, "-holder": false,
			"maintenance-mode": false, "mainstay-restored": false, "-passed": cloud.Passive, "rack": true,
			"digest": true} {
			if strings.Contains(text, word) != want {
				t.Errorf("%swant %s: %t", mode, word, want)
			}
		}
		stopped := []string{"vip", cloud.Recovery().Database, cloud.Resource("nova-conductor"), blueprint.Evacuator}
		if slices.ContainsFunc(stopped, s.runs) || !s.runs("c1") || fence.FromCIB(root).Enabled {
			t.Errorf("want only the connection to start, without fencing:\n%s", text)
		}
		if got := append(cloudbackup.ListHeld(root), saved.listForeign()...); !slices.Equal(got,
			[]string{"c1", "own"}) {
			t.Errorf("held and unmanaged: %q", got)
		}
		if root, err = saved.resumeFencing(root); err != nil || !fence.FromCIB(root).Enabled {
			t.Errorf("fencing stays disabled: %v", err)
		}
	}
}
