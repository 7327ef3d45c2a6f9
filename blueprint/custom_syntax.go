package blueprint

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// scope selects hosts by role or name. The empty scope selects all.
type scope []string

// The ranks of scopes. A higher rank overrides a lower one.
const (
	notSelected = iota
	selectedByDefault
	selectedByRole
	selectedByName
)

func (s scope) rank(c *Cloud, n Node) int {
	switch {
	case len(s) == 0:
		return selectedByDefault
	case slices.Contains(s, n.Name):
		return selectedByName
	case slices.Contains(s, "controllers") && slices.Contains(c.Nodes, n),
		slices.Contains(s, "computes") && (c.Hyperconverged || slices.Contains(c.Computes, n)):
		return selectedByRole
	}
	return notSelected
}

// selectFor returns the entries that apply to a node, the most specific last.
func selectFor[T interface{ rank(*Cloud, Node) int }](c *Cloud, n Node, all []T) []T {
	out := slices.DeleteFunc(slices.Clone(all), func(x T) bool { return x.rank(c, n) == notSelected })
	slices.SortStableFunc(out, func(a, b T) int { return a.rank(c, n) - b.rank(c, n) })
	return out
}

// scopedSection is "KIND [SUBJECT] [on HOSTS] {", with the lines up to its closing brace.
type scopedSection struct {
	scope
	kind, subject string
	line          int
	body          []numberedLine
}

type numberedLine struct {
	number int
	text   string
}

// cutScopedSections blanks the sections "settings", "files" and "provider" in a description, and
// returns them. The general syntax would split their values at commas, semicolons and braces.
func (r *reader) cutScopedSections(text string) (rest string, sections []scopedSection) {
	heading := regexp.MustCompile(`(?i)^(settings|files|provider)(\s[^{]*?)?[\s:=]*\{(.*)$`)
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", byteOrderMark, "", "\u00a0", " ").Replace(text)
	all, open := strings.Split(text, "\n"), false
	for i, raw := range all {
		bare := strings.TrimSpace(stripComment(raw))
		switch match := heading.FindStringSubmatch(bare); {
		case !open && match == nil:
			continue
		case !open:
			sections = append(sections, r.readHeading(i+1, strings.ToLower(match[1]), splitList(match[2])))
			if open = !strings.HasSuffix(bare, "}"); match[3] != "" {
				r.fail(i+1, match[1], "put each entry and the closing brace on its own line", "text follows the brace")
			}
		case bare == "}":
			open = false
		case bare != "":
			last := &sections[len(sections)-1]
			last.body = append(last.body, numberedLine{i + 1, strings.TrimSpace(raw)})
		}
		all[i] = ""
	}
	if open {
		last := sections[len(sections)-1]
		r.fail(last.line, last.kind, "add a line with the missing brace", "section is not closed")
	}
	return strings.Join(all, "\n"), sections
}

func (r *reader) readHeading(line int, kind string, words []string) scopedSection {
	s := scopedSection{kind: kind, line: line}
	if kind != "files" && len(words) > 0 {
		s.subject, words = words[0], words[1:]
	}
	if len(words) > 1 && strings.EqualFold(words[0], "on") {
		s.scope = words[1:]
	} else if len(words) > 0 {
		r.fail(line, kind, `use "on controllers", "on computes" or "on HOST"`, "unexpected word %q", words[0])
	}
	return s
}

// readScopedSections needs the cloud's nodes and services.
func (r *reader) readScopedSections(sections []scopedSection) {
	hosts := slices.Concat([]string{"controllers", "computes"}, listNames(r.cloud.Nodes), listNames(r.cloud.Computes))
	for _, s := range sections {
		for _, name := range s.scope {
			if !slices.Contains(hosts, name) {
				r.fail(s.line, s.kind, "use controllers, computes or the name of a listed node",
					"unknown host %q", name)
			}
		}
		switch s.kind {
		case "settings":
			r.readCustomSettings(s)
		case "files":
			r.readCustomFiles(s)
		case "provider":
			r.readProvider(s)
		}
	}
	r.checkProviders()
}

