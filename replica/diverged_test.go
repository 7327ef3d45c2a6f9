package replica

import (
	"strconv"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/member"
)

// record writes a property that is known to be an agent's, at a time.
func (w *world) record(id member.NodeID, name, value string, wall int64) {
	w.submit(id, Update{Edits: setting("hana_"+name, value), Wall: wall})
}

func (w *world) wantMerged(lost int, want map[string]string) {
	w.t.Helper()
	w.view(true, w.ids...)
	w.equal(w.ids...)
	for name, value := range want {
		if got := w.property(1, name); got != value {
			w.t.Errorf("%s=%q, want %q", name, got, value)
		}
	}
	got := 0
	for _, n := range w.nodes {
		got += n.lost
	}
	if got != lost {
		w.t.Errorf("%d superseded copies, want %d", got, lost)
	}
}

// diverge lets each half of a cluster with a quorum device run alone, with power failures between.
func diverge(t *testing.T, nodes int, first, second func(*world, member.NodeID)) *world {
	w := newWorld(t, nodes)
	w.device = true
	w.view(true, w.ids...)
	for _, name := range []string{"a", "b", "deleted"} {
		w.record(1, name, "old", 1000)
	}
	for i, run := range []func(*world, member.NodeID){first, second} {
		half := w.ids[i*nodes/2:][:nodes/2]
		w.view(true, half...)
		run(w, half[0])
		for _, id := range w.ids {
			w.restart(id, false)
		}
	}
	return w
}

func TestRecordsDoNotOutvoteIntent(t *testing.T) {
	const many = 2 * maxLineage
	for _, count := range [][2]int{{1, 1}, {5, 1}, {1, many}, {many, 1}, {many, many}} {
		operator := func(w *world, id member.NodeID) {
			w.record(id, "a", "new", 2000)
			for i := range count[0] {
				w.edit(id, "intent", strconv.Itoa(count[0]-i))
			}
		}
		agent := func(w *world, id member.NodeID) {
			w.submit(id, Update{Edits: []WireEdit{
				{Op: cib.OpDelete, Scope: "crm_config", XML: `<nvpair id="test-hana_deleted"/>`}}})
			w.writeRecords(id, 1)
			for i := range count[1] {
				w.record(id, "b", strconv.Itoa(count[1]-i), 5) // the clock was reset
			}
		}
		want := map[string]string{"intent": "1", "record": "1", "hana_a": "new", "hana_b": "1", "hana_deleted": ""}
		diverge(t, 2, operator, agent).wantMerged(0, want)
		diverge(t, 2, agent, operator).wantMerged(0, want)
		w := diverge(t, 4, operator, agent)
		w.view(true, 2, 3) // their twins return later
		w.wantMerged(0, want)
	}
}

func TestConflictingRecordsKeepACopy(t *testing.T) {
	for wall, want := range map[int64]string{1500: "first", 2000: "second", 2500: "second"} {
		w := diverge(t, 2, func(w *world, id member.NodeID) {
			w.edit(id, "intent", "1")
			w.record(id, "a", "first", 2000)
		}, func(w *world, id member.NodeID) { w.record(id, "a", "second", wall) })
		w.wantMerged(1, map[string]string{"intent": "1", "hana_a": want})
	}
}

func TestAgentDoesNotOverrideOperatingState(t *testing.T) {
	diverge(t, 2, func(w *world, id member.NodeID) { w.edit(id, "maintenance-mode", "true") },
		func(w *world, id member.NodeID) {
			w.submit(id, Update{Edits: setting("maintenance-mode", "false"), AgentRecord: &AgentRecord{}})
		}).wantMerged(1, map[string]string{"maintenance-mode": "true"})
}

func TestRecordsOutliveSupersededIntent(t *testing.T) {
	diverge(t, 2, func(w *world, id member.NodeID) {
		w.submit(id, Update{Edits: append(setting("intent", "1"), setting("hana_a", "new")...)})
	}, func(w *world, id member.NodeID) { w.edit(id, "intent", "2") }).
		wantMerged(1, map[string]string{"intent": "2", "hana_a": "new"})
}

func TestProcedureIsMergedAsAWhole(t *testing.T) {
	w := diverge(t, 2, func(w *world, id member.NodeID) {
		w.edit(id, "intent", "1")
		w.submit(id, Update{Wall: 10, Edits: []WireEdit{
			{Op: cib.OpCreate, Scope: "constraints", XML: `<rsc_location id="errand-procedure-ban"/>`}}})
	}, func(w *world, id member.NodeID) {
		w.submit(id, Update{Wall: 20, Edits: []WireEdit{
			{Op: cib.OpCreate, Scope: "crm_config", XML: `<cluster_property_set id="errand-procedure"/>`}}})
	})
	w.wantMerged(1, map[string]string{"intent": "1"})
	if got := w.nodes[1].r.Root().String(); strings.Contains(got, "-ban") || !strings.Contains(got, "errand-") {
		t.Errorf("the procedures were mixed:\n%s", got)
	}
}

