//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// TestTwoNodePage runs the commands of docs/two-nodes.md.
func TestTwoNodePage(t *testing.T) {
	t.Parallel()
	g := openBareNodes(t, "pairpage", 2)
	g.runManualSteps(t, parseManualSteps(t, source(t, "docs/two-nodes.md")))
	g.expectWebServer(t)
}

// TestReplaceNodePage runs the commands of docs/replace-node.md while a service runs.
func TestReplaceNodePage(t *testing.T) {
	t.Parallel()
	g := openBareNodes(t, "replacepage", 3)
	followGettingStarted(t, g)
	g.cluster(t, 2*time.Minute, "the fenced node to return", allOnline)
	const serverStart = "systemctl show --value -p InvocationID nginx"
	host := g.sh(t, "node1", "mainstay wait && mainstay resource locate site")
	before := g.sh(t, host, serverStart)
	const daemonStart = "systemctl show --value -p InvocationID mainstay"
	oldStart := g.sh(t, "node3", daemonStart)
	g.sh(t, "node3", `systemctl disable mainstay; systemctl kill -s STOP mainstay
rm -r /etc/mainstay /var/lib/mainstay`)
	g.says(t, time.Minute, "node1", "", "mainstay node list | grep -q 'node3.*offline'")
	// The playground starts the unit at every boot, and it then runs with a distribution's corosync.conf.
	g.says(t, time.Minute, "node3", "", "%s | grep -qvx -e '' -e %s", daemonStart, oldStart)
	if err := g.StopDaemon("node3"); err != nil {
		t.Fatal(err)
	}
	g.sh(t, "node3", "systemctl stop mainstay; rm -rf /var/lib/mainstay")
	g.runManualSteps(t, parseManualSteps(t, source(t, "docs/replace-node.md")))
	g.cluster(t, 2*time.Minute, "the new node to return", allOnline)
	g.expectWebServer(t)
	if after := g.sh(t, host, serverStart); before == "" || after != before {
		t.Errorf("the web server on %s was restarted: %q, then %q", host, before, after)
	}
}

// TestPatternsPages runs the commands of docs/patterns.md and docs/writing-agents.md, and then cuts
// the service's node off from the network that it checks.
func TestPatternsPages(t *testing.T) {
	t.Parallel()
	g := openBareNodes(t, "patterns", 3)
	followGettingStarted(t, g)
	g.cluster(t, 2*time.Minute, "the fenced node to return", allOnline)
	for _, n := range g.Nodes() {
		for _, unit := range []string{"worker", "proxy"} {
			g.put(t, n, "/etc/systemd/system/"+unit+".service", "[Service]\nExecStart=/bin/sleep infinity\n")
		}
	}
	g.runManualSteps(t, parseManualSteps(t, source(t, "docs/patterns.md")))
	g.sh(t, "node2", "iptables -I OUTPUT -p icmp -j DROP")
	g.says(t, 2*time.Minute, "node1", "", "mainstay resource locate worker | grep -qx 'node[13]'")
	g.expectWebServer(t)

	steps := parseManualSteps(t, source(t, "docs/writing-agents.md"))
	const installation = 3 // steps
	for _, n := range g.others("node1") {
		for _, s := range steps[:installation] {
			g.sh(t, n, "%s", s.command)
		}
	}
	g.runManualSteps(t, steps)
	g.sh(t, g.sh(t, "node1", "mainstay resource locate mark"), "test -e /run/mark")
}

// openBareNodes returns machines that have only the program and its unit.
func openBareNodes(t *testing.T, name string, nodes int) *rig {
	t.Helper()
	options := playground.Options{Nodes: nodes, Plain: true, Systemd: true, Engine: "ring"}
	g := &rig{Room: openIn(t, *dir+"-"+name, options), ctx: t.Context()}
	for _, n := range g.Nodes() {
		// The playground installs the unit only together with a cluster. Its own start request may
		// still be pending, and would cancel a stop by systemctl.
		if err := g.StopDaemon(n); err != nil {
			t.Fatal(err)
		}
		g.sh(t, n, "systemctl disable --now mainstay && rm -r /etc/mainstay /var/lib/mainstay")
	}
	return g
}

