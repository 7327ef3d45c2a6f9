package playground

import (
	"os"
	"strings"
	"testing"
)

func TestFailedBootQuotesItsLog(t *testing.T) {
	m := &machine{plan: plan{Dir: t.TempDir()}}
	if err := os.WriteFile(m.plan.Dir+"/console.log", []byte("out of memory\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if text := m.introduce().Error(); !strings.Contains(text, "out of memory") || strings.Contains(text, m.plan.Dir) {
		t.Error(text)
	}
}
