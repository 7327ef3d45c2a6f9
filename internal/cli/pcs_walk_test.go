package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
)

// pcsResult is what one form of testdata/pcs/forms.txt does.
type pcsResult struct {
	Form    string
	Exit    int
	Changes []string // lines of flattenPcsFiles, after "+" or "-"
	Stdout  *string  // recorded only if programs parse it
	Error   string
}

// TestPcsWalk compares "mainstay pcs" with recordings of pcs 0.12.0: the exit code, the
// changes to the files, and the output that programs parse. testdata/pcs/record.py makes
// the recordings.
func TestPcsWalk(t *testing.T) {
	data, err := filepath.Abs("testdata/pcs")
	if err != nil {
		t.Fatal(err)
	}
	recorded := map[string]pcsResult{}
	for line := range strings.Lines(readTestFile(t, data, "recorded.jsonl")) {
		var r pcsResult
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		recorded[r.Form] = r
	}
	forms := readTestFile(t, data, "forms.txt")
	t.Chdir(t.TempDir())
	equal, different := 0, 0
	for line := range strings.Lines(forms) {
		form, reason, deliberate := strings.Cut(strings.TrimSpace(line), " ## ")
		if form == "" || form[0] == '#' {
			continue
		}
		want, ok := recorded[form]
		if !ok {
			t.Errorf("%s: no recording; run record.py", form)
			continue
		}
		got := runPcsForm(t, data, form)
		switch difference := comparePcsResults(got, want); {
		case !deliberate && difference != "":
			t.Errorf("pcs %s\n%s", form, difference)
		case !deliberate:
			equal++
		case difference == "":
			t.Errorf("pcs %s: no longer differs", form)
		case !strings.HasPrefix(reason, fmt.Sprintf("exit %d: ", got.Exit)):
			t.Errorf("pcs %s: want %s\n%s", form, reason, difference)
		default:
			different++
		}
	}
	t.Logf("%d forms are equal, and %d differ on purpose", equal, different)
}

