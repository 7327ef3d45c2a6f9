package conf

import "strings"

// SetKey returns the text of a configuration file with a key of a top-level section set. It does
// not validate the result.
func SetKey(text []byte, section, key, value string) []byte {
	lines := without(strings.Split(string(text), "\n"), section+"."+key)
	return []byte(strings.Join(into(lines, section, indentOf(lines)+key+": "+value), "\n"))
}
