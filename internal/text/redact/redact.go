// Package redact removes passwords and tokens from what is logged, reported or shown to
// view-only sessions. It recognises a secret by the name it is assigned to, by its form
// (a URL's password, a token), and by its value once that has been seen under such a name.
package redact

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Mask replaces a secret in documents and free text.
const Mask = "******"

// The name of a secret contains one of NameParts, or ends in one of NameEndings but in none of
// HarmlessEndings. The web console's rules are generated from these lists.
const (
	NameParts = "passw|passphrase|secret|token|credential|private|community|api_key|apikey|access_key|accesskey|auth_key|authkey|encryption_key|sst_auth|requirepass|masterauth" +
		"|hexadecimal_kg"
	NameEndings     = "pw|pwd|pass"
	HarmlessEndings = "bypass|compass"
)

// minSearchLength is the shortest value that is searched for in free text. Shorter ones
// match too much, and are redacted by name only.
const minSearchLength = 4

// secretReference is what cibsecret leaves in the CIB in place of a value.
const secretReference = "lrm://"

// A Redactor removes secrets. The zero value knows the usual names and no values.
type Redactor struct {
	Names  []*regexp.Regexp // additional names of secrets
	values []string         // longest first, because one may contain another
}

// IsSecret reports whether a parameter's name indicates a secret value.
func (r *Redactor) IsSecret(name string) bool {
	if slices.ContainsFunc(r.Names, func(re *regexp.Regexp) bool { return re.MatchString(name) }) {
		return true
	}
	name = strings.ReplaceAll(strings.ToLower(name), "-", "_")
	for part := range strings.SplitSeq(NameParts, "|") {
		if strings.Contains(name, part) {
			return true
		}
	}
	return endsInAny(name, NameEndings) && !endsInAny(name, HarmlessEndings)
}

func endsInAny(name, endings string) bool {
	for ending := range strings.SplitSeq(endings, "|") {
		if strings.HasSuffix(name, ending) {
			return true
		}
	}
	return false
}

