package crmtools

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mainstay/cib"
)

// speaker draws command lines about a document.
type speaker struct {
	draw
	root   *cib.Elem
	shapes []string
	known  map[string][]toolOption // what the peer's tools tell of themselves
	ids    map[string][]string     // of the document, by element
	names  []string                // of all pairs
	nodes  []string
}

func newSpeaker(d draw, root *cib.Elem, shapes []string, known map[string][]toolOption) *speaker {
	s := &speaker{draw: d, root: root, shapes: shapes, known: known, ids: map[string][]string{}}
	root.Walk(func(e *cib.Elem) bool {
		if e.ID() != "" {
			s.ids[e.Name()] = append(s.ids[e.Name()], e.ID())
		}
		if e.Name() == "nvpair" {
			s.names = append(s.names, e.Get("name"))
		}
		return true
	})
	for n := range root.Path("configuration", "nodes").Named("node") {
		s.nodes = append(s.nodes, n.Get("uname"))
	}
	for _, r := range s.ids["nvpair"] {
		if p := root.Path("configuration", "resources"); p != nil && strings.HasSuffix(r, "remote-node") {
			s.nodes = append(s.nodes, r)
		}
	}
	return s
}

// line draws a command line: its words.
func (s *speaker) line() []string {
	words := s.expand(one(s.draw, s.shapes...))
	if s.often(12) && words[0] != "CIB_file=-" {
		tool := words[slices.IndexFunc(words, func(w string) bool { return !strings.Contains(w, "=") })]
		if o := s.anyOption(tool); o != "" {
			at := len(words)
			if strings.HasPrefix(words[at-1], "<") {
				at--
			}
			words = slices.Insert(words, at, strings.Fields(o)...)
		}
	}
	if s.often(*answerSloppy) {
		return s.addMistake(words)
	}
	return words
}

// harmful are options that wait, stay, run services, write files or speak to other machines.
var harmful = regexp.MustCompile(`^-(-daemonize|-external-.*|-wait|-restart|-force-.*|-pid-file|-watch-fencing|-interval|-help.*|-version|-profile|-repeat|-edit|-output-to|-now|-save-.*|S|I|O|G|D|d|E|e|p|W|i|P|N|h|\?|\$)$`)

// anyOption draws an option of a tool, with a value if it has one.
func (s *speaker) anyOption(tool string) string {
	list := slices.DeleteFunc(slices.Clone(s.known[tool]), func(o toolOption) bool {
		return harmful.MatchString(o.long) || o.long == "" && harmful.MatchString(o.short)
	})
	if len(list) == 0 {
		return ""
	}
	o := one(s.draw, list...)
	word := o.long
	if word == "" || o.short != "" && s.often(50) {
		word = o.short
	}
	if s.often(30) {
		return word + " " + one(s.draw, "nosuch", "1", "node1")
	}
	return word
}

// expand turns a shape into words.
func (s *speaker) expand(shape string) []string {
	for {
		at := strings.LastIndexAny(shape, "[(") // the innermost comes last
		if at < 0 {
			break
		}
		end := at + strings.IndexAny(shape[at:], "])")
		inside := shape[at+1 : end]
		if shape[at] == '[' && s.often(55) {
			inside = ""
		}
		shape = shape[:at] + one(s.draw, strings.Split(inside, "|")...) + shape[end+1:]
	}
	var out []string
	for _, w := range strings.Fields(shape) {
		word := capitals.ReplaceAllStringFunc(w, s.value)
		if name, value, ok := strings.Cut(word, "="); ok && w == "WISH" {
			out = append(out, name, "-v", value)
			continue
		}
		out = append(out, word)
	}
	return out
}

var capitals = regexp.MustCompile(`\b[A-Z]{3,}\b`)

// value draws what a word in capitals stands for.
func (s *speaker) value(kind string) string {
	switch kind {
	case "RSC":
		return s.resource()
	case "DUMMY":
		for _, r := range s.ids["primitive"] {
			if p := s.root.Path("configuration", "resources").ChildID("primitive", r); p.Get("type") == "Dummy" && s.often(50) {
				return r
			}
		}
		return "nosuch"
	case "NODE":
		return one(s.draw, append([]string{"node1", "nosuch"}, slices.Concat(s.nodes, s.nodes, s.nodes)...)...)
	case "PARAM", "ATTR", "OPTION", "META":
		if s.often(60) && len(s.names) > 0 {
			return one(s.draw, s.names...)
		}
		return one(s.draw, map[string][]string{"PARAM": {"fake", "new", "ip"}, "ATTR": {"color", "zone", "#health-disk", "standby", "a:b"},
			"OPTION": {"cluster-name", "stonith-enabled", "no-quorum-policy", "new", "maintenance-mode"}, "META": {"target-role", "is-managed", "resource-stickiness", "priority"}}[kind]...)
	case "WISH": // a meta attribute with a value that it may have
		return one(s.draw, "target-role=Stopped", "target-role=Started", "is-managed=false", "resource-stickiness=7", "priority=3", "maintenance=true", "migration-threshold=2", "new=x")
	case "SET":
		return one(s.draw, append([]string{"other"}, slices.Concat(s.ids["instance_attributes"], s.ids["cluster_property_set"], s.ids["meta_attributes"])...)...)
	case "PAIR":
		return one(s.draw, append([]string{"nosuch"}, s.ids["nvpair"]...)...)
	case "ELEMENT":
		return s.element()
	case "XPATH":
		return s.xpath()
	case "RULE":
		return one(s.draw, append([]string{"nosuch"}, s.ids["rule"]...)...)
	case "TICKET":
		return one(s.draw, append([]string{"siteA", "siteB", "nosuch"}, s.ids["ticket_state"]...)...)
	case "OPSPEC":
		return fmt.Sprintf("%s_%s@%s=%s", s.resource(), one(s.draw, "monitor_10000", "start_0", "stop_0", "monitor_0"), one(s.draw, append([]string{"node1"}, s.nodes...)...), one(s.draw, "1", "7", "5"))
	case "SECTIONS":
		list := []string{"all", "none", "default", "attributes", "bans", "counts", "dc", "failcounts", "failures", "fencing", "maint-mode", "nodes", "operations", "options", "resources",
			"stack", "summary", "tickets", "bans:c", "nosuch", "list"}
		return one(s.draw, list...) + s.some(40, ",%s", one(s.draw, list[:18]...))
	}
	if list := fixedValues[kind]; list != nil {
		return one(s.draw, list...)
	}
	return kind
}

