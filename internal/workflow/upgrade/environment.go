package upgrade

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// parseEnvironment reads an EnvironmentFile (systemd.exec(5)).
func parseEnvironment(text string) []string {
	var env []string
	for text != "" {
		line, rest, _ := strings.Cut(text, "\n")
		name, _, assigns := strings.Cut(line, "=")
		if trimmed := strings.TrimSpace(name); assigns && trimmed != "" && !strings.ContainsAny(trimmed[:1], "#;") {
			var value string
			value, rest = cutValue(text[len(name)+1:])
			env = append(env, trimmed+"="+value)
		}
		text = rest
	}
	return env
}

// cutValue reads the value of an assignment. Quotes count only before any unquoted text.
func cutValue(text string) (value, rest string) {
	var out []byte
	var quote byte
	keep, bare := 0, false // keep is the length without trailing white space
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quote != '\'' && i+1 < len(text):
			if i++; text[i] != '\n' {
				if quote == '"' && !strings.Contains("\"\\`$", text[i:i+1]) {
					out = append(out, c)
				}
				out = append(out, text[i])
			}
			keep, bare = len(out), bare || quote == 0
		case quote != 0 && c == quote:
			quote = 0
		case quote != 0:
			out = append(out, c)
			keep = len(out)
		case c == '\n':
			return string(out[:keep]), text[i+1:]
		case !bare && (c == '"' || c == '\''):
			quote = c
		case c == ' ' || c == '\t' || c == '\r':
			if bare {
				out = append(out, c)
			}
		default:
			out = append(out, c)
			keep, bare = len(out), true
		}
	}
	return string(out[:keep]), ""
}

// expandArguments substitutes variables as in ExecStart (systemd.service(5)): ${NAME} within an
// argument, and $NAME as a whole argument that is split into words.
func expandArguments(args, env []string) []string {
	getenv := func(name string) string {
		for _, e := range slices.Backward(env) {
			if value, ok := strings.CutPrefix(e, name+"="); ok {
				return value
			}
		}
		return ""
	}
	variable := regexp.MustCompile(`\$\$|\$\{[^}]*\}`)
	var out []string
	for _, arg := range args {
		if len(arg) > 1 && arg[0] == '$' && arg[1] != '{' && arg[1] != '$' {
			out = append(out, splitWords(getenv(arg[1:]))...)
			continue
		}
		out = append(out, variable.ReplaceAllStringFunc(arg, func(s string) string {
			if s == "$$" {
				return "$"
			}
			return getenv(s[2 : len(s)-1])
		}))
	}
	return out
}

func splitWords(text string) []string {
	var words []string
	var word []rune
	var quote rune
	begun, escaped := false, false
	for _, c := range text + " " {
		switch {
		case escaped:
			word, escaped = append(word, c), false
		case c == '\\':
			begun, escaped = true, true
		case quote != 0 && c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			begun, quote = true, c
		case quote != 0 || !unicode.IsSpace(c):
			word, begun = append(word, c), true
		case begun:
			words, word, begun = append(words, string(word)), nil, false
		}
	}
	return words
}
