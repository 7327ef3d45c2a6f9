package crmshell

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/pure/errlimit"
	"mainstay/shell/crm"
)

// A path names the levels from the top to the current one, separated by spaces, as in
// "configure ra". A level has the same commands on every path that leads to it.

// splitPath returns the path of the parent, and the name of the innermost level.
func splitPath(path string) (parent, level string) {
	at := strings.LastIndexByte(path, ' ')
	return path[:max(at, 0)], path[at+1:]
}

func joinPath(path, level string) string { return strings.TrimSpace(path + " " + level) }

// sublevels returns the levels that can be entered from a path.
func sublevels(path string) []string {
	_, level := splitPath(path)
	return map[string][]string{
		"": {"cib", "cibstatus", "cluster", "configure", "corosync", "history", "maintenance", "node", "options", "ra",
			"resource", "sbd", "script", "site"},
		"configure": {"assist", "cib", "cibstatus", "history", "ra", "template"},
		"cib":       {"cibstatus"},
		"corosync":  {"link"},
	}[level]
}

// navigation are the commands that every level has.
var navigation = []string{"help", "ls", "cd", "quit", "exit", "bye", "up", "end", "back"}

// namesAt returns the levels, commands and aliases at a path.
func namesAt(path string) []string {
	_, level := splitPath(path)
	names := slices.Concat(sublevels(path), navigation)
	switch level {
	case "configure":
		names = append(names, crm.Commands()...)
	case "history":
		names = slices.AppendSeq(names, maps.Keys(historyCommands))
	}
	for _, c := range allForms() {
		if c.level == level {
			names = append(names, c.names()...)
		}
	}
	return tidy(names, "")
}

// expandName returns the name at a path that a word abbreviates, or the word itself.
func expandName(path, word string) string {
	names := namesAt(path)
	if slices.Contains(names, word) || path == "configure" && crm.Continues(word) {
		return word
	}
	// Names that crmsh 5 lacks must not make one of its abbreviations ambiguous.
	extra := map[string][]string{"": {"up", "end", "back"},
		"configure": {"ms", "master", "acl_group", "fencing-topology"}}[path]
	if name, _ := crm.Expand(word, slices.DeleteFunc(names, func(n string) bool { return slices.Contains(extra, n) })); name != "" {
		return name
	}
	return word
}

// descend follows the words that name levels, and returns the path and the other words.
func descend(path string, words []string) (string, []string) {
	for len(words) > 0 && slices.Contains(sublevels(path), expandName(path, words[0])) {
		path, words = joinPath(path, expandName(path, words[0])), words[1:]
	}
	return path, words
}

func unknownCommand(path, word string) error {
	_, ambiguous := crm.Expand(word, namesAt(path))
	if len(ambiguous) > 1 {
		return face.Failf(face.Usage, "%q is ambiguous at this level: %s", word, strings.Join(ambiguous, ", "))
	}
	if near := cib.Nearest(word, append(namesAt(path), sublevels("")...)); near != "" && near != word {
		return face.Failf(face.Usage, "unknown command %q at this level; did you mean %q?", word, near)
	}
	return face.Failf(face.Usage, "unknown command %q at this level\n  remedy: list the commands with \"help\"",
		errlimit.Shorten(word))
}

// do carries out a command, given as words and as it was written. Levels without a command
// are entered. With a command they are left again, which commits its changes.
func (s *Shell) do(ctx context.Context, words []string, line string) error {
	if len(words) == 0 {
		return nil
	}
	start := s.level
	path, rest := descend(start, words)
	if last := words[len(words)-1]; last == "-h" || last == "--help" {
		return s.help(ctx, path, rest[:len(rest)-1])
	}
	if len(rest) == 0 {
		return s.enter(ctx, path)
	}
	for range len(words) - len(rest) {
		_, line = crm.CutWord(line)
	}
	name := expandName(path, rest[0])
	if name == "help" || name == "?" {
		return s.help(ctx, path, rest[1:])
	}
	if err := s.enter(ctx, path); err != nil {
		return err
	}
	if name == ".." || name != "ls" && slices.Contains(navigation, name) {
		return s.navigate(ctx, name, rest[1:])
	}
	err := s.command(ctx, append([]string{name}, rest[1:]...), line)
	if start == "" && s.pending != nil {
		if err == nil {
			err = s.commit(ctx)
		}
		s.pending = nil
	}
	s.level = start
	return err
}

func (s *Shell) navigate(ctx context.Context, name string, args []string) error {
	if name == "cd" {
		if err := matchUsage("cd [LEVEL]", name, args); err != nil {
			return err
		}
		return s.cd(ctx, strings.Join(args, ""))
	}
	if err := matchUsage(name, name, args); err != nil {
		return err
	}
	if slices.Contains([]string{"quit", "exit", "bye"}, name) {
		if err := s.leaveConfigure(ctx); err != nil {
			return err
		}
		return errLeave
	}
	return s.cd(ctx, "..")
}

// cd changes the level. The target is written like a file name; "" is "..".
func (s *Shell) cd(ctx context.Context, target string) error {
	path := s.level
	if target == "" {
		target = ".."
	} else if target[0] == '/' {
		path = ""
	}
	for step := range strings.SplitSeq(target, "/") {
		next, rest := descend(path, []string{step})
		switch {
		case step == "" || step == ".":
		case step == "..":
			path, _ = splitPath(path)
		case len(rest) == 0:
			path = next
		case slices.Contains(sublevels(""), step):
			return face.Failf(face.Usage, "cd: level %s not found in %s; did you mean \"cd %s%s\"?", step, path,
				strings.Repeat("../", len(strings.Fields(path))), step)
		default:
			return face.Failf(face.Usage, "cd: unknown level %q\n  remedy: list the levels with \"ls\"", step)
		}
	}
	return s.enter(ctx, path)
}

// enter changes to a path. The configure level and those below it share a working copy.
func (s *Shell) enter(ctx context.Context, path string) error {
	if !strings.HasPrefix(path, "configure") {
		if err := s.leaveConfigure(ctx); err != nil {
			return err
		}
	} else if s.pending == nil {
		root, err := s.CIB(ctx)
		if err != nil {
			return err
		}
		s.pending = s.newSession(root)
	}
	s.level = path
	return nil
}

// leaveConfigure commits pending changes; on a terminal the user is asked. If the commit
// fails, the level is not left.
func (s *Shell) leaveConfigure(ctx context.Context) error {
	if s.pending == nil {
		return nil
	}
	if s.pending.Changed() {
		wanted, err := true, error(nil)
		if s.terminal != nil {
			wanted, err = s.confirm("There are changes pending. Do you want to commit them", true)
		}
		if err == nil && wanted {
			err = s.commit(ctx)
		}
		if err != nil {
			return err
		}
	}
	s.level, s.pending = "", nil
	return nil
}

// confirm asks a question of yes or no, unless -F or -n answers it. The answer is unattended
// if there is nobody to ask.
func (s *Shell) confirm(question string, unattended bool) (bool, error) {
	switch {
	case s.force || s.answerNo:
		return s.force, nil
	case s.terminal != nil:
		return s.ask(question)
	case s.terminalInput() != nil:
		return s.Confirm(question+"?") == nil, nil
	}
	return unattended, nil
}

// requireConsent fails if the user declines. Scripts are not asked.
func (s *Shell) requireConsent(question string) error {
	yes, err := s.confirm(question, true)
	if err == nil && !yes {
		return errors.New("not confirmed; nothing was done")
	}
	return err
}
