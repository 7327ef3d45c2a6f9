package crmshell

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// historySource provides the transition history.
type historySource interface {
	History(ctx context.Context) ([]ops.Transition, error)
	Transition(ctx context.Context, key string) (*ops.Transition, error)
	CIB(ctx context.Context) (*cib.Elem, error)
}

// historyLevel answers the commands of crmsh's level "history" about the running cluster, in crmsh's layout.
// It asks the node where crmsh collects logs by ssh.
type historyLevel struct {
	of   historySource
	zone *time.Location
	show func(format string, args ...any)
	list []ops.Transition // oldest first
	historyFilter
	formatStatus func(context.Context, *cib.Elem) (string, error)
}

// historyFilter limits what the history level shows for the rest of a session.
type historyFilter struct {
	from, to time.Time // zero: no limit
	excluded []*regexp.Regexp
}

const transitionWords = "[log|tags|showdot|save|nograph|scores|actions|utilization|v|vv|vvv|vvvv|vvvvv…]"

// historyCommands are the commands, with their arguments as crm.Match reads them.
var historyCommands = map[string]string{"info": "", "transitions": "", "events": "", "latest": "", "peinputs": "[RANGE…] [v]",
	"transition": transitionWords + " [TRANSITION] [NAME] " + transitionWords,
	"resource":   "RESOURCE…", "node": "NODE…", "log": "[NODE…]", "show": "TRANSITION [status]",
	"diff": "TRANSITION TRANSITION [status]", "wdiff": "TRANSITION TRANSITION [status]", "graph": "TRANSITION [dot] [FILE] [FORMAT]",
	"limit": "[VALUE] [VALUE]", "timeframe": "[VALUE] [VALUE]", "exclude": "[PATTERN]", "refresh": "[force]", "detail": "LEVEL",
	"source": "[SOURCE]", "session": "[NAME…]", "setnodes": "NODE…"}

// load reads the list of transitions.
func (p *historyLevel) load(ctx context.Context) (err error) {
	p.list, err = p.of.History(ctx)
	slices.Reverse(p.list) // the newest comes first
	p.list = slices.DeleteFunc(p.list, func(t ops.Transition) bool {
		return t.Started.Before(p.from) || !p.to.IsZero() && t.Started.After(p.to)
	})
	return err
}

// run carries out a command that only prints; known is false for one that crmsh does not have.
func (p *historyLevel) run(ctx context.Context, words []string) (known bool, err error) {
	if _, known = historyCommands[words[0]]; !known {
		return false, nil
	}
	args, err := matchHistory(words)
	if err != nil {
		return true, err
	}
	if err := p.load(ctx); err != nil {
		return true, err
	}
	switch words[0] {
	case "info":
		return true, p.info(ctx)
	case "transitions":
		p.table("%-32s%-16s%-16s%s\n", "Time", "Name", "Node", "Tags")
	case "peinputs":
		return true, p.inputs(args)
	case "transition":
		return true, p.one(ctx, args)
	case "latest":
		return true, p.one(ctx, crm.Arguments{"log": {"log"}})
	case "show", "diff", "wdiff":
		return true, p.documents(ctx, args)
	default:
		return true, p.lines(ctx, p.list, picker(words[0], words[1:]))
	}
	return true, nil
}

func matchHistory(words []string) (crm.Arguments, error) {
	usage := strings.TrimSpace(words[0] + " " + historyCommands[words[0]])
	args, err := crm.Match(usage, words[1:])
	if err == nil && words[0] == "transition" && args.Has("NAME") && !args.Has("save") {
		err = fmt.Errorf("unexpected argument %q", args.Get("NAME"))
	}
	if err != nil {
		return nil, face.Failf(face.Usage, "%s: %v\n  usage: %s", words[0], err, usage)
	}
	return args, nil
}

// inputName is what a transition's input is called.
func inputName(t *ops.Transition) string { return fmt.Sprintf("pe-input-%d", t.Number) }