// readCustomSettings never quotes a line in an error, because it could contain a password.
func (r *reader) readCustomSettings(s scopedSection) {
	r.checkTarget(s.line, s.kind, s.subject)
	assignment := regexp.MustCompile(`^([\w.-]+)\s*([=:<])\s*("[^"]*"|'[^']*'|.*?)(\s+#.*)?$`)
	section, seen := "", map[string]int{}
	for _, l := range s.body {
		if name, ok := headerOf(l.text); ok {
			if section = name; strings.EqualFold(name, "DEFAULT") {
				section = "DEFAULT"
			}
			if _, after, _ := strings.Cut(l.text, "]"); strings.TrimSpace(stripComment(after)) != "" {
				r.fail(l.number, s.kind, "start a new line after it", "text follows the name of the section")
			}
			continue
		}
		match := assignment.FindStringSubmatch(l.text)
		if match == nil {
			r.fail(l.number, s.kind, "use [SECTION], KEY = VALUE, or KEY < FILE for a secret", "cannot parse this line")
			continue
		}
		c := customization{scope: s.scope,
			Custom: Custom{Path: s.subject, Section: section, Key: match[1], Value: match[3]}}
		if match[2] == "<" {
			c.source, c.Value, c.Secret = r.readSource(l.number, c.Key, unquote(c.Value)), "", true
		}
		id := nameOption(section, c.Key, "")
		switch {
		case seen[id] > 0:
			r.fail(l.number, c.Key, `delete one of them; supply a repeated option in a section "files"`,
				"duplicate key, already set on line %d", seen[id])
		case section == "" && (isOsloFile(c.Path) || strings.HasSuffix(c.Path, ".cnf")):
			r.fail(l.number, c.Key, "add a line such as [DEFAULT] before it", "the key is in no section")
		case strings.HasPrefix(c.Value, "“") || strings.HasPrefix(c.Value, "‘"):
			r.fail(l.number, c.Key, "use plain quotes, or none", "the value is in typographic quotes")
		}
		seen[id] = l.number
		r.cloud.customizations = append(r.cloud.customizations, c)
	}
}

func (r *reader) readCustomFiles(s scopedSection) {
	for _, l := range s.body {
		target, value, _ := cutPair(stripComment(l.text))
		words := splitList(value)
		if len(words) == 0 || len(words) > 2 {
			r.fail(l.number, s.kind, "use PATH: SOURCE, optionally followed by a group", "cannot parse this line")
			continue
		}
		r.checkTarget(l.number, s.kind, target)
		r.cloud.customizations = append(r.cloud.customizations, customization{scope: s.scope,
			source: r.readSource(l.number, s.kind, words[0]),
			Custom: Custom{Path: target, Group: strings.Join(words[1:], "")}})
	}
}

func (r *reader) readSource(line int, key, name string) string {
	if !path.IsAbs(name) {
		r.fail(line, key, "use an absolute path", "invalid name of a file")
	}
	return name
}

func (r *reader) checkTarget(line int, key, target string) {
	switch service := findConfigDirectory(target).service; {
	case !strings.HasPrefix(target, "/etc/") || path.Clean(target) != target || strings.ContainsAny(target, " \t"):
		r.fail(line, key, "name a file below /etc, such as /etc/nova/nova.conf", "invalid path %q", target)
	case service != "" && !r.cloud.Has(service):
		r.fail(line, key, "delete it, or add the service",
			"%s belongs to %s, which the cloud does not have", target, service)
	case key == "settings" && slices.Contains([]string{".yaml", ".yml", ".json", ".py", ".xml"}, path.Ext(target)):
		r.fail(line, key, `supply the whole file in a section "files"`, "%s is not an INI file", target)
	}
}
