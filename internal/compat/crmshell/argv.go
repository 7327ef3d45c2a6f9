package crmshell

import (
	"slices"
	"strings"

	"mainstay/shell/crm"
)

// readCommand turns the program's arguments into a command, as words and as a line.
func (s *Shell) readCommand(args []string) (words []string, line string) {
	hasBlank := func(i int) bool { return strings.ContainsAny(args[i], " \t") }
	if len(args) > 0 && (hasBlank(0) || len(args) == 2 && hasBlank(1)) { // a whole command in quotes
		return crm.Words(strings.Join(args, " ")), quoted(args)
	}
	words, complete := splitWords(joinArguments(args))
	if !complete { // crmsh fails, so nothing relies on another reading
		return args, quoted(args)
	}
	for _, a := range args {
		// The value may be a password, so the warning does not show it.
		name, value, isPair := strings.Cut(a, "=")
		if !isPair {
			name, value = "an argument", a
		}
		if !slices.Contains(words, a) && strings.ContainsAny(strings.Trim(value, `"'`), `"'\`) {
			s.WarnTolerated("as in crmsh, quotes and backslashes in the value of %s are interpreted", name)
		}
	}
	return words, quoted(words)
}

// joinArguments builds the line that crmsh parses. Only arguments with a space are protected, so
// quotes in the others are syntax: programs that run crm without a shell rely on that.
func joinArguments(args []string) string {
	parts := slices.Clone(args)
	for i, a := range args {
		switch {
		case a == "" && i > 1 && i == len(args)-1 && args[i-2] == "set": // crmsh would miss the value
			parts[i] = `""`
		case !strings.Contains(a, " "):
		case !strings.Contains(a, `"`):
			parts[i] = `"` + a + `"`
		case !strings.Contains(a, "'"):
			parts[i] = "'" + a + "'"
		case strings.HasPrefix(a, "<"): // XML, which is invalid without its quotes
			parts[i] = crm.Quote(a)
		}
	}
	return strings.Join(parts, " ")
}

// splitWords splits a line as a POSIX shell does, without expansions. Unlike crm.Words, it knows
// neither comments nor statements. The line is incomplete if it ends inside a quote or an escape.
func splitWords(line string) (words []string, complete bool) {
	var word []byte
	var quote byte
	inWord := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case quote == 0 && strings.IndexByte(" \t\r\n", c) >= 0:
			if inWord {
				words = append(words, string(word))
			}
			word, inWord = nil, false
			continue
		case c == '\\' && i+1 == len(line):
			return nil, false
		case c == '\\' && (quote == 0 || quote == '"' && (line[i+1] == '"' || line[i+1] == '\\')):
			i++
			word = append(word, line[i])
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case c == quote:
			quote = 0
		default:
			word = append(word, c)
		}
		inWord = true
	}
	if inWord {
		words = append(words, string(word))
	}
	return words, quote == 0
}

// quoted joins words so that the shell's own language reads the same words. A word that holds
// blanks and is no value is a part of a statement, to be read as it is.
func quoted(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		name, value, pair := strings.Cut(a, "=")
		switch special := " \t\n\"'\\"; {
		case pair && strings.ContainsAny(value, special) && !strings.ContainsAny(name, special):
			out[i] = name + "=" + crm.Quote(value)
		case strings.ContainsAny(a, special) && !strings.ContainsAny(a, " \t\n"),
			(a == "" || strings.ContainsAny(a, special)) && expectsValue(args[:i]):
			out[i] = crm.Quote(a)
		default:
			out[i] = a
		}
	}
	return strings.Join(out, " ")
}

// expectsValue reports whether the next word is the operand of a comparison, the path or recipient
// of an alert, or the value of "set".
func expectsValue(before []string) bool {
	if len(before) < 2 {
		return false
	}
	command, last := before[len(before)-2], before[len(before)-1]
	operator := last[strings.LastIndexByte(last, ':')+1:]
	return command == "set" || command == "alert" ||
		slices.Contains([]string{"eq", "ne", "lt", "lte", "gt", "gte", "to"}, operator)
}
