package crmtools

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/face/display"
	"mainstay/view"
)

// monOptions are crm_mon's.
type monOptions struct {
	args                []string
	once, asXML, simple bool
	webCGI              bool // a web server runs it
	interval, format    string
	view                view.Options
	changes             []sectionChange // in the order in which they were given
	ops, failcounts     bool
	attributes, bans    bool
	tickets             bool
	fencing             string // level of the fencing history
	cibFile             string
	listKeys            bool // instead of the state
	sink                sink
	page                view.Page
}

func (o *monOptions) declare(f *flags) {
	f.BoolVarP(&o.once, "one-shot", "1", false, "show the status once and exit")
	f.StringVarP(&o.interval, "interval", "i", "5", "refresh interval (changes are shown immediately)")
	f.StringVar(&o.format, "output-as", "text", "output format: text, xml or html")
	f.BoolVarP(&o.asXML, "as-xml", "X", false, "")
	f.BoolVarP(&o.simple, "simple-status", "s", false, "show a one-line summary")
	f.BoolVarP(&o.view.GroupByNode, "group-by-node", "n", false, "group resources by node")
	f.BoolVarP(&o.view.Inactive, "inactive", "r", false, "include inactive resources")
	f.BoolVarP(&o.view.Brief, "brief", "b", false, "show resource counts instead of lists")
	f.BoolVarP(&o.view.Detail, "show-detail", "R", false, "show details such as node IDs and clone instances")
	f.BoolVar(&o.view.Descriptions, "show-description", false, "show the descriptions of resources")
	f.StringVarP(&o.cibFile, "xml-file", "x", "", "")
	f.BoolVarP(&o.view.Timing, "timing-details", "t", false, "show the operation history with timings")
	f.BoolVarP(&o.view.Pending, "pending", "j", false, "")
	f.BoolVarP(&o.view.HideHeaders, "hide-headers", "D", false, "hide headers")
	f.BoolVarP(&o.ops, "operations", "o", false, "show the operation history")
	f.BoolVarP(&o.failcounts, "failcounts", "f", false, "show fail counts")
	f.BoolVarP(&o.attributes, "show-node-attributes", "A", false, "show node attributes")
	f.StringVarP(&o.view.BanPrefix, "neg-locations", "L", "", "show bans whose IDs start with this prefix")
	f.optional("neg-locations", "\x00")
	f.BoolVarP(&o.tickets, "tickets", "c", false, "tickets")
	f.StringVarP(&o.view.Node, "node", "", "", "show only this node")
	f.StringVarP(&o.view.Resource, "resource", "", "", "show only this resource")
	f.VarP(&sectionList{&o.changes, true}, "include", "I", "additional sections to show")
	f.VarP(&sectionList{&o.changes, false}, "exclude", "U", "sections to hide")
	f.StringVarP(&o.fencing, "fence-history", "m", "1", "fencing history level: 0 none, 1 failed and pending, 2 also successful, 3 full history")
	f.BoolVarP(&o.view.Quiet, "quiet", "Q", false, "print less output")
	f.optional("fence-history", "2")
	f.BoolVarP(&o.view.Listed, "disable-ncurses", "N", false, "")
	f.BoolP("web-cgi", "w", false, "")
	f.BoolVar(&o.page.CGI, "html-cgi", false, "add a CGI header (with --output-as=html)")
	f.Bool("text-fancy", false, "")
	f.StringVar(&o.page.Stylesheet, "html-stylesheet", "", "URL of a style sheet (with --output-as=html)")
	f.StringVar(&o.page.Title, "html-title", "", "page title (with --output-as=html)")
	o.sink.declare(f)
	f.hide("xml-file", "web-cgi", "text-fancy", "as-xml", "pending", "disable-ncurses")
}

// hasNewResultSchema reports whether the installed schema of the tools' XML output has the resource
// attributes of Pacemaker 2.1.6. pcs validates against that schema, and 0.12 reads the attributes.
func hasNewResultSchema(env *face.Env) bool {
	_, err := os.Stat(filepath.Join(cmp.Or(env.Getenv("PCMK_schema_directory"), schemaDir), "api", "resources-2.29.rng"))
	return err == nil
}

