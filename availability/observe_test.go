package availability

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/sched"
)

const configuration = `<configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
<primitive id="power" class="stonith" type="fence_dummy"/>
<group id="g"><primitive id="vip" class="ocf" provider="p" type="D"/><primitive id="web" class="ocf" provider="p" type="D"/></group>
<clone id="dbs"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes><primitive id="db" class="ocf" provider="p" type="D"/></clone>
</resources><constraints/></configuration>`

// history writes operations of the form "resource task interval status rc target".
func history(operations ...string) string {
	byResource := map[string]string{}
	for i, line := range operations {
		f := strings.Fields(line)
		call := i + 1
		if f[3] == "-1" {
			call = -1
		}
		byResource[f[0]] += fmt.Sprintf(`<lrm_rsc_op id="%[1]s_%[2]s_%[3]s" operation_key="%[1]s_%[2]s_%[3]s" operation="%[2]s" interval="%[3]s" op-status="%[4]s" rc-code="%[5]s"
			transition-key="%[7]d:1:%[6]s:u" transition-magic="%[4]s:%[5]s;%[7]d:1:%[6]s:u" call-id="%[8]d" last-rc-change="%[7]d" exec-time="20" exit-reason="sesame"/>`, f[0], f[1], f[2], f[3], f[4], f[5], i+1, call)
	}
	out := ""
	for id, list := range byResource {
		out += `<lrm_resource id="` + id + `" class="ocf" provider="p" type="D">` + list + `</lrm_resource>`
	}
	return `<lrm><lrm_resources>` + out + `</lrm_resources></lrm>`
}

func TestObserve(t *testing.T) {
	for _, c := range []struct{ name, history, resource, want string }{
		{"started", history("vip start 0 0 0 0"), "vip", "[n1] unprobed [] busy false failed false  0s"},
		{"starting", history("vip start 0 -1 193 0"), "vip", "[] unprobed [n2] busy true failed false  0s"},
		{"stopping", history("vip start 0 0 0 0", "vip stop 0 -1 193 0"), "vip", "[] unprobed [n2] busy true failed false  0s"},
		{"probing", history("vip monitor 0 -1 193 7"), "vip", "[] unprobed [n1 n2] busy false failed false  0s"},
		{"found by a probe", history("vip monitor 0 0 0 7"), "vip", "[n1] unprobed [] busy false failed false  0s"},
		{"failed", history("web start 0 0 0 0", "web monitor 10000 0 7 0"), "web", "[] unprobed [n2] busy false failed true monitor: not running 10.02s"},
		{"unpromoted", history("db start 0 0 0 0"), "dbs", "[] unprobed [n2] busy false failed false  0s"},
		{"promoting", history("db start 0 0 0 0", "db promote 0 -1 193 0"), "dbs", "[] unprobed [n2] busy true failed false  0s"},
		{"promoted", history("db start 0 0 0 0", "db promote 0 0 0 0"), "dbs", "[n1] unprobed [] busy false failed false  0s"},
	} {
		const online = ` in_ccm="true" crmd="online" join="member" expected="member"`
		root, err := cib.Parse([]byte(`<cib have-quorum="1" dc-uuid="1">` + configuration + `<status><node_state id="1" uname="n1"` + online + `>` + c.history +
			`</node_state><node_state id="2" uname="n2"` + online + `/></status></cib>`))
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]string{}
		for _, r := range Observe(epoch, root, sched.Unpack(sched.Input{CIB: root, Now: epoch}), Liveness{}).Resources {
			got[r.ID] = fmt.Sprintf("%v unprobed %v busy %v failed %v %s %v", r.Nodes, r.Unprobed, r.Busy, r.Failed, strings.ToLower(r.Failure.Text), r.Failure.Window)
		}
		if len(got) != 3 || got[c.resource] != c.want {
			t.Errorf("%s: got %q of %d resources, want %q of 3", c.name, got[c.resource], len(got), c.want)
		}
	}
}
