package control

import (
	"testing"

	"mainstay/cib"
)

func TestStandstillLeavesMandatoryColocationsAlone(t *testing.T) {
	for _, x := range []struct{ xml, influence string }{
		{`<rsc_colocation score="100"/>`, "false"},
		{`<rsc_colocation score="-100" influence="true"/>`, "false"},
		{`<rsc_colocation score="100"><resource_set/></rsc_colocation>`, "false"},
		{`<rsc_colocation score="INFINITY"/>`, ""},
		{`<rsc_colocation score="-INFINITY"/>`, ""},
		{`<rsc_colocation score="100"><resource_set score="INFINITY"/></rsc_colocation>`, ""},
	} {
		e, err := cib.ParseString(x.xml)
		if err != nil {
			t.Fatal(err)
		}
		if got := pin(e).Get("influence"); got != x.influence {
			t.Errorf("%s: influence is %q, want %q", x.xml, got, x.influence)
		}
	}
}
