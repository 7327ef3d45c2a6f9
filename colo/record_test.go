package colo

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func FuzzRecord(f *testing.F) {
	for _, text := range []string{"", "primary=a", "primary=a secondary=b offer=7 size=512 in-step=true", "secondary=b", "primary=a in-step=true", "primary=a  "} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, err := ParseRecord(text)
		if err == nil && (r.String() != text || r.InStep && (r.Primary == "" || r.Secondary == "")) {
			t.Errorf("%q is read as %+v", text, r)
		}
		if err != nil && !strings.Contains(err.Error(), "primary=NODE") {
			t.Errorf("no remedy: %v", err)
		}
	})
}

func FuzzWord(f *testing.F) {
	for _, text := range []string{"", "primary", "spare offer=1", "secondary offer=7 address=10.0.0.1,1,2,3,4 later=x"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if w := ParseWord(text); ParseWord(w.String()) != w {
			t.Errorf("%q is read as %+v, and that as %+v", text, w, ParseWord(w.String()))
		}
	})
}

const document = `<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>
<cluster_property_set id="colo-pairs"><nvpair id="r" name="colo-vm" value="primary=a"/><nvpair id="o" name="colo-vm-old" value="primary=a"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/><node id="4" uname="d"/></nodes>
<resources><clone id="pair"><meta_attributes id="m"><nvpair id="t" name="target-role" value="Stopped"/></meta_attributes><primitive id="vm"/></clone></resources></configuration>
<status><node_state id="1" uname="a" in_ccm="true" expected="member"><transient_attributes id="1"><instance_attributes id="s">
<nvpair id="w" name="colo-vm" value="primary"/><nvpair id="x" name="shutdown" value="17"/></instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="b" in_ccm="false" expected="member"/><node_state id="3" uname="c" in_ccm="false" expected="down"/></status></cib>`

func parse(t *testing.T, text string) *cib.Elem {
	t.Helper()
	root, err := cib.ParseString(text)
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestRead(t *testing.T) {
	v, err := Read(parse(t, document), "vm")
	if err != nil || !v.Stopped || v.Record != (Record{Primary: "a"}) {
		t.Fatalf("%+v, %v", v, err)
	}
	for _, want := range []Host{{Name: "a", Presence: Up, Leaving: true, Word: Word{Part: Primary}}, {Name: "b"}, {Name: "c", Presence: Off}, {Name: "d"}} {
		if got := v.Host(want.Name); got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
	unfenced := strings.Replace(document, "<crm_config>", `<crm_config><cluster_property_set id="p"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set>`, 1)
	if v, _ := Read(parse(t, unfenced), "vm"); v.Host("c").Presence != Lost {
		t.Error("without fencing a host counts as off")
	}
}

func TestWriteComparesTheRecord(t *testing.T) {
	root, next := parse(t, document), Record{Primary: "b"}
	if _, ok := (Write{Old: Record{Primary: "c"}, New: next}).Edit(root, "vm"); ok {
		t.Error("a record is replaced that the decider has not seen")
	}
	edit, ok := Write{Old: Record{Primary: "a"}, New: next}.Edit(root, "vm")
	root, err := cib.Apply(root, append(edit.Edits, Forget(root, "vm")...))
	if v, _ := Read(root, "vm"); !ok || err != nil || edit.Base == nil || v.Record != next || strings.Contains(root.String(), "vm-old") {
		t.Errorf("%v, %v\n%s", ok, err, root)
	}
}
