package cli

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/check/facetest"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// countingNode is a daemon that fails every request.
type countingNode struct{ requests int }

func (n *countingNode) RoundTrip(*http.Request) (*http.Response, error) {
	n.requests++
	return nil, errors.New("no daemon in this test")
}

func argumentsEnv(t *testing.T, out *strings.Builder) *face.Env {
	dir := t.TempDir()
	vars := map[string]string{"CIB_shadow_dir": dir, "MAINSTAY_SECRETS": dir, "MAINSTAY_ETC": dir, "MAINSTAY_STATE": dir}
	return &face.Env{Stdin: strings.NewReader(""), Stdout: out, Stderr: out, Now: facetest.Now,
		Socket: filepath.Join(dir, "none.sock"), Getenv: func(name string) string { return vars[name] }}
}

// expectRefusal checks that a command line fails with a message and without a request.
func expectRefusal(t *testing.T, message string, line ...string) {
	t.Helper()
	var out strings.Builder
	env, node := argumentsEnv(t, &out), &countingNode{}
	env.Node = node
	if code := Run(t.Context(), env, line); code == face.OK || node.requests > 0 || !strings.Contains(out.String(), message) {
		t.Errorf("%q: exit code %d, %d requests, want a refusal with %q:\n%s", line, code, node.requests, message, &out)
	}
}

// TestEveryCommandRefusesSurplusArguments walks the commands of all front ends. Those of
// pcs and of crm's other levels are walked in their own packages.
func TestEveryCommandRefusesSurplusArguments(t *testing.T) {
	t.Run("mainstay", func(t *testing.T) {
		checkArgumentLimits(t, newRoot(newSession(argumentsEnv(t, new(strings.Builder)))))
	})
	t.Run("crm configure", func(t *testing.T) {
		for _, name := range crm.NewSession(cib.Empty()).Complete("") {
			session := crm.NewSession(cib.Empty())
			r := session.Run(name + " --surplus")
			refused := cib.HasErrors(r.Problems) && r.Effect == nil && !session.Changed()
			if !refused && !strings.Contains(session.Root().String(), "--surplus") { // a statement may take it as a name
				t.Errorf("%s ignores --surplus", name)
			}
		}
	})
	t.Run("tools", checkToolArguments)
}

// checkArgumentLimits compares what each command accepts with what its usage names.
func checkArgumentLimits(t *testing.T, c *cobra.Command) {
	for _, sub := range c.Commands() {
		checkArgumentLimits(t, sub)
	}
	operands := strings.Fields(c.Use)[1:]
	tooMany := slices.Repeat([]string{"surplus"}, len(operands)+1)
	switch list := strings.HasSuffix(strings.TrimRight(c.Use, "]"), "...") && !strings.Contains(c.Use, ",") || c.DisableFlagParsing; {
	case list && c.ValidateArgs(tooMany) != nil:
		t.Errorf("%s refuses the list that its usage names", c.CommandPath())
	case list, c.ValidateArgs(tooMany) != nil:
	case !c.HasSubCommands() || face.CodeOf(c.RunE(c, tooMany)) != face.Usage:
		t.Errorf("%s accepts %d arguments", c.CommandPath(), len(tooMany))
	}
}

// checkToolArguments gives every tool a stray word. A tool that is destructive, or strict in the
// original, is listed with such a call and must refuse it; any other must at least name the word.
func checkToolArguments(t *testing.T) {
	file := filepath.Join(t.TempDir(), "none")
	changes := map[string]string{
		"cibadmin": "--bump", "cibsecret": "sync", "crm_node": "-f -R n", "crm_resource": "-C -r a",
		"crm_shadow": "-b -c s",
		"crm_ticket": "-f -g -t t", "stonith_admin": "-F n", "crm_simulate": "-X -x " + file, "crm_report": "-f 2026-01-01 " + file,
		"corosync-cfgtool": "-k 1", "corosync-quorumtool": "-e 1", "corosync-cmapctl": "-s quorum.expected_votes u32 1",
		"booth": "-c " + file + " grant t", "boothd": "-c " + file + " daemon", "geostore": "-c " + file + " delete k", "booth-keygen": file,
		"corosync-keygen": "-k " + file, "corosync-objctl": "-w k=v", "sbd": "-d " + file + " create", "external-sbd": "off n", "dlm_stonith": "-n 1",
	}
	messages := map[string]string{"cibsecret": "Usage", "booth-keygen": "usage", "corosync-cmapctl": "Set requires", "corosync-objctl": "not supported"}
	for _, tool := range append(crmtools.Names(), compatibleToolNames()...) {
		message, ok := messages[tool]
		if !ok {
			message = "surplus"
		}
		if change, ok := changes[tool]; ok {
			expectRefusal(t, message, strings.Fields(tool+" "+change+" surplus")...)
			continue
		}
		var out strings.Builder
		Run(t.Context(), argumentsEnv(t, &out), strings.Fields(tool+" surplus "+map[string]string{"crm_mon": "-1", "crm_error": "-l"}[tool]))
		if !strings.Contains(out.String(), message) {
			t.Errorf("%s ignores a stray word:\n%s", tool, &out)
		}
	}
}

func TestPcsSetupWritesOnlyTheNamedFile(t *testing.T) {
	var out strings.Builder
	env := argumentsEnv(t, &out)
	file := filepath.Join(t.TempDir(), "new.conf")
	line := strings.Fields("mainstay pcs cluster setup c n1 addr=192.0.2.1 n2 addr=192.0.2.2 --corosync_conf " + file)
	for i, want := range []face.Code{face.OK, face.Error} { // the second time, the file exists
		if code := Run(t.Context(), env, line); code != want {
			t.Fatalf("run %d: exit code %d: %s", i, code, &out)
		}
	}
	text, err := os.ReadFile(file)
	if c, problems := conf.Parse(text, file); err != nil || conf.Failed(problems) || len(c.Nodes) != 2 || c.Nodes[1].Votes != 1 || !c.Quorum.TwoNode {
		t.Errorf("%v %v:\n%s", err, problems, text)
	}
	if others, err := os.ReadDir(env.Getenv("MAINSTAY_ETC")); err != nil || len(others) > 0 {
		t.Errorf("the node's own directory has %v (%v)", others, err)
	}
}
