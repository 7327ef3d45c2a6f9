package errand

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/sched"
)

// TestStories tells errands from testdata/*.story:
//
//	cluster                     resources as XML, in the input; three nodes n1 n2 n3, all online
//	is RSC [NODE …]             where the resource is active from now on
//	refresh                     nothing is known of any resource until the next "is"
//	set RSC ROLE                somebody gives it a target-role
//	prefer RSC NODE SCORE       and a place
//	raw                         a constraint as XML, in the input
//	restart RSC [NODE]          begins an errand, which lasts for 5 minutes
//	move RSC NODE | leave RSC NODE
//	next busy|held|idle [AFTER] shows and makes the steps that are due, AFTER the beginning
//	show                        what the configuration says of resources and places
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &stage{t: t, at: map[string][]string{}}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var args []string
			for _, a := range d.CmdArgs {
				args = append(args, a.Key)
			}
			return s.do(d.Cmd, args, d.Input)
		})
	})
}

var began = time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)

// stage is a cluster that does what the stories say.
type stage struct {
	t       *testing.T
	root    *cib.Elem
	at      map[string][]string
	unknown bool
}

func (s *stage) do(cmd string, args []string, input string) string {
	until := began.Add(5 * time.Minute)
	var edits []cib.Edit
	var err error
	switch cmd {
	case "cluster":
		s.root = s.parse(`<cib validate-with="pacemaker-3.9" have-quorum="1"><configuration><crm_config><cluster_property_set id="o">` +
			`<nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>` +
			`<nodes/><resources>` + input + `</resources><constraints/></configuration><status/></cib>`)
		clear(s.at)
	case "is":
		s.at[args[0]], s.unknown = args[1:], false
	case "refresh":
		s.unknown = true
	case "set":
		edits = intent.SetResource(intent.Resource(s.root, args[0]), intent.Meta, "target-role", args[1]).Edits
	case "prefer":
		edits = []cib.Edit{{Op: cib.OpCreate, Scope: "constraints", Elem: element("rsc_location", "id", "own", "rsc", args[0], "node", args[1], "score", args[2])}}
	case "raw":
		edits = []cib.Edit{{Op: cib.OpCreate, Scope: "constraints", Elem: s.parse(input)}}
	case "restart":
		if edits = RestartEdits(intent.Resource(s.root, args[0]), until); len(args) > 1 {
			edits = RestartOnEdits(s.root, args[0], args[1], until)
		}
	case "move", "leave":
		edits, err = MoveEdits(s.root, args[0], args[1], cmd == "leave", Moving(false, until))
	case "show":
		return s.show()
	case "next":
		return s.next(args)
	default:
		s.t.Fatalf("unknown command %q", cmd)
	}
	if err != nil {
		return err.Error()
	}
	s.apply(edits)
	return s.errands()
}

func (s *stage) parse(text string) *cib.Elem {
	e, err := cib.Parse([]byte(text))
	if err != nil {
		s.t.Fatal(err)
	}
	return e
}

func (s *stage) apply(edits []cib.Edit) {
	next, err := cib.Apply(s.root, edits)
	if err != nil {
		s.t.Fatal(err)
	}
	s.root = next
}

func (s *stage) errands() string {
	var b strings.Builder
	for _, e := range List(s.root) {
		fmt.Fprintf(&b, "under way: %s until %s\n", e, e.Until.Format(time.TimeOnly))
	}
	return b.String()
}

// next makes the steps that are due.
func (s *stage) next(args []string) string {
	in := Input{CIB: s.live(), Rest: map[string]Rest{"busy": Busy, "held": Held, "idle": Idle}[args[0]], Now: began}
	if len(args) > 1 {
		d, err := time.ParseDuration(args[1])
		if err != nil {
			s.t.Fatal(err)
		}
		in.Now = began.Add(d)
	}
	var b strings.Builder
	for _, step := range Next(in) {
		fmt.Fprintf(&b, "%s: %s\n", step.Errand, step.Why)
		s.apply(step.Edits)
	}
	return b.String() + s.errands()
}

