package crmshell

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/shell/crm"
)

// countingNode is a daemon that fails every request.
type countingNode struct{ requests int }

func (n *countingNode) RoundTrip(*http.Request) (*http.Response, error) {
	n.requests++
	return nil, errors.New("no daemon in this test")
}

// expectRefusal checks that a command fails with a message and without a request.
func expectRefusal(t *testing.T, message string, line ...string) {
	t.Helper()
	var out strings.Builder
	dir, node := t.TempDir(), &countingNode{}
	vars := map[string]string{"CIB_shadow_dir": dir, "MAINSTAY_SECRETS": dir}
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now, Node: node,
		Getenv: func(name string) string { return vars[name] }}
	err := New(&session.Session{Env: env, Program: session.Program{Tool: crmtools.Lookup}}).Run(t.Context(), line)
	if said := out.String() + face.Describe(err); err == nil || node.requests > 0 || !strings.Contains(said, message) {
		t.Errorf("%q: error %v, %d requests, want a refusal with %q:\n%s", line, err, node.requests, message, &out)
	}
}

func TestEveryCommandRefusesSurplusArguments(t *testing.T) {
	for _, c := range allForms() {
		checkCrmForm(t, c)
	}
	for name, usage := range historyCommands {
		expectRefusal(t, "usage", slices.Concat([]string{"history", name}, fillUsage(name+" "+usage), []string{"--surplus"})...)
	}
}

// fillUsage returns an argument for every part of a usage line.
func fillUsage(usage string) []string {
	var out []string
	for _, part := range strings.Fields(usage)[1:] {
		word, _, _ := strings.Cut(strings.Trim(part, "[]…"), "|")
		out = append(out, word)
	}
	return out
}

func checkCrmForm(t *testing.T, c form) {
	args := fillUsage(c.usage)
	bound, err := crm.Match(c.usage, args)
	if err != nil {
		t.Errorf("%s: %v", c.usage, err)
	}
	for _, a := range args {
		if c.run == nil && a == strings.ToUpper(a) && !strings.Contains(strings.Join(c.expand(bound), " "), a) {
			t.Errorf("%s: %s does not reach the tool", c.usage, a)
		}
	}
	if c.level == "configure" || c.level == "assist" || c.level == "template" { // entering these levels reads the CIB
		if _, err := crm.Match(c.usage, append(args, "--surplus")); err == nil && !strings.Contains(c.usage, "OPTION") {
			t.Errorf("%s accepts an unknown option", c.usage)
		}
		return
	}
	for _, name := range c.names() {
		line := slices.Concat(strings.Fields(strings.Replace(c.level, "link", "corosync link", 1)), []string{name}, args)
		expectRefusal(t, "", append(line, "--surplus")...)
		if len(args) > 0 && !strings.Contains(c.usage, "…") && c.level != "sbd" { // which refuses all but "show"
			expectRefusal(t, "usage", append(line, "surplus")...)
		}
	}
}
