// Package heartbeat takes over clusters that ran Heartbeat with its own resource manager:
// it reads ha.cf, haresources and authkeys, says what becomes of each line, and writes the
// configuration of a node and the resources in the crm language.
package heartbeat

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// The usual values of ha.cf.
const (
	usualPort = 694
	keyFile   = "authkeys"
	mainFile  = "ha.cf"
	listFile  = "haresources"
)

// Setup is what Heartbeat's files say, whatever machine they are on.
type Setup struct {
	Cluster  string // name of the new cluster
	Nodes    []string
	Media    []Medium
	Port     int           // 0: the usual one
	Dead     time.Duration // a node that is silent for so long is dead; 0: not said
	Failback bool          // a node takes its resources back when it returns
	Log      string
	Pinged   []string // addresses that tell whether a node reaches the outside
	Leaves   bool     // a node that reaches fewer of them gives its resources away
	Fences   bool     // there were fence devices, which have to be defined anew
	Groups   []Group
	Database *Database // runs on both nodes; what a group has is where it is written
	Notes    []Note

	PingGroups []PingGroup
	DeadPing   time.Duration // a ping node that is silent for so long is dead; 0: as Dead
	Pacemaker  bool          // managed the resources, so haresources was not used
	autojoin   string        // "other" or "any"; "": ha.cf lists all nodes
	ipfail     int           // the note on ipfail, if Leaves
}

// Medium is a way on which nodes heard each other.
type Medium struct {
	Device string
	Peer   string // address, if packets went to one node only
	note   int    // that tells of it
}

// Group is a line of haresources: what runs on one node, in the order of its starts.
type Group struct {
	Owner string // the node that is preferred
	Items []Item
	note  int
}

// Item is a resource: a script with its arguments.
type Item struct {
	Name string
	Args []string
}

// Note tells what became of a line.
type Note struct {
	File string
	Line int
	Text string
	Now  string
	Open bool // somebody has to do something about it
}

// Files are the texts of a cluster; only Main is needed.
type Files struct{ Main, Resources, Keys string }

// Error is a line that cannot be understood.
type Error struct {
	File string
	Line int
	Text string
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Text) }

// line is one of a file's, continued ones joined.
type line struct {
	number int
	text   string
}

