package blueprint

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"mainstay/conf"
	"mainstay/internal/pure/errlimit"
)

// outlineReader reads the syntax of a description. Besides "key: value" and "section { … }", it
// accepts the equivalent spellings of INI and YAML files.
type outlineReader struct {
	file     string
	root     conf.Section
	problems []conf.Problem

	line   int
	open   *conf.Section // nil at the top level
	closer closer
	indent int // of the line that opened the section
	limit  errlimit.Counter
}

// closer is what ends the open section.
type closer int

const (
	byBrace  closer = iota // nodes {
	byIndent               // nodes:
	byKey                  // [nodes] lasts until another section or a top-level key
)

func readOutline(text, file string) (conf.Section, []conf.Problem) {
	r := &outlineReader{file: file}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", byteOrderMark, "", "\u00a0", " ", "“", `"`, "”", `"`, "‘", "'", "’", "'").Replace(text)
	for i, raw := range strings.Split(text, "\n") {
		r.line = i + 1
		line := strings.TrimSpace(stripComment(raw))
		if line == "" || line == "---" {
			continue
		}
		indent := len(raw) - len(strings.TrimLeft(raw, " \t"))
		if r.open != nil && r.closer == byIndent && indent <= r.indent && line[0] != '-' && line[0] != '{' {
			r.closeSection()
		}
		r.readLine(line, indent)
	}
	if r.open != nil && r.closer == byBrace {
		r.line = r.open.Line
		r.fail(r.open.Name, "add the missing brace", "section is not closed")
	}
	r.closeSection()
	return r.root, r.problems
}

// stripComment removes a comment that begins the line or follows white space.
func stripComment(line string) string {
	for i := range len(line) {
		if (i == 0 || line[i-1] == ' ' || line[i-1] == '\t') && (line[i] == '#' || line[i] == ';' || strings.HasPrefix(line[i:], "//")) {
			return line[:i]
		}
	}
	return line
}

func (r *outlineReader) fail(key, remedy, format string, args ...any) {
	p := conf.Problem{File: r.file, Line: r.line, Severity: conf.Error, Key: errlimit.Shorten(key),
		Msg: fmt.Sprintf(format, args...), Remedy: remedy}
	if r.limit.Admit(string(p.Severity), &p.Msg, &p.Remedy) {
		r.problems = append(r.problems, p)
	}
}

func (r *outlineReader) readLine(line string, indent int) {
	if fields, ok := strings.CutPrefix(line, "- {"); ok && r.open != nil && strings.HasSuffix(fields, "}") { // a list item in YAML's flow style
		r.readSectionEntries(strings.TrimSuffix(fields, "}"))
		return
	}
	if name, rest, found := strings.Cut(line, "{"); found {
		name = strings.TrimRight(name, ":= \t")
		switch {
		case name == "" && r.open != nil && r.closer == byIndent && len(r.open.Keys) == 0:
			r.closer = byBrace
		case name == "":
			r.fail("", "add the section name before the brace", "section has no name")
		case r.open != nil && r.closer == byBrace:
			r.fail(r.open.Name+"."+name, "use NAME: ADDRESS, or close the section "+r.open.Name, "sections cannot be nested")
		default:
			r.openSection(name, byBrace, indent)
		}
		line = rest
	}
	line, rest, closed := strings.Cut(line, "}")
	r.readEntries(strings.TrimSpace(line), indent)
	if closed && (r.open == nil || r.closer != byBrace || strings.Trim(rest, " \t,;") != "") {
		r.fail("", "remove it, or start a new line after it", "unexpected closing brace")
	}
	if closed {
		r.closeSection()
	}
}

// readEntries reads the part of a line that has no brace.
func (r *outlineReader) readEntries(text string, indent int) {
	if text == "" {
		return
	}
	if name, ok := strings.CutPrefix(text, "["); ok && strings.HasSuffix(name, "]") {
		if r.closeSection(); name != "DEFAULT]" {
			r.openSection(strings.TrimSuffix(name, "]"), byKey, indent)
		}
		return
	}
	name, value, paired := cutPair(text)
	if r.open != nil && r.closer == byKey && isTopLevelKey(name) && !isNodeLine(name, value) {
		r.closeSection()
	}
	switch {
	case r.open == nil && value == "" && (paired || isSection(normalizeKey(name))):
		r.openSection(name, byIndent, indent)
	case r.open == nil && paired:
		r.root.Keys = append(r.root.Keys, conf.Pair{Name: normalizeKey(name), Value: value, Line: r.line})
	case r.open != nil && r.closer == byIndent && isTopLevelKey(r.open.Name): // a list or a value on its own line
		r.open.Keys = append(r.open.Keys, conf.Pair{Value: unquote(strings.TrimPrefix(text, "- "))})
	case paired:
		r.readSectionEntries(strings.TrimPrefix(text, "- "))
	default:
		r.fail("", `use "key: value", "section {" or "}"`, "cannot parse %q as a key or a section", text)
	}
}

