package crm

import (
	"fmt"
	"strings"
	"testing"
)

const moveUsage = "move RESOURCE [NODE] [LIFETIME] [force]"

func TestMatch(t *testing.T) {
	for _, c := range []struct{ usage, args, want string }{
		{moveUsage, "a force", "map[RESOURCE:[a] force:[force]]"},
		{moveUsage, "force P1", "map[NODE:[P1] RESOURCE:[force]]"},
		{moveUsage, "a P1DT2H", "map[LIFETIME:[P1DT2H] RESOURCE:[a]]"},
		{moveUsage, "a force n1", `unexpected argument "n1"`},
		{moveUsage, "a --dry-run", `unexpected argument "--dry-run"`},
		{moveUsage, "", "missing RESOURCE"},
		{"standby [NODE…] [reboot|forever]", "a b reboot", "map[NODE:[a b] reboot:[reboot]]"},
		{"set NAME VALUE", "a -5", "map[NAME:[a] VALUE:[-5]]"},
	} {
		bound, err := Match(c.usage, strings.Fields(c.args))
		got := fmt.Sprint(bound)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s with %q: %s, want %s", c.usage, c.args, got, c.want)
		}
	}
}

// FuzzMatch checks that a match binds every argument exactly once.
func FuzzMatch(f *testing.F) {
	f.Add("xml update file")
	f.Add("--force a b")
	f.Fuzz(func(t *testing.T, line string) {
		args := strings.Split(line, " ")
		for _, c := range commands() {
			bound, err := Match(c.usage, args)
			n := 0
			for _, values := range bound {
				n += len(values)
			}
			if err == nil && n != len(args) {
				t.Errorf("%s binds %d of %q", c.usage, n, args)
			}
		}
	})
}
