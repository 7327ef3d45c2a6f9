package inspect

import (
	"fmt"
	"strings"
	"testing"
)

func TestGatewayLacksOneMapping(t *testing.T) {
	networks := listGatewayNetworks(`datapath-type= ovn-bridge-mappings=ab:x,b:y ovn-cms-options=enable-chassis-as-gw

ovn-bridge-mappings= ovn-cms-options=enable-chassis-as-gw

ovn-bridge-mappings=compute:z ovn-cms-options=
`)
	got := judgeGateway("enable-chassis-as-gw\nab:x\nx\n", networks)
	if !strings.Contains(fmt.Sprint(got), "no mapping to b, unlike") {
		t.Errorf("with one mapping: %v", got)
	}
	if got := judgeGateway("enable-chassis-as-gw\nb:w,ab:x\nw\nx\n", networks); got != nil {
		t.Errorf("with both: %v", got)
	}
}

func TestJudgeGateway(t *testing.T) {
	for _, c := range [][2]string{
		{"\n\nbr-int\n", ""},
		{"enable-chassis-as-gw\n\"a:br-a\"\nbr-a\n", ""},
		{"enable-chassis-as-gw\n\nbr-int\n", "no mapping"},
		{"\"enable-chassis-as-gw,availability-zones=a\"\n\"\"\n", "no mapping"},
		{"enable-chassis-as-gw\n\"a:br-a,b:br-b\"\nbr-a\n", "no bridge for its mapping b:br-b"},
	} {
		if got := judgeGateway(c[0], nil); (got == nil) != (c[1] == "") || !strings.Contains(fmt.Sprint(got), c[1]) {
			t.Errorf("%q: got %v, want %q", c[0], got, c[1])
		}
	}
}