// lines leaves out comments and empty lines.
func lines(text string) []line {
	var out []line
	held, from := "", 0
	for i, l := range strings.Split(text, "\n") {
		if held == "" {
			from = i + 1
		}
		l, _, _ = strings.Cut(strings.TrimRight(l, "\r"), "#")
		l = strings.TrimRight(l, " \t")
		if rest, more := strings.CutSuffix(l, `\`); more {
			held += rest + " "
			continue
		}
		if l = strings.TrimSpace(held + l); l != "" {
			out = append(out, line{from, l})
		}
		held = ""
	}
	if held = strings.TrimSpace(held); held != "" {
		out = append(out, line{from, held})
	}
	return out
}

// Read reads the files of a cluster.
func Read(f Files) (*Setup, error) {
	for _, file := range [][2]string{{mainFile, f.Main}, {listFile, f.Resources}, {keyFile, f.Keys}} {
		for _, l := range lines(file[1]) {
			if at := strings.IndexFunc(l.text, strange); at >= 0 {
				return nil, &Error{file[0], l.number, fmt.Sprintf("invalid character %+q; remove it", []rune(l.text[at:])[0])}
			}
		}
	}
	s := &Setup{Cluster: "heartbeat", Failback: true}
	for _, l := range lines(f.Main) {
		words := strings.Fields(l.text)
		s.note(mainFile, l, "")
		if err := s.directive(strings.ToLower(words[0]), words[1:]); err != nil {
			return nil, &Error{mainFile, l.number, err.Error()}
		}
	}
	if len(s.Nodes) == 0 && s.autojoin != "any" {
		return nil, &Error{mainFile, 1, "no \"node NAME …\" line found; check that this is Heartbeat's ha.cf"}
	}
	if s.Leaves && !s.followsPings() {
		s.tell(s.ipfail, false, "ignored: there are no ping nodes")
	} else if s.Leaves {
		s.tell(s.ipfail, false, "location constraint: resources move to the node that reaches the most ping nodes")
	}
	return s.readResources(f)
}

// readResources reads the other files, after ha.cf.
func (s *Setup) readResources(f Files) (*Setup, error) {
	for _, l := range lines(f.Resources) {
		words := strings.Fields(l.text)
		if s.note(listFile, l, ""); s.Pacemaker {
			s.now("ignored, as it was with Pacemaker")
			continue
		}
		if len(words) < 2 {
			return nil, &Error{listFile, l.number, fmt.Sprintf("no resources are listed for node %q", l.text)}
		}
		s.joinAutomatically(words[0])
		owner := s.member(words[0])
		if owner == "" {
			return nil, &Error{listFile, l.number, fmt.Sprintf("unknown node %q: ha.cf lists %s", words[0], strings.Join(s.Nodes, ", "))}
		}
		g := Group{Owner: owner, note: len(s.Notes) - 1}
		for _, w := range words[1:] {
			it := item(w)
			if len(it.Args) > 0 && strings.HasSuffix(strings.Split(it.Args[0], "/")[0], ":") {
				return nil, &Error{listFile, l.number, fmt.Sprintf("%q is a network address, not a host address", w)}
			}
			if !scriptName().MatchString(it.Name) {
				return nil, &Error{listFile, l.number, fmt.Sprintf("invalid resource %q: expected an IP address or a script name", w)}
			}
			g.Items = append(g.Items, it)
		}
		s.Groups = append(s.Groups, g)
	}
	for _, l := range lines(f.Keys) {
		s.note(keyFile, l, "replaced by a new authentication key, which also encrypts traffic")
	}
	return s, nil
}

// strange tells whether a character has no place in a text.
func strange(r rune) bool { return !unicode.IsPrint(r) && !strings.ContainsRune("\t\r\n", r) }

// member is a node's name as ha.cf writes it; haresources does not heed case.
func (s *Setup) member(name string) string {
	for _, n := range s.Nodes {
		if strings.EqualFold(n, name) {
			return n
		}
	}
	return ""
}

// joinAutomatically adds a node that autojoin lets ha.cf omit.
func (s *Setup) joinAutomatically(name string) {
	if s.autojoin != "" && s.member(name) == "" && isHostName(name) {
		s.Nodes = append(s.Nodes, name)
	}
}

// item takes NAME::ARG::ARG apart. An address stands for itself.
func item(word string) Item {
	address, _, _ := strings.Cut(word, "/")
	if _, err := netip.ParseAddr(address); err == nil {
		return Item{Name: "IPaddr", Args: []string{word}}
	}
	parts := strings.Split(word, "::")
	return Item{Name: parts[0], Args: parts[1:]}
}

// note begins to tell of a line, without the secrets that it may have.
func (s *Setup) note(file string, l line, now string) {
	words := strings.Fields(l.text)
	if open := map[string]int{"stonith_host": 3, "stonith": 2, "env": 1}[strings.ToLower(words[0])]; file == keyFile || open > 0 {
		words = append(words[:min(max(open, 1), len(words))], "…")
	}
	s.Notes = append(s.Notes, Note{File: file, Line: l.number, Text: strings.Join(words, " "), Now: now})
}

// now says what became of the line that is being read.
func (s *Setup) now(format string, args ...any) { s.tell(len(s.Notes)-1, false, format, args...) }

// open says what somebody has to do about it.
func (s *Setup) open(format string, args ...any) { s.tell(len(s.Notes)-1, true, format, args...) }

func (s *Setup) tell(at int, open bool, format string, args ...any) {
	n := &s.Notes[at]
	if n.Now != "" {
		n.Now += "; "
	}
	n.Now += fmt.Sprintf(format, args...)
	n.Open = n.Open || open
}

// span reads a time: seconds, or with a unit.
func span(text string) (time.Duration, error) {
	digits := strings.TrimRightFunc(text, unicode.IsLetter)
	n, err := strconv.ParseFloat(digits, 64)
	unit := map[string]time.Duration{"": time.Second, "s": time.Second, "sec": time.Second, "ms": time.Millisecond, "msec": time.Millisecond,
		"us": time.Microsecond, "usec": time.Microsecond, "m": time.Minute, "min": time.Minute, "h": time.Hour, "hr": time.Hour}[strings.ToLower(text[len(digits):])]
	if err != nil || n <= 0 || unit == 0 || n*unit.Seconds() > 1e6 {
		return 0, fmt.Errorf("invalid duration %q: expected seconds, or milliseconds with the suffix \"ms\"", text)
	}
	return time.Duration(n * float64(unit)), nil
}
