package insight

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/sched"
	"mainstay/shell/crm"
)

func TestCarrier(t *testing.T) {
	const address = "primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1 "
	asked := Live{BuiltIn: func(c agent.Call) bool {
		return c.Name.Type == "IPaddr2" && slices.Contains(c.Params, cib.Attr{Name: "CRM_meta_built_in", Value: "true"})
	}}
	for text, want := range map[string]string{
		address + "meta built-in=true":                              "daemon's built-in IPaddr2",
		address + "\ngroup g ip meta built-in=true":                 "daemon's built-in IPaddr2",
		address + "\nrsc_defaults built-in=true":                    "daemon's built-in IPaddr2",
		address + "meta built-in=false\nrsc_defaults built-in=true": "the installed agent IPaddr2",
		"primitive ip ocf:heartbeat:Dummy":                          "[]",
	} {
		root, _, problems := crm.Load("property stonith-enabled=false\n"+text, cib.Empty(), crm.Update)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		x, err := Explain(sched.Input{CIB: root}, "ip", "", asked)
		if got := fmt.Sprint(x.Notes); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}
