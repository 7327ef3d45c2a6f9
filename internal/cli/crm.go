package cli

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// crmCommand is "mainstay crm …": the crm shell's levels, one command at a time or
// interactively.
func (a *app) crmCommand() *cobra.Command {
	return &cobra.Command{
		Use: "crm [LEVEL [COMMAND...]]", Short: "The crm shell: configure, resource, node, status, cib, ra", GroupID: "change",
		Long: "Carries out one command of the crm shell, or, without one or with a level only, reads\n" +
			"commands: from the terminal with completion, else from standard input or the file that\n" +
			"-f names. Several commands of the configure level are committed together at its end.\n" +
			"-F asks nothing, -w waits for the cluster after each command, -c works on a shadow copy.",
		Example: "  mainstay crm configure primitive vip ocf:heartbeat:IPaddr2 params ip=10.0.0.9\n" +
			"  mainstay crm resource move vip node2\n  mainstay crm configure < statements.crm\n  mainstay crm",
		DisableFlagParsing: true,
		Args:               cobra.ArbitraryArgs,
		ValidArgsFunction: func(_ *cobra.Command, args []string, last string) ([]string, cobra.ShellCompDirective) {
			return (&crmShell{app: a}).complete(strings.Join(append(args, last), " ")), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 && (args[0] == "-h" || args[0] == "--help") {
				return c.Help()
			}
			return asCrmsh((&crmShell{app: a}).main(c.Context(), args))
		},
	}
}

// asCrmsh makes an error one that ends the shell as crmsh ends: with 1, whatever it was.
func asCrmsh(err error) error {
	switch {
	case err == nil:
		return nil
	case face.Describe(err) == "":
		return face.Silent(face.Error)
	}
	var missing *intent.NotFound
	if errors.As(err, &missing) { // it would keep its own exit code
		err = errors.New(face.Describe(err))
	}
	return &face.Failure{Code: face.Error, Err: err}
}

// crmShell is one run of the shell.
type crmShell struct {
	*app
	level    string       // "" is the top
	session  *crm.Session // of the configure level, nil outside of it
	terminal *terminal    // nil if commands do not come from one
	shelf    *shelf       // metadata of agents, for completion
	force    bool
	failed   bool // a command failed; the exit code says so
}

// errLeave ends the shell.
var errLeave = errors.New("leave the shell")

// main runs one command, or reads them. The name of a level alone enters it first.
func (s *crmShell) main(ctx context.Context, args []string) error {
	o, args, err := crmOptions(args)
	if err != nil {
		return err
	}
	if o.version {
		s.Printf("crm 4.4.0 (%s %s)\n", Name, s.Version)
		return nil
	}
	s.force, s.Force = o.force, o.force
	if o.cib != "" {
		if err := s.use([]string{o.cib}); err != nil {
			return err
		}
	}
	if o.wait {
		s.wait, s.timeout = true, defaultWait
	}
	if len(args) == 1 && isLevel(args[0]) {
		if err := s.enter(ctx, args[0]); err != nil {
			return err
		}
		args = nil
	}
	if len(args) > 0 && o.file != "" {
		return face.Failf(face.Usage, "crm: -f cannot be combined with a command\n  remedy: put the command into the file")
	}
	if len(args) > 0 {
		words := args
		if strings.ContainsAny(args[0], " \t") || len(args) == 2 && strings.ContainsAny(args[1], " \t") { // a whole command in quotes
			words = crm.Words(strings.Join(args, " "))
		}
		return s.over(ctx, s.do(ctx, words, quoted(args)))
	}
	if o.file != "" && o.file != "-" {
		text, err := s.Input(o.file)
		if err != nil {
			return err
		}
		return s.script(ctx, bytes.NewReader(text))
	}
	if in, ok := s.Stdin.(*os.File); ok && s.Terminal && o.file == "" && term.IsTerminal(int(in.Fd())) {
		return s.interactive(ctx, in)
	}
	return s.script(ctx, s.Stdin)
}

// quoted joins words so that the shell's own language reads the same words. A word that holds
// blanks and is no NAME=VALUE is a part of a statement, to be read as it is.
func quoted(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		name, value, pair := strings.Cut(a, "=")
		switch special := " \t\n\"'\\"; {
		case pair && strings.ContainsAny(value, special) && !strings.ContainsAny(name, special):
			out[i] = name + "=" + crm.Quote(value)
		case strings.ContainsAny(a, special) && !strings.ContainsAny(a, " \t\n"):
			out[i] = crm.Quote(a)
		default:
			out[i] = a
		}
	}
	return strings.Join(out, " ")
}

