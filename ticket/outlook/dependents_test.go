package outlook

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
)

func edited(t *testing.T, edits ...string) *cib.Elem {
	t.Helper()
	root, err := cib.Parse([]byte(strings.NewReplacer(edits...).Replace(cluster(t, false, "stop").String())))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestDependentsAmong(t *testing.T) {
	promotedOnly := []string{`loss-policy="stop"`, `rsc-role="Master"`}
	for _, c := range []struct {
		name, starts, promotes, want string
		edits                        []string
	}{
		{"start", "db other", "", "db", nil},
		{"clone instance", "db:1", "db:0", "db", nil},
		{"unrelated", "other db2", "other", "", nil},
		{"start in a role without the ticket", "db", "", "", promotedOnly},
		{"promotion", "", "db", "db", promotedOnly},
		{"both roles", "db", "", "db", []string{`</constraints>`, `<rsc_ticket id="u" ticket="geo" rsc="db" rsc-role="Master"/></constraints>`}},
		{"frozen", "db", "", "", []string{`loss-policy="stop"`, `loss-policy="freeze"`}},
	} {
		got := FindDependents(edited(t, c.edits...), time.Unix(1e9, 0), "geo").Among(strings.Fields(c.starts), strings.Fields(c.promotes))
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestLongestStartDelay(t *testing.T) {
	const meta = `<meta_attributes id="m"><nvpair id="v" name="start-delay" value="2min"/></meta_attributes>`
	for operation, want := range map[string]time.Duration{
		`<op id="p" name="start" interval="0" start-delay="8s"/>`:      8 * time.Second,
		`<op id="p" name="promote" interval="0">` + meta + `</op>`:     2 * time.Minute,
		`<op id="p" name="monitor" interval="5">` + meta + `</op>`:     0,
		`<op id="p" name="monitor" interval="5" start-delay="10min"/>`: 0,
	} {
		root := edited(t, `</resources>`, `<primitive id="x" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="first" name="monitor" interval="9"/>`+operation+`</operations></primitive></resources>`)
		if got := LongestStartDelay(root); got != want {
			t.Errorf("%s: got %v, want %v", operation, got, want)
		}
	}
	if got := LongestStartDelay(edited(t, `</configuration>`, `<op_defaults>`+meta+`</op_defaults></configuration>`)); got != 2*time.Minute {
		t.Errorf("op_defaults: got %v", got)
	}
}
