package sbd

import (
	"errors"
	"fmt"
	"strings"
)

// ParseFile is ParseEnvironment for callers that can do without the lines in error.
func ParseFile(text string) map[string]string {
	vars, _ := ParseEnvironment(text) // the valid lines are returned in any case
	return vars
}

// ParseEnvironment reads a file as systemd reads an EnvironmentFile (systemd.exec(5)). Since
// shells source the same file, "export" and comments after a value are accepted as well. Where
// systemd would skip a line, the first such line is returned as an error.
func ParseEnvironment(text string) (map[string]string, error) {
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(text, "\ufeff"))
	vars := map[string]string{}
	var first error
	for rest, inComment := text, false; rest != ""; {
		line, next, _ := strings.Cut(rest, "\n")
		name, assigns := assignedName(line)
		var err error
		switch trimmed := strings.Trim(line, blanks); {
		case inComment && assigns:
			inComment, err = false, errors.New("the comment above ends in a backslash, so systemd before 254 ignores this line; remove the backslash")
		case inComment || trimmed == "" || trimmed[0] == '#' || trimmed[0] == ';':
			inComment = (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
		case !assigns:
			err = errors.New("expected NAME=VALUE; correct the line, or comment it out with #")
		default:
			if value, after, ok := readValue(rest[strings.IndexByte(rest, '=')+1:]); ok {
				vars[name], next = value, after
				err = swallowedSetting(rest[:len(rest)-len(after)])
			} else {
				err = errors.New("unterminated quote; add the closing quote")
			}
		}
		if err != nil && first == nil {
			first = fmt.Errorf("line %d: %.80q: %w", 1+strings.Count(text[:len(text)-len(rest)], "\n"), line, err)
		}
		rest = next
	}
	return vars, first
}

const blanks = " \t"

// assignedName is the variable that a line assigns to.
func assignedName(line string) (string, bool) {
	left, _, found := strings.Cut(line, "=")
	words := strings.FieldsFunc(left, func(c rune) bool { return strings.ContainsRune(blanks, c) })
	if len(words) == 2 && words[0] == "export" {
		words = words[1:]
	}
	if !found || len(words) != 1 {
		return "", false
	}
	for i, c := range words[0] {
		if !(c == '_' || 'A' <= c && c <= 'Z' || 'a' <= c && c <= 'z' || i > 0 && '0' <= c && c <= '9') {
			return "", false
		}
	}
	return words[0], true
}

// readValue reads quoted strings and then bare text, in which quotes have no meaning. It returns
// the text after the value's last line.
func readValue(s string) (value, rest string, ok bool) {
	var b strings.Builder
	bare, gap := false, "" // blanks count only inside bare text
	for s != "" && s[0] != '\n' && (s[0] != '#' || gap == "") {
		c := s[0]
		if c == ' ' || c == '\t' {
			gap = s[:len(s)-len(strings.TrimLeft(s, blanks))]
			s = s[len(gap):]
			continue
		}
		if bare {
			b.WriteString(gap)
		}
		switch s, gap = s[1:], ""; {
		case !bare && (c == '"' || c == '\''):
			if s, ok = readQuoted(&b, s, c); !ok {
				return "", "", false
			}
		case c == '\\':
			escaped := s[:min(1, len(s))]
			b.WriteString(strings.TrimSuffix(escaped, "\n"))
			s, bare = s[len(escaped):], true
		default:
			b.WriteByte(c)
			bare = true
		}
	}
	_, rest, _ = strings.Cut(s, "\n")
	return b.String(), rest, true
}

// readQuoted copies a string up to its closing quote, and returns the text after that.
func readQuoted(b *strings.Builder, s string, quote byte) (rest string, closed bool) {
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == quote:
			return s[i+1:], true
		case quote == '"' && s[i] == '\\' && i+1 < len(s) && strings.IndexByte("\"\\`$\n", s[i+1]) >= 0:
			if i++; s[i] != '\n' {
				b.WriteByte(s[i])
			}
		default:
			b.WriteByte(s[i])
		}
	}
	return "", false
}

// swallowedSetting returns an error if the text of an assignment runs on into one of sbd's settings.
func swallowedSetting(assignment string) error {
	_, continued, _ := strings.Cut(assignment, "\n")
	for line := range strings.Lines(continued) {
		if name, _ := assignedName(line); strings.HasPrefix(name, "SBD_") {
			return fmt.Errorf("the value includes the line that sets %s; add the closing quote, or remove the trailing backslash", name)
		}
	}
	return nil
}
