package heartbeat

import (
	"os"
	"strings"
	"testing"
)

// Every directive of ha.cf(5), with the forms that the manual allows.
func TestEveryDirective(t *testing.T) {
	text, err := os.ReadFile("testdata/every.cf")
	if err != nil {
		t.Fatal(err)
	}
	s, err := Read(Files{Main: string(text), Resources: "n1 192.0.2.80\n"})
	if err != nil {
		t.Fatal(err)
	}
	if out := checked(t, s, machine("alpha")); strings.Contains(out, "unknown directive") || s.Failback {
		t.Error(out)
	}
}