// live is the document with the state that the resources are in.
func (s *stage) live() *cib.Elem {
	var b strings.Builder
	b.WriteString("<status>")
	for _, n := range []string{"1", "2", "3"} {
		fmt.Fprintf(&b, `<node_state id="%[1]s" uname="n%[1]s" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="%[1]s"><lrm_resources>`, n)
		for _, id := range intent.Resources(s.root) {
			if e := intent.Resource(s.root, id).Elem; e.Name() == "primitive" && !s.unknown {
				s.record(&b, e, "n"+n)
			}
		}
		b.WriteString(`</lrm_resources></lrm></node_state>`)
	}
	root := s.root.Put(s.parse(b.String() + "</status>"))
	nodes := s.parse(`<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>`)
	return root.Put(root.Child("configuration").Put(nodes))
}

// record writes the history of a resource on a node.
func (s *stage) record(b *strings.Builder, e *cib.Elem, node string) {
	op, rc := "monitor", 7
	if slices.Contains(s.at[e.ID()], node) {
		op, rc = "start", 0
	}
	key := fmt.Sprintf("1:1:%d:0", rc)
	fmt.Fprintf(b, `<lrm_resource id="%[1]s" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="%[1]s_last_0" operation_key="%[1]s_%[2]s_0" operation="%[2]s" `+
		`crm_feature_set="3.19.0" transition-key="%[4]s" transition-magic="0:%[3]d;%[4]s" call-id="1" rc-code="%[3]d" op-status="0" interval="0" last-rc-change="1"/></lrm_resource>`,
		e.ID(), op, rc, key)
}

// show tells what the configuration says, and where the scheduler would have everything.
func (s *stage) show() string {
	var b strings.Builder
	for _, id := range intent.Resources(s.root) {
		if role, ok := intent.GetResource(intent.Resource(s.root, id), intent.Meta, "target-role"); ok {
			fmt.Fprintf(&b, "target-role of %s: %s\n", id, role.Value)
		}
	}
	for c := range s.root.Path("configuration", "constraints").Named("rsc_location") {
		b.Write(append(c.AppendXML(nil, false), '\n'))
	}
	for _, p := range cib.Validate(s.root) {
		fmt.Fprintf(&b, "%s\n", p.Msg)
	}
	for _, l := range sched.Schedule(sched.Input{CIB: s.live(), Now: began}).Summary {
		if !l.Leave {
			fmt.Fprintf(&b, "%s %s (%s)\n", l.Verb, l.Resource, l.Detail)
		}
	}
	return b.String()
}

// The machine asks once about each state, and again when time makes a difference or what
// it asked for did not come.
func TestMachine(t *testing.T) {
	s := &stage{t: t, at: map[string][]string{"db": {"n1"}}}
	s.do("cluster", nil, `<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>`)
	s.at["db"] = []string{"n1"}
	var m Machine
	ask := func(in Input) (int, int) {
		begun, steps := m.Step(in)
		return len(begun), len(steps)
	}
	in := Input{CIB: s.live(), Rest: Idle, Now: began}
	if b, n := ask(in); b+n > 0 || !m.Due().IsZero() {
		t.Errorf("without errands: %d, %d, due %v", b, n, m.Due())
	}
	s.do("restart", []string{"db"}, "")
	in.CIB, in.Rest = s.live(), Busy
	if b, n := ask(in); b != 1 || n != 0 || !m.Due().Equal(began.Add(glance)) {
		t.Errorf("a new errand: %d, %d, due %v", b, n, m.Due())
	}
	in.Rest = Idle
	for i, want := range []int{1, 0, 0} {
		if b, n := ask(in); b != 0 || n != want {
			t.Errorf("asked %d times at rest: %d, %d", i+1, b, n)
		}
	}
	in.Now = m.Due()
	if _, n := ask(in); n != 1 {
		t.Errorf("the step was lost, and is not asked for again")
	}
}
