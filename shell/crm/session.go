package crm

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// Session is the configure level of the crm shell: a working copy of the
// configuration, changed by statements and commands until it is committed. It
// is a value without hands: what touches files, the editor or the cluster is
// returned as an Effect for the caller to carry out.
type Session struct {
	base *cib.Elem // as the cluster has it
	work *cib.Elem

	// Force takes texts that define nothing in place of a configuration, too.
	Force bool
	// Catalog tells of the agents that are installed, for completion; nil if nobody does.
	Catalog Catalog
	// Obscure has the patterns of attributes whose values "show" hides by default, separated by "|" or spaces.
	Obscure string
}

// NewSession begins with what the cluster has.
func NewSession(root *cib.Elem) *Session { return &Session{base: root, work: root} }

// Root is the working copy.
func (s *Session) Root() *cib.Elem { return s.work }

// Base is what the cluster had when the working copy was made.
func (s *Session) Base() *cib.Elem { return s.base }

// Changed tells whether there is something to commit.
func (s *Session) Changed() bool {
	return !s.work.Child("configuration").Equal(s.base.Child("configuration")) || s.work.Get("validate-with") != s.base.Get("validate-with")
}

// Edits lead from what the cluster has to the working copy.
func (s *Session) Edits() []cib.Edit { return editsTo(s.base, s.work) }

// Effect is something that the caller has to do.
type Effect interface{ effect() }

// The effects of commands.
type (
	// Commit asks to send the edits to the cluster, and to call Committed with
	// what it has then.
	Commit struct{ Edits []cib.Edit }
	// EditText asks to let the user edit a text and to call Edited with it.
	EditText struct {
		Text  string
		Names []string // of the objects in it; none means all
		XML   bool
		// Filter is a shell command that rewrites the text; "" is the user's editor.
		Filter string
	}
	// LoadFile asks to read a file and to call Loaded with its content.
	LoadFile struct {
		Name string
		Mode Mode
		XML  bool
	}
	// SaveFile asks to write a file.
	SaveFile struct{ Name, Text string }
	// Simulate asks to show what would happen.
	Simulate struct {
		Root    *cib.Elem
		Options string // of crm_simulate, separated by spaces
	}
	// Refresh asks to call Refreshed with what the cluster has now.
	Refresh struct{}
	// Quit asks to leave the level. Uncommitted edits are given along.
	Quit struct{ Edits []cib.Edit }
)

func (Commit) effect()   {}
func (EditText) effect() {}
func (LoadFile) effect() {}
func (SaveFile) effect() {}
func (Simulate) effect() {}
func (Refresh) effect()  {}
func (Quit) effect()     {}

// Reply is what a command says.
type Reply struct {
	Text     string // to print
	Problems []cib.Problem
	Effect   Effect // nil if there is nothing left to do
}

func failed(msg, remedy string) Reply {
	return Reply{Problems: []cib.Problem{{Severity: cib.Error, Msg: msg, Remedy: remedy}}}
}

// command is one command of the level.
type command struct {
	usage string
	help  string
	run   func(s *Session, args []string) Reply
}

// commands are those that are not statements.
func commands() map[string]command {
	return map[string]command{
		"show":             {"show [xml] [NAME…]", "show objects; NAME can be a pattern, changed, type:T, tag:T, related:ID or obscure:PATTERN", (*Session).show},
		"edit":             {"edit [xml] [NAME…]", "edit the configuration or selected objects in a text editor", (*Session).edit},
		"delete":           {"delete [--force|-f] NAME… [--force|-f]", "delete objects; with --force, stop resources first", (*Session).remove},
		"rm":               {"rm [--force|-f] NAME… [--force|-f]", "alias for delete", (*Session).remove},
		"filter":           {"filter PROGRAM [xml] [NAME…]", "rewrite the configuration or selected objects with a shell command", (*Session).filter},
		"default-timeouts": {"default-timeouts NAME…", "set the timeouts of operations to those that the agent advises", (*Session).defaultTimeouts},
		"default_timeouts": {"default_timeouts NAME…", "alias for default-timeouts", (*Session).defaultTimeouts},
		"get-property":     {"get-property [-t|--true] [NAME…] [-t|--true]", "show the value of cluster options", (*Session).getProperty},
		"rename":           {"rename OLD NEW", "rename an object and update all references to it", (*Session).rename},
		"modgroup":         {"modgroup GROUP add|remove RSC [before|after] [RSC]", "change the members of a group", (*Session).modgroup},
		"set":              {"set ID.[OP.[INTERVAL.]]NAME VALUE", "set one attribute", (*Session).set},
		"get_property":     {"get_property [-t|--true] [NAME…] [-t|--true]", "alias for get-property", (*Session).getProperty},
		"load":             {"load [xml] update|replace|push FILE", "load a configuration from a file", (*Session).load},
		"save":             {"save [xml] NAME…", "save the configuration or selected objects; the last NAME is the file", (*Session).save},
		"verify":           {"verify", "check the configuration for errors", (*Session).verify},
		"simulate":         {"simulate" + simulateWords, "preview the effect of the pending changes", (*Session).simulate},
		"ptest":            {"ptest" + simulateWords, "alias for simulate", (*Session).simulate},
		"commit":           {"commit [force|replace…]", "commit the pending changes to the cluster", (*Session).commit},
		"refresh":          {"refresh", "discard the pending changes and reload the CIB", func(*Session, []string) Reply { return Reply{Effect: Refresh{}} }},
		"erase":            {"erase [nodes]", "remove all objects except the nodes, or remove only the nodes", (*Session).erase},
		"upgrade":          {"upgrade [force]", "upgrade the configuration to the latest schema version", (*Session).upgrade},
		"schema":           {"schema [SCHEMA]", "show or set the schema version of the configuration", (*Session).schema},
		"help":             {"help [COMMAND…]", "list the commands", (*Session).help},
		"up":               {"up", "leave this level", (*Session).quit},
		"end":              {"end", "alias for up", (*Session).quit},
		"cd":               {"cd [LEVEL]", "leave this level, or change to another level", (*Session).quit},
		"exit":             {"exit", "exit the shell", (*Session).quit},
		"quit":             {"quit", "exit the shell", (*Session).quit},
		"bye":              {"bye", "exit the shell", (*Session).quit},
	}
}