// over ends the shell: what is not committed yet is.
func (s *crmShell) over(ctx context.Context, err error) error {
	if errors.Is(err, errLeave) {
		err = nil
	}
	if err == nil && s.session != nil && s.session.Changed() {
		err = s.commit(ctx)
	}
	if err == nil && s.failed {
		return face.Silent(face.Error)
	}
	return err
}

// complain tells an error and goes on.
func (s *crmShell) complain(err error) {
	s.failed = true
	if text := face.Describe(err); text != "" {
		s.Errorf("ERROR: %s\n", text)
	}
}

// line carries out one line.
func (s *crmShell) line(ctx context.Context, line string) error {
	return s.do(ctx, crm.Words(line), line)
}

// do carries out a command, given as words and as it was written.
func (s *crmShell) do(ctx context.Context, words []string, line string) error {
	if len(words) == 0 {
		return nil
	}
	if slices.Contains([]string{"..", "up", "end", "ls", "quit", "exit", "bye"}, words[0]) {
		if err := matchUsage(words[0], words); err != nil {
			return err
		}
	}
	switch words[0] {
	case "..", "up", "end":
		return s.up(ctx)
	case "cd":
		return s.cd(ctx, strings.Join(words[1:], " "))
	case "ls":
		s.list()
		return nil
	case "quit", "exit", "bye":
		if err := s.up(ctx); err != nil {
			return err
		}
		return errLeave
	}
	switch {
	case s.level == "":
		return s.top(ctx, words, line)
	case s.level == "configure" && len(words) > 1 && slices.Contains([]string{"ra", "cib", "history"}, words[0]):
		return s.visit(ctx, words)
	case s.level == "configure":
		return s.configure(ctx, line)
	}
	return s.command(ctx, s.level, words)
}

// top carries out a command of the top level: the name of a level enters it, with a
// command behind it the level is only visited.
func (s *crmShell) top(ctx context.Context, words []string, line string) error {
	switch name := words[0]; {
	case name == "configure" && len(words) > 1:
		if err := s.enter(ctx, name); err != nil {
			return err
		}
		rest := strings.TrimPrefix(strings.TrimLeft(line, " \t"), name)
		err := s.configure(ctx, rest)
		if err == nil && s.session != nil && s.session.Changed() {
			err = s.commit(ctx)
		}
		s.level, s.session = "", nil
		return err
	case isLevel(name) && len(words) == 1:
		return s.enter(ctx, name)
	}
	return s.visit(ctx, words)
}

// visit carries out a command of another level, or of the top.
func (s *crmShell) visit(ctx context.Context, words []string) error {
	switch name := words[0]; {
	case name == "history":
		return s.history(ctx, words[1:])
	case isLevel(name):
		return s.command(ctx, name, words[1:])
	}
	return s.command(ctx, "", words)
}

// isLevel tells whether a name is that of a level that can be entered.
func isLevel(name string) bool { return name != "status" && slices.Contains(crmLevels(), name) }

// cd goes to another level: "..", "../LEVEL", "LEVEL", "/" or nothing, which is up.
func (s *crmShell) cd(ctx context.Context, path string) error {
	target := strings.TrimPrefix(strings.TrimPrefix(path, "/"), "../")
	switch {
	case path == "" || path == ".." || path == "/":
		return s.up(ctx)
	case path == ".":
		return nil
	case !isLevel(target):
		return face.Failf(face.Usage, "cd: there is no level %q\n  remedy: \"ls\" lists them", target)
	case target == path && s.level != "":
		return face.Failf(face.Usage, "cd: there is no level %s in %s; did you mean \"cd ../%s\"?", target, s.level, target)
	}
	if err := s.up(ctx); err != nil {
		return err
	}
	return s.enter(ctx, target)
}

// history tells what the cluster did. It needs no ssh and no logs of other nodes: the
// transitions are kept.
func (s *crmShell) history(ctx context.Context, words []string) error {
	p := &chronicle{of: s.Client(), zone: s.Now().Location(), show: s.Printf}
	if known, err := p.tell(ctx, words); known {
		return err
	}
	root := s.root()
	root.SetArgs(append([]string{"history"}, words...))
	return root.ExecuteContext(ctx)
}

// enter goes into a level.
func (s *crmShell) enter(ctx context.Context, level string) error {
	if level == "configure" {
		root, err := s.CIB(ctx)
		if err != nil {
			return err
		}
		s.session = s.newSession(root)
		s.session.Force = s.force
	}
	s.level = level
	return nil
}