// crmMon is crm_mon: the state of the cluster.
func crmMon(ctx context.Context, env *face.Env, args []string) face.Code {
	o := monOptions{args: args}
	f := newFlags(env, "show the cluster status")
	o.declare(f)
	if code, done := f.parse(joinOptional(oldOutput(args), "-L", "--neg-locations", "-m", "--fence-history")); done {
		return code
	}
	if o.cibFile != "" {
		env.UseCIBFile(o.cibFile)
	}
	o.view.NewAttributes = hasNewResultSchema(env)
	if o.bans = f.Changed("neg-locations"); o.view.BanPrefix == "\x00" {
		o.view.BanPrefix = ""
	}
	interval, ok := f.parseLooseDuration(o.interval)
	if !ok || !startsWithDigit(strings.TrimSpace(o.interval)) {
		return f.usage("Invalid value for -i: %s\n  expected a number with a unit, such as 5s or 2min", o.interval)
	}
	o.interval = itoa(int(interval.Milliseconds())) + "ms"
	if n, err := strconv.Atoi(o.fencing); err == nil && n > 3 {
		return f.usage("Fence history must be 0-3")
	}
	o.chooseFormat(f, strings.HasSuffix(env.Name, ".cgi"))
	if err := o.sections(); err != nil {
		return o.misused(f, err)
	}
	if o.webCGI && env.CIBFile() != "" {
		return o.misused(f, errCGI)
	}
	if err := o.sink.check(); err != nil {
		return f.usage("%v", err)
	}
	if parent, err := o.sink.detach(env, args); parent || err != nil {
		return say(env, err)
	}
	watching := o.sink.daemonize || o.sink.agent != ""
	o.once = o.once || o.simple || !watching && o.format != "text" || env.CIBFile() != ""
	if d, err := cib.ParseDuration(o.interval); err == nil && (!o.once || o.sink.file != "") {
		o.page.Refresh = itoa(int(d.Seconds()))
	}
	return monSay(env, o.run(ctx, env))
}

// chooseFormat decides between what several options say of it: the last one counts. A format that
// there is not is text.
func (o *monOptions) chooseFormat(f *flags, cgi bool) {
	said := o.format
	if o.format = "text"; cgi {
		o.format = "html"
	}
	for _, g := range f.given {
		switch g.name {
		case "output-as":
			o.format = said
		case "simple-status":
			o.format, o.simple, o.asXML, cgi = "text", true, false, false
		case "as-xml":
			o.format, o.simple, o.asXML, cgi = "xml", false, true, false
		case "web-cgi":
			o.format, o.simple, o.asXML, cgi = "html", false, false, true
		case "disable-ncurses":
			o.simple, o.asXML, cgi = false, false, false
		}
		o.view.Listed = g.name == "disable-ncurses" || o.view.Listed && g.name != "as-xml"
	}
	o.asXML, o.webCGI = o.asXML && o.format == "xml", cgi
	if o.sink.page != "" {
		o.format, o.sink.file, o.asXML = "html", o.sink.page, false
	}
	if !slices.Contains([]string{"xml", "html", "json"}, o.format) {
		o.format = "text"
	}
	o.page.CGI = o.page.CGI || cgi && o.format == "html"
}

// misused refuses what cannot be shown: in the answer, or below the list of options.
func (o *monOptions) misused(f *flags, err error) face.Code {
	text := "crm_mon: " + err.Error()
	switch {
	case o.asXML: // which has no place for errors
		f.env.Printf("<crm_mon version=%q/>\n", peerVersion)
		f.env.Errorf("%s\n%s\n", exitText(face.Usage), text)
		return face.Usage
	case o.format == "xml":
		reply := view.Reply{Request: request("crm_mon", o.args), Code: int(face.Usage), Message: exitText(face.Usage), Errors: []string{text}}
		f.env.Printf("%s", view.XMLReply(reply))
		return face.Usage
	case o.format == "html":
		f.env.Printf("%s", view.HTMLPage(o.page, view.ListBlock("", "", []string{text})...))
		return face.Usage
	}
	if !errors.Is(err, errCGI) {
		f.env.Errorf("%s\n", f.helpText())
	}
	return f.usage("%v", err)
}

var errCGI = errors.New("CGI mode used with CIB file")

func monSay(env *face.Env, err error) face.Code {
	var none *face.NoCIB
	if errors.As(err, &none) {
		env.Errorf("%s\n  %v\n", noCIBText(none), none)
		return face.CodeOf(err)
	}
	if errors.Is(err, client.ErrNoDaemon) {
		env.Errorf("%s: Error: cluster is not available on this node\n", env.Name)
		return face.Disconnected
	}
	return say(env, err)
}

// sections turns options into a choice of sections.
func (o *monOptions) sections() error {
	defaults := view.DefaultSections
	if o.format == "xml" && !o.view.Listed {
		defaults = view.AllSections
	}
	s := defaults()
	for section, on := range map[view.Section]bool{view.Operations: o.ops || o.view.Timing, view.Failcounts: o.failcounts || o.ops,
		view.Attributes: o.attributes, view.Bans: o.bans, view.Tickets: o.tickets} {
		if on {
			s[section] = true
		}
	}
	o.view.Sections = s
	if o.format != "xml" || o.fencing != "1" {
		o.setFencing(o.fencing)
	}
	o.view.Pending = true
	for _, c := range o.changes {
		if prefix, ok := strings.CutPrefix(c.name, "bans:"); ok && c.on {
			c.name, o.view.BanPrefix = "bans", prefix
		}
		if c.name == "default" && c.on {
			s = defaults()
		} else if err := choose(s, c.name, c.on, o.format != "text"); err != nil {
			return err
		}
	}
	if o.view.Quiet {
		s[view.Times] = false
	}
	o.view.Sections = s
	return nil
}

