package crmshell_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/check/need"
	"mainstay/internal/cli"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

var debianRoot = flag.String("root", "", "record testdata/recorded.txt with the crmsh 5 of this Debian 13 root")

// walkCase is an entry of walk.txt or recorded.txt.
type walkCase struct {
	Args   []string
	Stdin  string
	line   string
	reason string   // why Mainstay differs
	result []string // as summarize writes it
}

// outcome is what a command line did.
type outcome struct {
	Exit                int
	CIB, Stdout, Stderr string
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

func readCases(t *testing.T, name string) []*walkCase {
	var cases []*walkCase
	for line := range strings.SplitSeq(readFile(t, name), "\n") {
		switch {
		case line == "" || line[0] == '#':
		case strings.HasPrefix(line, "\t! "):
			cases[len(cases)-1].reason = line[3:]
		case line[0] == '\t':
			cases[len(cases)-1].result = append(cases[len(cases)-1].result, line[1:])
		case strings.Contains(line, " ;; "):
			cases = append(cases, &walkCase{line: line, Args: []string{}, Stdin: strings.ReplaceAll(line, " ;; ", "\n") + "\n"})
		default:
			cases = append(cases, &walkCase{line: line, Args: crm.Words(strings.TrimPrefix(line, "= "))})
		}
	}
	return cases
}

var (
	timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d( ?(Z|[+-]\d\d:\d\d))?|\b\d{10}\b`)
	logLine   = regexp.MustCompile(`(?m)^\S*(INFO|WARNING|ERROR)\S*: .*$|\\$`)
)

// listFacts flattens a CIB to one line for each element that has a meaning of its own. IDs
// that the shells generate are left out.
func listFacts(e *cib.Elem, path string, facts map[string]bool) {
	generated := []string{"nvpair", "op", "operations", "rule", "expression", "date_expression", "resource_set", "acl_permission",
		"recipient", "meta_attributes", "instance_attributes", "utilization", "transient_attributes"}
	var attrs []string
	for _, a := range e.Attrs() {
		if a.Name != "id" && a.Name != "crm-debug-origin" && (e.Name() != "cib" || a.Name == "validate-with") {
			attrs = append(attrs, a.Name+"="+timestamp.ReplaceAllString(a.Value, "TIME"))
		}
	}
	slices.Sort(attrs)
	switch {
	case e.Name() == "op":
		path += "/op:" + e.Get("name") + ":" + e.Get("interval")
	case e.ID() != "" && !slices.Contains(generated, e.Name()):
		path += "/" + e.ID()
	case e.Name() != "cib" && e.Name() != "configuration":
		path += "/" + e.Name()
	}
	if len(attrs) > 0 || strings.HasSuffix(e.Name(), "_ref") {
		facts[strings.TrimSpace(path+" "+strings.Join(attrs, " "))] = true
	}
	for _, k := range e.Kids() {
		listFacts(k, path, facts)
	}
}

// summarize returns the exit code, the changes to the CIB and, if wanted, the output.
func summarize(t *testing.T, c *walkCase, base string, o outcome) []string {
	facts := [2]map[string]bool{{}, {}}
	for i, text := range []string{base, o.CIB} {
		root, err := cib.Parse([]byte(text))
		if err != nil {
			t.Fatalf("%s: %v", c.line, err)
		}
		listFacts(root, "", facts[i])
	}
	out := []string{fmt.Sprint("exit ", o.Exit)}
	for i, sign := range []string{"- ", "+ "} {
		for _, fact := range slices.Sorted(maps.Keys(facts[i])) {
			if !facts[1-i][fact] {
				out = append(out, sign+fact)
			}
		}
	}
	if strings.HasPrefix(c.line, "= ") {
		words := strings.Fields(strings.ReplaceAll(logLine.ReplaceAllString(o.Stdout, ""), `"`, ""))
		out = append(out, strings.TrimSpace("> "+strings.Join(words, " ")))
	}
	return out
}

// runCrmsh runs the recorder on an overlay of the root, without a network.
const runCrmsh = `mount -t tmpfs tmpfs "$2"; mkdir "$2/upper" "$2/work" "$2/root"
mount -t overlay overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" "$2/root"
mount -t proc proc "$2/root/proc"; mount --bind testdata "$2/root/mnt"; hostname n1
exec chroot "$2/root" env -i PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 EDITOR=true \
	sh -c 'cat >/tmp/cases; exec python3 /mnt/record.py /tmp/cases'`

