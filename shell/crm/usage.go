package crm

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Arguments are the words of a command by their part in its usage: "NODE" has the nodes,
// and a keyword that was given has itself.
type Arguments map[string][]string

// Has reports whether a placeholder or keyword was given.
func (a Arguments) Has(name string) bool { return len(a[name]) > 0 }

// Get returns the first value of a placeholder, or "".
func (a Arguments) Get(name string) string {
	if !a.Has(name) {
		return ""
	}
	return a[name][0]
}

var isoDuration = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^PT?\d+[YMWDHS](T?\d+[YMWDHS])*$`)
})

// Match binds arguments to a usage line, and fails unless every one of them has a place.
// The first word of the line is the command's name. Each other word is a PLACEHOLDER or
// a choice of keywords (on|off); brackets make it optional and "…" repeats it.
func Match(usage string, args []string) (Arguments, error) {
	parts := strings.Fields(usage)[1:]
	bound := Arguments{}
	for i, part := range parts {
		name := strings.Trim(part, "[]…")
		optional, repeated := part[0] == '[', strings.Contains(part, "…")
		n := 0
		for ; len(args) > 0 && (n == 0 || repeated) && fitsPart(name, args[0]); n++ {
			key := args[0]
			if isPlaceholder(name) {
				if (optional || n > 0) && belongsLater(parts[i+1:], args[0]) {
					break
				}
				key = name
			}
			bound[key], args = append(bound[key], args[0]), args[1:]
		}
		if n == 0 && !optional {
			if len(args) == 0 {
				return nil, fmt.Errorf("missing %s", name)
			}
			break
		}
	}
	if len(args) > 0 {
		return nil, fmt.Errorf("unexpected argument %q", args[0])
	}
	return bound, nil
}

func isPlaceholder(name string) bool { return name == strings.ToUpper(name) }

// fitsPart reports whether a word can stand for a part of a usage. An unknown option must
// not pass for a name, so only a few placeholders take a leading dash.
func fitsPart(name, word string) bool {
	if !isPlaceholder(name) {
		return slices.Contains(strings.Split(name, "|"), word)
	}
	return word == "-" || !strings.HasPrefix(word, "-") || slices.Contains([]string{"VALUE", "OPTION", "TRANSITION"}, name)
}

// belongsLater reports whether a word is recognisably meant for one of the remaining parts.
func belongsLater(parts []string, word string) bool {
	return slices.ContainsFunc(parts, func(part string) bool {
		name := strings.Trim(part, "[]…")
		return name == "LIFETIME" && isoDuration().MatchString(word) || !isPlaceholder(name) && fitsPart(name, word)
	})
}
