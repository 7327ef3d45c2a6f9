package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
)

// handoverRig is a cluster in which n2 holds the connection to the remote node that runs app.
type handoverRig struct {
	*Cluster
	t *testing.T
}

func forEachHandoverRig(t *testing.T, name string, test func(handoverRig)) {
	for _, nodes := range []int{2, 3} {
		for _, params := range [][]string{nil, {"reconnect_interval", "600s"}} {
			t.Run(fmt.Sprint(name, "/", nodes, params), func(t *testing.T) {
				root := parse(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">` +
					`<configuration><crm_config/><nodes/><resources>` + primitive("app", 5, "") +
					remoteNode("far", params...) + device("switch", "n1 n2 n3 far") + `</resources><constraints>` +
					`<rsc_location id="home" rsc="app" node="far" score="100"/>` +
					`<rsc_location id="holder" rsc="far" node="n2" score="100"/>` +
					`</constraints></configuration><status/></cib>`)
				o := Options{Nodes: nodes, Remotes: []string{"far"}, Tolerance: testTolerance, CIB: root}
				test(handoverRig{bootQuiet(t, 1, o), t})
			})
		}
	}
}

// cutHolder cuts n2's first link, which is also its only way to the remote node.
func (r handoverRig) cutHolder() (repair func()) {
	faults := []Fault{{Kind: LinkCut, Node: "n2", Link: 0}, cutBetween("far", "n2")}
	for _, f := range faults {
		r.Inject(f)
	}
	return func() {
		for _, f := range faults {
			r.Repair(f)
		}
	}
}

// startSlowly keeps a transition running until after the connection is lost.
func (r handoverRig) startSlowly(id, node string) {
	r.Inject(Fault{Kind: OpSlow, Resource: id, Op: "start", Times: 1, By: testTolerance + 15*time.Second})
	r.Edit("n1", func(error) {},
		edit(cib.OpCreate, "resources", `<primitive id="`+id+`" class="ocf" provider="sim" type="Dummy"><operations>`+
			`<op id="`+id+`-start" name="start" interval="0" timeout="60s"/></operations></primitive>`),
		edit(cib.OpCreate, "constraints",
			`<rsc_location id="`+id+`-home" rsc="`+id+`" node="`+node+`" score="INFINITY"/>`))
	r.Run(r.Now + time.Second)
}

func (r handoverRig) wantUndisturbed(holder string, since time.Duration) {
	r.t.Helper()
	r.Run(r.Now + 2*time.Minute)
	outages := r.Counted("app", Started, since, func(n int) bool { return n != 1 })
	got := r.Machine("far").Governor().Name
	if len(r.Fencings(since)) > 0 || len(outages) > 0 || len(r.Broken()) > 0 || got != holder {
		r.t.Fatalf("fencings: %v; outages: %v; broken: %v; %s holds the connection\n%s",
			r.Fencings(since), outages, r.Broken(), got, r.Timeline())
	}
}

func (r handoverRig) wantFencedOnce(since time.Duration) {
	r.t.Helper()
	r.Run(r.Now + 2*time.Minute)
	owners := r.Agents.Owners("app")
	if len(r.Fencings(since)) != 1 || len(owners) != 1 || slices.Contains(owners, "far") || len(r.Broken()) > 0 {
		r.t.Fatalf("fencings: %v; app runs on %v; broken: %v\n%s", r.Fencings(since), owners, r.Broken(), r.Timeline())
	}
	r.t.Logf("fenced after %v", r.Fencings(since)[0].At-since)
}

func forEachLoad(t *testing.T, test func(r handoverRig, occupy func(id string))) {
	for _, node := range []string{"", "n1", "n2", "far"} {
		forEachHandoverRig(t, "busy="+node, func(r handoverRig) {
			test(r, func(id string) {
				if node != "" {
					r.startSlowly(id, node)
				}
			})
		})
	}
}

// A running transition keeps the DC from moving the connection before its holder gives it up.
func TestHandoverSparesAHealthyRemoteNode(t *testing.T) {
	forEachLoad(t, func(r handoverRig, occupy func(string)) {
		since := r.Now
		for _, id := range []string{"first", "second"} {
			occupy(id)
			repair := r.cutHolder()
			r.wantUndisturbed("n1", since)
			repair()
			r.wantUndisturbed("n2", since)
		}
	})
}

func TestHandoverEndsInFencingIfTheRemoteNodeIsDead(t *testing.T) {
	forEachLoad(t, func(r handoverRig, occupy func(string)) {
		occupy("slow")
		r.cutHolder()
		r.Inject(Fault{Kind: Dead, Node: "far"})
		r.wantFencedOnce(r.Now)
	})
}

func TestHandoverEndsInFencingIfNoOtherMemberMayConnect(t *testing.T) {
	forEachLoad(t, func(r handoverRig, occupy func(string)) {
		r.Edit("n1", func(error) {}, edit(cib.OpCreate, "constraints",
			`<rsc_location id="only" rsc="far"><rule id="only-r" score="-INFINITY">`+
				`<expression id="only-e" attribute="#uname" operation="ne" value="n2"/></rule></rsc_location>`))
		occupy("slow")
		r.cutHolder()
		r.Machine("far").troubled()
		r.wantFencedOnce(r.Now)
	})
}

// The stop ends before, while or after the holder gives the connection up.
func TestHandoverDuringAStop(t *testing.T) {
	step := 500 * time.Millisecond
	if testing.Short() {
		step = 2 * time.Second
	}
	for _, node := range []string{"n1", "far"} {
		for took := 11 * time.Second; took < 15*time.Second; took += step {
			forEachHandoverRig(t, fmt.Sprint("busy=", node, "/", took), func(r handoverRig) {
				r.startSlowly("slow", node)
				r.Run(r.Now + time.Minute)
				since := r.Now
				r.Inject(Fault{Kind: OpSlow, Resource: "slow", Op: "stop", Times: 1, By: took})
				r.wish(Wish{Kind: "stop", Resource: "slow", By: "n1"})
				r.Run(r.Now + time.Second)
				r.cutHolder()
				r.wantUndisturbed("n1", since)
			})
		}
	}
}

// The link returns just before the connection would be lost. The next loss is an ordinary failure.
func TestAbandonedHandoverDoesNotDelayALaterFencing(t *testing.T) {
	forEachHandoverRig(t, "busy=n1", func(r handoverRig) {
		since := r.Now
		r.startSlowly("slow", "n1")
		repair := r.cutHolder()
		r.Run(r.Now + 11500*time.Millisecond)
		repair()
		r.wantUndisturbed("n2", since)
		since = r.Now
		r.Inject(Fault{Kind: Dead, Node: "far"})
		r.wantFencedOnce(since)
		if delay := r.Fencings(since)[0].At - since; delay > testTolerance+6*time.Second {
			r.t.Errorf("fenced after %v", delay)
		}
	})
}
