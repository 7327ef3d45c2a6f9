package crmtools

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
)

// The expected names, types and defaults are those of Pacemaker 3.0.0, except for interleave.
func TestListOptions(t *testing.T) {
	for _, c := range []struct {
		line, absent string
		want         []string
	}{
		{"crm_attribute --list-options cluster", "fencing-enabled", []string{"stonith-enabled boolean true", "dc-deadtime duration 20s",
			"stonith-watchdog-timeout timeout 0", "node-pending-timeout duration 0", "node-health-red score -INFINITY", "dc-version version "}},
		{"crm_resource --list-options=primitive --all", "clone-max", []string{"migration-threshold score INFINITY", "remote-port port 3121",
			"requires select  nothing quorum fencing unfencing", "interleave boolean false"}},
		{"crm_resource --list-options=fencing", "priority", []string{"pcmk_off_timeout timeout 60s", "pcmk_delay_max duration 0s",
			"pcmk_host_check select  dynamic-list static-list status none"}},
	} {
		out, errs, rc := runOurs(t, t.TempDir(), strings.Fields(c.line+" --output-as xml"))
		result, err := cib.Parse([]byte(out))
		if rc != 0 || err != nil {
			t.Fatalf("%s: exit code %d, %v: %s", c.line, rc, err, errs)
		}
		facts := optionFacts(t, result.Child("resource-agent").String())
		for _, want := range c.want {
			if !slices.Contains(facts, want) {
				t.Errorf("%s: %q is missing from %q", c.line, want, facts)
			}
		}
		if strings.Contains(out, `name="`+c.absent+`"`) {
			t.Errorf("%s lists %s", c.line, c.absent)
		}
	}
	for line, want := range map[string]bool{"crm_attribute -L cluster": false, "crm_attribute -L cluster --all": true} {
		if out, _, _ := runOurs(t, t.TempDir(), strings.Fields(line)); strings.Contains(out, "election-timeout") != want || !strings.Contains(out, `"stop" (default)`) {
			t.Errorf("%s:\n%s", line, out)
		}
	}
}

// pcs validates crm_mon's XML against the installed schema, and pcs 0.12 reads "maintenance".
func TestMonFollowsTheInstalledSchema(t *testing.T) {
	for schema, want := range map[string]bool{"resources-2.24.rng": false, "resources-2.29.rng": true} {
		dir := t.TempDir()
		if err := os.Mkdir(filepath.Join(dir, "api"), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "api", schema), nil, 0o644); err != nil {
			t.Fatal(err)
		}
		env := map[string]string{"CIB_file": "peer/cib.xml", "PCMK_schema_directory": dir}
		out, _, rc, _ := wePerform(t.Context(), dir, env, nil, strings.Fields("crm_mon --output-as=xml --exclude all --include resources"))
		if rc != 0 || !strings.Contains(out, "<resource ") || strings.Contains(out, ` maintenance="false"`) != want {
			t.Errorf("with %s: exit code %d:\n%s", schema, rc, out)
		}
	}
}
