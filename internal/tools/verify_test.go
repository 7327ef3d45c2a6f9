package tools

import (
	"fmt"
	"testing"
)

// Before each commit crmsh verifies the configuration without its status. The codes are Pacemaker's.
func TestVerifyWithoutStatus(t *testing.T) {
	const doc = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
<crm_config/><nodes><node id="1" uname="node1"/></nodes>
<resources><primitive id="power" class="stonith" type="fence_ipmilan"/></resources><constraints/></configuration>%s</cib>`
	for status, want := range map[string]int{"": 0, "<status/>": 78} {
		if _, said, code := runOurs(t, t.TempDir(), []string{"crm_verify", "-X", fmt.Sprintf(doc, status)}); code != want {
			t.Errorf("status %q: exit %d, want %d: %s", status, code, want, said)
		}
	}
}
