package cli

import (
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/pure/fenceloop"
)

func TestConfirmStoppedChecksTheStatus(t *testing.T) {
	for code, want := range map[string]face.Code{"0": face.Unsafe, "1": face.OK} {
		c, env, _ := serve(t)
		env.Stdin = strings.NewReader("node 2: node2\nprimitive pg ocf:test:none\nclone db pg")
		expectLine(t, env, "configure load --missing-agents -", face.OK)
		state, err := cib.ParseString(`<status><node_state id="2" uname="node2" in_ccm="true" crmd="online"
			join="member" expected="member"><lrm id="2"><lrm_resources>
			<lrm_resource id="pg" class="ocf" provider="test" type="none"><lrm_rsc_op id="pg_last_0" call-id="1"
			operation="monitor" interval="0" op-status="0" transition-key="1:1:7:x" rc-code="` + code + `"/>
			</lrm_resource></lrm_resources></lrm></node_state></status>`)
		if err != nil {
			t.Fatal(err)
		}
		r := fenceloop.Record{Key: fenceloop.Key{Node: "node2", Resource: "pg"}, State: fenceloop.Counted, Count: 1, Code: 1}
		root, err := cib.Apply(c.CIB().Put(state), r.Edits(c.CIB()))
		if err != nil {
			t.Fatal(err)
		}
		setCIB(c, root)
		expectLine(t, env, "resource confirm-stopped pg --node node2 --yes", want)
	}
}

// A prompt that nobody answers advises --yes.
func TestPlanAcceptsYes(t *testing.T) {
	_, env, _ := serve(t)
	env.Stdin = strings.NewReader("")
	const change = " -- crm configure property maintenance-mode=true"
	expectLine(t, env, "plan --apply"+change, face.Unsafe)
	expectLine(t, env, "plan --yes"+change, face.Usage)
	expectLine(t, env, "plan --apply --yes"+change, face.OK)
	expectLine(t, env, "plan --apply"+change, face.OK) // nothing is left to confirm
}
