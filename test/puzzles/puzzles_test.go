// Package puzzles holds situations that puzzle operators: a cluster, what befell it, the
// question, and what the program answers.
package puzzles

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/cli"
	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/face"
	"mainstay/internal/plan"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

var now = time.Date(2026, 11, 21, 3, 12, 0, 0, time.UTC)

// TestPuzzles runs testdata/*.story. "cluster" takes a configuration in the crm language and
// brings it up; then "after" takes what befalls the cluster, a line each:
//
//	configure TEXT            an operator adds this to the configuration
//	run COMMAND               an operator runs a command
//	delete ID                 a primitive is taken out of it
//	inject ARGS               as crm_simulate has it: -d NODE, -i OP@NODE=RC, -q no, -r TICKET
//	settle [ARGS]             the cluster does what it plans; -F OP@NODE=RC lets an operation fail
//	said RSC NODE TEXT        the agent's words of the failure there
//	timeout RSC NODE          the failure there was that it took too long
//	underway RSC NODE TASK    its last operation there has not ended
//	attribute NODE NAME VALUE a transient attribute
//	lock RSC NODE             the node has shut down cleanly, and the resource is locked to it
//	lose NODE                 it vanishes
//	off NODE                  it is confirmed off
//
// In public.story, each configuration was written for this test after the symptom in its source,
// and the expected answer was noted before the first run. The first-try verdicts are model-labelled.
//
// "ask" runs commands, and each cure that they print, on a copy, to see what it does.
func TestPuzzles(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &scene{t: t, file: filepath.Join(t.TempDir(), "cib.xml")}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s.t = t
			switch d.Cmd {
			case "cluster":
				s.up(d.Input)
			case "after":
				for line := range strings.Lines(d.Input) {
					s.befall(strings.TrimSpace(line))
				}
			case "ask":
				s.save()
				var out strings.Builder
				s.tried = map[string]bool{}
				for line := range strings.Lines(d.Input) {
					text := s.ask(strings.Fields(line))
					out.WriteString(text + s.cures(text))
				}
				return out.String()
			default:
				d.Fatalf(t, "unknown directive %q", d.Cmd)
			}
			return ""
		})
	})
}

type scene struct {
	t     *testing.T
	file  string
	root  *cib.Elem
	tried map[string]bool // cures that were carried out already
}

// up makes a cluster of the nodes that the configuration names, or of n1, n2 and n3.
func (s *scene) up(text string) {
	s.t.Helper()
	if !strings.HasPrefix(text, "node ") && !strings.Contains(text, "\nnode ") {
		text = "node 1: n1\nnode 2: n2\nnode 3: n3\n" + text
	}
	s.root = cib.Empty()
	s.configure(text)
	s.root = s.root.With("have-quorum", "1").With("dc-uuid", "1")
	for n := range s.root.Path("configuration", "nodes").Named("node") {
		if n.Get("type") != "remote" {
			s.root = insight.Return(s.root, n.Get("uname"))
		}
	}
	s.settle()
}

func (s *scene) configure(text string) {
	s.t.Helper()
	root, _, problems := crm.Load(text, s.root, crm.Update)
	if cib.HasErrors(problems) {
		s.t.Fatalf("%s: %v", text, problems)
	}
	s.root = root
}

// settle lets the cluster work until it has nothing to do.
func (s *scene) settle(args ...string) {
	for range 5 {
		in := sched.Input{CIB: s.root, Now: now}
		if len(sched.Schedule(in).Graph.Work()) == 0 {
			return
		}
		s.simulate(append([]string{"-S"}, args...))
	}
}

func (s *scene) simulate(args []string) {
	s.t.Helper()
	s.save()
	var out bytes.Buffer
	args = append([]string{"-t", now.Format("2006-01-02 15:04:05Z"), "-x", s.file, "-O", s.file + ".after"}, args...)
	if code := crmsimulate.Run(args, strings.NewReader(""), &out, &out); code != 0 {
		s.t.Fatalf("crm_simulate %v: exit code %d\n%s", args, code, out.String())
	}
	root, err := face.ReadCIB(s.file + ".after")
	if err != nil {
		s.t.Fatal(err)
	}
	s.root = root
}

