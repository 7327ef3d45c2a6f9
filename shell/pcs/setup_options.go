package pcs

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Setting is a key of the configuration file of a new cluster.
type Setting struct{ Section, Key, Value string }

// isSetupKeyword reports whether a word of "cluster setup" ends the list of nodes.
func isSetupKeyword(word string) bool {
	return slices.Contains([]string{"transport", "totem", "quorum", "link", "crypto", "compression"}, word)
}

// setupSettings reads the words that follow the nodes of "cluster setup".
func (s nodes) setupSettings(args []string) ([]Setting, error) {
	var out []Setting
	section := ""
	for i := 0; i < len(args); i++ {
		key, value, isPair := strings.Cut(args[i], "=")
		switch {
		case args[i] == "totem" || args[i] == "quorum":
			section = args[i]
		case args[i] == "transport" && i+1 < len(args) && slices.Contains([]string{"knet", "udp", "udpu"}, args[i+1]):
			if section, i = "", i+1; args[i] != "knet" {
				s.warn("Warning: 'transport %s' has no effect: a new cluster uses encrypted unicast", args[i])
			}
		case section == "" || isSetupKeyword(args[i]):
			return nil, fmt.Errorf("cluster setup: '%s' is not supported; set these options in the configuration file, which uses corosync.conf syntax, and verify them with \"mainstay config check\"", strings.Join(args[i:], " "))
		case !isPair || key == "" || value == "":
			return nil, fmt.Errorf("missing value of '%s' option", key)
		case strings.ContainsAny(key, ":.#") || strings.ContainsAny(args[i], "{}") || strings.ContainsFunc(args[i], unicode.IsControl):
			return nil, fmt.Errorf("invalid %s option %q", section, args[i])
		default:
			out = append(out, Setting{section, key, value})
		}
	}
	return out, nil
}
