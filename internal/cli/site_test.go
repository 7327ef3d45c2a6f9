package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/workflow/change"
)

// atSite runs a command on a file that stands for this site's cluster.
func atSite(t *testing.T, cluster string, args ...string) (string, face.Code) {
	t.Helper()
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now,
		Getenv: func(name string) string { return map[string]string{"CIB_file": cluster}[name] }}
	code := Run(t.Context(), env, append([]string{"mainstay"}, args...))
	return out.String(), code
}

// written puts a configuration in crm's words into a file, as XML.
func written(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	doc := change.Parse(cib.Empty(), []byte(text), false).After
	if err := os.WriteFile(path, doc.AppendXML(nil, true), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const oneSite = "node 1: n1\nprimitive vip IPaddr2 params ip=192.0.2.80 nic=eth0\nprimitive old Dummy\nproperty stonith-enabled=false\n"

const otherSite = "node 1: m1\nprimitive vip IPaddr2 params ip=198.51.100.80 nic=eth1\nprimitive db Dummy op monitor interval=10\n" +
	"primitive power stonith:fence_ipmilan\nrsc_ticket db-here geo: db\ncolocation vip-with-db inf: vip db\nlocation home db 100: m1\nproperty stonith-enabled=false\n"

func TestSiteDiff(t *testing.T) {
	out, code := atSite(t, written(t, "here.xml", oneSite), "site", "diff", written(t, "there.xml", otherSite))
	for _, want := range []string{"only here: primitive old", "only there: primitive db", "only there: rsc_ticket db-here", "vip (- here, + there):\n", "nic=eth1", "ignored site-specific objects: at this site nothing; at the other site power, home"} {
		if !strings.Contains(out, want) {
			t.Errorf("the difference lacks %q:\n%s", want, out)
		}
	}
	if strings.Contains(out, "198.51.100.80") || code != face.OK {
		t.Errorf("exit %d; addresses of the other site are a difference:\n%s", code, out)
	}
	same := written(t, "same.xml", strings.ReplaceAll(oneSite, "192.0.2.80", "198.51.100.80"))
	if out, _ := atSite(t, written(t, "here.xml", oneSite), "site", "diff", same); !strings.Contains(out, "both sites have the same configuration") {
		t.Errorf("sites that differ by an address:\n%s", out)
	}
}

func TestSiteCopy(t *testing.T) {
	here, there := written(t, "here.xml", oneSite), written(t, "there.xml", otherSite)
	before, err := os.ReadFile(here)
	if err != nil {
		t.Fatal(err)
	}
	out, code := atSite(t, here, "site", "copy", there, "db", "--dry-run", "--missing-agents")
	if now, _ := os.ReadFile(here); code != face.OK || !bytes.Equal(now, before) || !strings.Contains(out, "+primitive db") || !strings.Contains(out, "+rsc_ticket db-here") {
		t.Fatalf("a dry run: exit %d\n%s", code, out)
	}
	if out, code := atSite(t, here, "site", "copy", there, "db", "vip", "--missing-agents"); code != face.OK {
		t.Fatalf("exit %d\n%s", code, out)
	}
	now, err := os.ReadFile(here)
	if text := string(now); err != nil || !strings.Contains(text, `value="192.0.2.80"`) || !strings.Contains(text, `value="eth1"`) || !strings.Contains(text, `id="vip-with-db"`) || strings.Contains(text, "power") {
		t.Errorf("after the copy: %v\n%s", err, text)
	}
	for _, x := range []struct {
		code face.Code
		says string
		args []string
	}{
		{face.Usage, "invalid --set vip: expected RESOURCE.PARAMETER=VALUE", []string{"vip", "--set", "vip"}},
		{face.NoSuch, "cannot copy power: it is specific to the other site's nodes", []string{"power"}},
	} {
		if out, code := atSite(t, here, append([]string{"site", "copy", there}, x.args...)...); code != x.code || !strings.Contains(out, x.says) {
			t.Errorf("%v: exit %d\n%s", x.args, code, out)
		}
	}
}
