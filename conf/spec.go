package conf

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"mainstay/editdist"
)

// kind is what a key's value looks like.
type kind int

const (
	text   kind = iota
	number      // lo to hi
	millis      // a number of milliseconds, lo to hi
	yesNo       // yes, no and their like
	word        // one of words
)

// value is a value that was read as its kind.
type value struct {
	text string
	n    int
	d    time.Duration
	yes  bool
}

// spec is one key of a section that becomes a T.
type spec[T any] struct {
	name   string
	kind   kind
	lo, hi int
	words  []string
	// blank says that the key may stand there without a value, as if it did not.
	blank bool
	// what tells the meaning of the key, or why it is not needed here.
	what string
	// gone marks keys that other stacks need and this one does not; bad is how
	// serious it is if one stands there, Info by default.
	gone bool
	bad  Severity
	// set takes the value over; nil with gone.
	set func(*T, value)
	// get is the value in effect, "" if there is nothing to say; and, if the file
	// does not set it, where it comes from ("" for a plain default).
	get func(*T) (value, from string)
}

// gone declares a key that has no effect.
func gone[T any](name, why string) spec[T] { return spec[T]{name: name, gone: true, what: why} }

// read takes the keys of a section over.
func read[T any](b *builder, s *section, path string, specs []spec[T], into *T) {
	seen := map[string]int{}
	for _, e := range s.keys {
		i := slices.IndexFunc(specs, func(k spec[T]) bool { return k.name == e.name })
		if i < 0 {
			b.unknown(e, path, specNames(specs))
			continue
		}
		k := specs[i]
		if line, twice := seen[e.name]; twice && !k.gone {
			b.say(e.line, Warning, path+"."+e.name, "remove one of the duplicate keys", "duplicate key (also on line %d); this value is used", line)
		}
		seen[e.name] = e.line
		v, ok := parse(b, e, path, k)
		if !ok {
			continue
		}
		if k.gone {
			bad := k.bad
			if bad == "" {
				bad = Info
			}
			b.say(e.line, bad, path+"."+e.name, removeAfterCorosync, "not needed: %s", k.what)
			continue
		}
		b.lines[path+"."+e.name] = e.line
		k.set(into, v)
	}
}

// removeAfterCorosync is the advice for a setting that Mainstay ignores. Corosync reads the same
// file before a migration and after a rollback.
const removeAfterCorosync = "you can remove it once you no longer need Corosync"

func specNames[T any](specs []spec[T]) []string {
	var out []string
	for _, k := range specs {
		if !k.gone {
			out = append(out, k.name)
		}
	}
	return out
}

// parse reads a value as its kind.
func parse[T any](b *builder, e entry, path string, k spec[T]) (v value, ok bool) {
	v.text = e.value
	bad := func(remedy, format string, args ...any) (value, bool) {
		if strings.Contains(e.value, "#") {
			remedy += "; comments must be on their own line"
		}
		b.say(e.line, Error, path+"."+e.name, remedy, format, args...)
		return v, false
	}
	switch k.kind {
	case number, millis:
		n, err := strconv.Atoi(e.value)
		v.n, v.d = n, time.Duration(n)*time.Millisecond
		switch {
		case err != nil && k.kind == millis:
			return bad("use a number of milliseconds, without a unit", "%q is not a number of milliseconds", e.value)
		case err != nil:
			return bad("use a number", "%q is not a number", e.value)
		case n == 0 && k.lo > 0 && k.name != "version":
			return v, false // it stands for the default
		case n < k.lo || k.hi > 0 && n > k.hi:
			return bad(fmt.Sprintf("use a number %s", rangeText(k.lo, k.hi)), "%d is out of range", n)
		}
	case yesNo:
		switch strings.ToLower(e.value) {
		case "1", "yes", "on", "true":
			v.yes = true
		case "0", "no", "off", "false":
		default:
			return bad("use yes or no", "%q is not yes or no", e.value)
		}
	case word:
		v.text = strings.ToLower(e.value)
		if on, ok := switches[v.text]; ok && slices.Contains(k.words, on) {
			v.text = on
		}
		if !slices.Contains(k.words, v.text) {
			return bad("use "+choice(k.words), "invalid value %q", e.value)
		}
	case text:
		if e.value == "" && k.blank {
			return v, false
		}
		if e.value == "" && !k.gone {
			return bad("specify a value, or remove the key", "the value is missing")
		}
		if !k.gone {
			b.checkLiteral(e, path)
		}
	}
	return v, true
}

// checkLiteral warns about a comment or quotes in a text value. They remain part of it, as in
// Corosync: removing them would rename an existing cluster or node. The value may be a secret.
func (b *builder) checkLiteral(e entry, path string) {
	key, value := path+"."+e.name, e.value
	isQuote := func(r rune) bool { return unicode.Is(unicode.Quotation_Mark, r) }
	switch {
	case strings.Contains(" "+value, " #") || strings.Contains(value, "\t#"):
		b.say(e.line, Warning, key, "comments must be on their own line", `the text from "#" on is part of the value`)
	case strings.IndexFunc(value, isQuote) == 0:
		b.say(e.line, Warning, key, "write the value without quotes", "the quotes are part of the value")
	case strings.HasSuffix(value, ";"):
		b.say(e.line, Warning, key, "end the line without it", "the semicolon is part of the value")
	}
}

// switches are other words for on and off.
var switches = map[string]string{"yes": "on", "true": "on", "1": "on", "no": "off", "false": "off"}

// choice lists words as people do.
func choice(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

func rangeText(lo, hi int) string {
	if hi == 0 {
		return fmt.Sprintf("of at least %d", lo)
	}
	return fmt.Sprintf("from %d to %d", lo, hi)
}

// ms writes a duration as the file has it.
func ms(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

func yes(v bool) string {
	if v {
		return "yes"
	}
	return "no"
}

// near suggests the known word that differs least, if one is close.
func near(word string, known []string) string {
	best, dist := "", 3
	for _, k := range known {
		if d := editdist.Distance(word, k, dist); d < dist && d < len(word) {
			best, dist = k, d
		}
	}
	if best == "" {
		return "remove it"
	}
	return "did you mean " + best + "?"
}