// Run carries out one line: a command, or a statement, which may span lines.
func (s *Session) Run(line string) Reply {
	sts, problems := lex(line)
	if cib.HasErrors(problems) {
		return Reply{Problems: problems}
	}
	if len(sts) == 0 {
		return Reply{}
	}
	var args []string
	for _, t := range sts[0].toks {
		args = append(args, t.text)
	}
	if c, ok := commands()[args[0]]; ok && len(sts) == 1 {
		if _, err := Match(c.usage, args[1:]); err != nil {
			return failed(args[0]+": "+err.Error(), "usage: "+c.usage)
		}
		return c.run(s, args[1:])
	}
	if len(args) == 1 && args[0] == "property" {
		return s.getProperty(nil)
	}
	parsed, problems := Parse(line)
	if taken := s.taken(parsed); len(taken) > 0 {
		return Reply{Problems: taken}
	}
	if cib.HasErrors(problems) {
		return Reply{Problems: problems}
	}
	root, found := judged(s.mergeNodes(parsed), s.work, Update)
	if problems = append(problems, found...); cib.HasErrors(problems) {
		return Reply{Problems: problems}
	}
	s.work = root
	return Reply{Text: s.redirectConstraints(parsed), Problems: problems}
}

// Loaded takes a text in, as a statement or from a file.
func (s *Session) Loaded(text string, mode Mode) Reply {
	root, _, problems := Load(text, s.work, mode)
	if root == nil {
		return Reply{Problems: problems}
	}
	if p := Erasure(s.work, root); p != nil && mode == Replace && !s.Force {
		return Reply{Problems: append(problems, *p)}
	}
	s.work = root
	return Reply{Problems: problems}
}

// LoadedXML takes a configuration in as XML: a whole CIB, a configuration or a section.
func (s *Session) LoadedXML(doc string, mode Mode) Reply {
	e, err := cib.Parse([]byte(doc))
	if err != nil {
		return failed(err.Error(), "")
	}
	if e.Name() == "cib" {
		e = e.Child("configuration")
	}
	op := cib.OpModify
	if mode == Replace {
		op = cib.OpReplace
	}
	root, err := cib.Apply(s.work, []cib.Edit{{Op: op, Elem: e}})
	if err != nil {
		return failed(err.Error(), "")
	}
	if p := Erasure(s.work, root); p != nil && !s.Force {
		return Reply{Problems: []cib.Problem{*p}}
	}
	return s.take(root)
}

// Edited takes the text in that the user made of an EditText.
func (s *Session) Edited(e EditText, text string) Reply {
	if text == e.Text {
		return Reply{}
	}
	if strings.TrimSpace(text) == "" {
		return failed("the input is empty; nothing was changed", "use \"delete NAME\" to remove an object, or \"erase\" to remove everything")
	}
	if e.XML {
		return s.editedXML(e, text)
	}
	if len(e.Names) == 0 {
		return s.Loaded(text, Replace)
	}
	sts, problems := Parse(text)
	if cib.HasErrors(problems) {
		return Reply{Problems: problems}
	}
	// An object that is no longer in the text is to be deleted.
	for _, name := range e.Names {
		if !slices.ContainsFunc(sts, func(st Statement) bool { return st.ID == name || st.Kind == name }) {
			text += "\ndelete " + name
		}
	}
	reply := s.Loaded(text, Update)
	if !cib.HasErrors(reply.Problems) {
		shown, _ := Parse(e.Text) // Format wrote it
		s.work = dropRemovedOptions(s.work, shown, sts)
	}
	return reply
}

// Committed notes what the cluster has after a commit.
func (s *Session) Committed(root *cib.Elem) { s.base, s.work = root, root }

// Refreshed takes what the cluster has now.
func (s *Session) Refreshed(root *cib.Elem) { s.base, s.work = root, root }

