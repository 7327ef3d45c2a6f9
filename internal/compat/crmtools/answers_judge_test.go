package crmtools

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// stamps are the forms of a moment in answers.
var stamps = regexp.MustCompile(`[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4}( [+-]\d\d:\d\d|Z)?|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(Z| ?[+-]\d\d:\d\d)?|\b\d{10}\b`)

// transformed are the remarks of the style sheets by which the peer brings old documents up to date.
var transformed = regexp.MustCompile(`(?m)^((DEBUG|INFO|WARNING): (Cluster|Resource|Constraint|Fencing|ACL)|(ACLs|.*xsl)).*\n`)

// levelled evens out what must differ: the present time, the directory, the names of programs.
func levelled(text, dir string) string {
	text = strings.ReplaceAll(strings.ReplaceAll(text, dir, "$DIR"), peerDir+"/", "")
	text = transformed.ReplaceAllString(text, "")
	return stamps.ReplaceAllStringFunc(text, func(s string) string {
		at, err := time.Parse("Mon Jan _2 15:04:05 2006", strings.TrimSuffix(s, "Z"))
		if err != nil {
			at, err = time.Parse("2006-01-02 15:04:05", strings.TrimSuffix(s, "Z"))
		}
		if n, bad := strconv.ParseInt(s, 10, 64); bad == nil {
			at, err = time.Unix(n, 0), nil
		}
		if d := time.Since(at); err == nil && d < 10*time.Minute && d > -10*time.Minute {
			return "NOW"
		}
		return s
	})
}

// unstamped leaves out of a document what tells who changed it when.
func unstamped(text string) string {
	text = regexp.MustCompile(` (epoch|num_updates|cib-last-written|update-origin|update-client|update-user)="[^"]*"`).ReplaceAllString(text, "")
	return levelled(text, "\x00")
}

// dumped are the document with its lines numbered and the validator's words, which the peer writes
// where a change would not be valid; logged is what it says to -V.
var (
	dumped = regexp.MustCompile(`(?m)^( *\d+ .*|.*(Relax-NG )?validity error :.*)\n`)
	logged = regexp.MustCompile(`(?m)^\([a-z_0-9]+(@[a-z.:0-9]+)?\) *\t.*\n`)
)

// judge compares both answers.
func (m *meeting) judge(peer, ours answer) {
	explained := ours.rc + " " + ours.out + ours.errs
	if peer.rc == "78" {
		peer.errs, peer.out = dumped.ReplaceAllString(peer.errs, ""), dumped.ReplaceAllString(peer.out, "")
		peer.errs, ours.errs = last(peer.errs), last(plain(ours.errs, peer.errs))
	}
	peer.errs, ours.errs = logged.ReplaceAllString(peer.errs, ""), logged.ReplaceAllString(ours.errs, "")
	ours.errs = plain(ours.errs, peer.errs)
	peerSays, weSay := withoutHelp(peer.out)+"\x00"+withoutHelp(peer.errs), withoutHelp(ours.out)+"\x00"+withoutHelp(ours.errs)
	a, b := firstDifference(peerSays, weSay)
	m.kind = m.tool + ": " + peer.rc + " " + unnamed(a, 100) + " | " + ours.rc + " " + unnamed(b, 100)
	switch {
	case peer.rc != ours.rc:
		m.how = exitCode
	case !peer.doc.Equal(ours.doc):
		m.how, m.kind = substance, m.tool+": the document differs: "+unnamed(cib.DiffUnversioned(peer.doc, ours.doc).String(), 200)
	case peerSays == weSay:
		return
	case peerSays == withoutUnclean.Replace(weSay):
		m.how, m.kind = onPurpose, m.tool+": pages say UNCLEAN"
		return
	case near(peerSays, weSay):
		m.how = aWord
	default:
		m.how = substance
	}
	for _, p := range purposes {
		if matches(p.line, m.line) && matches(p.peer, peer.rc+" "+peerSays) && matches(p.ours, explained) {
			m.how, m.kind = onPurpose, m.tool+": "+p.why
			return
		}
	}
}

func matches(pattern, text string) bool {
	return regexp.MustCompile("(?s)" + pattern).MatchString(text)
}