func (s *scene) save() {
	s.t.Helper()
	if err := os.WriteFile(s.file, s.root.AppendXML(nil, true), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) befall(line string) {
	s.t.Helper()
	word, rest, _ := strings.Cut(line, " ")
	args := strings.Fields(rest)
	switch word {
	case "configure":
		s.configure(rest)
	case "run":
		if said := s.runOnFile(rest); said != "" {
			s.t.Fatalf("%s: %s", rest, said)
		}
	case "delete":
		s.root = rewrite(s.root, func(e *cib.Elem) *cib.Elem {
			if e.Name() != "resources" {
				return e
			}
			return e.Drop(func(k *cib.Elem) bool { return k.ID() == rest })
		})
	case "inject":
		s.simulate(args)
	case "settle":
		s.settle(args...)
	case "said":
		s.failures(args[0], args[1], func(op *cib.Elem) *cib.Elem { return op.With("exit-reason", strings.Join(args[2:], " ")) })
	case "timeout":
		s.failures(args[0], args[1], func(op *cib.Elem) *cib.Elem { return op.With("op-status", "2").With("rc-code", "1") })
	case "underway":
		s.root = rewrite(s.root, func(e *cib.Elem) *cib.Elem {
			if e.Name() == "node_state" && e.Get("uname") != args[1] || e.Name() != "lrm_rsc_op" || e.ID() != args[0]+"_last_0" {
				return e
			}
			return e.With("operation", args[2]).With("operation_key", args[0]+"_"+args[2]+"_0").With("op-status", "-1").With("rc-code", "-1").
				With("transition-magic", "-1:193;"+e.Get("transition-key"))
		})
	case "attribute":
		s.attribute(args[0], args[1], args[2])
	case "lock":
		s.lock(args[0], args[1])
	case "lose":
		s.root = insight.Lose(s.root, args[0])
	case "off":
		s.root = insight.Off(s.root, args[0])
	default:
		s.t.Fatalf("unknown event %q", line)
	}
}

// failures changes what is recorded of a resource's failures on a node.
func (s *scene) failures(rsc, node string, change func(*cib.Elem) *cib.Elem) {
	s.t.Helper()
	changed := 0
	s.root = rewrite(s.root, func(e *cib.Elem) *cib.Elem {
		rc := e.Get("rc-code")
		if e.Name() != "lrm_rsc_op" || e.Get("on_node") != node || !strings.HasPrefix(e.Get("operation_key"), rsc+"_") || rc == "0" || rc == "8" || rc == "7" && strings.HasSuffix(e.Get("operation_key"), "_monitor_0") {
			return e
		}
		changed++
		return change(e)
	})
	if changed == 0 {
		s.t.Fatalf("%s has not failed on %s", rsc, node)
	}
}

func (s *scene) lock(rsc, node string) {
	s.root = rewrite(s.root, func(e *cib.Elem) *cib.Elem {
		if e.Name() != "node_state" || e.Get("uname") != node {
			return e
		}
		e = e.With("in_ccm", "false").With("crmd", "offline").With("join", "down").With("expected", "down")
		history := e.Path("lrm", "lrm_resources")
		locked := history.ChildID("lrm_resource", rsc).With("shutdown-lock", fmt.Sprint(now.Unix()))
		return e.Put(e.Child("lrm").Put(history.Put(locked))).Drop(func(k *cib.Elem) bool { return k.Name() == "transient_attributes" })
	})
}

func (s *scene) attribute(node, name, value string) {
	s.root = rewrite(s.root, func(e *cib.Elem) *cib.Elem {
		if e.Name() != "node_state" || e.Get("uname") != node {
			return e
		}
		all := e.Child("transient_attributes")
		if all == nil {
			all = cib.New("transient_attributes", cib.Attr{Name: "id", Value: e.ID()})
		}
		set := all.Child("instance_attributes")
		if set == nil {
			set = cib.New("instance_attributes", cib.Attr{Name: "id", Value: "status-" + e.ID()})
		}
		id := "status-" + e.ID() + "-" + name
		return e.Put(all.Put(set.Put(cib.New("nvpair", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: value}))))
	})
}

// rewrite makes a copy in which change has had every element.
func rewrite(e *cib.Elem, change func(*cib.Elem) *cib.Elem) *cib.Elem {
	if after := change(e); after != e {
		return after
	}
	kids := make([]*cib.Elem, 0, len(e.Kids()))
	for _, k := range e.Kids() {
		kids = append(kids, rewrite(k, change))
	}
	return e.WithKids(kids)
}

// ask runs a command of the program.
func (s *scene) ask(args []string) string {
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: func() time.Time { return now }, Version: "test",
		Getenv: func(name string) string { return map[string]string{"CIB_file": s.file}[name] }}
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	if code := cli.Run(ctx, env, args); code != face.OK {
		fmt.Fprintf(&out, "exit code %d\n", code)
	}
	return out.String()
}

// command finds the command in a cure.
var command = regexp.MustCompile(`(?m)^ *(?:fix|remedy): (?:.*: )?((?:mainstay|crm_ticket|cibadmin) .*)$`)

// cures runs each command that an answer proposes on a copy of the cluster, and tells what the
// cluster does then.
func (s *scene) cures(answer string) string {
	var out strings.Builder
	for _, m := range command.FindAllStringSubmatch(answer, -1) {
		if s.tried[m[1]] {
			continue
		}
		s.tried[m[1]] = true
		fmt.Fprintf(&out, "# %s\n=> %s\n", m[1], s.carryOut(m[1]))
	}
	return out.String()
}

// shellWords splits a command line whose only special characters are single quotes.
func shellWords(line string) []string {
	var words []string
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(part)...)
		}
	}
	return words
}

// runOnFile runs a command with CIB_file, and returns its output if it fails.
func (s *scene) runOnFile(line string) string {
	s.save()
	if said := s.ask(shellWords(line)); strings.Contains(said, "exit code") {
		return said
	}
	root, err := face.ReadCIB(s.file)
	if err != nil {
		s.t.Fatal(err)
	}
	s.root = root
	return ""
}

func (s *scene) carryOut(line string) string {
	words := shellWords(line)
	if words[0] != "mainstay" {
		before := s.root
		defer func() { s.root = before; s.save() }()
		if said := s.runOnFile(line); said != "" {
			s.t.Errorf("%s: %s", line, said)
			return said
		}
		return insight.PlanFor(before, s.root, now, insight.PaceOf(before), sched.Schedule(sched.Input{CIB: s.root, Now: now})).Sentence
	}
	m := plan.Maker{Run: cli.Run, Version: "test", Now: func() time.Time { return now }}
	p, err := m.Make(s.t.Context(), plan.Now{CIB: s.root, Pace: insight.PaceOf(s.root)}, ops.MakePlan{Command: words})
	if err != nil {
		s.t.Errorf("%v: %v", words, err)
		return err.Error()
	}
	return p.Sentence
}
