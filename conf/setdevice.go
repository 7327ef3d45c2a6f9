package conf

import (
	"fmt"
	"strconv"
	"strings"
)

// SetDevice returns the text of a configuration file with a net device in its quorum
// section, in place of one that is there; two_node, which a device replaces, is
// taken out. Everything else, comments too, stays as it is.
func SetDevice(text []byte, n Net) ([]byte, error) {
	section := []string{"    device {", "        model: net", "        net {", "            host: " + n.Host}
	if n.Port != 0 && n.Port != defaultPort {
		section = append(section, "            port: "+strconv.Itoa(n.Port))
	}
	for _, k := range []struct{ name, value string }{{"algorithm", n.Algorithm}, {"tie_breaker", n.TieBreaker}, {"tls", n.TLS}, {"fingerprint", n.Fingerprint}} {
		if k.value != "" {
			section = append(section, "            "+k.name+": "+k.value)
		}
	}
	section = append(section, "        }", "    }")
	lines := without(strings.Split(string(text), "\n"), "quorum.device", "quorum.two_node")
	after := []byte(strings.Join(into(lines, "quorum", section...), "\n"))
	if _, problems := Parse(after, "configuration"); Failed(problems) {
		return nil, fmt.Errorf("this quorum device makes the configuration invalid: %v", problems)
	}
	return after, nil
}

// RemoveDevice returns the text without a device section; a cluster of two nodes gets
// two_node in its place.
func RemoveDevice(text []byte) []byte {
	before, _ := Parse(text, "configuration")
	lines := without(strings.Split(string(text), "\n"), "quorum.device")
	return pairUp(before, []byte(strings.Join(lines, "\n")))
}
