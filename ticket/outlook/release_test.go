package outlook

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/pure/forecast"
)

func TestReleaseBlockers(t *testing.T) {
	const active = "db is active on n1"
	for _, c := range []struct {
		name    string
		running bool
		edits   []string // old and new text
		want    string
	}{
		{"stopped", false, nil, ""},
		{"running", true, nil, active},
		{"frozen", true, []string{`loss-policy="stop"`, `loss-policy="freeze"`}, ""},
		{"another ticket", true, []string{`ticket="geo"`, `ticket="east"`}, ""},
		{"not promoted", true, []string{`loss-policy="stop"`, `rsc-role="Master"`}, ""},
		{"cyclic tags", true, []string{`"geo" rsc="db"`, `"geo" rsc="a"`, `</constraints>`,
			`</constraints><tags><tag id="a"><obj_ref id="b"/></tag><tag id="b"><obj_ref id="a"/><obj_ref id="db"/></tag></tags>`}, active},
		{"granted again", false, []string{`granted="false"`, `granted="yes"`}, "the ticket is still granted"},
		{"no history", false, []string{`<lrm_resource id="db"`, `<lrm_resource id="removed"`}, "db has not been probed on n1"},
		{"unseen node", false, []string{`value="false"`, `value="true"`, `</nodes>`, `<node id="2" uname="n2"/></nodes>`}, "n2 has not been fenced"},
		{"lost node", false, []string{`value="false"`, `value="true"`, `in_ccm="true" crmd="online" join="member"`, `in_ccm="false" crmd="offline" join="down"`}, "n1 has not been fenced"},
		{"busy executor", false, []string{`"other_monitor_0" operation="monitor" call-id="9" rc-code="7" op-status="0"`,
			`"other_start_0" operation="start" call-id="-1" rc-code="193" op-status="-1"`}, "other has an operation in progress"},
		{"no status", false, []string{`status>`, `other>`}, "the CIB is incomplete"},
	} {
		revoked := forecast.Ticket("geo", false)(cluster(t, c.running, "stop"))
		root, err := cib.Parse([]byte(strings.NewReplacer(c.edits...).Replace(revoked.String())))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(ReleaseBlockers(root, time.Unix(1e9, 0), "geo"), "; "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
