package openstack

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/fence"
	"mainstay/shell/crm"
)

const computeFencing = `node 1: node1
primitive bmc stonith:fence_ipmilan params pcmk_host_list="c1 c2 rack1"
primitive pdu stonith:fence_apc params pcmk_host_list="c1 c2 rack1"
primitive disks stonith:fence_scsi params pcmk_host_list="c2 c3" meta provides=unfencing
fencing_topology c2: pdu disks pattern:rack.* bmc,pdu
`

// mergeComputes applies a description with these compute nodes to a configuration.
func mergeComputes(t *testing.T, root *cib.Elem, prune bool, names ...string) (s *site, after *cib.Elem, changed bool) {
	t.Helper()
	text := blueprint.Example
	for i, name := range names {
		text += fmt.Sprintf("computes { %s: 10.0.0.%d }\n", name, 21+i)
	}
	cloud, problems := blueprint.Parse([]byte(text), "f")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	s = &site{cloud: cloud, root: root}
	s.addedHosts, s.omittedHosts = cloud.AdoptComputes(root, prune)
	after, edits, err := s.mergeResources()
	if err != nil {
		t.Fatal(err)
	}
	return s, after, len(edits) > 0
}

func loadComputeConfiguration(t *testing.T, text string) *cib.Elem {
	t.Helper()
	root, _, problems := crm.Load(text, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		t.Fatal(problems)
	}
	return root
}

func formatWays(root *cib.Elem, node string) string {
	var levels []string
	for _, l := range fence.FromCIB(root).Ways(node) {
		levels = append(levels, strings.Join(l.Devices, ","))
	}
	return strings.Join(levels, " ")
}

func TestComputeFencing(t *testing.T) {
	all := []string{"c1", "c2", "c3", "rack1"}
	s, root, _ := mergeComputes(t, loadComputeConfiguration(t, computeFencing), false, all...)
	for node, want := range map[string]string{"c1": "bmc,fence-compute pdu,fence-compute", "c2": "pdu,fence-compute disks", "c3": "disks",
		"rack1": "bmc,pdu,fence-compute", "rack2": "bmc,pdu"} {
		if got := formatWays(root, node); got != want {
			t.Errorf("%s is fenced by %q, want %q", node, got, want)
		}
	}
	if p := s.reviewFencing("f", false); len(p) != 1 || !conf.Failed(p) || !strings.Contains(p[0].Msg, "power off c3") || conf.Failed(s.reviewFencing("f", true)) {
		t.Errorf("new node without a power device: %v", p)
	}
	s, _, changed := mergeComputes(t, root, false, all...)
	if p := s.reviewFencing("f", false); changed || len(p) != 1 || conf.Failed(p) {
		t.Errorf("second apply: changed %t, %v", changed, p)
	}
	root = stopRecordingFencing(root, []string{"c1", "c2"}, []string{"c1"})
	if got := formatWays(root, "c1") + "; " + formatWays(root, "c2"); got != "bmc pdu; pdu disks" {
		t.Errorf("after the removal: %s", got)
	}
}

func TestOmittedComputesStayUntilPruned(t *testing.T) {
	_, root, _ := mergeComputes(t, loadComputeConfiguration(t, computeFencing+"primitive c1 ocf:pacemaker:remote params server=c1 reconnect_interval=5m"), false, "c1", "c2")
	if text := crm.Format(root); !strings.Contains(text, "5m") || !strings.Contains(text, "10.0.0.21") {
		t.Errorf("want the operator's interval and the description's address:\n%s", text)
	}
	for _, names := range [][]string{{"c1"}, nil} {
		if s, _, changed := mergeComputes(t, root, false, names...); changed || !slices.Contains(s.omittedHosts, "c2") || len(s.cloud.ObsoleteComputeObjects(root)) > 0 {
			t.Errorf("%q without --prune: changed %t, omitted %q", names, changed, s.omittedHosts)
		}
	}
	if s, _, _ := mergeComputes(t, root, true, "c1"); !slices.Equal(s.cloud.ObsoleteComputeObjects(root), []string{"c2"}) {
		t.Errorf("obsolete: %q", s.cloud.ObsoleteComputeObjects(root))
	}
	s, _, _ := mergeComputes(t, root, true)
	for _, id := range []string{"c1", blueprint.Evacuator, blueprint.FenceCompute, blueprint.ComputeResource, "compute-haproxy", "compute-hosts-only"} {
		if !slices.Contains(s.cloud.ObsoleteComputeObjects(root), id) {
			t.Errorf("%s would outlive the last compute node", id)
		}
	}
}

func TestParseBundleRejectsOtherFiles(t *testing.T) {
	for text, want := range map[string]string{"": "export-compute", "{}": "export-compute", blueprint.Example: "export-compute",
		`{"version": 4, "node": "c1", "digest": "0", "files": [{}]}`: "has format 4"} {
		if _, err := parseBundle("f", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