func readTestFile(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// resetPcsFiles makes the working directory a copy of the initial files.
func resetPcsFiles(t *testing.T, data string) {
	t.Helper()
	for _, name := range []string{"booth.conf", "booth.key", "new.xml", "old.xml", "out.xml"} {
		if err := os.RemoveAll(name); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"cib.xml", "corosync.conf"} {
		if err := os.WriteFile(name, []byte(readTestFile(t, data, name)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func runPcsForm(t *testing.T, data, form string) pcsResult {
	t.Helper()
	resetPcsFiles(t, data)
	before := flattenPcsFiles(t)
	var r pcsResult
	for command := range strings.SplitSeq(form, " && ") {
		args := splitShellWords(command)
		if args[0] == "!" {
			args = args[1:]
		} else {
			args = append([]string{"-f", "cib.xml"}, args...)
		}
		var out, errs strings.Builder
		vars := map[string]string{"OCF_ROOT": filepath.Join(data, "ocf")}
		env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Now: facetest.Now, Socket: "none.sock",
			Getenv: func(name string) string { return vars[name] }}
		r.Exit = int(Run(t.Context(), env, append([]string{"mainstay", "pcs"}, args...)))
		stdout := out.String()
		if r.Stdout, r.Error = &stdout, errs.String(); r.Exit != 0 {
			break
		}
	}
	after := flattenPcsFiles(t)
	r.Changes = slices.Concat(subtractLines("+", after, before), subtractLines("-", before, after))
	return r
}

// subtractLines returns the lines of a that b lacks, each after a prefix.
func subtractLines(prefix string, a, b []string) []string {
	var out []string
	for _, line := range a {
		if !slices.Contains(b, line) {
			out = append(out, prefix+line)
		}
	}
	return out
}

// comparePcsResults describes the differences, if there are any.
func comparePcsResults(got, want pcsResult) string {
	if got.Exit != want.Exit {
		return fmt.Sprintf("exit code %d (%.200s), want %d (%s)", got.Exit, strings.TrimSpace(got.Error), want.Exit, want.Error)
	}
	got.Changes, want.Changes = normalizeChanges(got.Changes), normalizeChanges(want.Changes)
	lines := slices.Concat(subtractLines("only ours: ", got.Changes, want.Changes), subtractLines("only pcs:  ", want.Changes, got.Changes))
	if want.Stdout != nil && !reflect.DeepEqual(parsePcsOutput(*got.Stdout), parsePcsOutput(*want.Stdout)) {
		lines = append(lines, "output:", *got.Stdout, "want:", *want.Stdout)
	}
	return strings.Join(lines, "\n")
}

// normalizeChanges removes attributes of rules that have no effect. Mainstay writes them as
// pcs 0.11 does, because the schemas of Pacemaker 2 require a score in every rule.
// It also removes the value of a cluster's UUID.
func normalizeChanges(changes []string) []string {
	randomUUID := regexp.MustCompile(`cluster_uuid=[0-9a-f]{32}\b`)
	var out []string
	for _, line := range changes {
		if path, _, _ := strings.Cut(line, " "); strings.HasPrefix(filepath.Base(path), "rule[") {
			line = strings.Replace(line, " boolean-op=and", "", 1)
			if strings.Contains(path, "_defaults/") || strings.Count(path, "/rule[") > 1 {
				line, _, _ = strings.Cut(line, " score=")
			}
		}
		out = append(out, randomUUID.ReplaceAllString(line, "cluster_uuid"))
	}
	return out
}

// parsePcsOutput reads JSON, or else the words of each command as a shell would.
func parsePcsOutput(text string) any {
	var parsed any
	if json.Unmarshal([]byte(text), &parsed) == nil {
		sorted, err := json.Marshal(parsed)
		if err != nil {
			return err
		}
		return regexp.MustCompile(`("boolean-op":"\w+"),"score":"(0|INFINITY)"`).ReplaceAllString(string(sorted), "$1") // see normalizeChanges
	}
	var commands [][]string
	text = strings.NewReplacer("\\\n", "", "sequential=true", "sequential=1", "sequential=false", "sequential=0").Replace(text)
	for line := range strings.Lines(text) {
		commands = append(commands, splitShellWords(strings.TrimRight(line, ";\n")))
	}
	return commands
}

func splitShellWords(line string) []string {
	var words []string
	var word strings.Builder
	var quote rune
	for _, r := range line + " " {
		switch {
		case r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
		case quote != 0 || r != ' ':
			word.WriteRune(r)
		case word.Len() > 0:
			words = append(words, word.String())
			word.Reset()
		}
	}
	return words
}

// flattenPcsFiles returns the contents of the working directory as lines whose order does
// not matter. record.py makes the same lines.
func flattenPcsFiles(t *testing.T) []string {
	t.Helper()
	root, err := cib.ParseString(readTestFile(t, ".", "cib.xml"))
	if err != nil {
		t.Fatal(err)
	}
	file, problems := conf.Outline([]byte(readTestFile(t, ".", "corosync.conf")), "corosync.conf")
	if conf.Failed(problems) {
		t.Fatal(problems)
	}
	lines := append(flattenElem(root.Child("configuration"), ""), flattenSections(file, "")...)
	if text, err := os.ReadFile("booth.conf"); err == nil {
		for line := range strings.Lines(string(text)) {
			lines = append(lines, "booth "+strings.Join(strings.Fields(line), " "))
		}
	}
	return lines
}

func flattenElem(parent *cib.Elem, path string) []string {
	var lines []string
	position := 0
	for _, e := range parent.Kids() {
		var attrs []string
		for _, a := range e.Attrs() {
			if a.Name != "id" {
				attrs = append(attrs, a.Name+"="+a.Value)
			}
		}
		slices.Sort(attrs)
		isSet := strings.HasSuffix(e.Name(), "_attributes") || e.Name() == "utilization"
		if !isSet && slices.Contains([]string{"group", "resource_set", "tag", "rsc_order", "rsc_colocation"}, parent.Name()) {
			position++
			attrs = append(attrs, "#"+strconv.Itoa(position))
		}
		own := path + "/" + e.Name()
		if e.ID() != "" {
			own += "[" + e.ID() + "]"
		}
		if len(attrs) > 0 || !isSet && e.ID() != "" {
			lines = append(lines, strings.Join(append([]string{own}, attrs...), " "))
		}
		lines = append(lines, flattenElem(e, own)...)
	}
	return lines
}

func flattenSections(parent conf.Section, path string) []string {
	var lines []string
	for _, s := range parent.Sections {
		var keys []string
		for _, k := range s.Keys {
			keys = append(keys, k.Name+"="+k.Value)
		}
		if slices.Sort(keys); len(keys) > 0 {
			lines = append(lines, path+s.Name+" "+strings.Join(keys, " "))
		}
		lines = append(lines, flattenSections(s, path+s.Name+".")...)
	}
	return lines
}
