package crmtools

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/face"
)

var rewriteOptions = flag.Bool("rewrite-options", false, "write docs/tool-options.md anew")

const optionsPage = "../../../docs/tool-options.md"

// forAllTools are the differences on purpose that no single option makes.
const forAllTools = `
## All tools

| | Pacemaker 2.1.5 | here | why |
| --- | --- | --- | --- |
| a document that its schema does not allow | 78, also for queries | shown and changed as far as it is understood, and every change must leave it valid | at 3 a.m. a cluster with a fault in its configuration must be seen |
| a value that an option cannot have (is-managed=Stopped) | taken, and ignored later | refused, 78 | whoever set it believes that it holds |
| a document of a newer feature set than 3.16.1 | 76 for every change | taken | members of several versions work side by side |
| a user whom access lists show nothing | an empty answer, or a crash | "Permission denied", 4 | an empty cluster looks like a lost one |
| an operation that has been under way for longer than the resource's failure-timeout | forgotten, with what it started | shown | whoever waits for a slow start must see it |
| crm_attribute -v that would make the document invalid | "Unknown error 1016", 78 | names the error, 78; for a section without options (constraints) 105 | the number tells nobody what to do |
| crm_mon on a shadow copy that does not exist | an error, and 0 | the same error, and 105 | a script must notice |
| acl_group with a user's primary group | does not apply | applies | the user is in that group, as id(1) says |
| a document that is no XML | repaired, or taken in part | refused, 78 | |
| crm_resource -p with # in the name | 78: it makes an invalid id of it | set | agents have such parameters |
| NAME=VALUE for crm_resource | ends at the first blank; an error names the first option | taken whole; an error names the word | |
| crm_mon -h without a file | "Missing argument", 64 | help | |
| attrd_updater -d with what is no duration | taken | refused, 64 | the value would be written at once |
| a colocation or order of a resource with itself | taken | refused, 78 | it has no effect, and another resource was meant |
| a tag that names a resource which is not there, or deleting one that a tag names | taken | refused, 78 | constraints on the tag would be ignored from then on |
| cibadmin -C with an id that a nested element has | changes that element | refused, 78 | --create does not overwrite |
| a user who may not read validate-with | is warned that validation is off | is not | it is on |
| crm_resource -z -p on a bundle or group | changes its primitives, then fails with 78 | 78, and nothing is changed | a command that fails changes nothing |
| crm_resource -m -d on a group whose members have the attribute | deletes the first that it finds | deletes all | -m -p sets all |
| iso8601 -p from a time with an offset to one in UTC | the offset is lost | it counts | |
| a clone's "Stopped" list with symmetric-cluster=false | only the nodes on which its agent is missing, if there are any | every node on which it was probed | the list does not shrink by a failure |
| guest and remote nodes after crm_simulate -u -S | shown as cluster nodes that are offline | shown as what they are | as without -u |
| crm_simulate -i for a node that is not known | makes the node | "Invalid node name" | a misspelt name would show a plan for another cluster |
| cibadmin -C with an element that its section cannot hold; -P with a patch for a later version | 70; 1 | 78; 103, each with what is wrong | the codes of other invalid and stale changes |
| cibadmin with a section or path that is not there; crm_attribute -D with such a section | 78, after the element was put at the top; 0 | 70 or 105; 76, each with the name | the name is what is wrong |
| crm_resource -W and -g of a group with unmanaged members, or of a clone with several instances on a node | a node counts once for each of them | each node counts once | scripts count the lines |
| crm_resource -M and -B without -N, for a resource that needs no fencing (a fence device, a connection) or is unmanaged on a lost node | may say "active in 0 locations", 64 | bans it where it runs | -W names that node |
| crm_resource -W, -O and -o with the plain name of a unique clone's primitive | 105, or nothing | all instances | -g and -p take that name, too |
| crm_resource --digests of an anonymous clone | uses the node's history only if the named instance has it | uses the node's history | the number of an instance means nothing |
| crm_resource -W and -Y -N of a member of a cloned group | the nodes of the whole clone; its first instance only | where that member runs | a stopped member must not be called running |
| a probe that said "not installed" longer ago than failure-timeout | still counts | has expired | as in Pacemaker 3 |
| crm_simulate -p -X | 66, without a word | 64, and says why | there is no file to write to |
| crm_simulate -X on a document with acl_user | keeps the old elements | writes it upgraded | it is planned that way |
| crm_master --uname, crmadmin -N=remote | 64; no nodes | as -N; as -N remote | the help offers both |
| cibadmin -C or -M with a section that the document lacks (alerts) | an error for some | makes the section | an optional section is as good as an empty one |
| the attributes of a ticket | in the order of a hash table | in that of the document | |
| an instance of an anonymous clone whose history has a number | shown with that number in some places | shown without | the number means nothing |
| crm_verify with what is deprecated but works (score of an order, restart-type), or has no effect (symmetrical with Serialize) | 78 | 0 | a valid configuration passes |
| crm_verify with clone-node-max above 1 and no globally-unique | 78 | 0 | as in Pacemaker 3, it makes the clone unique |
| crm_rule with several rules | the exit code of the last | that of the last which is not in effect | 0 says that all are |
| a change with a stray word, a second command or target, or a restriction that it cannot apply | the surplus is ignored | refused, 64, except in resource agents ([arguments](tools.md#arguments)) | the change would not be the one that was asked for |
| several queries in one line, or several mistakes | one of them counts | the last query counts, and another mistake may be named | |
| help | | in our words | |
| -V | log messages of the libraries | nothing more | |
`

