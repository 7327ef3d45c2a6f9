//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
)

// TestConfigure loads a text, goes on by a here-document, as scripts do, and loads what a
// failed command left before a pipe.
func TestConfigure(t *testing.T) {
	r := open(t, playground.Options{Plain: true})
	node := r.Nodes()[0]
	for _, c := range []struct {
		input string
		args  []string
	}{
		{"\ufeffproperty stonith-enabled=false\r\nprimitive vip ocf:heartbeat:IPaddr2 \\\r\n params ip=192.0.2.10 cidr_netmask=32 nic=lo\r\n", []string{"mainstay", "configure", "load", "--wait", "-"}},
		{"primitive d1 ocf:heartbeat:Dummy op monitor interval=10s\ngroup g d1 d2\nprimitive d2 ocf:heartbeat:Dummy\n", []string{"mainstay", "crm", "-w", "configure"}},
	} {
		if out, err := r.ExecInput(t.Context(), node, []byte(c.input), c.args...); err != nil {
			t.Fatalf("%q: %v\n%s", c.args, err, out)
		}
	}
	if _, err := r.ExecInput(t.Context(), node, nil, "mainstay", "configure", "load", "--replace", "-"); err == nil || !strings.Contains(err.Error(), "it would delete 3 resources") {
		t.Errorf("nothing, in place of the configuration: %v", err)
	}
	for _, id := range []string{"vip", "d1", "d2"} {
		if out, err := r.Exec(t.Context(), node, "mainstay", "resource", "locate", id); err != nil || len(strings.Fields(string(out))) != 1 {
			t.Errorf("%s is at %q, %v", id, out, err)
		}
	}
}
