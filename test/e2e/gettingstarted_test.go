//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vishvananda/netns"

	"mainstay/internal/host/sandbox"
	"mainstay/internal/lab/playground"
)

// manualStep is a command that the manual shows, with the output that it shows for it.
type manualStep struct {
	node, command string
	output        []string
}

// TestGettingStarted runs the commands of docs/getting-started.md on three machines that
// have only the program and its unit, and compares their output with the page.
func TestGettingStarted(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-manual", playground.Options{Plain: true, Systemd: true, Engine: "ring"}), ctx: t.Context()}
	for _, n := range g.Nodes() {
		// The playground installs the unit only together with a cluster.
		g.sh(t, n, "systemctl disable --now mainstay && rm -r /etc/mainstay /var/lib/mainstay")
	}
	followGettingStarted(t, g)
	checkRemovedNode(t, g)
}

// checkRemovedNode boots a node whose unit stayed enabled after its removal, and then adds it again.
func checkRemovedNode(t *testing.T, g *rig) {
	g.cluster(t, 2*time.Minute, "the fenced node to return", allOnline)
	g.sh(t, "node1", "mainstay cluster stop node3 && mainstay node remove node3")
	g.cutPower(t, "node3")
	if err := g.PowerOn("node3"); err != nil {
		t.Fatal(err)
	}
	g.says(t, time.Minute, "node3", "69", "systemctl show --value -p ExecMainStatus mainstay")
	if out := g.sh(t, "node1", "mainstay status"); strings.Contains(out, "nodelist") {
		t.Errorf("the removed node raised an alarm:\n%s", out)
	}
	if out := g.sh(t, "node3", "timeout 30 mainstay run --log - 2>&1 || true"); !strings.Contains(out, "was removed") ||
		strings.Contains(out, "daemon starting") {
		t.Errorf("the daemon started again:\n%s", out)
	}
	g.sh(t, "node3", "mainstay join --force --wait %s", tokenIn(t, g.sh(t, "node1", "mainstay invite")))
	g.cluster(t, time.Minute, "the node to join again", allOnline)
}

// followGettingStarted runs the page's commands on three machines without a cluster.
func followGettingStarted(t *testing.T, g *rig) {
	steps := parseManualSteps(t, source(t, "docs/getting-started.md"))
	g.put(t, "node1", "/root/examples/ha-guide-network.crm", source(t, "examples/ha-guide-network.crm"))
	tested := slices.IndexFunc(steps, func(s manualStep) bool { return s.command == "mainstay notify test" })
	if tested < 0 || tested >= 8 {
		t.Errorf("the notification is tested by command %d, want one of the first eight", tested+1)
	}
	var messages atomic.Int32
	count := func(http.ResponseWriter, *http.Request) { messages.Add(1) }
	g.serveIn(t, "node1", "10.107.2.11:8099", http.HandlerFunc(count))

	shownToken, token := regexp.MustCompile(`mainstay1-\S*…`), ""
	for _, s := range steps {
		t.Logf("%s# %s", s.node, s.command)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		out, err := g.Exec(ctx, s.node, "/bin/sh", "-c", "exec 2>&1; cd /root; "+shownToken.ReplaceAllLiteralString(s.command, token))
		cancel()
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
	if messages.Load() == 0 {
		t.Error("the webhook received nothing")
	}
	// The page promises a web server behind the address, which no status line proves.
	g.says(t, time.Minute, "node1", "200", "curl -s --noproxy '*' -o /dev/null -w '%%{http_code}' http://172.18.94.60/")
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
				hereDocument = strings.HasSuffix(line, "<<EOF")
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

// serveIn has a handler answer at an address of a node.
func (g *rig) serveIn(t *testing.T, node, address string, h http.Handler) {
	t.Helper()
	health, err := g.HealthOf(node)
	if err != nil {
		t.Fatal(err)
	}
	var l net.Listener
	sandbox.OnDisposableThread(func() {
		var space netns.NsHandle
		if space, err = netns.GetFromPid(health.PID); err == nil {
			err = errors.Join(netns.Set(space), space.Close())
		}
		if err == nil {
			l, err = net.Listen("tcp", address)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: h}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
}
