package fence

import (
	"fmt"
	"testing"

	"mainstay/cib"
)

func TestWhichDelaysDecideARace(t *testing.T) {
	const delay = "pcmk_delay_base=n2:10s"
	for _, c := range []struct {
		firstAgent, first, second string
		want                      bool
	}{
		{"fence_ipmilan", "", "", false},
		{"fence_ipmilan", delay, "", true},
		{"fence_ipmilan", "", delay, false},
		{"fence_kdump", "", delay, true},
		{"fence_kdump", delay, "", false},
	} {
		root, err := cib.ParseString(fmt.Sprintf(`<cib><configuration>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
<primitive id="a" class="stonith" type="%s"><instance_attributes id="p">%s</instance_attributes></primitive>
<primitive id="b" class="stonith" type="fence_apc"><instance_attributes id="q">%s</instance_attributes></primitive>
</resources><fencing-topology><fencing-level id="l1" target-pattern="n.*" index="1" devices="a"/>
<fencing-level id="l2" target-pattern="n.*" index="2" devices="b"/></fencing-topology></configuration></cib>`,
			c.firstAgent, nvpairs("p", c.first), nvpairs("q", c.second)))
		if err != nil {
			t.Fatal(err)
		}
		if got := (&Machine{setup: FromCIB(root)}).HasDelays(); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// Doctor recommends the tied delay as a parameter's value.
func TestRaceDelayIsAValidParameter(t *testing.T) {
	for _, value := range []string{"5", "2min", "1500ms", "1h"} {
		s := Setup{Devices: []Device{{ID: "a", Params: []cib.Attr{{Name: "pcmk_delay_base", Value: value}}}}}
		if delay, tied := s.RaceDelay("n1", "n2"); !tied || span(delay) != span(value) {
			t.Errorf("%s: got %q, %t", value, delay, tied)
		}
	}
}

func TestIgnoredDelays(t *testing.T) {
	for value, want := range map[string]bool{
		"10": false, "2min": false, "n1:10s;n2:0": false, "n1=5 n2=0": false,
		"2m0s": true, "n1:2m0s": true, "n1:5s;n2:soon": true, "-5": true,
	} {
		if got := IsIgnoredDelay("pcmk_delay_base", value); got != want {
			t.Errorf("%s: got %t", value, got)
		}
	}
	if !IsIgnoredDelay("pcmk_delay_max", "n1:5s") || IsIgnoredDelay("port", "n1") {
		t.Error("only pcmk_delay_base takes a map, and other parameters are no delays")
	}
}
