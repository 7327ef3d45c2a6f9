package redact

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// omitted replaces a part of a command line.
const omitted = "…"

// shellWord matches a word with its quotes. An unterminated quote takes the rest of the line.
var shellWord = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?s)(?:'[^']*'?|"(?:[^"\\]|\\.)*"?|\\.?|[^\s'"\\])+`)
})

// Command returns a shell command line without secrets. It knows no command's grammar: once
// a line names a secret apart from its value, it keeps only what cannot be that value.
func (r *Redactor) Command(line string) string {
	words := shellWord().FindAllString(maskAlertLine(line), -1)
	if len(words) == 0 {
		return ""
	}
	const cibsecretWords = 4 // cibsecret set RESOURCE PARAMETER
	if path.Base(words[0]) == "cibsecret" && len(words) > cibsecretWords {
		return strings.Join(append(words[:cibsecretWords], omitted), " ")
	}
	args := words[1:]
	switch at := slices.IndexFunc(args, r.namesSecretApart); {
	case at < 0:
	case slices.ContainsFunc(args[:at+1], isOption):
		args = omitOptionValues(args)
	case at+1 < len(args):
		args = append(args[:at+1], omitted)
	}
	out := []string{words[0]}
	inValue := false // the words after NAME=VALUE may be the rest of an unquoted value
	for _, word := range args {
		name, assigns := assignedName(word)
		switch {
		case assigns && r.IsSecret(name):
			word, inValue = name+"="+omitted, true
		case inValue && !assigns && !isOption(word):
			continue
		case r.holdsSecret(word):
			word, inValue = omitted, false
		default:
			inValue = false
		}
		out = append(out, word)
	}
	return strings.Join(out, " ")
}

// namesSecretApart reports whether a word names a secret whose value is in another word.
func (r *Redactor) namesSecretApart(word string) bool {
	if name, assigns := assignedName(word); assigns && (r.IsSecret(name) || !isOption(word) && name != "name") {
		return false
	}
	return r.mentionsSecret(word)
}

// holdsSecret reports whether a word may contain a secret. Inline XML always may: it can
// address a parameter by its ID alone.
func (r *Redactor) holdsSecret(word string) bool {
	plain := strings.ReplaceAll(word, `'\''`, `'`)
	return strings.Contains(plain, "<") || r.Text(plain) != plain || strings.ContainsAny(plain, " \t\n'\"") && r.mentionsSecret(plain)
}

// omitOptionValues keeps subcommands, option names, and the arguments that say what is changed.
func omitOptionValues(args []string) []string {
	naming := []string{"-r", "--resource", "-p", "--set-parameter", "-d", "--delete-parameter", "-n", "--name", "-N", "--node"}
	out := slices.Clone(args)
	pending := "" // the option whose argument may be the next word
	for i := slices.IndexFunc(args, isOption); i < len(args); i++ {
		word, option := args[i], pending
		pending = ""
		name, assigns := assignedName(word)
		switch {
		case slices.Contains(naming, option):
		case slices.Contains(naming, word), isOption(word) && len(word) == len("-v"):
			pending = word
		case assigns && slices.Contains(naming, name):
		case word == "--quiet" || word == "--force" || word == "--meta":
		case assigns && option == "" && strings.HasPrefix(word, "--"):
			out[i] = name + "=" + omitted
		default:
			out[i] = omitted
			if isOption(word) {
				pending = word
			}
		}
	}
	return out
}

func isOption(word string) bool { return strings.HasPrefix(strings.TrimLeft(word, `'"`), "-") }

// assignedName returns NAME of a word NAME=VALUE, which may be quoted as a whole.
func assignedName(word string) (name string, ok bool) {
	name, _, ok = strings.Cut(strings.TrimLeft(word, `'"`), "=")
	return name, ok && strings.TrimFunc(name, isNameRune) == ""
}
