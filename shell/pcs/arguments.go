package pcs

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// unlimited is the maxArgs of a command that takes a list. It must use or refuse every
// element, which TestEveryArgumentCounts checks.
const unlimited = math.MaxInt

// globalOptions are accepted by every command. --force also permits a change without quorum.
var globalOptions = []string{"debug", "force"}

// pcsdOptions tune requests to pcsd. Scripts pass them, so they cause a warning only.
var pcsdOptions = []string{"request-timeout", "skip-offline", "token"}

// CIBFile returns the file that a command line names with -f. It returns "" if there is
// none, or if Run will refuse the line without reading a CIB.
func CIBFile(args []string) string {
	var s shell
	words, err := s.opt.read(args)
	if err != nil {
		return ""
	}
	if c, rest, _ := lookup(words); c == nil || c.unsupported || s.checkArguments(c, rest) != nil {
		return ""
	}
	return s.opt.get("f")
}

// signature returns the limit on arguments and the options of a command. A deprecated
// spelling has those of its replacement.
func (c *command) signature() (maxArgs int, options []string) {
	if c.instead != "" {
		c, _, _ = lookup(strings.Fields(c.instead)[1:])
	}
	options = strings.Fields(c.options)
	if !c.apart {
		options = append(options, "f")
	}
	return c.maxArgs, options
}

// checkArguments refuses what a command does not declare. It runs before every command.
func (s *shell) checkArguments(c *command, args []string) error {
	if c.unsupported {
		return nil
	}
	maxArgs, options := c.signature()
	if err := s.opt.allow(options...); err != nil {
		return err
	}
	if len(args) > maxArgs {
		s.fault("%v", unexpected(args[maxArgs]))
		return usageError{c.path}
	}
	if s.opt.has("before") && s.opt.has("after") {
		return errors.New("you cannot specify both --before and --after")
	}
	if _, err := s.opt.waitSeconds(); err != nil {
		return err
	}
	for _, name := range pcsdOptions {
		if s.opt.has(name) {
			s.warn("Warning: '--%s' has no effect: Mainstay does not use pcsd", name)
		}
	}
	return nil
}

// allow refuses all options but the global ones and those named. A command with several
// forms calls it again for the form in use.
func (o *options) allow(names ...string) error {
	var refused []string
	for _, name := range slices.Sorted(maps.Keys(o.set)) {
		if !slices.Contains(globalOptions, name) && !slices.Contains(names, name) && !slices.Contains(names, name+"="+o.set[name]) {
			refused = append(refused, withDashes(name))
		}
	}
	switch len(refused) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("Specified option %s is not supported in this command", quote(refused))
	}
	return fmt.Errorf("Specified options %s are not supported in this command", quote(refused))
}

// withDashes spells an option as it is typed.
func withDashes(name string) string {
	if len(name) == 1 {
		return "-" + name
	}
	return "--" + name
}

// unexpected is the error for an argument that a command cannot use.
func unexpected(arg string) error { return fmt.Errorf("unexpected argument '%s'", arg) }

// keepPairs reads options as the older commands of pcs do: it ignores words without "=", and the
// last value of a name counts.
func (s *shell) keepPairs(words []string) []string {
	var out []string
	for i, w := range words {
		name, _, isPair := strings.Cut(w, "=")
		switch {
		case !isPair:
			s.warn("Warning: ignoring argument '%s'", w)
		case slices.ContainsFunc(words[i+1:], func(later string) bool { return strings.HasPrefix(later, name+"=") }):
			s.warn("Warning: option '%s' is repeated, using its last value", name)
		default:
			out = append(out, w)
		}
	}
	return out
}

// dropBareWords applies keepPairs to the arguments of "update", for which programs reuse those
// of "create", including the agent.
func (s *shell) dropBareWords(id string, words []string) []string {
	head, parts := split(words, "op", "meta")
	if p := s.exact(id); p != nil {
		if p.Up.Elem.Name() == "resources" && slices.Contains(head, "clone") {
			return words // to be refused: the resource would silently remain a single instance
		}
		head = slices.DeleteFunc(head, func(w string) bool {
			return w == "params" || w == p.Elem.Get("type") || w == agentOf(p.Elem).String()
		})
	}
	out := s.keepPairs(head)
	for _, p := range parts {
		if p.key == "meta" {
			out = append(append(out, p.key), s.keepPairs(p.words)...)
			continue
		}
		for i, w := range p.words {
			switch {
			case strings.Contains(w, "=") && i > 0:
				out = append(out, w)
			case strings.Contains(w, "=") || i+1 < len(p.words) && strings.Contains(p.words[i+1], "="):
				out = append(out, p.key, w)
			default: // an operation without options
				s.warn("Warning: ignoring argument '%s'", w)
			}
		}
	}
	return out
}
