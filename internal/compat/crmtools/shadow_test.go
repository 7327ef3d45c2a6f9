package crmtools

import (
	"strings"
	"testing"
)

func TestAnotherShadowNeedsForce(t *testing.T) {
	dir := t.TempDir()
	env := map[string]string{"CIB_shadow": "try", "CIB_shadow_dir": dir}
	for line, want := range map[string]int{"-e other": 64, "-r other": 64, "-f -e forced": 0, "-e try": 0} {
		_, errs, rc, _ := wePerform(t.Context(), dir, env, nil, strings.Fields("crm_shadow "+line))
		if rc != want || strings.Contains(errs, "not the same as the active one") != (want != 0) {
			t.Errorf("%s: exit code %d, want %d: %s", line, rc, want, errs)
		}
	}
}
