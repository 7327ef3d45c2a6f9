package crmtools

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mainstay/cib"
)

// usesGetopt reports whether the original parses its options with getopt_long(3) instead of GLib.
func (f *flags) usesGetopt() bool {
	return slices.Contains([]string{"cibadmin", "crm_shadow", "crm_failcount", "crm_standby", "crm_master"}, f.env.Name)
}

// respell rewrites the spellings of options that the original accepts and pflag does not.
func (f *flags) respell(args []string) []string {
	var out []string
	for i := 0; i < len(args); i++ {
		words, valueFollows := args[i:i+1], false
		switch a := args[i]; {
		case a == "--":
			return append(out, args[i:]...)
		case strings.HasPrefix(a, "--"):
			a, valueFollows = f.respellLong(a)
			words = []string{a}
		case strings.HasPrefix(a, "-"):
			words, valueFollows = f.respellShort(a)
		}
		out = append(out, words...)
		if valueFollows && i+1 < len(args) {
			i++
			out = append(out, args[i])
		}
	}
	return out
}

func isSwitch(o *pflag.Flag) bool { return o.NoOptDefVal == "true" || o.NoOptDefVal == "+1" }

// respellLong expands an abbreviation, as getopt does, and drops the value of a switch, as GLib does.
func (f *flags) respellLong(arg string) (word string, valueFollows bool) {
	name, value, hasValue := strings.Cut(arg[2:], "=")
	o := f.Lookup(name)
	if o == nil && f.usesGetopt() {
		o = f.findAbbreviated(name)
	}
	switch {
	case o == nil:
		return arg, false
	case !hasValue:
		return "--" + o.Name, o.NoOptDefVal == ""
	case isSwitch(o) && !f.usesGetopt() && value != "true":
		f.mistakes = append(f.mistakes, "--"+o.Name+" does not accept a value")
		return "--" + o.Name, false
	}
	return "--" + o.Name + "=" + value, false
}

// findAbbreviated returns the only option that starts with a prefix, or nil. Options that the
// original lacks must not make its abbreviations ambiguous.
func (f *flags) findAbbreviated(prefix string) *pflag.Flag {
	added := strings.Fields("help-too help-all extended-version score old-quiet output-as output-to text-fancy " +
		"name default utilization")
	var found []*pflag.Flag
	f.VisitAll(func(o *pflag.Flag) {
		if strings.HasPrefix(o.Name, prefix) && !slices.Contains(added, o.Name) {
			found = append(found, o)
		}
	})
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// respellShort separates an optional value from a group of short options: in "-rLo" the value of -L is "o".
func (f *flags) respellShort(arg string) (words []string, valueFollows bool) {
	for i := 1; i < len(arg); i++ {
		o, rest := f.ShorthandLookup(arg[i:i+1]), arg[i+1:]
		if o == nil || o.NoOptDefVal == "" {
			return []string{arg}, o != nil && rest == ""
		}
		if rest != "" && rest[0] != '=' && !isSwitch(o) {
			return []string{arg[:i+1] + "=" + rest}, false
		}
	}
	return []string{arg}, false
}

// parseLooseDuration also accepts what Pacemaker does beyond cib.ParseDuration: it drops a fraction,
// and reads only the start of the unit.
func (f *flags) parseLooseDuration(text string) (d time.Duration, ok bool) {
	if d, err := cib.ParseDuration(text); err == nil {
		return d, d >= 0
	}
	parts := regexp.MustCompile(`(?i)^\s*(\d+)[\d.]*\s*(ms|us|s|m|h|$)`).FindStringSubmatch(text)
	if parts == nil {
		return 0, false
	}
	d, err := cib.ParseDuration(parts[1] + parts[2])
	f.env.WarnTolerated("reading the duration %q as %s", text, d)
	return d, err == nil
}

// repairDuration rewrites the value of an option for which the original takes an invalid duration as 0.
func (f *flags) repairDuration(text *string) {
	if d, err := cib.ParseDuration(*text); *text == "" || err == nil && d >= 0 {
		return
	}
	d, ok := f.parseLooseDuration(*text)
	if !ok {
		f.env.WarnTolerated("ignoring the invalid duration %q", *text)
	}
	*text = itoa(int(max(d, 0).Milliseconds())) + "ms"
}
