package conf

import (
	"slices"
	"strings"
)

// Place identifies a section of a file, which need not exist.
type Place struct {
	Path string // names of the enclosing sections and its own, as in "quorum.device"
	// Key and Value select one of several sections with the same path.
	Key, Value string
}

// Get returns the value of a key, or "". The last of several values applies.
func (s Section) Get(name string) string {
	for _, k := range slices.Backward(s.Keys) {
		if k.Name == name {
			return k.Value
		}
	}
	return ""
}

// All returns the sections at a path below s, in file order.
func (s Section) All(path string) []Section {
	if path == "" {
		return []Section{s}
	}
	name, rest, _ := strings.Cut(path, ".")
	var out []Section
	for _, sub := range s.Sections {
		if sub.Name == name {
			out = append(out, sub.All(rest)...)
		}
	}
	return out
}

// Find returns the first section at a place below s.
func (s Section) Find(at Place) (Section, bool) {
	for _, sub := range s.All(at.Path) {
		if at.Key == "" || sub.Get(at.Key) == at.Value {
			return sub, true
		}
	}
	return Section{}, false
}

// SetKeyAt returns the text of a well-formed file with a key set, or removed if value is "".
// It creates missing sections, and preserves all other lines.
func SetKeyAt(text []byte, at Place, name, value string) []byte {
	file, _ := Outline(text, "")
	section, found := file.Find(at)
	if !found && value == "" {
		return text
	}
	if !found {
		text = addSection(text, at)
		file, _ = Outline(text, "")
		section, _ = file.Find(at)
	}
	lines := strings.Split(string(text), "\n")
	position := section.Line
	if len(section.Keys) > 0 {
		position = section.Keys[len(section.Keys)-1].Line
	}
	for _, k := range slices.Backward(section.Keys) {
		if k.Name == name {
			position = k.Line - 1
			lines = slices.Delete(lines, position, position+1)
		}
	}
	if value != "" {
		lines = slices.Insert(lines, position, indentFor(at.Path)+name+": "+value)
	}
	return []byte(strings.Join(lines, "\n"))
}

// RemoveSection returns the text of a well-formed file without a section.
func RemoveSection(text []byte, at Place) []byte {
	file, _ := Outline(text, "")
	section, found := file.Find(at)
	if !found {
		return text
	}
	lines := strings.Split(string(text), "\n")
	return []byte(strings.Join(slices.Delete(lines, section.Line-1, findClosingLine(lines, section)+1), "\n"))
}

// addSection appends a section to its parent.
func addSection(text []byte, at Place) []byte {
	dot := strings.LastIndexByte(at.Path, '.')
	parentPath := at.Path[:max(dot, 0)]
	indent := indentFor(parentPath)
	added := []string{indent + at.Path[dot+1:] + " {"}
	if at.Key != "" {
		added = append(added, indentFor(at.Path)+at.Key+": "+at.Value)
	}
	added = append(added, indent+"}")
	if parentPath == "" {
		return []byte(strings.TrimRight(string(text), "\n") + "\n\n" + strings.Join(added, "\n") + "\n")
	}
	file, _ := Outline(text, "")
	parent, found := file.Find(Place{Path: parentPath})
	if !found {
		return addSection(addSection(text, Place{Path: parentPath}), at)
	}
	lines := strings.Split(string(text), "\n")
	return []byte(strings.Join(slices.Insert(lines, findClosingLine(lines, parent), added...), "\n"))
}

// indentFor returns the indentation of the lines in a section.
func indentFor(path string) string {
	if path == "" {
		return ""
	}
	return strings.Repeat("    ", strings.Count(path, ".")+1)
}

// findClosingLine returns the index of the line that ends a section.
func findClosingLine(lines []string, section Section) int {
	depth := 0
	for i := section.Line - 1; i < len(lines); i++ {
		switch kind, _ := lineOf(lines[i]); kind {
		case opens:
			depth++
		case closes:
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return len(lines) - 1
}
