package galera

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
)

// withRecords adds permanent attributes "NODE:SUFFIX=VALUE" to a cluster.
func withRecords(t *testing.T, root *cib.Elem, records ...string) *cib.Elem {
	t.Helper()
	text, pairs := root.String(), map[string]string{}
	for i, r := range records {
		node, pair, _ := strings.Cut(r, ":")
		suffix, value, _ := strings.Cut(pair, "=")
		pairs[node] += fmt.Sprintf(`<nvpair id="r%d" name="galera-db-%s" value=%q/>`, i, suffix, value)
	}
	for _, node := range []string{"n1", "n2", "n3"} {
		text = strings.Replace(text, `uname="`+node+`"/>`, `uname="`+node+`"><instance_attributes id="`+node+`">`+pairs[node]+`</instance_attributes></node>`, 1)
	}
	root, err := cib.ParseString(strings.Replace(text, "<resources>", `<resources><primitive id="power" class="stonith" type="fence_ipmilan"/>`, 1))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestDivergedMemberIsReportedAndNotAwaited(t *testing.T) {
	for _, c := range []struct {
		records  string
		reported string
		awaited  bool
	}{
		{"", "", true},
		{"n3:passed=a:8", "", true},
		{"n3:passed=a:8,n3:diverged=a:11", "transactions 9 to 11", false},
		{"n3:passed=a:8,n3:diverged=incomplete a/9", "transactions 9 to 9", false},
		{"n3:passed=a:8,n3:diverged=b:2", "the data of another Galera cluster (b:2)", false},
		{"n3:diverged=a:11", "", true}, // the bootstrap failed
		{"n3:passed=a:8,n3:diverged=a:11,n3:discard=a:8", "", false},
		{"n3:passed=a:5,n3:diverged=a:11,n3:discard=a:8", "transactions 6 to 11", false},
	} {
		for _, n3 := range []string{"off", "galera-db=undetermined"} {
			root := cluster(t, "mainstay:galera", "", "galera-db=a:20", "galera-db=a:20", n3)
			root = withRecords(t, root, strings.FieldsFunc(c.records, func(r rune) bool { return r == ',' })...)
			reported := ""
			for _, d := range Divergences(root) {
				reported += d.Transactions()
			}
			if awaited := len(Standstills(root)) > 0; reported != c.reported || awaited != c.awaited {
				t.Errorf("%s, %s: reported %q, awaited %v", c.records, n3, reported, awaited)
			}
		}
	}
}

func TestPlanAdoption(t *testing.T) {
	for _, c := range []struct{ members, records, want string }{
		{"", "n3:passed=a:8,n3:diverged=a:11", "n1 a:8 n2 a:8"},
		{"", "n3:passed=a:8,n3:diverged=a:11,n2:passed=a:5,n1:passed=a:15", "n1 a:8 n2 a:5"},
		{"", "n3:passed=a:8,n3:diverged=b:2", "n1 b:2 n2 b:2"},
		{"", "n3:passed=a:8,n3:diverged=incomplete a/11", "incomplete copy"},
		{"members=n1", "n3:passed=a:8,n3:diverged=a:11", "not in the parameter members"},
	} {
		root := withRecords(t, cluster(t, "mainstay:galera", c.members, "", "", ""), strings.Split(c.records, ",")...)
		g, _ := FindGroup(root, root.Path("configuration", "resources", "clone", "primitive"))
		changes, err := g.PlanAdoption(g.Divergences()[0])
		var got []string
		if err != nil {
			got = append(got, err.Error())
		}
		for _, x := range changes {
			if (x.Node == "n3") != (x.Value == "") {
				t.Errorf("%s: %+v", c.records, x)
			}
			if x.Name == DiscardAttribute("db") && x.Value != "" {
				got = append(got, x.Node, x.Value)
			}
		}
		if !strings.Contains(strings.Join(got, " "), c.want) {
			t.Errorf("%s: got %q, want %q", c.records, got, c.want)
		}
	}
}

func TestGroupIsFoundThroughATemplate(t *testing.T) {
	root, err := cib.ParseString(`<cib><configuration><resources><template id="t" class="ocf" provider="mainstay" type="galera"/>` +
		`<clone id="c"><primitive id="db" template="t"/></clone></resources></configuration></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := FindGroup(root, root.Path("configuration", "resources", "clone", "primitive")); !ok {
		t.Error("the resource is not recognized")
	}
}
