package crmsimulate

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/face"
	"mainstay/sched"
	"mainstay/status"
	"mainstay/view"
)

// output is where a run tells what it does, phase by phase.
type output interface {
	remark(text string)                 // a line of its own
	states() bool                       // whether states are shown at all
	before(f *view.Frame)               // the state at first
	injecting()                         // changes on demand follow
	injected(text string, e *cib.Elem)  // one of them, or of what followed from a failure
	plan(res *sched.Result)             // scores and summary
	executing()                         // actions follow
	action(a *graph.Action, rsc string) // one of them
	note(text string)                   // about the last action
	after(f *view.Frame)                // the state in the end
	raw(text string)                    // a file that goes to standard output
	problem(text string)                // what went wrong, and does not end the run
	finish(code face.Code) error        // write what is not written yet
}

// textOutput is the familiar text.
type textOutput struct {
	o       *options
	b       *bufio.Writer
	errs    io.Writer
	inBlock bool // the next block begins after an empty line
}

func (t *textOutput) remark(text string) {
	if !t.o.quiet {
		t.line(text)
	}
}

func newTextOutput(o *options, w, errs io.Writer) *textOutput {
	return &textOutput{o: o, b: bufio.NewWriterSize(w, 16<<10), errs: errs}
}

func (t *textOutput) problem(text string) { fmt.Fprintln(t.errs, text) }

// line writes the parts of a line.
func (t *textOutput) line(parts ...string) {
	for _, p := range parts {
		t.b.WriteString(p)
	}
	t.b.WriteByte('\n')
}

// block writes a block after an empty line.
func (t *textOutput) block(text string) {
	if t.inBlock {
		t.b.WriteString("\n")
	}
	t.b.WriteString(text)
	t.inBlock = true
}

// open begins a list with a title.
func (t *textOutput) open(title string) {
	if t.o.quiet || t.o.bare() {
		t.block("")
		return
	}
	t.block(title + ":\n")
}

// item writes an item of a list.
func (t *textOutput) item(text string) {
	if t.o.quiet || t.o.bare() {
		t.line(text)
		return
	}
	t.line("  * ", text)
}

// options are how states are shown.
func (t *textOutput) options() view.Options {
	s := map[view.Section]bool{view.Nodes: true, view.Resources: true}
	s[view.Attributes] = t.o.attrs
	s[view.Failcounts], s[view.Failures] = t.o.failCounts, t.o.failCounts
	return view.Options{Sections: s, Inactive: true, Pending: t.o.pending, AsMon: t.o.former, Bare: t.o.bare()}
}

func (t *textOutput) states() bool { return !t.o.quiet }

func (t *textOutput) before(f *view.Frame) {
	if t.o.quiet {
		return
	}
	if line := view.MaintenanceNotice(f.Cluster); line != "" && f.Cluster.Maintenance {
		t.block(line)
	}
	if line := view.SimCounts(f.Cluster); line != "" {
		t.block(line)
	}
	t.block(view.SimStatus(f, "Current cluster status", t.options()))
}

func (t *textOutput) injecting() {
	if t.o.quiet {
		t.inBlock = true
		return
	}
	t.open("Performing Requested Modifications")
}

func (t *textOutput) injected(text string, _ *cib.Elem) {
	if !t.o.quiet {
		t.item(text)
	}
}

func (t *textOutput) plan(res *sched.Result) {
	if t.o.measures() {
		t.scores(res)
	}
	if !t.o.quiet {
		t.block(view.Summary(changes(res), t.o.bare()))
	}
}

// scores writes scores and capacities.
func (t *textOutput) scores(res *sched.Result) {
	var titles []string
	if t.o.scores {
		titles = append(titles, t.o.scoreTitle())
	}
	if t.o.utilization {
		titles = append(titles, "Utilization Information")
	}
	t.open(strings.Join(titles, " and "))
	for _, s := range t.o.listed(res.Scores) {
		if s.Load != nil || t.o.scores {
			t.item(t.o.scoreText(s))
		}
	}
}

// changes are the summary's lines in the speakers' words.
func changes(res *sched.Result) []status.Change {
	out := make([]status.Change, len(res.Summary))
	for i, l := range res.Summary {
		out[i] = status.Change(l)
	}
	return out
}

func (t *textOutput) executing() { t.open("Executing Cluster Transition") }

func (t *textOutput) action(a *graph.Action, rsc string) {
	if !t.o.quiet {
		t.item(view.Executing(a, rsc))
	}
}

func (t *textOutput) note(text string) { t.remark(text) }

func (t *textOutput) after(f *view.Frame) {
	if !t.o.quiet {
		t.block(view.SimStatus(f, "Revised Cluster Status", t.options()))
	}
}

func (t *textOutput) raw(text string) { t.b.WriteString(text) }

func (t *textOutput) finish(face.Code) error { return t.b.Flush() } // the first error, if there was one
