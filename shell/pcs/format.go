package pcs

import (
	"encoding/json"
	"fmt"
	"strings"
)

// object is a JSON object.
type object = map[string]any

// views are the forms of a listing that --output-format selects.
type views struct {
	text func() error
	json func() any
	cmd  func() []string // nil if there is no such form
}

// show prints the selected form of a listing.
func (s *shell) show(v views) error {
	switch format := s.opt.get("output-format"); {
	case format == "" || format == "text":
		return v.text()
	case format == "json":
		encoder := json.NewEncoder(&s.out)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(v.json()); err != nil {
			return fmt.Errorf("cannot encode JSON: %w", err)
		}
	case format == "cmd" && v.cmd != nil:
		if commands := v.cmd(); len(commands) > 0 {
			s.print("%s\n", strings.Join(commands, ";\n"))
		}
	case v.cmd == nil:
		return fmt.Errorf("Unknown value '%s' for '--output-format' option. Supported values are: 'json', 'text'", format)
	default:
		return fmt.Errorf("Unknown value '%s' for '--output-format' option. Supported values are: 'cmd', 'json', 'text'", format)
	}
	return nil
}

// printing returns a text view that prints the result of text.
func (s *shell) printing(text func() string) func() error {
	return func() error {
		s.print("%s", text())
		return nil
	}
}

// continued joins the lines of one shell command, and omits empty ones.
func continued(first string, more ...string) string {
	for _, line := range more {
		if line != "" {
			first += " \\\n  " + line
		}
	}
	return first
}

// labelled puts a keyword before words, unless there are none.
func labelled(keyword, words string) string {
	if words == "" {
		return ""
	}
	return keyword + " " + words
}

// shellQuote protects words from a shell, and joins those that are not empty.
func shellQuote(words ...string) string {
	var out []string
	for _, w := range words {
		if strings.Trim(w, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@%+=:,./-_") != "" {
			w = "'" + strings.ReplaceAll(w, "'", `'"'"'`) + "'"
		}
		if w != "" {
			out = append(out, w)
		}
	}
	return strings.Join(out, " ")
}

// shellPairs returns NAME=VALUE words for a shell.
func shellPairs(ps []pair) string {
	words := make([]string, len(ps))
	for i, p := range ps {
		words[i] = p.name + "=" + p.value
	}
	return shellQuote(words...)
}
