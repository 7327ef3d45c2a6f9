package cli

import (
	"strings"
	"testing"

	"mainstay/internal/cli/command"
	"mainstay/internal/face"
)

func TestWrongGuessesLeadToTheCommand(t *testing.T) {
	_, env, _ := serve(t)
	for line, want := range map[string]string{
		"node add n4": "invite", "node add n4 --addr 192.0.2.4": "invite", "config show": "configure show",
		"resource rm x": "resource delete", "resource add --help": "resource create", "nodes": "node",
		"standby n1": "node standby", "fence list": "resource show", "fence add a b": "resource create",
		"cluster status": "status", "stauts": "status", "console account delete x": "console account remove",
		"config rollback": "configure rollback", "node fence n1": "fence", "resource explain x": "explain",
		"resource delete x --dry-run": "plan -- resource delete ...",
	} {
		expectLine(t, env, line, face.Usage, `did you mean "mainstay `+want+`"?`)
	}
	expectLine(t, env, "status --json", face.Usage, `did you mean "-o json"?`)
	expectLine(t, env, "configure rollback", face.Usage, "usage: mainstay configure rollback VERSION")
	expectLine(t, env, "console open --read-only --help", face.OK, "(or --read-only)")
	expectLine(t, env, "playground demo --help", face.OK, "--rounds")
	expectLine(t, env, "configure load --help", face.OK, "without quorum")
}

func TestGuessesNameRealCommands(t *testing.T) {
	root := newRoot(newSession(&face.Env{}))
	for _, g := range command.Guesses() {
		path, _, _ := strings.Cut(g.Command, " --")
		if err := checkSubcommand(root, strings.Fields(path)); err != nil {
			t.Errorf("%+v: %v", g, err)
		}
	}
}

func TestControlCharacterInCommandLine(t *testing.T) {
	_, env, _ := serve(t)
	env.Line = "mainstay resource cleanup \x1b"
	expectLine(t, env, "resource cleanup", face.OK)
}

func TestUnrelatedObjectIsNotSuggested(t *testing.T) {
	_, env := serveRunning(t, "node 1: n1\nnode 2: n2\nnode 3: n3\nprimitive vip Dummy")
	for name, want := range map[string]bool{"app": false, "vpi": true, "VIP": true, "vip22": true} {
		var out strings.Builder
		env.Stdout, env.Stderr = &out, &out
		Run(t.Context(), env, []string{"mainstay", "crm", "configure", "delete", name})
		if text := out.String(); !strings.Contains(text, "not found") || strings.Contains(text, "mean vip?") != want {
			t.Errorf("%s: want a suggestion: %v, got %s", name, want, text)
		}
	}
}