// toolOption is one that a tool of the peer has.
type toolOption struct{ short, long string }

func (o toolOption) String() string { return strings.TrimSpace(o.short + " " + o.long) }

var optionLine = regexp.MustCompile(`^(?: {1,4}|\t)(-[^-\s])?(?:, ?|\s+)?(--[a-z0-9][a-z0-9_-]*)?`)

// peersOptions reads a tool's help.
func peersOptions(t *testing.T, tool string) []toolOption {
	t.Helper()
	if tool == "crm_master" { // its help names none
		return []toolOption{{"-V", "--verbose"}, {"-q", "--quiet"}, {"-G", "--query"}, {"-v", "--update"}, {"-D", "--delete"},
			{"-N", "--node"}, {"-l", "--lifetime"}, {"-i", "--id"}, {"-r", "--resource"}, {"-U", "--uname"}, {"-Q", "--get-value"}}
	}
	var out []toolOption
	for _, help := range []string{"--help-all", "--help"} {
		text, err := exec.CommandContext(t.Context(), filepath.Join(peerDir, tool), help).CombinedOutput()
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			m := optionLine.FindStringSubmatch(line)
			if m == nil || m[1] == "" && m[2] == "" {
				continue
			}
			if o := (toolOption{m[1], m[2]}); !slices.Contains(out, o) && !strings.HasPrefix(o.long, "--help-") {
				out = append(out, o)
			}
		}
		if len(out) > 0 {
			return out
		}
	}
	t.Fatalf("%s tells no options", tool)
	return nil
}

// known tells whether our tool takes a word for an option. The tool is asked for its
// help in the same breath, so it does nothing.
func known(t *testing.T, tool, word string) bool {
	t.Helper()
	arg := word + "=1"
	if !strings.HasPrefix(word, "--") {
		arg = word + "1"
	}
	run := Lookup(tool)
	if tool == "crm_simulate" {
		run = crmsimulate.Tool
	}
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Name: tool, Now: time.Now,
		Socket: filepath.Join(t.TempDir(), "none.sock"), Getenv: func(string) string { return "" }}
	run(t.Context(), env, []string{arg, "--help"})
	unknown := regexp.MustCompile(`(?i)unknown (option|flag:) ` + regexp.QuoteMeta(word) + `(\W|$)|unknown shorthand flag: '` + regexp.QuoteMeta(word[1:]) + "'")
	return !unknown.MatchString(out.String())
}

// remarks are the options that do not do the same as the peer's, and why.
func remarks(t *testing.T) map[string][2]string {
	t.Helper()
	text, err := os.ReadFile("peer/options.txt")
	if err != nil {
		t.Fatal(err)
	}
	out := map[string][2]string{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		what, why, ok := strings.Cut(line, ": ")
		words := strings.Fields(what)
		if !ok || len(words) != 3 || !slices.Contains([]string{"different", "ignored", "missing"}, words[2]) {
			t.Fatalf("options.txt: %q: want TOOL OPTION different|ignored|missing: WHY", line)
		}
		out[words[0]+" "+words[1]] = [2]string{words[2], why}
	}
	return out
}

// TestOptionsAsThePeer asks the peer's tools and ours for every option, and compares
// what is found with the page that tells users.
func TestOptionsAsThePeer(t *testing.T) {
	needPacemaker(t)
	names := append(Names(), "crm_simulate")
	slices.Sort(names)
	notes, used := remarks(t), map[string]bool{}
	count := map[string]int{}
	var rows strings.Builder
	for _, tool := range names {
		fmt.Fprintf(&rows, "\n## %s\n\n| option | here | |\n| --- | --- | --- |\n", tool)
		for _, o := range peersOptions(t, tool) {
			name := strings.TrimLeft(o.long, "-")
			if name == "" {
				name = o.short
			}
			note, remarked := notes[tool+" "+name]
			used[tool+" "+name] = remarked
			here := "same"
			if remarked {
				here = map[string]string{"different": "different on purpose", "ignored": "accepted, has no effect", "missing": "not there"}[note[0]]
			}
			count[here]++
			fmt.Fprintf(&rows, "| `%s` | %s | %s |\n", o, here, note[1])
			for _, word := range []string{o.short, o.long} {
				if word != "" && known(t, tool, word) == (note[0] == "missing") {
					t.Errorf("%s %s: the page says %q, the tool does not agree", tool, word, here)
				}
			}
		}
	}
	for key := range notes {
		if !used[key] {
			t.Errorf("options.txt: %s: the peer has no such option", key)
		}
	}
	page := fmt.Sprintf("# Options of Pacemaker's tools, one by one\n\nEvery option that the tools of Pacemaker %s name in their help, and what becomes of it here: %d are the same,\n"+
		"%d different on purpose, %d accepted without effect, %d not there. A test asks both programs and compares this page\n"+
		"(`go test ./internal/compat/crmtools -run OptionsAsThePeer`). How the tools differ beyond single options: [tools.md](tools.md).\n%s%s",
		peerVersion, count["same"], count["different on purpose"], count["accepted, has no effect"], count["not there"], forAllTools, rows.String())
	if *rewriteOptions {
		if err := os.WriteFile(optionsPage, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile(optionsPage)
	if err != nil {
		t.Fatal(err)
	}
	if string(have) != page {
		t.Errorf("%s is not what the tools say; run with -rewrite-options and read the difference", optionsPage)
	}
}