func TestRecordsOfASplitPair(t *testing.T) {
	w := newPair(t)
	w.edit(1, "intent", "1")
	w.writeRecords(2, 5)
	w.wantMerged(0, map[string]string{"intent": "1", "record": "5"})

	w = newPair(t)
	w.record(1, "a", "survivor", 10)
	w.record(2, "a", "victim", 20)
	w.submit(1, Update{Gone: []string{"n2"}})
	w.wantMerged(1, map[string]string{"hana_a": "survivor"})
}

func TestUnacknowledgedRecordsAreNotMerged(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.step(3, UpdateFrom{3, Update{Origin: 3, Edits: setting("hana_interrupted", "1")}})
	w.view(false, 3)
	w.edit(3, "hana_forced", "1")
	w.restart(1, false)
	w.restart(2, false)
	w.view(true, 1, 2)
	w.record(1, "a", "1", 10)
	w.wantMerged(1, map[string]string{"hana_a": "1", "hana_interrupted": "", "hana_forced": ""})
}

func TestRecordsWithAnOlderMember(t *testing.T) {
	w := newStaggeredPair(t, 1, func(*world) {})
	w.writeRecords(2, 1)
	w.nodes[1].r.cfg.Features = 12
	w.restart(1, false)
	w.wantMerged(1, map[string]string{"first": "", "record": "1"})
}

func (w *world) create(id member.NodeID, section, xml string) {
	w.t.Helper()
	if err := w.submit(id, Update{Edits: []WireEdit{{Op: cib.OpCreate, Scope: section, XML: xml}}}).Err; err != nil {
		w.t.Fatal(err)
	}
}

// wantText checks which words the CIB has and lacks.
func (w *world) wantText(has, lacks string) {
	w.t.Helper()
	text := w.nodes[1].r.Root().String()
	for i, words := range []string{has, lacks} {
		for word := range strings.FieldsSeq(words) {
			if strings.Contains(text, word) != (i == 0) {
				w.t.Errorf("want %q without %q in:\n%s", has, lacks, text)
			}
		}
	}
}

func TestOverwrittenRecordKeepsACopy(t *testing.T) {
	deletion := []WireEdit{{Op: cib.OpDelete, Scope: "crm_config", XML: `<nvpair id="test-hana_a"/>`}}
	for _, edits := range [][]WireEdit{setting("hana_a", "unacknowledged"), setting("hana_a", "old"), deletion} {
		for _, u := range []Update{{Edits: edits, AgentRecord: &AgentRecord{}}, {Edits: edits, Force: true}} {
			diverge(t, 2, func(w *world, id member.NodeID) {
				w.record(id, "a", "new", 2000)
				w.record(id, "b", "new", 2000)
				w.view(false, id)
				w.submit(id, u)
			}, func(w *world, id member.NodeID) { w.edit(id, "intent", "1") }).
				wantMerged(1, map[string]string{"intent": "1", "hana_a": "old", "hana_b": "new"})
		}
	}
}

func TestRecordOfARenamedResource(t *testing.T) {
	const ban = `<rsc_location id="drbd-fence-by-handler-r0" score="-INFINITY" `
	w := newPair(t)
	w.view(true, 1, 2)
	w.create(1, "resources", `<clone id="former"/>`)
	w.create(1, "constraints", ban+`rsc="former" node="n2"/>`)
	w.view(true, 1)
	w.view(true, 2)
	w.submit(1, Update{Wall: 10, Edits: []WireEdit{
		{Op: cib.OpReplace, Scope: "resources", XML: `<resources><clone id="renamed"/></resources>`},
		{Op: cib.OpReplace, Scope: "constraints", XML: ban + `rsc="renamed" node="n2"/>`}}})
	w.submit(2, Update{Wall: 20, Edits: []WireEdit{
		{Op: cib.OpReplace, Scope: "constraints", XML: ban + `rsc="former" node="n1"/>`}}})
	w.wantMerged(1, nil)
	w.wantText(`rsc="renamed"`, "former")
	if log := strings.Join(w.nodes[1].notes, "\n"); !strings.Contains(log, "cannot keep drbd-fence-by-handler-r0") {
		t.Errorf("the log does not name the record:\n%s", log)
	}
}

func TestDonatedDeletionLeavesNoReference(t *testing.T) {
	const pair = "ft-00000000-0000-0000-0000-000000000000-pair"
	w := newPair(t)
	w.view(true, 1, 2)
	w.create(1, "resources", `<clone id="`+pair+`"/>`)
	w.view(true, 1)
	w.view(true, 2)
	w.create(1, "constraints", `<rsc_location id="pinned" rsc="`+pair+`"/>`)
	w.create(1, "constraints", `<rsc_order id="o"><resource_set id="s"><resource_ref id="`+pair+`"/>
		<resource_ref id="other"/></resource_set></rsc_order>`)
	w.submit(2, Update{Edits: []WireEdit{{Op: cib.OpDelete, Scope: "resources", XML: `<clone id="` + pair + `"/>`}}})
	w.wantMerged(1, nil)
	w.wantText("other", pair+" pinned")
}
