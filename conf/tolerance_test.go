package conf

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func fileWith(nodes int, totem string) []byte {
	text := "totem {\n\tcluster_name: lab\n\t# kept\n\t" + strings.ReplaceAll(totem, "|", "\n\t") + "\n}\nnodelist {\n"
	for i := 1; i <= nodes; i++ {
		text += fmt.Sprintf("node {\nname: n%d\nnodeid: %d\nring0_addr: 10.0.0.%d\n}\n", i, i, i)
	}
	return []byte(text + "}\n")
}

func TestStallTolerance(t *testing.T) {
	for _, x := range []struct {
		nodes int
		totem string
		ms    int64
		warns bool
	}{
		{2, "", 6600, false},
		{3, "", 8030, false},
		{16, "", 26620, false},
		{3, "token: 1000", 3630, false},
		{2, "token: 1000", 2200, true},
		{3, "token_coefficient: 0", 6600, false},
		{4, "token_coefficient: 100", 7040, false},
		{4, "token: 5000|token_coefficient: 100|consensus: 7000", 12200, false},
		{2, "token: 30000|consensus: 36000", 66000, false},
		{3, "stall_tolerance: 30000|token: 1000", 30000, false},
		{3, "stall_tolerance: 1000", 1000, true},
		{3, "stall_tolerance: 9000|silence: measured", 9000, false},
		{3, "silence: measured", 0, true},
		{3, "silence: token", 0, true},
		{3, "silence: token|token: 10000", 0, false},
	} {
		c, problems := Parse(fileWith(x.nodes, x.totem), "f")
		again, _ := Parse(c.Format(), "f")
		if c.StallTolerance().Milliseconds() != x.ms || again.StallTolerance() != c.StallTolerance() {
			t.Errorf("%+v: tolerance %v, after formatting %v", x, c.StallTolerance(), again.StallTolerance())
		}
		if Failed(problems) || strings.Contains(fmt.Sprint(problems), "mainstay cluster tolerance") != x.warns {
			t.Errorf("%+v: %v", x, problems)
		}
	}
}

func TestSetStallTolerance(t *testing.T) {
	text, err := SetStallTolerance(fileWith(3, "silence: measured|stall_tolerance: 700"), 30*time.Second)
	if want := fileWith(3, "stall_tolerance: 30000"); err != nil || string(text) != string(want) {
		t.Errorf("%v:\n%s", err, text)
	}
	if text, err = SetStallTolerance(text, 0); err != nil || strings.Contains(string(text), "stall_tolerance") {
		t.Errorf("%v:\n%s", err, text)
	}
	if _, err = SetStallTolerance(text, time.Millisecond); err == nil {
		t.Error("1 ms was accepted")
	}
}