// take makes a root the working copy unless that has new faults.
func (s *Session) take(root *cib.Elem) Reply {
	problems := newFaults(nil, s.work, root)
	if !cib.HasErrors(problems) {
		s.work = root
	}
	return Reply{Problems: problems}
}

// changed lists the objects that differ from what the cluster has.
func (s *Session) changed() []string {
	old := make(map[string]*cib.Elem)
	for _, e := range Objects(s.base) {
		old[e.Name()+" "+nameOf(e)] = e
	}
	var out []string
	for _, e := range Objects(s.work) {
		if was := old[e.Name()+" "+nameOf(e)]; was == nil || !was.Equal(e) {
			out = append(out, nameOf(e))
		}
	}
	return out
}

// names are all objects by name.
func (s *Session) names() []string {
	var out []string
	for _, e := range Objects(s.work) {
		if n := nameOf(e); n != "" {
			out = append(out, n)
		}
	}
	return out
}

func (s *Session) noObject(name string) cib.Problem {
	p := cib.Problem{Severity: cib.Error, ID: name, Msg: "object " + name + " not found"}
	if near := guessObject(name, s.names()); near != "" {
		p.Remedy = "did you mean " + near + "?"
	}
	return p
}

func (s *Session) getProperty(args []string) Reply {
	names := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "-t" || a == "--true" })
	var b strings.Builder
	if len(names) == 0 {
		for _, spec := range option.Cluster.Documented() {
			b.WriteString(spec.ShellName() + "\n")
		}
	}
	for _, name := range names {
		v, set := option.Lookup(option.Text(name), cib.OptionsAsWritten(s.work))
		spec, known := option.Cluster.Find(name)
		if !set {
			v = spec.Default
		}
		if len(names) < len(args) {
			on, err := cib.ParseBool(v)
			v = strconv.FormatBool(on && err == nil)
		} else if !set && !known {
			return failed("unknown cluster option "+name, "")
		}
		b.WriteString(v + "\n")
	}
	return Reply{Text: b.String()}
}

func (s *Session) load(args []string) Reply {
	xml := len(args) > 0 && args[0] == "xml"
	if xml {
		args = args[1:]
	}
	modes := map[string]Mode{"update": Update, "replace": Replace, "push": Replace}
	return Reply{Effect: LoadFile{Name: args[1], Mode: modes[args[0]], XML: xml}}
}

func (s *Session) verify([]string) Reply { return Reply{Problems: resolve.Validate(s.work)} }

// simulateWords are the arguments of simulate. It always lists actions and never draws a graph.
const simulateWords = " [nograph|actions|scores|utilization|v|vv|vvv|vvvv|vvvvv…]"

func (s *Session) simulate(args []string) Reply {
	var options []string
	for _, a := range args {
		switch {
		case a == "scores" || a == "utilization":
			options = append(options, "--show-"+a)
		case a[0] == 'v':
			options = append(options, "-"+strings.ToUpper(a))
		}
	}
	return Reply{Effect: Simulate{Root: s.work, Options: strings.Join(options, " ")}}
}

func (s *Session) commit([]string) Reply {
	edits := s.Edits()
	if len(edits) == 0 {
		return Reply{}
	}
	return Reply{Effect: Commit{Edits: edits}}
}

func (s *Session) quit([]string) Reply { return Reply{Effect: Quit{Edits: s.Edits()}} }

func (s *Session) erase(args []string) Reply {
	conf := s.work.Child("configuration")
	if len(args) > 0 {
		return s.take(s.work.Put(conf.Put(cib.New("nodes"))))
	}
	s.work = s.work.Put(cib.Empty().Child("configuration").Put(cmp.Or(conf.Child("nodes"), cib.New("nodes"))))
	return Reply{}
}

func (s *Session) upgrade([]string) Reply {
	root, err := cib.Upgrade(s.work)
	if err != nil {
		return failed(err.Error(), "")
	}
	return s.take(root)
}

func (s *Session) schema(args []string) Reply {
	if len(args) == 0 {
		return Reply{Text: s.work.Get("validate-with") + "\n"}
	}
	if ok, _ := regexp.MatchString(`^pacemaker-(1\.[0-3]|[23]\.(\d|10)|4\.0)$`, args[0]); !ok {
		return failed("unknown schema "+args[0], "use a version up to "+cib.ValidateWith)
	}
	root, err := cib.UpgradeTo(s.work, args[0])
	if err != nil {
		return failed(err.Error(), "")
	}
	return s.take(root.With("validate-with", args[0]))
}

func (s *Session) help(args []string) Reply {
	all := commands()
	names := args
	if len(args) == 0 {
		names = slices.Sorted(maps.Keys(all))
	}
	var b strings.Builder
	for _, n := range names {
		c, isCommand := all[n]
		form, isStatement := forms()[n]
		switch {
		case isCommand:
			fmt.Fprintf(&b, "%-58s %s\n", c.usage, c.help)
		case isStatement:
			b.WriteString(form + "\n")
		default:
			return failed("no help available for "+n, "run \"help\" to list commands and statements")
		}
	}
	if len(args) == 0 {
		b.WriteString("Statements: " + strings.Join(keywords(), " ") + "\n")
	}
	return Reply{Text: b.String()}
}
