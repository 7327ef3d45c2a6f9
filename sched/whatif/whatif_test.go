package whatif

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"mainstay/cib"
	"mainstay/sched"
	"mainstay/sched/report"
	"mainstay/shell/crm"
)

// TestStories runs testdata/*.story. A story is a configuration in the crm language,
// then words about the state after "state:", one line each:
//
//	run RSC NODE            it was started there
//	fail RSC NODE COUNT     its monitor failed there so many times
//	error RSC NODE OP RC REASON …   its last operation there failed
//	attr NODE NAME VALUE    a transient attribute
//	offline NODE            it left in order
//	lost NODE               it vanished
//	noquorum
//
// "for RSC NODE" asks what would bring the resource there, "why RSC [NODE] [promoted]" what
// keeps it from running. All answers were carried out on a copy.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			in := sched.Input{CIB: tell(t, d.Input), Now: time.Unix(1700000000, 0).UTC()}
			var b strings.Builder
			if d.Cmd == "why" {
				return why(in, d)
			}
			rsc, node := d.CmdArgs[0].Key, d.CmdArgs[1].Key
			fmt.Fprintf(&b, "now on %v\n", Place(sched.Schedule(in), rsc))
			for _, c := range For(in, rsc, node) {
				fmt.Fprintf(&b, "on %s if %s\n", node, c.Text)
			}
			return b.String()
		})
	})
}

func why(in sched.Input, d *datadriven.TestData) string {
	var args []string
	for _, a := range d.CmdArgs {
		args = append(args, a.Key)
	}
	promoted := args[len(args)-1] == "promoted"
	if promoted {
		args = args[:len(args)-1]
	}
	var b strings.Builder
	a := Why(in, Ask{Resource: args[0], Node: strings.Join(args[1:], ""), Promoted: promoted})
	write := func(head string, list []Obstacle) {
		for _, o := range list {
			b.WriteString(head)
			for _, l := range o.About {
				b.WriteString(l + "; ")
			}
			b.WriteString(o.Text + "\n    " + o.Cure() + "\n    " + o.Then + "\n")
		}
	}
	write("", a.Either)
	write("and ", a.All)
	return b.String()
}

// TestEveryCauseHasACure: for whatever the scheduler can give as a reason, a cure is looked for.
func TestEveryCauseHasACure(t *testing.T) {
	for _, c := range report.Causes() {
		if finderOf(c) == nil {
			t.Errorf("for cause %d (%s) no cure is looked for", c, report.Reason{Kind: c, With: "db"}.Sentence())
		}
	}
}

// tell makes the information base of a story.
func tell(t *testing.T, text string) *cib.Elem {
	t.Helper()
	conf, state, _ := strings.Cut(text, "state:\n")
	statements, problems := crm.Parse(conf)
	root := cib.Empty()
	edits, more := crm.Compile(statements, root, crm.Update)
	if problems = append(problems, more...); len(problems) > 0 {
		t.Fatalf("%v", problems)
	}
	root, err := cib.Apply(root, edits)
	if err != nil {
		t.Fatal(err)
	}
	quorum := "1"
	if strings.Contains(state, "noquorum") {
		quorum = "0"
	}
	return root.With("have-quorum", quorum).With("dc-uuid", "1").Put(states(root, state))
}

