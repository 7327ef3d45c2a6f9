package addresswatch

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
)

const (
	outage = "network unavailable: interface eth0 has no carrier"
	vip    = `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="p"><nvpair id="ip" name="ip" value="10.0.0.9"/></instance_attributes>%s</primitive>`
)

func withFailure(t *testing.T, resources, id, node, op, reason string) *cib.Elem {
	root, err := cib.Parse(fmt.Appendf(nil, `<cib><configuration><nodes><node id="1" uname=%[3]q/></nodes><resources>%[1]s</resources></configuration><status>`+
		`<node_state id="1" uname=%[3]q><lrm><lrm_resources><lrm_resource id=%[2]q type="IPaddr2">`+
		`<lrm_rsc_op id="%[2]s_last_failure_0" operation=%[4]q exit-reason=%[5]q/></lrm_resource></lrm_resources></lrm></node_state></status></cib>`, resources, id, node, op, reason))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// cleanups polls once a second, and returns the seconds at which a cleanup is due.
func cleanups(root *cib.Elem, seconds int, available func(second int) bool) (at []int) {
	second := 0
	w := newWatcher("n1", func(params map[string]string) bool { return params["ip"] == "10.0.0.9" && available(second) })
	for ; second < seconds; second++ {
		if len(w.poll(root, time.Unix(1e9+int64(second), 0))) > 0 {
			at = append(at, second)
		}
	}
	return at
}

func TestOnlyOutagesAreCleared(t *testing.T) {
	plain := fmt.Sprintf(vip, "")
	onFail := func(value string) string {
		return fmt.Sprintf(vip, `<operations><op id="s" name="start" interval="0" on-fail="`+value+`"/></operations>`)
	}
	for _, c := range []struct {
		resources, id, node, op, reason string
		cleared                         bool
	}{
		{plain, "vip", "n1", "start", outage, true},
		{onFail("restart"), "vip", "n1", "start", outage, true},
		{`<bundle id="b"><podman replicas="2"/><network ip-range-start="10.0.0.8"/></bundle>`, "b-ip-10.0.0.9", "n1", "start", outage, true},
		{onFail("block"), "vip", "n1", "start", outage, false},
		{onFail("standby"), "vip", "n1", "start", outage, false},
		{plain, "vip", "n2", "start", outage, false},
		{plain, "vip", "n1", "stop", outage, false},
		{plain, "vip", "n1", "start", "address 10.0.0.9 is already in use by another machine on the network", false},
		{plain, "removed", "n1", "start", outage, false},
	} {
		root := withFailure(t, c.resources, c.id, c.node, c.op, c.reason)
		if at := cleanups(root, 4, func(int) bool { return true }); (len(at) > 0) != c.cleared {
			t.Errorf("%+v: cleanups at %v", c, at)
		}
	}
}

func TestHoldDown(t *testing.T) {
	root := withFailure(t, fmt.Sprintf(vip, ""), "vip", "n1", "start", outage)
	for _, c := range []struct {
		name      string
		seconds   int
		available func(int) bool
		want      []int
	}{
		{"stays down", 100, func(int) bool { return false }, nil},
		{"flaps", 100, func(s int) bool { return s%3 > 0 }, nil},
		{"fails again after each cleanup", 200, func(s int) bool { return s >= 10 }, []int{12, 17, 26, 43, 76, 137, 198}},
		{"second outage much later", 1004, func(s int) bool { return s < 3 || s >= 1000 }, []int{2, 1002}},
	} {
		if got := cleanups(root, c.seconds, c.available); !slices.Equal(got, c.want) {
			t.Errorf("%s: cleanups at %v, want %v", c.name, got, c.want)
		}
	}
}