// fixedValues are those that have nothing to do with the document.
var fixedValues = map[string][]string{
	"VALUE": {"x", "1", "true", "false", "Stopped", "Started", "a b", "INFINITY", "it's"}, "NUMBER": {"1", "2", "0", "-5", "INFINITY", "many"},
	"SPAN": {"P1D", "PT1H", "10s", "P2W", "PT90M", "P1M", "P1Y2M", "nonsense", "10", "P-1D"}, "LEVEL": {"0", "1", "2", "3"},
	"DATE":  {"2026-11-21", "2020-01-01T10:00:00Z", "2030-06-30 12:00:00 +02:00", "2026-040", "2026-W12-3", "nonsense", "20261121T101112Z", "2024-02-29", "10:11:12", "2023-02-29"},
	"SCOPE": {"resources", "constraints", "nodes", "crm_config", "status", "configuration", "tags", "acls", "alerts", "rsc_defaults", "op_defaults", "fencing-topology", "all"},
	"USER":  {"games", "news", "root", "hacluster", "nobody"}, "KIND": {"all", "cluster", "guest", "remote", "cluster,remote", "nosuch"}, "TATTR": {"granted", "standby", "owner", "id", "nosuch"},
	"PATTERN": {"^c.*", "master.*", ".", "nosuch", "clu"}, "AGENTS": {"ocf", "ocf:pacemaker", "ocf:nosuch", "lsb", "stonith", "nosuch"}, "CODE": {"0", "1", "5", "64", "105", "17", "999", "1001"},
	"FILE": {"cib.xml", "new.xml", "patch.xml", "empty.xml", "old.xml", "nothing.xml", "none.xml", "guests.xml"},
	"RULETEXT": {`<a/>`,
		`<cib><configuration><constraints><rsc_location id="l" rsc="r"><rule id="a" score="1"><date_expression id="b" operation="in_range" end="2021-01-01"/></rule></rsc_location></constraints></configuration></cib>`},
}

// resource draws a name of a resource, an instance or a tag.
func (s *speaker) resource() string {
	var list []string
	for _, kind := range []string{"primitive", "primitive", "primitive", "group", "clone", "clone", "bundle"} {
		list = append(list, s.ids[kind]...)
	}
	if len(list) == 0 || s.often(5) {
		return one(s.draw, append([]string{"nosuch"}, slices.Concat(s.ids["tag"], s.ids["template"])...)...)
	}
	id := one(s.draw, list...)
	if s.often(6) {
		return id + ":" + one(s.draw, "0", "1")
	}
	if s.often(3) {
		return id + "-podman-0"
	}
	return id
}

// element draws an element of the document, as a change of it may name it.
func (s *speaker) element() string {
	var all []*cib.Elem
	s.root.Child("configuration").Walk(func(e *cib.Elem) bool {
		if e.ID() != "" {
			all = append(all, e)
		}
		return true
	})
	if len(all) == 0 || s.often(25) {
		return one(s.draw, `<primitive id="n1" class="ocf" provider="heartbeat" type="Dummy"/>`, `<tag id="tn"><obj_ref id="nosuch"/></tag>`, `<nvpair id="nosuch" name="a" value="b"/>`,
			`<rsc_location id="ln" rsc="nosuch" node="node1" score="1"/>`, `<resources/>`, `<constraints/>`, `<nodes><node id="9" uname="node9"/></nodes>`,
			`<cluster_property_set id="cn"><nvpair id="cn-a" name="a" value="b"/></cluster_property_set>`, `<alerts><alert id="an" path="/bin/x"/></alerts>`, `<primitive id="n1"/>`)
	}
	e := one(s.draw, all...)
	switch s.IntN(4) {
	case 0:
		e = e.WithKids(nil)
	case 1:
		e = cib.New(e.Name(), cib.Attr{Name: "id", Value: e.ID()})
	case 2:
		if attrs := e.Attrs(); len(attrs) > 1 {
			e = e.WithKids(nil).With(attrs[len(attrs)-1].Name, one(s.draw, "x", "1", "INFINITY"))
		}
	}
	return string(e.AppendXML(nil, false))
}

// xpath draws a path to something in the document.
func (s *speaker) xpath() string {
	kinds := []string{"primitive", "nvpair", "op", "node", "clone", "group", "rsc_location", "tag", "nosuch", "lrm_resource"}
	kind := one(s.draw, kinds...)
	if ids := s.ids[kind]; len(ids) > 0 && s.often(60) {
		return fmt.Sprintf("//%s[@id='%s']", kind, one(s.draw, ids...))
	}
	return one(s.draw, "//"+kind, "/cib/configuration/resources", "//"+kind+"[1]", "//primitive[@type='Dummy']", "/cib/status", "//nvpair[@name='target-role']", "//@id")
}