// up leaves a level. Changes of the configuration are committed; on a terminal
// the user is asked. If it is refused, the level is not left.
func (s *crmShell) up(ctx context.Context) error {
	if s.session != nil && s.session.Changed() {
		wanted, err := true, error(nil)
		if s.terminal != nil && !s.force {
			wanted, err = s.ask("There are changes pending. Do you want to commit them")
		}
		if err == nil && wanted {
			err = s.commit(ctx)
		}
		if err != nil {
			return err
		}
	}
	s.level, s.session = "", nil
	return nil
}

// configure carries out a line of the configure level.
func (s *crmShell) configure(ctx context.Context, line string) error {
	return s.say(ctx, s.session.Run(strings.TrimLeft(line, " \t")))
}

// say prints a reply and does what it asks for.
func (s *crmShell) say(ctx context.Context, r crm.Reply) error {
	s.Printf("%s", r.Text)
	wrong := 0
	for _, p := range r.Problems {
		if p.Severity == cib.Error {
			wrong++
		}
		text := p.Msg
		if p.Remedy != "" {
			text += "\n    remedy: " + p.Remedy
		}
		s.Errorf("%s: %s\n", strings.ToUpper(p.Severity.String()), text)
	}
	if wrong > 0 {
		s.failed = true
		return face.Silent(face.BadData)
	}
	switch e := r.Effect.(type) {
	case crm.Commit:
		return s.commit(ctx)
	case crm.Refresh:
		if s.terminal != nil && !s.force && s.session.Changed() {
			if sure, err := s.ask("All changes will be dropped. Do you want to proceed"); err != nil || !sure {
				return keepOn(err)
			}
		}
		return s.refresh(ctx)
	case crm.EditText:
		return s.editText(ctx, e)
	case crm.LoadFile:
		text, err := s.Input(e.Name)
		if err != nil {
			return err
		}
		if e.XML {
			return s.say(ctx, s.session.LoadedXML(string(text), e.Mode))
		}
		return s.say(ctx, s.session.Loaded(string(text), e.Mode))
	case crm.SaveFile:
		if e.Name == "-" {
			s.Printf("%s", e.Text)
			return nil
		}
		if err := s.Outside("file " + e.Name); err != nil {
			return err
		}
		if err := face.Save(e.Name, []byte(e.Text), 0o600); err != nil {
			return &face.Failure{Code: face.CantCreate, Err: err}
		}
	case crm.Simulate:
		env := *s.Env
		env.Stdin = strings.NewReader(string(e.Root.AppendXML(nil, true)))
		if code := crmsimulate.Tool(ctx, &env, append([]string{"--simulate", "--xml-pipe"}, strings.Fields(e.Options)...)); code != face.OK {
			return face.Silent(code)
		}
	case crm.Quit:
		return s.up(ctx)
	}
	return nil
}

// keepOn is an error of a question, but for Ctrl-C, which is an answer.
func keepOn(err error) error {
	if errors.Is(err, errInterrupted) {
		return nil
	}
	return err
}

// commit sends the changes to the cluster, unless it changed meanwhile.
func (s *crmShell) commit(ctx context.Context) error {
	edits := s.session.Edits()
	if len(edits) == 0 {
		return nil
	}
	s.seen = s.session.Base()
	if err := s.change(ctx, edits); err != nil {
		if s.terminal != nil {
			s.complain(err)
			err = face.Silent(face.CodeOf(err))
			s.Errorf("nothing is committed, and your changes are still here: \"show changed\" lists them, \"edit\" changes them, \"save FILE\" keeps them, \"refresh\" drops them\n")
		}
		return err
	}
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	s.session.Committed(root)
	return nil
}

// refresh takes what the cluster has now.
func (s *crmShell) refresh(ctx context.Context) error {
	root, err := s.CIB(ctx)
	if err == nil {
		s.session.Refreshed(root)
	}
	return err
}

// editText lets the user's editor change a text. A text with mistakes is, on a
// terminal, edited again if the user wants to; else it stays in its file.
func (s *crmShell) editText(ctx context.Context, e crm.EditText) error {
	name, err := s.tempFile(e.Text)
	if err != nil {
		return err
	}
	for {
		if err := s.runEditor(ctx, name); err != nil {
			return err
		}
		text, err := s.Input(name)
		if err != nil {
			return err
		}
		err = s.say(ctx, s.session.Edited(e, string(text)))
		if err == nil {
			return os.Remove(name)
		}
		if s.terminal != nil {
			if again, _ := s.ask("Do you want to edit it again"); again {
				continue
			}
		}
		if len(bytes.TrimSpace(text)) == 0 {
			return errors.Join(err, os.Remove(name))
		}
		s.Errorf("nothing is changed; your text is in %s\n", name)
		return err
	}
}