// withoutUnclean turns our words for nodes on a page into the peer's.
var withoutUnclean = strings.NewReplacer("> UNCLEAN (online)<", "> online<", "> UNCLEAN (offline)<", "> OFFLINE<")

// purposes are the differences that docs/tool-options.md lists: patterns for the command line and for
// both answers, which begin with their exit codes. A pattern that is too wide hides faults.
var purposes = []struct{ line, peer, ours, why string }{
	{`crm_(node|ticket|shadow|simulate)|stonith_admin|(cibadmin|crm_resource).* (-[DdE]|--(delet|eras|force-))`, "",
		"^64 .*(unexpected argument|conflicts with|more than once|has no effect|accept a value).*; nothing was changed",
		"a destructive change with an argument that would be dropped is refused"},
	{"", "Could not connect to the CIB: Update does not conform|CIB query failed", "", "a document that is not valid is shown, as far as it is understood"},
	{"CIB_user=| -U ", `^0 \x00|Schema validation of configuration is disabled`, "^4 ", "who may see nothing is told so"},
	{"", "^76 .*Protocol (not supported|violated)", "", "documents of a newer feature set are taken"},
	{"", "^0 ", `^78 .*" is not (a|one of) `, "a value that an option cannot have is refused"},
	{"", "^78 .*Unknown error 1016", "^78 .*does not conform|^105 .*invalid section", "an error is called by its name"},
	{"cibadmin.* (-P|--patch|-D -p) ", "^0 ", "^70 ", "a patch that is none, and a document that is to be deleted as a whole, are refused"},
	{`cibadmin -R -A \S+( -f)?$`, "^(0|78|105) ", "^70 ", "a replacement by nothing is refused"},
	{"cibadmin.* -[CMR] ", "^(105|78) ", "^0 |permission denied: \\S+ cannot create|does not specify a resource agent|File exists|resource \\S+ not found", "an element finds its section, which is made if it is missing"},
	{"cibadmin.* -C -X", "^0 ", "^108 |^78 .*is already used by", "--create does not overwrite"},
	{"cibadmin", `validate-with="-`, "^(0|64) ", "an option is no name of a schema"},
	{"CIB_shadow=none crm_mon", "^0 .*Could not connect", "^105 ", "a shadow copy that is missing is a failure"},
	{"crm_attribute -P .* -[Dv] ", `^0 \x00$`, "^0 ", "a pattern also matches a node's only attribute"},
	{"crm_attribute.* -P ", "^64 .*pattern can only be used", "^(0|105) ", "a pattern also changes permanent node attributes"},
	{"crm_resource.* --(promoted|master)", "^78 ", "^0 ", "the promoted role has the name that the schema knows"},
	{"crm_resource", "", "cannot restart a resource in a CIB file", "a file runs nothing that could be restarted"},
	{"crm_simulate", "", "^64 .*--(set-datetime|op-fail|quorum|xml-file,)", "options without sense are refused"},
	{"crm_simulate.* -i ", "Invalid resource name", "Injecting attribute|<inject_attr|Invalid node name", "an anonymous clone is known by its name also before it has a history"},
	{"crm_simulate.* -x .*-s .*-Q", "_allocate", "_assign", "scores for programs have the words of Pacemaker 3"},
	{"crm_diff", `format="1"`, `format="2"`, "format 1 is obsolete"},
	{"cibadmin.* (-S|--show-access)", "Could not evaluate access.*does not conform", "^0 ", "old access lists are shown"},
	{"crm_attribute|crm_master|crm_standby", `Could not map name=\d`, "", "a node is also known by its id"},
	{`crm_resource.* -p \S*#`, "^78 ", "^0 ", "a name that no id may have is set"},
	{"crm_resource", "Error parsing '-.*' as a name=value", "Error parsing '[^-]", "the word that is wrong is named"},
	{`crm_resource.*=a b`, "^0 ", "^0 ", "a value with a blank is taken whole"},
	{"crm_resource.* (-e|--expired)", "^0 \x00$", "^0 Removing constraint", "constraints expire also if others wrote their rules"},
	{"crm_resource.* -u P-", "", "Invalid duration", "a lifetime that is over is refused"},
	{"crm_simulate.* -i .*_(start|stop)_0", `fail-count="?1\b`, "1000000|INFINITY", "a failed start or stop counts as INFINITY"},
	{"crm_mon.* -h$", "Missing argument", "^0 ", "-h alone is help"},
	{"cibadmin.* -[CR] ", "^78 ", "^(70|105) .*(unknown section|: not found)", "a section or path that is not there is named"},
	{"crm_attribute.* -D", "^0 Deleted", "^76 .*invalid section", "a section or path that is not there is named"},
	{"", "^0 ", "^78 .*orders \\S+ before itself", "an order of a resource with itself is refused"},
	{"cibadmin|crm_resource.* -D", "^0 ", "^78 .*tag \\S+: resource \\S+ not found", "a tag names only resources that are there"},
	{"crm_resource.* -z", "^78 .*Set '", "^78 .*is not allowed in <(bundle|group)", "a command that fails changes nothing"},
	{"CIB_user=", "^0 .*Schema validation of configuration is disabled", "^0 ", "a user who may not see validate-with is not warned of its lack"},
	{"crm_simulate.* -S.* -u |crm_simulate.* -u .* -[SX]", `^0 .*(Node \S+: pending|pending="true"|name="(far|guest|rem)[^>]*type="member")`, "^0 ", "guests stay guests when a node is brought up"},
	{"crm_simulate.* -u .*(-S|-X|--in-place)|crm_simulate.* -S.* -u ", `^0 .*Revised.*(OFFLINE: \[[^]]* (guest|bundle|far)|Node (guest|bundle|far)\S+: UNCLEAN)`, "^0 .*Revised.*(Guest|Remote)Online", "guests stay guests when a node is brought up"},
	{"crmadmin.* --text-fancy|crm_resource.* --list-.* --text-fancy", "^0 [^\\n]*:\\n", "^0 ", "each list has one form"},
	{"crm_resource.* -d ", "^0 [^\x00]*Deleted", "^0 .*Deleted.*Deleted", "a meta attribute is deleted in a group and all its members"},
	{`iso8601.* -p .* [+-]\d\d:\d\d/.*Z`, "^0 ", "^0 ", "the start of a period keeps its offset"},
	{"cibadmin.* -C -o ", "^70 .*Invalid argument", "^78 .*is not allowed in", "an element that its section cannot hold is invalid"},
	{"cibadmin.* -P", "^1 .*full refresh", "^103 ", "a patch for another version is stale"},
	{"crm_simulate.* -i ", "^0 ", "^0 .*Invalid node name", "no node is made by a misspelt name"},
	{"crm_rule.* -r .* -r ", "^0 ", "", "a rule that is not in effect is not hidden by a later one"},
	{"iso8601.*(2024-02-29.*P1Y|P1Y.*202[04]-)", "^0 ", "^0 ", "a year later is the same day of the month"},
}

