package fence

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/member"
)

// deviceCIB has two nodes and the device "pdu" in group "power". The transient attribute
// "bmc" is set on the nodes given.
func deviceCIB(t *testing.T, options, constraints string, bmc ...int) *cib.Elem {
	t.Helper()
	var status, pairs string
	for _, id := range bmc {
		status += fmt.Sprintf(`<node_state id="%d"><transient_attributes><instance_attributes><nvpair name="bmc" value="1"/></instance_attributes></transient_attributes></node_state>`, id)
	}
	for word := range strings.FieldsSeq(options) {
		name, value, _ := strings.Cut(word, "=")
		pairs += fmt.Sprintf(`<nvpair name=%q value=%q/>`, name, value)
	}
	root, err := cib.Parse([]byte(`<cib><configuration><crm_config><cluster_property_set>` + pairs + `</cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><group id="power"><primitive id="pdu" class="stonith" type="fence_apc"/></group></resources>
<constraints>` + constraints + `</constraints></configuration><status>` + status + `</status></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

const banWithoutBMC = `<rsc_location rsc="pdu"><rule score="-INFINITY"><expression attribute="bmc" operation="not_defined"/></rule></rsc_location>`

func TestDeviceBans(t *testing.T) {
	for _, c := range []struct{ options, constraint, want, legacy string }{
		{"", `<rsc_location rsc="pdu" node="n1" score="-1"/>`, "[1]", "[1]"},
		{"", `<rsc_location rsc="power" node="n1" score="-INFINITY"/>`, "[1]", "[]"},
		{"", `<rsc_location rsc-pattern="^pdu" node="n1" score="-INFINITY"/>`, "[]", "[]"},
		{"", `<rsc_location rsc="pdu" role="Promoted" node="n1" score="-INFINITY"/>`, "[]", "[1]"},
		{"", `<rsc_location rsc="pdu" node="n1" score="0" resource-discovery="exclusive"/>`, "[]", "[]"},
		{"symmetric-cluster=false", `<rsc_location rsc="power" node="n1" score="0"/>`, "[2]", "[]"},
		{"", banWithoutBMC, "[2]", "[]"},
	} {
		root := deviceCIB(t, c.options, c.constraint, 1)
		got, legacy := fmt.Sprint(FromCIB(root).Devices[0].Banned), fmt.Sprint(FromCIBLegacy(root).Devices[0].Banned)
		if got != c.want || legacy != c.legacy {
			t.Errorf("%+v: got %s, legacy %s", c, got, legacy)
		}
		if usable := len(FromCIB(root).UsableFor("n1")) > 0; usable == (c.want == "[2]") {
			t.Errorf("%+v: usable against n1: %v", c, usable)
		}
	}
}

func TestRequestCarriesCurrentBans(t *testing.T) {
	before := deviceCIB(t, "", banWithoutBMC, 1)
	r := Ask(Request{Target: "n1"}, deviceCIB(t, "", banWithoutBMC, 2), []member.NodeID{2})
	if got := FromCIB(before).forRequest(&r).Devices[0].Banned; !slices.Equal(got, []member.NodeID{1}) {
		t.Errorf("banned from %v after the attribute moved to node 2", got)
	}
	if got := FromCIBLegacy(before).forRequest(&r).Devices[0].Banned; got != nil {
		t.Errorf("banned from %v, which older members do not know", got)
	}
}

func TestWatchdogCountsOnlyIfFencingIsEnabled(t *testing.T) {
	root := deviceCIB(t, "stonith-enabled=false fencing-enabled=true fencing-watchdog-timeout=30", "")
	if s := FromCIB(root).forRequest(&Request{}); !s.Enabled || s.Watchdog != 30*time.Second {
		t.Errorf("the current name does not take precedence: %+v", s)
	}
	if s := FromCIBLegacy(root).forRequest(&Request{}); s.Enabled || s.Watchdog != 0 {
		t.Errorf("relies on watchdogs that older members have not armed: %+v", s)
	}
}
