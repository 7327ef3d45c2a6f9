package catalog

import (
	"strings"
	"testing"

	"mainstay/cib"
)

// A misspelt agent is told from one that is merely not installed.
func TestCloseTo(t *testing.T) {
	names := []string{"IPaddr2", "IPsrcaddr", "apache", "mysql", "haproxy", "Dummy", "pgsql"}
	for word, want := range map[string]string{
		"IPaddr": "IPaddr2", "ipaddr2": "IPaddr2", "IPadr2": "IPaddr2", "Dumy": "Dummy", "apche": "apache",
		"nginx": "", "mariadb": "", "redis": "", "squid": "", "quantum-agent-ovs": "", "ping": "",
	} {
		if got := closeTo(word, names); got != want {
			t.Errorf("%s: %q, want %q", word, got, want)
		}
	}
}

// The first example that is read names a switch of the playground: on real machines that
// is said, with an example for them.
func TestPlaygroundAgentElsewhere(t *testing.T) {
	conf, err := cib.Parse([]byte(`<cib><configuration><resources><primitive id="power" class="stonith" type="fence_playground"/></resources></configuration></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	got := Catalog{fence: []string{t.TempDir()}}.Validate(cib.Empty(), conf)
	if len(got) != 1 || got[0].Severity != cib.Error || !strings.Contains(got[0].Remedy, "examples/first.crm") {
		t.Errorf("%+v", got)
	}
}
