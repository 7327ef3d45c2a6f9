package crm

import (
	"testing"

	"mainstay/cib"
)

func TestScriptAddsToNode(t *testing.T) {
	s := NewSession(cib.Empty())
	s.Loaded("# rack 4\nnode 1: n1 attributes standby=on", Update)
	r := s.Define("node n1 attributes a=1\nnode n1 utilization cpu=2\n")
	const want = "# rack 4\nnode 1: n1 \\\n\tattributes standby=on a=1 \\\n\tutilization cpu=2\n"
	if got := s.Run("show n1").Text; got != want {
		t.Errorf("got %q, want %q; %v", got, want, r.Problems)
	}
}
