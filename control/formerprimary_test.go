package control

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/pure/fenceloop"
)

const (
	pafPrimitive = `<primitive id="pg" class="ocf" provider="heartbeat" type="pgsqlms"><operations>
		<op id="m5" name="monitor" interval="5s" role="Promoted"/>
		<op id="m9" name="monitor" interval="9s" role="Promoted" on-fail="ignore"/></operations></primitive>`
	pafClone = `<master id="pgs">` + pafPrimitive + `</master>`
)

// replicatedCIB has one node for each description: a permanent score, and the names of its records.
func replicatedCIB(t *testing.T, resources, historyID string, descriptions ...string) *cib.Elem {
	t.Helper()
	records := map[string]struct {
		task                     string
		interval, want, rc, time int
	}{
		"promoted": {"promote", 0, 0, 0, 1}, "just-promoted": {"promote", 0, 0, 0, 995},
		"promoting": {"promote", 0, 0, 193, 1}, "demoting": {"demote", 0, 0, 193, 1},
		"demoted": {"demote", 0, 0, 0, 1}, "started": {"start", 0, 0, 0, 1}, "stopped": {"stop", 0, 0, 0, 1},
		"reloading": {"reload-agent", 0, 0, 193, 1}, "monitored": {"monitor", 5000, 8, 8, 1},
		"monitoring": {"monitor", 5000, 8, 193, 1},
		"failed":     {"monitor", 5000, 8, 9, 1}, "ignored": {"monitor", 9000, 8, 1, 1},
		"found": {"monitor", 0, 7, 8, 1000}, "crashed": {"monitor", 0, 7, 9, 1000}, "down": {"monitor", 0, 7, 7, 1000},
	}
	var nodes, states string
	for i, description := range descriptions {
		words, history := strings.Fields(description), ""
		for call, name := range words[1:] {
			r, id, status := records[name], "last_0", 0
			if r.interval > 0 {
				id = fmt.Sprint("monitor_", r.interval)
			}
			if r.rc == 193 {
				call, status = -2, -1
			}
			history += fmt.Sprintf(`<lrm_rsc_op id="%s_%s" operation=%q interval="%d" transition-key="1:1:%d:x"
				rc-code="%d" op-status="%d" call-id="%d" last-rc-change="%d"/>`,
				historyID, id, r.task, r.interval, r.want, r.rc, status, call+1, r.time)
		}
		nodes += fmt.Sprintf(`<node id="%d" uname="n%[1]d"><instance_attributes id="a%[1]d">
			<nvpair id="s%[1]d" name="master-%s" value=%q/></instance_attributes></node>`, i+1, historyID, words[0])
		states += fmt.Sprintf(`<node_state id="%d" uname="n%[1]d" in_ccm="true" crmd="online" join="member"><lrm>
			<lrm_resources><lrm_resource id=%q>%s</lrm_resource></lrm_resources></lrm></node_state>`,
			i+1, historyID, history)
	}
	root, err := cib.Parse([]byte(`<cib><configuration><nodes>` + nodes + `</nodes><resources>` + resources +
		`</resources><constraints/></configuration><status>` + states + `</status></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func listBannedNodes(root *cib.Elem) (nodes []string) {
	for _, ban := range root.Path("configuration", "constraints").Kids() {
		nodes = append(nodes, ban.Get("node"))
	}
	return nodes
}

func TestBanFormerPrimaries(t *testing.T) {
	const successor = "1000 promoted monitored"
	other := strings.Replace(pafClone, "pgsqlms", "Stateful", 1)
	two := `<master id="pgs"><meta_attributes id="m"><nvpair id="x" name="promoted-max" value="2"/>
		</meta_attributes>` + pafPrimitive + `</master>`
	bundle := `<bundle id="pgs"><podman image="i" replicas="2" promoted-max="1"/>` + pafPrimitive + `</bundle>`
	for name, x := range map[string]struct{ resources, id, n1, n2, want string }{
		"crashed":                 {pafClone, "pg", "1001 crashed", successor, "n1"},
		"running":                 {other, "pg", "1001 found", successor, "n1"},
		"during the promotion":    {pafClone, "pg", "1001 found", "1000 promoting", "n1"},
		"before the monitor":      {pafClone, "pg", "1001 found", "1000 just-promoted", "n1"},
		"refreshed successor":     {pafClone, "pg", "1001 found", "1001 found monitored", "n1"},
		"both probed":             {pafClone, "pg", "1001 found", "1001 found", ""},
		"switched in maintenance": {pafClone, "pg", "1001 found", "1000 promoted", ""},
		"room for two":            {two, "pg", "1001 found", successor, ""},
		"demoted":                 {pafClone, "pg", "1001 demoted", successor, "n1"},
		"down":                    {pafClone, "pg", "1001 down", successor, "n1"},
		"not probed":              {pafClone, "pg", "1001", successor, "n1"},
		"restarted":               {pafClone, "pg", "1001 monitored started", successor, "n1"},
		"score corrected":         {pafClone, "pg", "1000 started", successor, ""},
		"operator's score":        {other, "pg", "1001 stopped", successor, ""},
		"failover":                {pafClone, "pg", "1001 started", "1000 promoted failed", ""},
		"switchover":              {pafClone, "pg", "1001 started", "1000 monitored demoting", ""},
		"reloading successor":     {pafClone, "pg", "1001 crashed", "1001 monitored reloading", "n1"},
		"reloaded successor":      {pafClone, "pg", "1001 found", "1001 started monitoring", "n1"},
		"ignored failure":         {pafClone, "pg", "1001 found", "1001 promoted ignored", "n1"},
		"numbered instances":      {pafClone, "pg:1", "1001 crashed", successor, "n1"},
		"bundle":                  {bundle, "pg", "1001 crashed", successor, "n1"},
	} {
		root := BanFormerPrimaries(replicatedCIB(t, x.resources, x.id, x.n1, x.n2))
		if have := listBannedNodes(root); !slices.Equal(have, strings.Fields(x.want)) {
			t.Errorf("%s: banned on %v, want %q", name, have, x.want)
		}
		if !BanFormerPrimaries(root).Equal(root) {
			t.Errorf("%s: a second call changes the CIB", name)
		}
		if have := listBannedNodes(BanFormerPrimaries(root.Put(cib.New("status")))); have != nil {
			t.Errorf("%s: the ban on %v outlasts its cause", name, have)
		}
	}
}

func TestForeseeBansFormerPrimaries(t *testing.T) {
	root := replicatedCIB(t, pafClone, "pg", "1001 crashed", "1000 promoted monitored")
	if listBannedNodes(Foresee(root, time.Unix(1000, 0)).question.CIB) == nil {
		t.Error("the forecast lacks the ban")
	}
}

func TestIsolateProbe(t *testing.T) {
	for _, x := range []struct {
		agent, task, node, successor string
		want                         bool
	}{
		{"pgsqlms", "monitor", "n1", "promoted monitored", true},
		{"pgsql", "monitor", "n1", "promoting", true},
		{"redis", "monitor", "n1", "just-promoted", true},
		{"drbd", "monitor", "n1", "promoted monitored", false},
		{"pgsqlms", "start", "n1", "promoted monitored", false},
		{"pgsqlms", "monitor", "n2", "promoted monitored", false},
		{"pgsqlms", "monitor", "n1", "promoted failed", false},
		{"pgsqlms", "monitor", "n1", "promoted", false},
	} {
		root := replicatedCIB(t, pafClone, "pg", "1001", "1000 "+x.successor)
		a := &graph.Action{Task: x.task, Node: x.node, Rsc: &graph.Rsc{ID: "pg", Type: x.agent}}
		if have := isolateProbe(root, a, 1000).Attr(fenceloop.HeldParameter) != ""; have != x.want {
			t.Errorf("%+v: isolated is %v", x, have)
		}
	}
}
