package migration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/graph"
	"mainstay/sched"
)

func replay(t *testing.T, text string) *Replay {
	t.Helper()
	r, err := NewReplay([]byte(text), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// decisionOn stands in for a peer that reads the input as another document.
func decisionOn(t *testing.T, text string) Decision {
	t.Helper()
	r := replay(t, text)
	result := r.schedule(r.root, sched.Options{Scores: true})
	d := Decision{Graph: result.Graph}
	for _, s := range result.Scores {
		d.Scores += s.String() + "\n"
	}
	return d
}

func causes(differences []Difference) string {
	var out []string
	for _, d := range differences {
		out = append(out, fmt.Sprintf("%s:%s:%t", d.Subject, d.Cause, d.Significant))
	}
	return strings.Join(out, " ")
}

func TestCompare(t *testing.T) {
	pin := func(node string) string {
		return `<rsc_location id="pin" rsc="a" node="` + node + `" score="50"/>`
	}
	const follow = `<rsc_colocation id="with" rsc="b" with-rsc="a" score="INFINITY"/>`
	const order = `<rsc_order id="o2" first="a" then="b"/>`
	const noProbe = `<rsc_location id="np" rsc="a" node="n3" score="0" resource-discovery="never"/>`
	two := dummy("a") + dummy("b")
	for _, c := range []struct{ name, ours, theirs, want, text string }{
		{name: "same", ours: pin("n2") + order, theirs: pin("n2") + order},
		{"scores", pin("n2") + follow, pin("n3") + follow, "a:scores:true b:scores:true", "on n2 is 0 in Pacemaker and 50 in Mainstay, which counts: "},
		{"order missing", "", order, "b:order:true", "start on n2 only after a start on n1"},
		{"order added", order, "", "b:order:true", "Mainstay waits where Pacemaker does not"},
		{"probe", "", noProbe, "a:housekeeping:false", "probe on n3"},
	} {
		got := replay(t, document(two, c.ours)).Compare(decisionOn(t, document(two, c.theirs)))
		if causes(got) != c.want || !strings.Contains(fmt.Sprint(got), c.text) {
			t.Errorf("%s: got %q, want %q with %q:\n%+v", c.name, causes(got), c.want, c.text, got)
		}
	}
}

func TestTie(t *testing.T) {
	input := document(dummy("a"), "")
	peer := decisionOn(t, input)
	for _, a := range peer.Graph.Actions {
		if a.Task == "start" {
			a.Node = "n3"
		}
	}
	got := replay(t, input).Compare(peer)
	if causes(got) != "a:tie:true" || !slices.Equal(got[0].Pacemaker, []string{"start on n3"}) || !slices.Equal(got[0].Mainstay, []string{"start on n1"}) {
		t.Errorf("got %+v", got)
	}
}

func TestConcurrentFencingIsRecognized(t *testing.T) {
	input := document(primitive("power", "stonith:fence_ipmilan", "", ""), "")
	input = strings.Replace(input, `value="false"`, `value="true"`, 1)
	for _, node := range []string{"n2", "n3"} {
		input = strings.Replace(input, node+`" in_ccm="true" crmd="online" join="member"`, node+`" in_ccm="false" crmd="offline" join="down"`, 1)
	}
	serial := strings.Replace(input, `<nvpair id="o1"`, `<nvpair id="o3" name="concurrent-fencing" value="false"/><nvpair id="o1"`, 1)
	got := replay(t, input).Compare(decisionOn(t, serial))
	if len(got) != 1 || got[0].Cause != CauseConcurrentFencing {
		t.Errorf("got %+v", got)
	}
}

func TestEveryDifferenceIsExplained(t *testing.T) {
	r := replay(t, document(`<clone id="c">`+dummy("a")+`</clone>`+dummy("b"), ""))
	got := r.Compare(Decision{Graph: &graph.Graph{}})
	if len(got) != 2 || len(got[0].Mainstay) != 6 || r.Actions() != 10 {
		t.Fatalf("%d actions: %+v", r.Actions(), got)
	}
	for _, d := range got {
		if !d.Significant || len(d.Explanation) == 0 {
			t.Errorf("%+v", d)
		}
	}
}

func FuzzScores(f *testing.F) {
	f.Add("pcmk__primitive_assign: a:0 allocation score on n1: -INFINITY\na:1 promotion score on none: 5")
	f.Fuzz(func(t *testing.T, text string) {
		for key := range parseScores(text) {
			if strings.Contains(key.resource, ":") {
				t.Errorf("%q has an instance number", key.resource)
			}
		}
	})
}
