package inspect

import (
	"fmt"
	"strings"
	"testing"
)

func TestJudgeGateway(t *testing.T) {
	for _, c := range [][2]string{
		{"\n\nbr-int\n", ""},
		{"enable-chassis-as-gw\n\"a:br-a\"\nbr-a\n", ""},
		{"enable-chassis-as-gw\n\nbr-int\n", "no mapping"},
		{"\"enable-chassis-as-gw,availability-zones=a\"\n\"\"\n", "no mapping"},
		{"enable-chassis-as-gw\n\"a:br-a,b:br-b\"\nbr-a\n", "no bridge for its mapping b:br-b"},
	} {
		if got := judgeGateway(c[0]); (got == nil) != (c[1] == "") || !strings.Contains(fmt.Sprint(got), c[1]) {
			t.Errorf("%q: got %v, want %q", c[0], got, c[1])
		}
	}
}
