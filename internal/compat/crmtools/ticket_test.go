package crmtools

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestSeveralTicketAttributes gives crm_ticket what booth daemons give it at each renewal,
// in both ways of writing it: several attributes and the grant in one change.
func TestSeveralTicketAttributes(t *testing.T) {
	for _, call := range []string{
		"crm_ticket -t T -g --force -S owner -v1936685719 -S expires -v1798040862 -S term -v0",
		"crm_ticket -t T -g --force -S owner --attr-value=1936685719 -S expires --attr-value=1798040862 -S term --attr-value=0",
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "cib.xml")
		if err := os.WriteFile(file, []byte(`<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">`+
			`<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, errs, rc := runOurs(t, dir, strings.Fields(call)); rc != 0 {
			t.Errorf("%s: exit %d: %s", call, rc, errs)
		}
		out, _, _ := runOurs(t, dir, []string{"crm_ticket", "-t", "T", "-q"})
		for _, want := range []string{`granted="true"`, `owner="1936685719"`, `expires="1798040862"`, `term="0"`} {
			if !strings.Contains(out, want) {
				t.Errorf("%s: no %s in %s", call, want, out)
			}
		}
		if _, _, rc := runOurs(t, dir, []string{"crm_ticket", "-g", "-t", "any-ticket-name"}); rc != 1 && rc != 4 {
			t.Errorf("a grant without --force: exit %d, booth wants 1 or 4", rc)
		}
	}
}