// expectWebServer requests a page at the manual's address, which no status line proves.
func (g *rig) expectWebServer(t *testing.T) {
	t.Helper()
	g.says(t, time.Minute, "node1", "200",
		"curl -s --noproxy '*' -o /dev/null -w '%%{http_code}' http://172.18.94.60/")
}

// manualStep is a command that the manual shows, with the output that it shows for it.
type manualStep struct {
	node, command string
	output        []string
}

// runManualSteps runs a page's commands, and compares their output with the page.
func (g *rig) runManualSteps(t *testing.T, steps []manualStep) {
	t.Helper()
	shownToken, token := regexp.MustCompile(`mainstay1-\S*…`), ""
	for _, s := range steps {
		t.Logf("%s# %s", s.node, s.command)
		var out []byte
		var err error
		g.eventually(t, time.Minute, "the output of "+s.command, func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			command := shownToken.ReplaceAllLiteralString(s.command, token)
			out, err = g.Exec(ctx, s.node, "/bin/sh", "-c", "exec 2>&1; cd /root; "+command)
			return !strings.Contains(s.command, "# repeat until") ||
				s.outputPattern().MatchString(normalizeOutput(string(out)))
		})
		if (err != nil) != s.showsFailure() {
			t.Fatalf("error: %v; the page shows a failure: %v\n%s", err, s.showsFailure(), out)
		}
		if !s.outputPattern().MatchString(normalizeOutput(string(out))) {
			t.Fatalf("the command printed:\n%s\nthe page shows:\n%s", out, strings.Join(s.output, "\n"))
		}
		if strings.Contains(string(out), "mainstay1-") {
			token = tokenIn(t, string(out))
		}
	}
}

// parseManualSteps extracts the commands from a page's code blocks. The prompt "nodeN#" names
// the node; commands after "$" may run anywhere, and run on node1. A block that does not begin
// with a prompt is an error, so that no command goes untested.
func parseManualSteps(t *testing.T, page string) []manualStep {
	t.Helper()
	prompt := regexp.MustCompile(`^(?:(node\d+)#|\$) (.*)`)
	var steps []manualStep
	for _, block := range regexp.MustCompile("(?ms)^```\\w*\n(.*?)\n```$").FindAllStringSubmatch(page, -1) {
		if !prompt.MatchString(block[1]) {
			t.Fatalf("code block without a prompt:\n%s", block[1])
		}
		hereDocument := false
		for line := range strings.SplitSeq(block[1], "\n") {
			switch m := prompt.FindStringSubmatch(line); {
			case hereDocument:
				steps[len(steps)-1].command += "\n" + line
				hereDocument = line != "EOF"
			case m != nil:
				steps = append(steps, manualStep{node: cmp.Or(m[1], "node1"), command: m[2]})
				hereDocument = strings.HasSuffix(line, "<<EOF") || strings.HasSuffix(line, `<<\EOF`)
			default:
				steps[len(steps)-1].output = append(steps[len(steps)-1].output, line)
			}
		}
	}
	if len(steps) == 0 {
		t.Fatal("the page shows no commands")
	}
	return steps
}

// showsFailure reports whether the output ends with the program's error line, in which case
// the command must exit with an error.
func (s manualStep) showsFailure() bool {
	return len(s.output) > 0 && strings.HasPrefix(s.output[len(s.output)-1], "mainstay: ")
}

// outputPattern matches the whole normalized output. An ellipsis stands for omitted lines if
// it is alone on its line, and otherwise for the rest of a word.
func (s manualStep) outputPattern() *regexp.Regexp {
	pattern := `\A`
	for line := range strings.Lines(normalizeOutput(strings.Join(s.output, "\n"))) {
		if line == "…\n" {
			pattern += `(.*\n)*`
		} else {
			pattern += strings.ReplaceAll(regexp.QuoteMeta(line), "…", `\S*`)
		}
	}
	return regexp.MustCompile(pattern + `\z`)
}

// normalizeOutput removes empty lines and collapses spaces, because the page narrows tables.
func normalizeOutput(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 0 {
			out.WriteString(strings.Join(words, " ") + "\n")
		}
	}
	return out.String()
}
