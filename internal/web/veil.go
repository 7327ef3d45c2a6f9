package web

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// veil blots out of a command line what may be a secret: the values of parameters that are
// named like one. A value may have blanks, so all up to the next option or parameter goes.
func veil(line string) string {
	words := strings.Fields(line)
	var out []string
	hiding, given := false, false
	for i, w := range words {
		name, _, value := strings.Cut(w, "=")
		option := strings.HasPrefix(w, "-")
		switch {
		case i > 0 && value && (secretive(name) || hiding && option && !given):
			out, hiding, given = append(out, name+"=…"), true, true
		case hiding && option && !given: // the one that the value follows
			out = append(out, w)
		case hiding && !option && !value:
			if !given {
				out, given = append(out, "…"), true
			}
		default:
			out, hiding, given = append(out, w), i > 0 && secretive(w), false
		}
	}
	return strings.Join(out, " ")
}

// Veiled is a document without the values of parameters that are named like secrets.
func Veiled(e *cib.Elem) *cib.Elem {
	if e.Name() == "nvpair" && secretive(e.Get("name")) {
		return e.With("value", "******")
	}
	var kids []*cib.Elem
	for _, k := range e.Kids() {
		kids = append(kids, Veiled(k))
	}
	if slices.Equal(kids, e.Kids()) {
		return e
	}
	return e.WithKids(kids)
}

// secretive tells whether a parameter's name says that its value is secret.
func secretive(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc([]string{"passw", "passphrase", "secret", "token", "credential", "api_key", "apikey", "private"}, func(s string) bool {
		return strings.Contains(name, s)
	})
}