// AddValue makes r remove a value wherever it occurs in text, also if escaped for JSON.
func (r *Redactor) AddValue(value string) {
	if len(value) < minSearchLength || slices.Contains([]string{"true", "false", Mask, secretReference}, strings.ToLower(value)) {
		return
	}
	escaped, _ := json.Marshal(value) // a string always encodes
	logged := strings.ReplaceAll(strings.ReplaceAll(value, `\`, `\\`), `"`, `\"`)
	for _, form := range []string{value, logged, string(escaped[1 : len(escaped)-1])} {
		if at, found := slices.BinarySearchFunc(r.values, form, longestFirst); !found {
			r.values = slices.Insert(r.values, at, form)
		}
	}
}

func longestFirst(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }

// Value returns the value of a parameter or attribute without secrets.
func (r *Redactor) Value(name, value string) string {
	if value != "" && value != secretReference && r.IsSecret(name) {
		return Mask
	}
	if namesWebhook(name) {
		value = maskURLs(value)
	}
	return r.maskEmbedded(value)
}

// Text returns free text, such as an error or an agent's output, without secrets.
func (r *Redactor) Text(text string) string {
	for _, value := range r.values {
		text = strings.ReplaceAll(text, value, Mask)
	}
	return r.maskEmbedded(text)
}

type patternSet struct{ urlPassword, token, option, shortOption, member, value, pair, tool *regexp.Regexp }

var patterns = sync.OnceValue(func() patternSet {
	const value = `(?:\\".*?\\"|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|(?:[^\s"\\]|\\.)+)`
	return patternSet{
		urlPassword: regexp.MustCompile(`((?://|,)[^\s/:@,"]*:)(?:[^\s/"]+|[^\s"@]+)@`),
		shortOption: regexp.MustCompile(`(\b(?:(?:mysql|mariadb)[\w-]* (?:[^\n;|&]*? )??-p|sshpass +-p *|ipmitool (?:[^\n;|&]*? )??-P *|redis-cli (?:[^\n;|&]*? )??-a +))` + value),
		member:      regexp.MustCompile(`(["']([\w.-]+)\\?["']\s*:\s*)(\\".*?\\"|"(?:[^"\\\n]|\\.)*"|'[^'\n]*')`),
		token:       regexp.MustCompile(`(mainstay(?:-[a-z]+)?1-)[\w-]{24,}`),
		option:      regexp.MustCompile(`(--(?:[\w-]+-)?(?:passw(?:or)?d|secret) +)` + value),
		value:       regexp.MustCompile(`^` + value),
		pair:        regexp.MustCompile(`(name="([^"]*)" value=")[^"]*`),
		tool:        regexp.MustCompile(`\b(?:crm_resource|crm_attribute|attrd_updater|cibadmin|cibsecret|stonith_admin|crm|pcs) (?:[^"\\\n]|\\.|"[^,}\n])*`),
	}
})

// maskEmbedded masks the secrets that are recognisable inside a longer value: mount
// options, connection strings, URLs and tokens.
func (r *Redactor) maskEmbedded(text string) string {
	if strings.Contains(text, "://") {
		text = patterns().urlPassword.ReplaceAllString(text, "${1}"+Mask+"@")
	}
	if strings.Contains(text, "mainstay") {
		text = patterns().token.ReplaceAllString(text, "${1}"+Mask)
	}
	if strings.Contains(text, "--") {
		text = patterns().option.ReplaceAllString(text, "${1}"+Mask)
	}
	if strings.Contains(text, " -") {
		text = patterns().shortOption.ReplaceAllString(text, "${1}"+Mask)
	}
	if strings.ContainsAny(text, `"'`) {
		text = r.maskMembers(text)
	}
	if !strings.Contains(text, "=") {
		return text
	}
	text = patterns().pair.ReplaceAllStringFunc(text, func(pair string) string {
		if m := patterns().pair.FindStringSubmatch(pair); r.IsSecret(m[2]) {
			return m[1] + Mask
		}
		return pair
	})
	return r.maskAssignments(text)
}

// maskMembers masks the string of each "NAME": "VALUE" with a secret name. It keeps the
// quotes, so that JSON stays valid, and descends into strings, which may quote more JSON.
func (r *Redactor) maskMembers(text string) string {
	return patterns().member.ReplaceAllStringFunc(text, func(member string) string {
		m := patterns().member.FindStringSubmatch(member)
		prefix, name, value := m[1], m[2], m[3]
		if !r.IsSecret(name) {
			return prefix + r.maskMembers(value)
		}
		quote := value[:strings.IndexAny(value, `"'`)+1]
		return prefix + quote + Mask + quote
	})
}

// maskAssignments masks the value of each NAME=VALUE with a secret name.
func (r *Redactor) maskAssignments(text string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, "=")
		out.WriteString(before)
		if !found {
			return out.String()
		}
		out.WriteByte('=')
		text = after
		if name := before[len(strings.TrimRightFunc(before, isNameRune)):]; r.IsSecret(name) {
			if value := patterns().value.FindString(after); value != "" {
				out.WriteString(Mask)
				text = after[len(value):]
			}
		}
	}
}

func isNameRune(c rune) bool {
	return c < utf8.RuneSelf && (unicode.IsLetter(c) || unicode.IsDigit(c)) || c == '_' || c == '-' || c == '.'
}

// Log is Text for log files and process lists, which may also quote command lines.
func (r *Redactor) Log(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if r.mentionsSecret(line) {
			line = patterns().tool.ReplaceAllStringFunc(line, r.Command)
		}
		out.WriteString(maskAlertLine(r.Text(line)))
	}
	return out.String()
}

// mentionsSecret reports whether a text contains the name of a secret.
func (r *Redactor) mentionsSecret(text string) bool {
	return slices.ContainsFunc(strings.FieldsFunc(text, func(c rune) bool { return !isNameRune(c) }), r.IsSecret)
}
