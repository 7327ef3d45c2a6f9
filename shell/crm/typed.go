package crm

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"mainstay/cib"
)

// codeCharacters marks a warning about characters that came with copying.
const codeCharacters = "characters"

// Quotes as word processors, chats and web pages make them of " and '.
const (
	doubleQuotes = "“”„‟″"
	singleQuotes = "‘’‚‛′"
)

// slip tells of characters that a word has only by mistake, unless they are in quotes.
func slip(r rune) bool {
	return invisible(r) || exoticBlank(r) || strings.ContainsRune(doubleQuotes+singleQuotes, r)
}

func invisible(r rune) bool { return unicode.Is(unicode.Cf, r) }

func exoticBlank(r rune) bool { return r != ' ' && unicode.Is(unicode.Zs, r) }

// mender reads what was copied from a web page, a chat or a word processor as it was
// meant: typographic quotes around a word as quotes, any blank as a blank, invisible
// characters as nothing. Between quotes everything stays. It warns of each.
type mender struct {
	quote    byte // that is open at the end of the line before
	problems []cib.Problem
}

// line mends one line; most are plain.
func (m *mender) line(line string, n int) string {
	odd := strings.IndexFunc(line, slip) >= 0
	if !odd && m.quote == 0 && !strings.ContainsAny(line, `"'`) || !utf8.ValidString(line) {
		return line
	}
	var out strings.Builder
	before := ' '
	for i := 0; i < len(line); {
		r, size := utf8.DecodeRuneInString(line[i:])
		next, _ := utf8.DecodeRuneInString(line[i+size:])
		text := line[i : i+size]
		switch {
		case r == '\\' && m.quote != '\'' && i+1 < len(line):
			size += utf8.RuneLen(next)
			text = line[i : i+size]
		case m.quote != 0 && r == rune(m.quote):
			m.quote = 0
		case m.quote == 0 && (r == '"' || r == '\''):
			m.quote = byte(r)
		case invisible(r) && before >= 0x80 && next >= 0x80 && !slip(before) && !slip(next):
			// It joins letters or signs, as in many scripts.
		case invisible(r) && m.quote != 0:
			m.warn(n, fmt.Sprintf("quoted text contains an invisible character (%U)", r), "remove it if it was pasted by accident")
		case exoticBlank(r) && m.quote != 0 && !strings.Contains(line[:i], "description="):
			m.warn(n, fmt.Sprintf("quoted text contains a %s", blankName(r)), "remove it or replace it with a regular space if it was pasted by accident")
		case m.quote != 0:
		case invisible(r):
			m.warn(n, fmt.Sprintf("ignoring an invisible character (%U)", r), "it was probably pasted by accident; retype the word")
			text = ""
		case exoticBlank(r):
			m.warn(n, fmt.Sprintf("treating a %s as a regular space", blankName(r)), "it was probably pasted by accident; replace it with a regular space")
			text = " "
		case before == ' ' || before == '\t' || before == '=':
			if word := typographic(line[i:]); word > 0 {
				m.warn(n, fmt.Sprintf("treating the typographic quote %c as \"", r), "use \" or '")
				_, last := utf8.DecodeLastRuneInString(line[i : i+word])
				text = Quote(line[i+size : i+word-last])
				size = word
			}
		}
		out.WriteString(text)
		if text != "" {
			before, _ = utf8.DecodeLastRuneInString(text)
		}
		i += size
	}
	return out.String()
}

// typographic is the length of a text in typographic quotes that begins here, 0 if none does.
func typographic(s string) int {
	open, size := utf8.DecodeRuneInString(s)
	kind := doubleQuotes
	if strings.ContainsRune(singleQuotes, open) {
		kind = singleQuotes
	} else if !strings.ContainsRune(doubleQuotes, open) {
		return 0
	}
	for i, r := range s[size:] {
		end := size + i + utf8.RuneLen(r)
		if strings.ContainsRune(kind, r) && (end == len(s) || strings.ContainsAny(s[end:end+1], " \t\\")) {
			return end
		}
	}
	return 0
}

// warn notes a slip, once for each line.
func (m *mender) warn(n int, msg, remedy string) {
	if len(m.problems) > 0 && m.problems[len(m.problems)-1].Line == n {
		return
	}
	m.problems = append(m.problems, cib.Problem{Line: n, Severity: cib.Warning, Code: codeCharacters, Msg: msg, Remedy: remedy})
}

func blankName(r rune) string {
	if r == '\u00a0' || r == '\u202f' {
		return "no-break space"
	}
	return fmt.Sprintf("Unicode space (%U)", r)
}