// helpText is the description of a tool's options: each side has its own words for it.
var helpText = regexp.MustCompile(`(?s)([a-z_0-9]+ - [^\n]*\n[^:]*?)?Usage:.*`)

// withoutHelp leaves out the description of options, but not what is said below it.
func withoutHelp(text string) string {
	below := last(text)
	text, found := helpText.ReplaceAllString(text, ""), helpText.MatchString(text)
	if found && regexp.MustCompile(`^[a-z_]+: `).MatchString(below) {
		text += below
	}
	return strings.TrimRight(text, "\n")
}

// near tells whether two texts are the same but for blanks or a word.
func near(a, b string) bool {
	x, y := strings.Fields(a), strings.Fields(b)
	if len(x) != len(y) {
		return false
	}
	n := 0
	for i := range x {
		if x[i] != y[i] {
			n++
		}
	}
	return n <= 1
}

// firstDifference is the first line in which two texts differ, of each.
func firstDifference(a, b string) (string, string) {
	x, y := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range max(len(x), len(y)) {
		switch {
		case i >= len(x):
			return "(end)", y[i]
		case i >= len(y):
			return x[i], "(end)"
		case x[i] != y[i]:
			return x[i], y[i]
		}
	}
	return "", ""
}

var names = regexp.MustCompile(`"[^"]*"|'[^']*'|\b[a-z-]*\d+(-\d+)?\b`)

// unnamed is a text without names and numbers, not longer than so much.
func unnamed(text string, limit int) string {
	text = names.ReplaceAllString(strings.Join(strings.Fields(text), " "), "_")
	return text[:min(limit, len(text))]
}
