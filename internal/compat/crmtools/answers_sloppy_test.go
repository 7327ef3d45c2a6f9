package crmtools

import (
	"flag"
	"slices"
	"strings"
)

var answerSloppy = flag.Int("answers.sloppy", 20, "percentage of command lines with a mistake")

// addMistake changes a command line as unset variables, missing quotes and wrappers do in scripts.
func (s *speaker) addMistake(words []string) []string {
	var options, values []int
	for i, w := range words {
		if strings.HasPrefix(w, "-") {
			options = append(options, i)
		} else if slices.Contains(options, i-1) && !strings.HasPrefix(w, "<") {
			values = append(values, i)
		}
	}
	if len(options) == 0 {
		return words
	}
	at := one(s.draw, options...)
	switch kind := s.IntN(10); {
	case kind < 3 && len(values) > 0:
		at = one(s.draw, values...)
		v := words[at]
		words[at] = one(s.draw, "", "", " "+v, v+" ", v+".5", v+"x", strings.ToUpper(v))
	case kind < 5 && len(values) > 0: // the same option earlier, with another value
		at = one(s.draw, values...)
		return slices.Insert(words, options[0], words[at-1], one(s.draw, "", "1", "nosuch", words[at]))
	case kind < 7:
		if slices.Contains(values, at+1) {
			return append(words, words[at], words[at+1])
		}
		return append(words, words[at])
	case kind < 8:
		return slices.Insert(words, at, one(s.draw, "", "stray", "--output-as=none"))
	default:
		for _, o := range s.known[words[options[0]-1]] {
			if o.short == words[at] && len(o.long) > 4 {
				words[at] = one(s.draw, o.long[:len(o.long)-1], o.long+"=", o.long+"=1")
			}
		}
	}
	return words
}
