package agentcalls

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	toolName = regexp.MustCompile(`^(crm_(attribute|diff|error|failcount|master|mon|node|report|resource|rule|shadow|simulate|standby|ticket|verify)|` +
		`cibadmin|cibsecret|attrd_updater|stonith_admin|crmadmin|pacemakerd|iso8601|corosync-\w+(ctl|tool))$`)
	shellCall = regexp.MustCompile(`^\s*(?:(?:if|then|do|!|ocf_run)\s+)*(?:\S*/)?(pcs|crm) +(?:-\S+ +)*([a-z]+)`)
	// -1 is an option of crm_mon. Other negative numbers are scores.
	option = regexp.MustCompile(`^(--[a-z][a-z-]*|-[A-Za-z$]{1,3}|-1[A-Za-z]*)(=|$)`)

	documentation = regexp.MustCompile(`(?ms)<longdesc.*?</longdesc>|<shortdesc.*?</shortdesc>|^=(head|item|over|pod).*?^=cut|^\s*#.*?$`)
	continuation  = regexp.MustCompile(`\\+\n|,\n`)
	parentheses   = regexp.MustCompile(`\(([^()]*)\)`)
	assignment    = regexp.MustCompile(`(?m)(\w+) *= *(?:"([^"\n]*)"|([^\s"'` + "`" + `]+)$)`)
	function      = regexp.MustCompile(`^(\w+) *\(\)`)
	variable      = regexp.MustCompile(`^\$\{?(\w+)\}?$`)
)

// scanner finds calls of cluster tools in shell, Perl and Python source. It is a heuristic that
// follows variables and wrapper functions, but not options that a program computes.
type scanner struct {
	// aliases maps "$variable" or a function's name to the word lists that it can stand for.
	aliases map[string][][]string
}

func newScanner() *scanner { return &scanner{aliases: map[string][][]string{}} }

// clone returns a scanner for a file that includes what s has read.
func (s *scanner) clone() *scanner {
	c := newScanner()
	for name, values := range s.aliases {
		c.aliases[name] = slices.Clone(values)
	}
	return c
}

// scan returns the forms in a file, sorted. A form is a tool followed by its sorted options.
func (s *scanner) scan(text string) []string {
	if !s.mentionsTool(text) {
		return nil
	}
	text = continuation.ReplaceAllString(documentation.ReplaceAllString(text, ""), " ")
	for _, m := range assignment.FindAllStringSubmatch(text, -1) {
		if w := splitWords(m[2] + m[3]); len(w) > 0 && (option.MatchString(w[0]) || toolName.MatchString(path.Base(w[0]))) {
			s.aliases["$"+m[1]] = append(s.aliases["$"+m[1]], w)
		}
	}
	// A wrapper may be defined after its callers, so the first pass only collects wrappers.
	s.findForms(text, func(name string, call []string) { s.aliases[name] = append(s.aliases[name], call) })
	return s.findForms(text, func(string, []string) {})
}

// findForms reports a call that passes on its function's arguments to addWrapper, and returns
// the forms of all others.
func (s *scanner) findForms(text string, addWrapper func(name string, call []string)) []string {
	forms, current := map[string]bool{}, ""
	for line := range strings.Lines(text) {
		if m := function.FindStringSubmatch(line); m != nil {
			current = m[1]
			continue
		}
		if m := assignment.FindStringSubmatch(line); m != nil && s.aliases["$"+m[1]] != nil {
			line = strings.Replace(line, m[0], "", 1)
		}
		if !s.mentionsTool(line) {
			continue
		}
		for _, command := range splitCommands(line) {
			if m := shellCall.FindStringSubmatch(command); m != nil {
				forms[m[1]+" "+m[2]] = true
			}
			for _, words := range s.expand(splitWords(command)) {
				call := reduceCall(words)
				if len(call) > 0 && passesArguments(words) {
					addWrapper(current, call)
				} else if len(call) > 1 {
					forms[strings.Join(call, " ")] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(forms))
}

// mentionsTool is a quick filter for text that can contain a call.
func (s *scanner) mentionsTool(text string) bool {
	for name := range s.aliases {
		if strings.Contains(text, strings.TrimPrefix(name, "$")) {
			return true
		}
	}
	return slices.ContainsFunc([]string{"crm", "cib", "attrd", "stonith", "corosync", "pacemakerd", "iso8601", "pcs"},
		func(part string) bool { return strings.Contains(text, part) })
}

// passesArguments reports whether a command has $@ or $* other than as the value of --update-both.
func passesArguments(words []string) bool {
	i := slices.IndexFunc(words, func(w string) bool { return w == "$@" || w == "$*" })
	return i > 0 && words[i-1] != "--update-both"
}

// expand returns every word list that a command can stand for.
func (s *scanner) expand(words []string) [][]string {
	results := [][]string{nil}
	for _, word := range words {
		values := s.aliases[variable.ReplaceAllString(word, "$$$1")]
		if values == nil {
			values = [][]string{{word}}
		}
		var next [][]string
		for _, head := range results {
			for _, value := range values {
				next = append(next, slices.Concat(head, value))
			}
		}
		results = next
	}
	return results
}

// reduceCall returns the first tool among the words and its sorted options, or nil.
func reduceCall(words []string) []string {
	i := slices.IndexFunc(words, func(w string) bool { return toolName.MatchString(path.Base(w)) })
	if i < 0 {
		return nil
	}
	options := map[string]bool{}
	for _, word := range words[i+1:] {
		if m := option.FindStringSubmatch(word); m != nil {
			options[m[1]] = true
		}
	}
	return append([]string{path.Base(words[i])}, slices.Sorted(maps.Keys(options))...)
}

// splitCommands splits a line into simple commands, including those in parentheses.
func splitCommands(line string) []string {
	var nested []string
	for parentheses.MatchString(line) {
		line = parentheses.ReplaceAllStringFunc(line, func(group string) string {
			nested = append(nested, group[1:len(group)-1])
			return "_"
		})
	}
	return strings.FieldsFunc(strings.Join(append(nested, line), ";"), func(r rune) bool { return strings.ContainsRune(";|&`", r) })
}

func splitWords(command string) []string {
	return strings.Fields(strings.NewReplacer(`"`, " ", "'", " ", ",", " ", `\`, "").Replace(command))
}