// span is when a transition was carried out.
func (p *historyLevel) span(t *ops.Transition) string {
	end := "--:--:--"
	if !t.Ended.IsZero() {
		end = t.Ended.In(p.zone).Format(time.TimeOnly)
	}
	return t.Started.In(p.zone).Format(time.DateTime) + " - " + end
}

// tags are the resources that a transition did something with, and "error" if that failed.
func tags(t *ops.Transition) string {
	var out []string
	for _, line := range t.Summary {
		if words := strings.Fields(strings.TrimLeft(line, " *")); len(words) > 1 && words[0] != "Fence" {
			if id, _, _ := strings.Cut(words[1], ":"); !slices.Contains(out, id) {
				out = append(out, id)
			}
		}
	}
	if len(t.Failed) > 0 {
		out = append(out, "error")
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

// table lists the transitions below a title.
func (p *historyLevel) table(format string, title ...any) {
	p.show(format, title...)
	for i := range p.list {
		t := &p.list[i]
		p.show("%s: %-16s%-16s%s\n", p.span(t), inputName(t), t.Coordinator, tags(t))
	}
}

// inputs lists the inputs of the transitions, with "v" also when and where each was planned.
func (p *historyLevel) inputs(args crm.Arguments) error {
	all := p.list
	if args.Has("RANGE") {
		p.list = nil
	}
	for _, word := range args["RANGE"] {
		from, to, _ := strings.Cut(word, ":")
		first, err1 := strconv.Atoi(from)
		last, err2 := strconv.Atoi(cmp.Or(to, from))
		if err1 != nil || err2 != nil {
			return face.Failf(face.Usage, "peinputs: invalid range %q: expected N or N:M", word)
		}
		p.list = append(p.list, slices.DeleteFunc(slices.Clone(all), func(t ops.Transition) bool { return t.Number < first || t.Number > last })...)
	}
	if args.Has("v") {
		p.table("%-32s%-16s%-16s%s\n", "Time", "Filename", "Origin", "Tags")
		return nil
	}
	for i := range p.list {
		p.show("%s\n", inputName(&p.list[i]))
	}
	return nil
}

// info sums up what is known.
func (p *historyLevel) info(ctx context.Context) error {
	root, err := p.of.CIB(ctx)
	if err != nil {
		return err
	}
	var groups, clones, resources, nodes, numbers []string
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		switch e.Name() {
		case "group":
			groups = append(groups, e.ID())
		case "clone", "master":
			clones = append(clones, e.ID())
		case "primitive":
			resources = append(resources, e.ID())
		}
		return true
	})
	for n := range root.Path("configuration", "nodes").Named("node") {
		nodes = append(nodes, n.Get("uname"))
	}
	for i := range p.list {
		numbers = append(numbers, strconv.Itoa(p.list[i].Number))
	}
	p.show("Source: live\n")
	if len(p.list) > 0 {
		p.show("Period: %s - %s\n", p.list[0].Started.In(p.zone).Format(time.DateTime), p.list[len(p.list)-1].Started.In(p.zone).Format(time.DateTime))
	}
	for _, row := range []struct {
		title string
		what  []string
	}{{"Nodes", nodes}, {"Groups", groups}, {"Clones", clones}, {"Resources", resources}, {"Transitions", numbers}} {
		if len(row.what) > 0 {
			p.show("%s: %s\n", row.title, strings.Join(row.what, " "))
		}
	}
	return nil
}

