package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"mainstay/availability"
	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/engine"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/status"
)

const surveyedConfiguration = `node 1: n1
node 2: n2
node 3: n3
primitive power stonith:fence_dummy
primitive vip ocf:pacemaker:Dummy op monitor interval=10
primitive web ocf:pacemaker:Dummy op monitor interval=10
primitive db ocf:pacemaker:Dummy op monitor interval=10 meta migration-threshold=1
primitive cache ocf:pacemaker:Dummy op monitor interval=10
group site vip web
clone caches cache
location site-first site 10: n1
location db-first db 10: n1
rsc_defaults resource-stickiness=100
`

// scene feeds a survey from the real scheduler, availability recorder and doctor.
type scene struct {
	Input
	t        *testing.T
	recorder *availability.Recorder
}

func TestSurvey(t *testing.T) {
	datadriven.RunTest(t, "testdata/survey", func(t *testing.T, d *datadriven.TestData) string {
		s := newScene(t)
		for line := range strings.Lines(d.Input) {
			words := append(strings.Fields(line), "", "")
			s.perform(words[0], words[1], words[2])
			s.record()
		}
		s.record()
		s.Outages = s.recorder.Report(epoch, s.Now, "").Incidents
		s.State.Facts = &ops.Facts{}
		for _, f := range doctor.Diagnose(s.State, s.Now).Findings {
			if doctor.Check(f.Check) == doctor.ResourceDown {
				s.Findings.Findings = append(s.Findings.Findings, f)
			}
		}
		var out strings.Builder
		for _, p := range Survey(s.Input).Problems {
			n := (&Incident{Problem: p}).describe(unreported)
			text, _, _ := strings.Cut(FormatNotice(n), "  Noticed")
			fmt.Fprintf(&out, "%s after %v, %s", n.State, p.Delay, text)
		}
		return out.String()
	})
}

func newScene(t *testing.T) *scene {
	s := &scene{t: t, recorder: availability.Restore(availability.Saved{}, availability.Checkpoint{})}
	s.Input = Input{Now: epoch.Add(time.Second / 2), Explain: true,
		Redact: strings.NewReplacer("sesame", "***").Replace,
		State:  &ops.State{Self: "n3", CIB: cib.Empty().With("have-quorum", "1").With("dc-uuid", "3")}}
	s.configure(surveyedConfiguration)
	for i, name := range []string{"n1", "n2", "n3"} {
		s.State.Peers = append(s.State.Peers, ops.Node{ID: member.NodeID(i + 1), Name: name})
		s.perform("return", name, "")
	}
	s.perform("settle", "", "")
	return s
}

func (s *scene) configure(text string) {
	root, _, problems := crm.Load(text, s.State.CIB, crm.Update)
	if cib.HasErrors(problems) {
		s.t.Fatal(problems)
	}
	s.State.CIB = root
}

func (s *scene) record() {
	s.Now = s.Now.Add(time.Second)
	live := availability.Liveness{Silent: map[string]availability.Node{}}
	for _, a := range s.Absent {
		live.Silent[a.Node] = availability.Node{Silent: a.Since}
	}
	for i, n := range s.State.Peers {
		s.State.Peers[i].Member = live.Silent[n.Name].Silent.IsZero()
	}
	s.State.Quorum = ops.Quorum{Quorate: len(s.Absent) < 2, Votes: 3 - len(s.Absent), Expected: 3, Needed: 2}
	root := s.State.CIB
	s.recorder.Record(availability.Observe(s.Now, root, sched.Unpack(sched.Input{CIB: root, Now: s.Now}), live))
}

func (s *scene) perform(verb, name, node string) {
	var err error
	switch state, root := s.State, s.State.CIB; verb {
	case "settle":
		for range 3 {
			in := sched.Input{CIB: state.CIB, Now: s.Now}
			state.CIB = dryrun.Outcome(in, sched.Schedule(in).Graph)
			s.record()
		}
	case "stop":
		change := intent.SetResource(intent.Resource(root, name), intent.Meta, "target-role", "Stopped")
		state.CIB, err = cib.Apply(root, change.Edits)
	case "ban":
		s.configure(fmt.Sprintf("location no-%s %s -inf: %[1]s", node, name))
	case "crash":
		state.CIB, err = insight.Die(root, intent.Resource(root, name).Elem, cmp.Or(node, "n1"), s.Now)
	case "standby":
		state.CIB = forecast.Standby(name)(root)
	case "shutdown":
		state.CIB = insight.Off(root, name)
	case "lose":
		state.CIB, s.Absent = insight.Lose(root, name), append(s.Absent, engine.Absence{Node: name, Since: s.Now})
	case "fence":
		state.CIB = insight.Off(root, name)
		at := s.Absent[0].Since.Truncate(time.Second)
		state.Fencing = []ops.Fencing{{Node: name, Client: "coordinator", Done: true, OK: true, Started: at, Ended: at}}
	case "return":
		state.CIB = insight.Return(root, name)
		s.Absent = slices.DeleteFunc(s.Absent, func(a engine.Absence) bool { return a.Node == name })
	case "finding":
		s.Findings.Findings = append(s.Findings.Findings,
			ops.Finding{ID: name, Check: name, Severity: ops.SeverityCritical, Summary: name, Fix: "its fix"})
	case "alarm":
		state.Alarms = append(state.Alarms, ops.Alarm{Kind: name, Text: "one\r\ntwo\x1b sesame"})
		s.Alarms = DescribeAlarms("n2", state.Alarms)
	case "procedure":
		s.Procedures = append(s.Procedures,
			ops.Procedure{ID: name, Kind: ops.ProcedurePatch, State: ops.Progress(name),
				Summary: name, Ended: new(s.Now)})
	default:
		s.t.Fatalf("unknown step %q", verb)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func TestOneIncidentHidesNoOther(t *testing.T) {
	s := survey{Input: Input{Redact: strings.Clone}, cluster: &status.Cluster{},
		out: Observation{Unknown: map[Key]bool{}}}
	s.overview.Mirrors = []ops.MirrorShown{{Name: "r0", Level: ops.LevelWarn}, {Name: "r0", Split: true}}
	s.checkMirrors()
	disk := []ops.Alarm{{Kind: "disk"}}
	for _, pair := range [][]Problem{s.out.Problems,
		append(DescribeAlarms("n1", disk), DescribeAlarms("n2", disk)...)} {
		if pair[0].Key == pair[1].Key {
			t.Errorf("%q would hide %q", pair[0].Summary, pair[1].Summary)
		}
	}
}
