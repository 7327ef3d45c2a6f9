package crmtools

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"mainstay/internal/check/need"
)

func TestMonFitsOlderSchemas(t *testing.T) {
	need.Programs(t, "xmllint")
	need.Files(t, "pacemaker-common", schemaDir+"/api/api-result-2.13.rng")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(schemaDir)); err != nil {
		t.Fatal(err)
	}
	index := dir + "/api/api-result.rng"
	for _, version := range []string{"2.3", "2.9", "2.13", "2.19", "2.24"} {
		if err := os.Rename(dir+"/api/api-result-"+version+".rng", index); err != nil {
			t.Fatal(err)
		}
		env := map[string]string{"CIB_file": "peer/cib.xml", "PCMK_schema_directory": dir}
		out, _, rc, _ := wePerform(t.Context(), dir, env, nil, strings.Fields("crm_mon --inactive --output-as=xml"))
		if rc != 0 || strings.Contains(out, " health=") != (version == "2.19" || version == "2.24") {
			t.Errorf("schema %s: exit code %d:\n%s", version, rc, out)
		}
		lint := exec.Command("xmllint", "--noout", "--relaxng", index, "-")
		lint.Stdin = strings.NewReader(out)
		if said, err := lint.CombinedOutput(); err != nil {
			t.Errorf("schema %s: %v\n%s", version, err, said)
		}
	}
}