// find returns a transition with all that is known of it: by its number, its name, by "0" for the
// last one and negative numbers for those before.
func (p *historyLevel) find(ctx context.Context, which string) (*ops.Transition, error) {
	short := strings.TrimSuffix(strings.TrimPrefix(which, "pe-input-"), ".bz2")
	n, err := strconv.Atoi(short)
	at := -1
	for i := range p.list { // of several with one number the last is meant
		if p.list[i].Key == which || err == nil && n > 0 && p.list[i].Number == n {
			at = i
		}
	}
	if err == nil && n <= 0 && len(p.list)-1+n >= 0 {
		at = len(p.list) - 1 + n
	}
	if at < 0 {
		return nil, face.Failf(face.NoSuch, "transition %q not found\n  remedy: list the transitions with \"history transitions\"", which)
	}
	return p.of.Transition(ctx, p.list[at].Key)
}

// one tells of a transition: what was planned and done, or its tags.
func (p *historyLevel) one(ctx context.Context, args crm.Arguments) error {
	t, err := p.find(ctx, cmp.Or(args.Get("TRANSITION"), "0"))
	if err != nil {
		return err
	}
	if args.Has("tags") {
		p.show("%s\n", tags(t))
		return nil
	}
	if !args.Has("log") {
		p.show("Transition Summary:\n")
		for _, line := range t.Summary {
			p.show("  * %s\n", strings.TrimLeft(line, " *"))
		}
		p.show("\n")
	}
	p.show("%s", crmtools.PastLog(t, p.zone))
	return nil
}

// picker tells which lines of the logs a command shows.
func picker(command string, args []string) func(node, line string) bool {
	any := "(" + strings.Join(args, "|") + ")"
	match := func(pattern string) func(node, line string) bool {
		r, err := regexp.Compile(pattern)
		if err != nil { // names, then
			r = regexp.MustCompile(regexp.QuoteMeta(strings.Join(args, " ")))
		}
		return func(_, line string) bool { return r.MatchString(line) }
	}
	switch command {
	case "resource":
		return match(`Initiating \w+ operation ` + any + `(:\d+)?_`)
	case "node":
		return match(`Node ` + any + ` for STONITH|fencing operation .* on ` + any + `\b|\b` + any + ` (is lost|left|joined)`)
	case "events":
		return match(`Initiating \w+ operation|for STONITH|fencing operation`)
	}
	return func(node, _ string) bool { return len(args) == 0 || slices.Contains(args, node) }
}

// lines shows what is wanted of the logs of some transitions.
func (p *historyLevel) lines(ctx context.Context, list []ops.Transition, wanted func(node, line string) bool) error {
	for i := range list {
		t, err := p.of.Transition(ctx, list[i].Key)
		if err != nil {
			return err
		}
		for line := range strings.Lines(crmtools.PastLog(t, p.zone)) {
			if wanted(t.Coordinator, line) && !slices.ContainsFunc(p.excluded, func(r *regexp.Regexp) bool { return r.MatchString(line) }) {
				p.show("%s", line)
			}
		}
	}
	return nil
}

// documents shows the configuration that a transition was planned for, or what differs between two.
func (p *historyLevel) documents(ctx context.Context, args crm.Arguments) error {
	var texts []string
	for _, which := range args["TRANSITION"] {
		root, err := p.document(ctx, which)
		if err != nil {
			return err
		}
		text := crm.Format(root)
		if args.Has("status") {
			if text, err = p.formatStatus(ctx, root); err != nil {
				return err
			}
		}
		texts = append(texts, text)
	}
	if len(texts) == 1 {
		p.show("%s", texts[0])
		return nil
	}
	p.show("--- %s\n+++ %s\n", args["TRANSITION"][0], args["TRANSITION"][1])
	for _, line := range insight.Diff(texts[0], texts[1]) {
		p.show("%s\n", line)
	}
	return nil
}

// document is the configuration of the cluster as it is ("live"), or as it was for a transition.
func (p *historyLevel) document(ctx context.Context, which string) (*cib.Elem, error) {
	if which == "live" {
		return p.of.CIB(ctx)
	}
	t, err := p.find(ctx, which)
	if err != nil {
		return nil, err
	}
	if t.Input == nil {
		return nil, session.MissingInput(t)
	}
	return t.Input, nil
}