// readSectionEntries reads pairs that commas or semicolons separate.
func (r *outlineReader) readSectionEntries(text string) {
	for i, part := range strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == ';' }) {
		if name, value, paired := cutPair(part); paired || i == 0 {
			r.open.Keys = append(r.open.Keys, conf.Pair{Name: name, Value: value, Line: r.line})
		} else {
			r.open.Keys[len(r.open.Keys)-1].Value += " " + part
		}
	}
}

func (r *outlineReader) openSection(name string, by closer, indent int) {
	r.closeSection()
	r.open, r.closer, r.indent = &conf.Section{Name: normalizeKey(name), Line: r.line}, by, indent
}

func (r *outlineReader) closeSection() {
	switch {
	case r.open == nil:
	case r.closer == byIndent && isTopLevelKey(r.open.Name):
		var values []string
		for _, p := range r.open.Keys {
			values = append(values, p.Value)
		}
		r.root.Keys = append(r.root.Keys, conf.Pair{Name: r.open.Name, Value: strings.Join(values, " "), Line: r.open.Line})
	default:
		r.root.Sections = append(r.root.Sections, *r.open)
	}
	r.open = nil
}

// joinRecords turns a YAML list of nodes with the fields name, address and tunnel into one pair per
// node. It leaves other sections alone, including those with a node that is called "name".
func joinRecords(pairs []conf.Pair) []conf.Pair {
	if !slices.ContainsFunc(pairs, func(p conf.Pair) bool {
		return normalizeKey(p.Name) == "name" && !strings.Contains(p.Value, " ") && !isAddress(p.Value)
	}) {
		return pairs
	}
	var joined []conf.Pair
	var record map[string]string
	last := 0
	for _, p := range pairs {
		field := map[string]string{"name": "name", "address": "address", "ip": "address", "tunnel": "tunnel"}[normalizeKey(p.Name)]
		if field == "" {
			joined = append(joined, p)
			continue
		}
		if _, repeated := record[field]; repeated || record == nil {
			record, last = map[string]string{}, len(joined)
			joined = append(joined, conf.Pair{Line: p.Line})
		}
		record[field] = p.Value
		joined[last].Name, joined[last].Value = record["name"], ""
		if record["address"] != "" {
			joined[last].Value = record["address"] + " " + record["tunnel"]
		}
	}
	return joined
}

// isNodeLine recognizes a node that has the name of a key, such as "ceph = 10.0.0.21".
func isNodeLine(name, value string) bool {
	words, key := splitList(value), normalizeKey(name)
	return key != "address" && key != "public" && len(words) > 0 && isAddress(words[0])
}

func isAddress(text string) bool {
	_, err := netip.ParseAddr(text)
	return err == nil
}

// cutPair splits "name: value" or "name = value".
func cutPair(text string) (name, value string, found bool) {
	i := strings.IndexAny(text, ":=")
	if i < 0 {
		return unquote(text), "", false
	}
	return unquote(text[:i]), unquote(strings.TrimRight(text[i+1:], ",; \t")), true
}

func unquote(text string) string {
	text = strings.TrimSpace(text)
	for _, quote := range []string{`"`, "'"} {
		if strings.Count(text, quote) == 2 && strings.HasPrefix(text, quote) && strings.HasSuffix(text, quote) {
			return strings.TrimSpace(strings.Trim(text, quote))
		}
	}
	return text
}

func normalizeKey(name string) string {
	return strings.ReplaceAll(strings.ToLower(unquote(name)), "-", "_")
}

func isTopLevelKey(name string) bool {
	return slices.ContainsFunc(keys(), func(k key) bool { return k.name == normalizeKey(name) })
}

// splitList splits a value at white space and commas, and drops brackets and quotes.
func splitList(value string) []string {
	return strings.FieldsFunc(value, func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`,[]"'`, c) })
}