// record writes what crmsh does with the cases that are not recorded yet, and its commands.
func record(t *testing.T, cases []*walkCase, base string) {
	known := map[string][]string{}
	for _, c := range readCases(t, "testdata/recorded.txt") {
		known[c.line] = c.result
	}
	missing := slices.DeleteFunc(slices.Clone(cases), func(c *walkCase) bool { return known[c.line] != nil })
	input, err := json.Marshal(missing)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("unshare", "-mnpuif", "--kill-child", "sh", "-ec", runCrmsh, "sh", *debianRoot, t.TempDir())
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), os.Stderr
	output, err := cmd.Output()
	var got struct {
		Commands []string
		Results  []outcome
	}
	if err != nil || json.Unmarshal(output, &got) != nil {
		t.Fatalf("recording failed: %v\n%s", err, output)
	}
	for i, c := range missing {
		known[c.line] = summarize(t, c, base, got.Results[i])
		t.Logf("%s: exit %d\n%.300s%.300s", c.line, got.Results[i].Exit, got.Results[i].Stdout, got.Results[i].Stderr)
	}
	text := "# What crmsh 5.0.0 does with walk.txt. Generated by: go test -run TestWalk -root DEBIAN13\n"
	for _, c := range cases {
		text += c.line + "\n\t" + strings.Join(known[c.line], "\n\t") + "\n"
	}
	writeFile(t, "testdata/recorded.txt", text)
	slices.Sort(got.Commands)
	writeFile(t, "testdata/commands.txt", strings.Join(got.Commands, "\n")+"\n")
}

// runCrm runs "mainstay crm" with a daemon's socket and environment variables.
func runCrm(t *testing.T, socket string, vars map[string]string, stdin string, args ...string) outcome {
	var stdout, stderr strings.Builder
	env := &face.Env{Stdin: strings.NewReader(stdin), Stdout: &stdout, Stderr: &stderr, Now: time.Now, Socket: socket,
		Getenv: func(name string) string { return vars[name] }}
	code := cli.Run(t.Context(), env, append([]string{"mainstay", "crm"}, args...))
	return outcome{Exit: int(code), Stdout: stdout.String(), Stderr: stderr.String()}
}

// TestWalk compares "mainstay crm" with crmsh 5 on the command lines of walk.txt.
func TestWalk(t *testing.T) {
	need.Files(t, "pacemaker-resource-agents", "/usr/lib/ocf/resource.d/pacemaker/Stateful")
	need.Files(t, "resource-agents", "/usr/lib/ocf/resource.d/heartbeat/Dummy")
	cases, files := readCases(t, "testdata/walk.txt"), map[string]string{}
	for _, name := range []string{"cib.xml", "update.crm", "update.xml"} {
		files[name] = readFile(t, filepath.Join("testdata", name))
	}
	if *debianRoot != "" {
		record(t, cases, files["cib.xml"])
	}
	recorded := readCases(t, "testdata/recorded.txt")
	socket := fake.Serve(t, fake.New(cib.Empty(), "n1", "n2")) // only for the name of the local node
	different := 0
	for i, c := range cases {
		if i >= len(recorded) || recorded[i].line != c.line {
			t.Fatalf("%q is not recorded; run this test with -root", c.line)
		}
		dir := t.TempDir()
		t.Chdir(dir)
		for name, text := range files {
			writeFile(t, name, text)
		}
		o := runCrm(t, socket, map[string]string{"CIB_file": "cib.xml", "CIB_shadow_dir": dir, "HOME": dir, "EDITOR": "true"}, c.Stdin, c.Args...)
		o.CIB = readFile(t, "cib.xml")
		got, want := summarize(t, c, files["cib.xml"], o), recorded[i].result
		if c.reason != "" {
			different++
			if slices.Equal(c.result, want) {
				t.Errorf("%s: marked as different, but crmsh does the same", c.line)
			}
			want = c.result
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s\ngot\t%s\nwant\t%s\n%.300s", c.line, strings.Join(got, "\n\t"), strings.Join(want, "\n\t"), o.Stderr)
		}
	}
	t.Logf("%d command lines: %d as in crmsh, %d intentionally different", len(cases), len(cases)-different, different)
}
