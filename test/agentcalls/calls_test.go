// Package agentcalls checks that test/shells/testdata/agents.session, which is compared with
// Pacemaker, contains every form in which Debian's agents call a cluster tool.
package agentcalls

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mainstay/internal/check/need"
)

var (
	unpacked = flag.String("unpacked", "", "scan the packages unpacked in this directory instead of the installed ones")
	list     = flag.String("list", "", "write the forms that were found to this file")
)

const session = "../shells/testdata/agents.session"

// examples are commands that agents only show in their help texts.
var examples = []string{"azure-events: crm configure", "azure-events-az: crm configure", "portblock: crm configure"}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// listFiles returns the paths that belong to the agents' packages.
func listFiles(t *testing.T) (files []string) {
	t.Helper()
	if *unpacked != "" {
		if err := filepath.WalkDir(*unpacked, func(name string, _ fs.DirEntry, err error) error {
			files = append(files, name)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return files
	}
	need.Programs(t, "dpkg-query")
	need.Files(t, "resource-agents", "/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs")
	const script = `dpkg-query -W -f '${db:Status-Status} ${Package}\n' |
		sed -En 's/^installed (resource-agents.*|fence-agents.*|drbd-utils)$/\1/p' | xargs dpkg-query -L`
	out, err := exec.CommandContext(t.Context(), "sh", "-c", script).Output()
	if err != nil {
		t.Fatalf("list the agents' files: %v", err)
	}
	return strings.Split(string(out), "\n")
}

// scanFiles maps each form to the names of the files that use it.
func scanFiles(t *testing.T, files []string) map[string][]string {
	t.Helper()
	users, libraries := map[string][]string{}, newScanner()
	isLibrary := func(name string) bool { return strings.Contains(name, "/ocf/lib/") }
	for _, library := range []bool{true, false} {
		for _, name := range files {
			info, err := os.Lstat(name)
			if err != nil || !info.Mode().IsRegular() || isLibrary(name) != library ||
				strings.Contains(name, "/share/") && !strings.Contains(name, "/share/fence/") {
				continue
			}
			text, s := readFile(t, name), libraries
			if strings.Contains(text, "\x00") {
				continue
			}
			if !library {
				s = libraries.clone()
			}
			for _, form := range s.scan(text) {
				if base := filepath.Base(name); !slices.Contains(examples, base+": "+form) {
					users[form] = append(users[form], base)
				}
			}
		}
	}
	return users
}

// TestInstalledAgents fails when an update of the agents introduces a form.
func TestInstalledAgents(t *testing.T) {
	users := scanFiles(t, listFiles(t))
	if !slices.Contains(users["crm_attribute -D -p"], "mariadb") {
		t.Errorf("the scan missed the calls of ocf_promotion_score in the mariadb agent")
	}
	covered := newScanner().scan(readFile(t, session))
	var report bytes.Buffer
	for _, form := range slices.Sorted(maps.Keys(users)) {
		names := strings.Join(slices.Compact(slices.Sorted(slices.Values(users[form]))), " ")
		fmt.Fprintf(&report, "%s\t%s\n", form, names)
		if !slices.Contains(covered, form) {
			t.Errorf("%s (%s) is missing from %s", form, names, session)
		}
	}
	if *list != "" {
		if err := os.WriteFile(*list, report.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// TestListedForms covers the Debian releases that are not installed.
func TestListedForms(t *testing.T) { checkListedForms(t, session) }

// TestFormsUnderFaults keeps the input of TestAgentCalls in test/e2e complete.
func TestFormsUnderFaults(t *testing.T) { checkListedForms(t, "testdata/faults.txt") }

func checkListedForms(t *testing.T, session string) {
	t.Helper()
	covered := newScanner().scan(readFile(t, session))
	for _, name := range []string{"testdata/debian12.txt", "testdata/debian13.txt"} {
		for line := range strings.Lines(readFile(t, name)) {
			if form, _, _ := strings.Cut(line, "\t"); !slices.Contains(covered, form) {
				t.Errorf("%s: %s is missing from %s", name, form, session)
			}
		}
	}
}

func TestScanner(t *testing.T) {
	for _, c := range []struct{ source, want string }{
		{"# crm_node -l\n<longdesc>\ncrm_node -i</longdesc>\nwhich crm_node\n", ""},
		{"x=$($SBIN/attrd_updater -n a \\\n -N $(crm_node -n) -v -100 | grep -q b)\n", "attrd_updater -N -n -v; crm_node -n"},
		{"A=\"$SBIN/crm_attribute --node=$N\"\nO=\"-G\"\nO=\"-D\"\n${A} $O\n", "crm_attribute --node -D; crm_attribute --node -G"},
		{"score -v 1\nscore() {\n crm_master -l reboot \"$@\"\n}\n", "crm_master -l -v"},
		{"run(\"crm_attribute\",\n \"--name\", key)\n", "crm_attribute --name"},
		{"my $M = \"$D/crm_master --lifetime forever\";\nqx{ $M --quiet };\n", "crm_master --lifetime --quiet"},
		{"if pcs --force resource ban x; then :; fi\n", "pcs resource"},
	} {
		if got := strings.Join(newScanner().scan(c.source), "; "); got != c.want {
			t.Errorf("%q: got %q, want %q", c.source, got, c.want)
		}
	}
}
