package cli

import (
	"strings"
	"testing"

	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// Any value can be passed with the quoting that crmsh needs, as an argument or on a line.
func TestWordsAsPassed(t *testing.T) {
	for _, value := range []string{`CORP\admin`, `pa'ss'wd`, `it's`, `a b`, `say "x"`, `\\host\share`, `ends in \`, `'`, `"`, `a=b'c`, "#x", `$HOME`, "two\nlines"} {
		c, env, out := serve(t)
		run := func(args ...string) {
			t.Helper()
			if code := Run(t.Context(), env, append([]string{"mainstay", "crm"}, args...)); code != face.OK {
				t.Errorf("%q: exit %d\n%s", args, code, out)
			}
		}
		arg := crm.Quote(value)
		if strings.Contains(value, " ") { // the shell adds the quotes
			arg = strings.ReplaceAll(value, `\`, `\\`)
		}
		run("configure", "primitive", "p", "ocf:heartbeat:Dummy", "params", "state="+arg, "description="+arg)
		run("resource", "param", "p", "set", "fake", arg)
		if !strings.Contains(value, "\n") {
			env.Stdin = strings.NewReader("resource param p set line " + `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value) + "\"\n")
			run()
		}
		for nv := range c.CIB().Path("configuration", "resources", "primitive", "instance_attributes").Named("nvpair") {
			if nv.Get("value") != value {
				t.Errorf("%s is %q, want %q", nv.Get("name"), nv.Get("value"), value)
			}
		}
	}
}

// The values are those that crmsh 4.4.1 stores, except for the last case, which it rejects.
func TestCrmSplitsArgumentsAsCrmsh(t *testing.T) {
	for args, want := range map[string]string{
		`fake="x"`: `x`, `fake="x|y"`: `x y`, `fake="x y"`: `"x y"`, `fake='x y'`: `'x y'`, `fake=C\d`: `Cd`,
		`fake=x \\y`: `x \y`, `fake="it's x"`: `it's x`, `fake='"q"'`: `"q"`, `|fake=x|`: `x`, `fake=it's`: `it's`,
	} {
		c, env, out := serve(t)
		line := strings.Split("/usr/sbin/crm|configure|primitive|p|ocf:heartbeat:Dummy|params|"+args, "|")
		code := Run(t.Context(), env, line)
		got := c.CIB().Path("configuration", "resources", "primitive", "instance_attributes", "nvpair").Get("value")
		if code != face.OK || got != want {
			t.Errorf("%q: exit %d, value %q, want %q\n%s", line, code, got, want, out)
		}
	}
}