// states makes the status section.
func states(root *cib.Elem, text string) *cib.Elem {
	status, call := cib.New("status"), 0
	for node := range root.Path("configuration", "nodes").Named("node") {
		name := node.Get("uname")
		e := cib.New("node_state", attrs("id", node.ID(), "uname", name, "in_ccm", "true", "crmd", "online", "join", "member", "expected", "member")...)
		list, set := cib.New("lrm_resources"), cib.New("instance_attributes", attrs("id", "status-"+node.ID())...)
		for line := range strings.Lines(text) {
			w := strings.Fields(line)
			switch {
			case len(w) == 2 && w[0] == "offline" && w[1] == name:
				e = e.With("in_ccm", "false").With("crmd", "offline").With("join", "down").With("expected", "down")
			case len(w) == 2 && w[0] == "lost" && w[1] == name:
				e = e.With("in_ccm", "false").With("crmd", "offline").With("join", "down").With("expected", "member")
			case w[0] == "attr":
				if w[1] == name {
					set = set.Append(cib.New("nvpair", attrs("id", "a-"+w[2]+name, "name", w[2], "value", strings.Join(w[3:], " "))...))
				}
			case w[0] == "error" && w[2] == name:
				call++
				list = list.Append(mistake(w[1], w[3], w[4], strings.Join(w[5:], " "), call))
				set = set.Append(cib.New("nvpair", attrs("id", "fc-"+w[1]+name, "name", "fail-count-"+w[1]+"#"+w[3]+"_0", "value", "INFINITY")...),
					cib.New("nvpair", attrs("id", "lf-"+w[1]+name, "name", "last-failure-"+w[1]+"#"+w[3]+"_0", "value", "1699999000")...))
			case w[0] == "error":
			case len(w) > 2 && w[2] == name:
				call++
				list = list.Append(record(w[1], "start", "0", "0", call))
				if w[0] == "fail" {
					set = set.Append(cib.New("nvpair", attrs("id", "fc-"+w[1]+name, "name", "fail-count-"+w[1]+"#monitor_10000", "value", w[3])...),
						cib.New("nvpair", attrs("id", "lf-"+w[1]+name, "name", "last-failure-"+w[1]+"#monitor_10000", "value", "1699999000")...))
				}
			}
		}
		e = e.Append(cib.New("lrm", attrs("id", node.ID())...).Append(list))
		status = status.Append(e.Append(cib.New("transient_attributes", attrs("id", node.ID())...).Append(set)))
	}
	return status
}

func record(rsc, op, interval, rc string, call int) *cib.Elem {
	key := rsc + "_" + op + "_" + interval
	return cib.New("lrm_resource", attrs("id", rsc, "class", "ocf", "provider", "heartbeat", "type", "Dummy")...).Append(
		cib.New("lrm_rsc_op", attrs("id", rsc+"_last_0", "operation_key", key, "operation", op, "interval", interval, "rc-code", rc, "op-status", "0",
			"call-id", fmt.Sprint(call), "last-rc-change", "1699990000", "transition-key", "1:1:0:x", "transition-magic", "0:"+rc+";1:1:0:x")...))
}

// mistake is an operation that failed.
func mistake(rsc, op, rc, reason string, call int) *cib.Elem {
	e := record(rsc, op, "0", rc, call)
	last := e.Kids()[0].With("exit-reason", reason).With("last-rc-change", "1699999000")
	return e.WithKids([]*cib.Elem{last, last.With("id", rsc+"_last_failure_0")})
}

func attrs(kv ...string) []cib.Attr {
	var out []cib.Attr
	for i := 0; i+1 < len(kv); i += 2 {
		out = append(out, cib.Attr{Name: kv[i], Value: kv[i+1]})
	}
	return out
}

func TestDisablingFencingIsNoCureWithDLM(t *testing.T) {
	for resource, offered := range map[string]bool{
		"ocf:pacemaker:Dummy": true, "ocf:pacemaker:controld": false, "ocf:heartbeat:Filesystem params fstype=gfs2": false,
	} {
		in := sched.Input{CIB: tell(t, "node 1: a\nprimitive web ocf:pacemaker:Dummy\nprimitive other "+resource+"\n"), Now: time.Unix(1700000000, 0)}
		got := why(in, &datadriven.TestData{CmdArgs: []datadriven.CmdArg{{Key: "web"}}})
		if !strings.Contains(got, "configure a fence device") || strings.Contains(got, "enabled=false") != offered {
			t.Errorf("%s:\n%s", resource, got)
		}
	}
}
