package crmtools

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/check/need"
)

// resultSchema is what Pacemaker's own clients, pcs among them, check answers in XML against.
const resultSchema = "/usr/share/pacemaker/api/api-result.rng"

// Every answer in XML keeps to Pacemaker's schema, whatever the document has. Two are left out, because
// Pacemaker's own do not: crmadmin --nodes, and crm_resource --list where there are no resources.
func TestXMLKeepsToTheSchema(t *testing.T) {
	need.Programs(t, "xmllint")
	need.Files(t, "pacemaker-common", resultSchema)
	work := t.TempDir()
	var files []string
	texts := map[string]string{}
	for _, doc := range []string{"cib", "guests", "lost", "bans", "sets", "acl", "oldacl", "units", "edges", "offline"} {
		text, err := os.ReadFile(filepath.Join("peer", doc+".xml"))
		if err != nil {
			t.Fatal(err)
		}
		texts[doc] = string(text)
	}
	for seed := range uint64(12) {
		texts["drawn-"+itoa(int(seed))] = drawCluster(draw{rand.New(rand.NewPCG(seed, 7))})
	}
	for doc, text := range texts {
		dir := filepath.Join(work, doc)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "cib.xml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, line := range []string{
			"crm_mon", "crm_mon -n -R", "crm_mon --exclude=all --include=resources", "crm_mon --node=node1", "crm_mon --resource=httpd",
			"crm_resource -L", "crm_resource -l", "crm_resource -o", "crm_resource -Y", "crm_resource -W -r vip", "crm_resource -a -r vip",
			"crm_resource -q -r vip", "crm_resource -C", "crm_resource -W -r nosuch",
			"crm_mon -b -r -A -f -o -t -c -L -m3", "crm_mon -s", "crm_mon -w", "crm_mon --include=nosuch", "crm_mon --node=nosuch",
			"crm_resource -O", "crm_resource -A -r db", "crm_resource -W -r drbd-clone", "crm_resource --digests -r vip -N node1 a=b", "crm_resource -B -r vip -N node1",
			"crm_resource --list-standards", "crm_resource --list-agents ocf", "crm_resource --show-metadata ocf:pacemaker:Dummy", "crm_resource -r vip -g ip",
			"crm_attribute -N node1 -n color -G", "crm_attribute -n nosuch -D", "crm_error -l -n", "crm_error -X 5", "stonith_admin -I", "stonith_admin -K -a fence_nosuch", "crmadmin -P",
			"crm_simulate -L -S", "crm_simulate -L -s", "crm_simulate -L -d node1 -S -a", "crm_verify -L", "crm_attribute -n cluster-name -G", "crm_rule -c -r nosuch",
		} {
			out, _, _ := runOurs(t, dir, append(strings.Fields(line), "--output-as=xml"))
			file := filepath.Join(dir, strings.Map(func(r rune) rune {
				if strings.ContainsRune(" =/", r) {
					return '_'
				}
				return r
			}, line)+".xml")
			if err := os.WriteFile(file, []byte(out), 0o600); err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
	}
	text, err := exec.CommandContext(t.Context(), "xmllint", append([]string{"--noout", "--relaxng", resultSchema}, files...)...).CombinedOutput()
	if err == nil {
		return
	}
	for line := range strings.Lines(string(text)) {
		if !strings.HasSuffix(strings.TrimSpace(line), " validates") {
			t.Error(strings.TrimSpace(strings.ReplaceAll(line, work+"/", "")))
		}
	}
}
