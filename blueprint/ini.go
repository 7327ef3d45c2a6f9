package blueprint

import (
	"slices"
	"strings"
)

// kind tells what a line of an ini file is.
type kind int

const (
	other  kind = iota // blank, or not understood
	remark             // a comment
	header             // [section]
	entry              // key = value
	more               // goes on with the value of the line before
)

// line is one line, with its end, and where it belongs.
type line struct {
	text    string
	kind    kind
	section string
	key     string
}

// ini is a file of sections and "key = value" lines as oslo.config, MariaDB, uWSGI and
// RabbitMQ read them, and of shell assignments. It keeps every byte that is not changed.
type ini struct {
	mark  string // of the byte order, before everything
	lines []line
	end   string // of a line
}

// byteOrderMark may stand before everything else.
const byteOrderMark = "\ufeff"

func readINI(text string) *ini {
	f := &ini{end: "\n"}
	if strings.Contains(text, "\r\n") {
		f.end = "\r\n"
	}
	if rest, marked := strings.CutPrefix(text, byteOrderMark); marked {
		f.mark, text = byteOrderMark, rest
	}
	section, open := "", false // open: an indented line would go on with the value
	for raw := range strings.Lines(text) {
		l := line{text: raw, section: section}
		plain := strings.TrimRight(raw, " \t\r\n")
		bare := strings.TrimLeft(plain, " \t")
		name, isHeader := headerOf(bare)
		switch {
		case bare == "":
			open = false
		case open && bare != plain:
			l.kind = more
		case bare[0] == '#' || bare[0] == ';':
			l.kind, l.key, open = remark, keyOf(strings.TrimLeft(bare, "#; \t")), false
		case isHeader:
			section = name
			l.kind, l.section, open = header, section, false
		default:
			if l.key = keyOf(bare); l.key != "" {
				l.kind, open = entry, true
			}
		}
		f.lines = append(f.lines, l)
	}
	return f
}

// headerOf reads "[name]", which a comment may follow.
func headerOf(text string) (string, bool) {
	if !strings.HasPrefix(text, "[") {
		return "", false
	}
	name, _, ok := strings.Cut(text[1:], "]")
	return strings.TrimSpace(name), ok
}

// keyOf is what stands before the first "=" or ":"; programs take "-" and "_" for the same.
func keyOf(text string) string {
	i := strings.IndexAny(text, "=:")
	if i < 0 {
		return "" // a flag without value, or words
	}
	key := strings.TrimSpace(text[:i])
	if strings.ContainsAny(key, " \t") {
		return ""
	}
	return plainKey(key)
}

func plainKey(key string) string { return strings.ReplaceAll(key, "-", "_") }

// sameSection compares names as oslo.config does: only DEFAULT has to be in capitals.
func sameSection(a, b string) bool {
	return a == b || a != "DEFAULT" && b != "DEFAULT" && strings.EqualFold(a, b)
}

// find returns the last line that sets a key, which is the one that counts, or -1.
func (f *ini) find(section, key string) int {
	for i := len(f.lines) - 1; i >= 0; i-- {
		if l := f.lines[i]; l.kind == entry && l.key == plainKey(key) && sameSection(l.section, section) {
			return i
		}
	}
	return -1
}

// value is that of the entry at a line; lines that go on with it are joined by "\n".
func (f *ini) value(i int) string {
	text := f.lines[i].text
	out := []string{strings.TrimSpace(text[strings.IndexAny(text, "=:")+1:])}
	for _, l := range f.lines[i+1:] {
		if l.kind != more {
			break
		}
		out = append(out, strings.TrimSpace(l.text))
	}
	return strings.Join(out, "\n")
}

// get returns the value of a key, and whether it is there.
func (f *ini) get(section, key string) (string, bool) {
	i := f.find(section, key)
	if i < 0 {
		return "", false
	}
	return f.value(i), true
}

// ReadOption returns the value of an option in an oslo.config file, and whether the file sets it.
func ReadOption(text, section, key string) (string, bool) {
	value, ok := readINI(text).get(section, key)
	if n := len(value); n > 1 && value[0] == value[n-1] && (value[0] == '"' || value[0] == '\'') {
		value = value[1 : n-1]
	}
	return strings.ReplaceAll(value, "$$", "$"), ok
}

// set gives a key a value: in its line if it has one, else beside its commented default,
// else at the end of its section. between stands between a new key and its value.
func (f *ini) set(section, key, value, between string) {
	if i := f.find(section, key); i >= 0 {
		if f.value(i) != value {
			f.exchange(i, value)
		}
		return
	}
	l := line{text: key + between + value + f.end, kind: entry, section: section, key: plainKey(key)}
	at := f.place(section, key)
	if at < 0 {
		at = len(f.lines)
		f.closeLine(at)
		if at > 0 && strings.TrimSpace(f.lines[at-1].text) != "" {
			f.insert(at, line{text: f.end, section: f.lines[at-1].section})
			at++
		}
		f.insert(at, line{text: "[" + section + "]" + f.end, kind: header, section: section})
		at++
	}
	// An indented line that went on with nothing would go on with the new one.
	for at < len(f.lines) && strings.TrimLeft(f.lines[at].text, " \t") != f.lines[at].text && strings.TrimSpace(f.lines[at].text) != "" {
		at++
	}
	f.closeLine(at)
	f.insert(at, l)
}

// exchange puts another value into a line, and drops the lines that went on with the old one.
func (f *ini) exchange(i int, value string) {
	text := f.lines[i].text
	from := strings.IndexAny(text, "=:") + 1
	for from < len(text) && (text[from] == ' ' || text[from] == '\t') {
		from++
	}
	end := text[len(strings.TrimRight(text, "\r\n")):]
	f.lines[i].text = text[:from] + value + end
	last := i + 1
	for last < len(f.lines) && f.lines[last].kind == more {
		last++
	}
	f.lines = slices.Delete(f.lines, i+1, last)
}

// place is the number of the line before which a new key belongs, -1 if its section is
// not there.
func (f *ini) place(section, key string) int {
	at := -1
	if section == "" {
		at = 0
	}
	for i, l := range f.lines {
		switch {
		case !sameSection(l.section, section) || l.kind == other:
		case l.kind == remark && l.key == plainKey(key):
			at = i + 1
			for at < len(f.lines) && f.lines[at].kind == more {
				at++
			}
			return at
		case l.kind != remark || section == "":
			at = i + 1
		}
	}
	return at
}

// closeLine ends the line before a place, if the file ended without.
func (f *ini) closeLine(at int) {
	if at > 0 && !strings.HasSuffix(f.lines[at-1].text, "\n") {
		f.lines[at-1].text += f.end
	}
}

func (f *ini) insert(at int, l line) { f.lines = slices.Insert(f.lines, at, l) }

// drop removes a key, however often it is set.
func (f *ini) drop(section, key string) {
	for i := f.find(section, key); i >= 0; i = f.find(section, key) {
		last := i + 1
		for last < len(f.lines) && f.lines[last].kind == more {
			last++
		}
		f.lines = slices.Delete(f.lines, i, last)
	}
}

// String is the file's text.
func (f *ini) String() string {
	var b strings.Builder
	b.WriteString(f.mark)
	for _, l := range f.lines {
		b.WriteString(l.text)
	}
	return b.String()
}
