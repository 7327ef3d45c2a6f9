package conf

import (
	"strconv"
	"strings"
)

// Key describes a key of the configuration file.
type Key struct {
	Section string // "totem.interface"
	Name    string
	Values  string // allowed values: "yes or no", "1 to 255"
	Default string // "" if it follows from others or there is none
	What    string // its effect, or why it has none
	Gone    bool   // it has no effect
}

// Reference lists every key, in the order of the sections in a file.
func Reference() []Key {
	c := build([]byte("totem {\nversion: 2\n}\nnodelist {\nnode {\nring0_addr: 192.0.2.1\nnodeid: 1\nname: n\n}\n}\n"+
		"quorum {\ndevice {\nmodel: net\nnet {\nhost: 192.0.2.9\n}\n}\n}\n"), OwnFile).c
	link, device := c.Interface(0), c.Quorum.Device
	device.Model, device.Net.Host = "", "" // the sample needs them, but they have no default
	out := keysOf("totem", totemKeys(), &c.Totem)
	out = append(out, keysOf("totem.interface", interfaceKeys(), &link)...)
	out = append(out, keysOf("nodelist.node", nodeKeys(), nil)...)
	out = append(out, Key{Section: "nodelist.node", Name: "ringX_addr", Values: "address or host name", What: "address of the node on link X, 0 to " + strconv.Itoa(MaxLinks-1)})
	out = append(out, keysOf("quorum", quorumKeys(), &c.Quorum)...)
	out = append(out, keysOf("quorum.device", deviceKeys(), device)...)
	out = append(out, keysOf("quorum.device.net", netKeys(), &device.Net)...)
	out = append(out, keysOf("quorum.device.heuristics", heuristicsKeys(), &device.Heuristics)...)
	out = append(out, Key{Section: "quorum.device.heuristics", Name: "exec_NAME", Values: "command", What: "command that must succeed for this node to pass the quorum device heuristics"})
	out = append(out, keysOf("logging", loggingKeys(), &c.Logging)...)
	out = append(out, keysOf("system", systemKeys(), &c.System)...)
	return append(out, keysOf("resources", watchdogKeys(), &c.Watchdog)...)
}

// keysOf describes the keys of a section; defaults are told where there is a value that has them.
func keysOf[T any](section string, specs []spec[T], defaults *T) []Key {
	var out []Key
	for _, s := range specs {
		k := Key{Section: section, Name: s.name, Values: s.values(), What: s.what, Gone: s.gone}
		if !s.gone && defaults != nil {
			value, from := s.get(defaults)
			if k.Default = value; from != "" {
				k.Default = from
			}
		}
		out = append(out, k)
	}
	return out
}

// values tells what may stand behind a key.
func (s spec[T]) values() string {
	switch s.kind {
	case number:
		switch s.hi {
		case 0:
			return "a number"
		case s.lo:
			return strconv.Itoa(s.lo)
		}
		return strconv.Itoa(s.lo) + " to " + strconv.Itoa(s.hi)
	case millis:
		return "ms"
	case yesNo:
		return "yes or no"
	case word:
		return strings.Join(s.words, ", ")
	}
	return ""
}
