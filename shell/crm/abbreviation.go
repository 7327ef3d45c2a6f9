package crm

import (
	"maps"
	"slices"
	"strings"
)

// Expand returns the name that a word stands for in crmsh: the same name, the only one that
// begins with the word, or the only one that has its first letter and then its other letters
// in order ("rsc" for "resource"). Case is ignored. If there is no such name, Expand returns
// "" and the names that begin with the word.
func Expand(word string, names []string) (name string, ambiguous []string) {
	if slices.Contains(names, word) {
		return word, nil
	}
	word = strings.ToLower(word)
	var prefixed, scattered []string
	for _, n := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if word != "" && strings.HasPrefix(n, word) {
			prefixed = append(prefixed, n)
		}
		if word != "" && n[0] == word[0] && hasLettersOf(n, word) {
			scattered = append(scattered, n)
		}
	}
	switch {
	case len(prefixed) == 1:
		return prefixed[0], nil
	case len(scattered) == 1:
		return scattered[0], nil
	}
	return "", prefixed
}

func hasLettersOf(name, word string) bool {
	for i := 0; i < len(name) && word != ""; i++ {
		if name[i] == word[0] {
			word = word[1:]
		}
	}
	return word == ""
}

// CutWord splits a line after its first word. A pasted prompt is skipped.
func CutWord(line string) (word, rest string) {
	line = strings.TrimLeft(stripPrompt(line), " \t\n\\")
	if i := strings.IndexAny(line, " \t\n"); i >= 0 {
		return line[:i], line[i:]
	}
	return line, ""
}

// Commands returns the names of the commands and statements of the configure level.
func Commands() []string {
	names := slices.Concat(keywords(), slices.Sorted(maps.Keys(commands())), []string{"collocation", "resource"})
	slices.Sort(names)
	return slices.Compact(names)
}