// setFencing chooses how much of the history of fencing is shown.
func (o *monOptions) setFencing(level string) {
	o.fencing = level
	s := o.view.Sections
	s[view.FencingFailures], s[view.FencingPendings] = level != "0", level != "0"
	s[view.FencingSuccesses], o.view.FullFencing = level == "2" || level == "3", level == "3"
}

// sectionChange switches one section, or a set of them.
type sectionChange struct {
	name string
	on   bool
}

// sectionList is --include or --exclude: of what both say about a section, the last
// counts.
type sectionList struct {
	to *[]sectionChange
	on bool
}

// String implements pflag.Value.
func (l *sectionList) String() string { return "" }

// Type implements pflag.Value.
func (l *sectionList) Type() string { return "strings" }

// Set implements pflag.Value.
func (l *sectionList) Set(v string) error {
	for _, name := range strings.Split(v, ",") {
		*l.to = append(*l.to, sectionChange{name, l.on})
	}
	return nil
}

// sectionSets are the names that stand for several sections. The cluster's options are
// in none of them, as at the peer, but that "all" of a document is all.
func sectionSets(document bool) map[string][]view.Section {
	every := view.AllSections()
	if !document {
		delete(every, view.ClusterOptions)
	}
	return map[string][]view.Section{
		"all":     slices.Collect(maps.Keys(every)),
		"summary": {view.Stack, view.DC, view.Times, view.Counts, view.MaintMode},
		"fencing": {view.FencingFailures, view.FencingPendings, view.FencingSuccesses},
	}
}

// choose switches one section, or a set of them, on or off.
func choose(s map[view.Section]bool, name string, on, document bool) error {
	if name == "none" {
		name, on = "all", !on
	}
	if name == "all" && !on {
		clear(s)
	}
	set, ok := sectionSets(document)[name]
	if !ok && view.AllSections()[view.Section(name)] {
		set, ok = []view.Section{view.Section(name)}, true
	}
	for _, section := range set {
		s[section] = on
	}
	if ok {
		return nil
	}
	const names = "counts, dc, %sfailcounts, failures, fencing, fencing-failed, fencing-pending, fencing-succeeded, " +
		"maint-mode, nodes, none, operations, options, resources, stack, summary, tickets, times"
	if on {
		return fmt.Errorf("--include options: all, attributes, bans[:PREFIX], "+names, "default, ")
	}
	return fmt.Errorf("--exclude options: all, attributes, bans, "+names, "")
}

// run shows the state once, or again after every change.
func (o *monOptions) run(ctx context.Context, env *face.Env) error {
	if !o.once {
		return o.watch(ctx, env)
	}
	text, err := o.render(ctx, env)
	if err != nil {
		return err
	}
	return o.sink.put(env, o.format, text)
}

func (o *monOptions) render(ctx context.Context, env *face.Env) (string, error) {
	f, err := display.Frame(ctx, env, o.view)
	if err != nil {
		return "", err
	}
	if o.simple {
		return o.simply(env, f), nil
	}
	if !o.view.Pending {
		f.DropPending()
	}
	text, err := display.Render(f, o.format, request("crm_mon", o.args), o.shown(f), o.page)
	if o.format == "xml" {
		text = fitInstalledSchema(env, text)
	}
	if o.asXML { // whose root is that of long ago
		_, text, _ = strings.Cut(text, "\n")
		text = "<crm_mon version=\"" + peerVersion + "\">\n" + text[:strings.LastIndex(text, "  <status ")] + "</crm_mon>\n"
	}
	return text, err
}

// simply is the one line for monitoring. XML and pages have no place for it.
func (o *monOptions) simply(env *face.Env, f *view.Frame) string {
	text, ok := view.Simple(f)
	var bad []string
	if !ok { // which the peer takes for a failure of its own, but for the exit code
		bad = append(bad, "Error outputting status info from the fencer or CIB")
	}
	switch o.format {
	case "xml":
		return view.XMLReply(view.Reply{Request: request("crm_mon", o.args), Errors: bad})
	case "html":
		if bad == nil {
			return view.HTMLPage(o.page)
		}
		return view.HTMLPage(o.page, view.ListBlock("", "", bad)...)
	}
	for _, line := range bad {
		env.Errorf("%s\n", line)
	}
	return text
}

// shown is what is shown: without headers not even those that were chosen, but always that there is
// no coordinator.
func (o *monOptions) shown(f *view.Frame) view.Options {
	v := o.view
	v.HideHeaders, v.Sections = false, maps.Clone(v.Sections)
	if o.view.HideHeaders {
		for _, s := range sectionSets(false)["summary"] {
			v.Sections[s] = false
		}
		v.Sections[view.ClusterOptions] = v.Sections[view.ClusterOptions] && o.format == "xml"
	}
	v.Sections[view.DC] = v.Sections[view.DC] || f.Cluster.DC == ""
	return v
}

func plural(n int) string {
	if n == 1 {
		return ""
	}
	return "s"
}
