package inspect

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/doctor/inspection"
	"mainstay/internal/text/directive"
)

// format describes the configuration files of a service.
type format struct {
	split func(text string) [][]string
	// visit examines a directive of a file, and may call include.
	visit func(file string, words []string)
	// isPerNode selects the directives in which healthy nodes differ.
	isPerNode func(words []string) bool

	read []string // files, against cycles
}

// settingName returns the name of a directive in one spelling.
func settingName(words []string) string {
	return strings.ReplaceAll(strings.ToLower(words[0]), "-", "_")
}

// namesNode selects the settings by which services usually tell their nodes apart.
func namesNode(words []string) bool {
	name := strings.NewReplacer("_", "", ".", "", ":", "").Replace(settingName(words))
	return slices.ContainsFunc([]string{"nodeid", "nodename", "serverid", "hostname", "instanceid", "routerid"}, func(s string) bool { return strings.HasSuffix(name, s) })
}

// maxConfigFiles bounds the files of one configuration.
const maxConfigFiles = 5000

// readConfig records the digest of a file's settings, and visits them.
func (e *exam) readConfig(path string, form *format) {
	f := e.find(path)
	if f.state == unseen || len(form.read) >= maxConfigFiles {
		e.result.Partial = true
		return
	}
	if !f.isFile() || slices.Contains(form.read, f.path) {
		return
	}
	form.read = append(form.read, f.path)
	directives := form.split(string(readStart(f.path, maxText)))
	var settings strings.Builder
	for _, words := range directives {
		if form.isPerNode == nil || !form.isPerNode(words) {
			settings.WriteString(strings.Join(words, " ") + "\n")
		}
	}
	sum := digest(settings.String())
	e.stamps = append(e.stamps, stamp(f))
	if settings.Len() > 0 { // comments and layout make no difference
		e.mark(f.shared, path, sum, ownership(f))
		if !f.shared && !e.indirect {
			e.addTrait(inspection.Trait{Kind: inspection.Config, Name: path, Value: sum,
				Neutral: digest(e.neutralize(settings.String())), Untuned: e.digestUntuned(settings.String())})
		}
	}
	outer := e.indirect
	e.indirect = outer || f.shared
	for _, words := range directives {
		if form.visit != nil {
			form.visit(path, words)
		}
	}
	e.indirect = outer
}

// include reads the files that match a pattern, which may be relative to a directory.
func (e *exam) include(dir, pattern string, form *format) {
	pattern = resolve(dir, pattern)
	matches, complete := e.glob(pattern)
	e.result.Partial = e.result.Partial || !complete
	outer := e.indirect
	if len(matches) != 1 || matches[0] != pattern { // links on shared storage may lead back to local files
		e.indirect = outer || e.find(filepath.Dir(pattern)).shared
	} else if outer {
		e.noteFile(pattern)
	}
	for _, path := range matches {
		if f := e.find(path); f.isDir() && !slices.Contains(form.read, f.path) {
			form.read = append(form.read, f.path)
			e.include(path, "*", form)
		} else {
			e.readConfig(path, form)
		}
	}
	e.indirect = outer
}

func resolve(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// neutralize replaces the names and addresses of nodes in a text.
func (r *round) neutralize(text string) string {
	for _, name := range remember(r, "identities", r.listIdentities) {
		text = replaceWord(text, name, "\x00")
	}
	return text
}

func (r *round) listIdentities() []string {
	hostname, _ := os.Hostname() // an empty one is removed below
	list := append(slices.Clone(r.Identities), hostname)
	for _, name := range list {
		if _, err := netip.ParseAddr(name); err != nil {
			short, _, _ := strings.Cut(name, ".")
			list = append(list, short)
		}
	}
	for _, ip := range r.network().addresses {
		if ip.IsGlobalUnicast() && !r.isClusterAddress(ip) {
			list = append(list, ip.String())
		}
	}
	slices.SortFunc(list, func(a, b string) int { return len(b) - len(a) })
	return slices.DeleteFunc(list, func(s string) bool { return s == "" })
}

// replaceWord is strings.ReplaceAll for occurrences that no letter or digit adjoins.
func replaceWord(text, word, with string) string {
	adjoins := func(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z' }
	parts := strings.Split(text, word)
	var b strings.Builder
	for i, part := range parts[:len(parts)-1] {
		b.WriteString(part)
		if next := parts[i+1]; part != "" && adjoins(part[len(part)-1]) || next != "" && adjoins(next[0]) {
			b.WriteString(word)
		} else {
			b.WriteString(with)
		}
	}
	return b.String() + parts[len(parts)-1]
}

// readVariables adds the assignments of an environment file, or the simple ones of a shell script.
func (e *exam) readVariables(path string, into map[string]string) {
	f := e.find(path)
	if !f.isFile() {
		return
	}
	for _, words := range directive.Lines(string(readStart(f.path, maxText))) {
		if words[0] == "export" {
			words = words[1:]
		}
		if name, value, ok := strings.Cut(strings.Join(words, " "), "="); ok && !strings.Contains(name, " ") {
			into[name] = value
		}
	}
}

// option returns the value that follows the last occurrence of a flag.
func option(args []string, flag string) (value string) {
	for i, arg := range args {
		if arg == flag && i+1 < len(args) {
			value = args[i+1]
		} else if rest, ok := strings.CutPrefix(arg, flag+"="); ok {
			value = rest
		}
	}
	return value
}
