package crmsimulate

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"mainstay/internal/face"
)

const input = "../../check/conformance/testdata/cases/xml/standby-moves.xml"

// call runs the program on a directory of its own.
func call(t *testing.T, stdin string, args ...string) (string, string, face.Code) {
	t.Helper()
	var out, errs bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" },
		Now: func() time.Time { return time.Unix(1700000000, 0) }}
	code := Tool(context.Background(), env, args)
	return out.String(), errs.String(), code
}

// wants checks that a text has all of some parts, in order.
func wants(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, p := range parts {
		i := strings.Index(rest, p)
		if i < 0 {
			t.Fatalf("there is no %q (in this order) in:\n%s", p, text)
		}
		rest = rest[i+len(p):]
	}
}

func TestFailingOperation(t *testing.T) {
	after := filepath.Join(t.TempDir(), "after.xml")
	out, _, code := call(t, "", "-x", input, "-S", "-F", "vip_start_0@n2=1", "-O", after)
	if code != face.OK {
		t.Fatal(code)
	}
	wants(t, out, "Move       vip     ( n1 -> n2 )", "stop on n1", "start on n2", "Pretending action", "rc=1", "Revised Cluster Status", "FAILED n2")
	if strings.Contains(out, "monitor=10000") {
		t.Errorf("what waits for the failed start was carried out:\n%s", out)
	}
	text, err := os.ReadFile(after)
	if err != nil {
		t.Fatal(err)
	}
	wants(t, string(text), `rc-code="1"`, `name="fail-count-vip#start_0" value="INFINITY"`)
	// The next plan sees the failure.
	out, _, _ = call(t, string(text), "-p", "-R")
	wants(t, out, "FAILED n2", "Transition Summary", "Stop       vip")
}

// A simulation "live" and in place is written to the file or shadow copy that stands for the
// cluster, in the vocabulary that it had; the running cluster is never changed so.
func TestInPlaceWithoutFile(t *testing.T) {
	text, err := os.ReadFile(input)
	if err != nil {
		t.Fatal(err)
	}
	text = bytes.Replace(text, []byte("pacemaker-4.0"), []byte("pacemaker-3.9"), 1)
	file := filepath.Join(t.TempDir(), "cib.xml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	env := &face.Env{Stdout: &out, Stderr: &out, Now: func() time.Time { return time.Unix(1700000000, 0) },
		Getenv: func(name string) string { return map[string]string{"CIB_file": file}[name] }}
	if code := Tool(t.Context(), env, []string{"-L", "-X"}); code != face.OK {
		t.Fatalf("exit code %d: %s", code, out.String())
	}
	after, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	wants(t, string(after), "pacemaker-3.", "crm_simulate")
	env.Stdin = bytes.NewReader(after)
	if code := Tool(t.Context(), env, []string{"-p", "-X"}); code != face.Usage {
		t.Errorf("exit code %d: a document from standard input may replace $CIB_file", code)
	}
	if _, errs, code := call(t, "", "-L", "-X"); code != face.Usage || !strings.Contains(errs, "CIB_file") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

func TestInjections(t *testing.T) {
	out, _, code := call(t, "", "-x", input, "-R", "-d", "n2", "-q", "0", "-g", "tA", "-i", "vip_monitor_10000@n1=7")
	if code != face.OK {
		t.Fatal(code)
	}
	wants(t, out, "Performing Requested Modifications:", "* Setting quorum: 0", "* Taking node n2 offline", "* Granting ticket tA",
		"* Injecting vip_monitor_10000@n1=7 into the configuration", "Transition Summary:")
}

func TestQuietScores(t *testing.T) {
	out, _, _ := call(t, "", "-x", input, "-sSQ")
	if out != "pcmk__primitive_assign: vip allocation score on n1: 0\npcmk__primitive_assign: vip allocation score on n2: 0\n\n" {
		t.Errorf("%q", out)
	}
}

// cluster is the document of a cluster that Pacemaker 2.1.5 runs: a clone that is everywhere, and a
// service that nobody has started, with a load.
const cluster = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1"><configuration>
	<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
	<nodes><node id="1" uname="n1"><utilization id="u"><nvpair id="u1" name="cpu" value="4"/></utilization></node></nodes>
	<resources><clone id="all"><primitive id="ping" class="ocf" provider="pacemaker" type="Dummy"/></clone>
	<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><utilization id="w"><nvpair id="w1" name="cpu" value="3"/><nvpair id="w2" name="memory" value="1"/></utilization></primitive></resources>
	<constraints/></configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`

// TestScoresOfThePeersCluster: scripts and shells read scores and capacities line by line.
func TestScoresOfThePeersCluster(t *testing.T) {
	out, _, _ := call(t, cluster, "-p", "-sU", "-u", "n2")
	want := `[ n1 ]

Stopped: [ n1 ]
db	(ocf:pacemaker:Dummy):	 Stopped

Bringing node n2 online

Original: n1 capacity: cpu=4
Original: n2 capacity:
`
	if !strings.HasPrefix(out, want) {
		t.Error(cmp.Diff(want, out))
	}
	wants(t, out, "pcmk__clone_allocate: ping:0 allocation score on n1: 0", "pcmk__finalize_assignment: db utilization on n1: cpu=3 memory=1",
		"Remaining: n1 capacity: cpu=1 memory=0", "Start      db         (    n1 )")
	out, _, _ = call(t, cluster, "-p", "-sU", "--text-fancy")
	wants(t, out, "Current cluster status:\n  * Node List:\n    * Online: [ n1 ]", "Allocation Scores and Utilization Information:\n  * Original: n1 capacity: cpu=4")
	out, _, _ = call(t, strings.Replace(cluster, "3.16.1", "3.20.0", 1), "-p", "-sU")
	wants(t, out, "Current cluster status:", "Assignment Scores and Utilization Information:", "* pcmk__clone_assign: ping:0")
	out, _, _ = call(t, cluster, "-p", "-U", "--output-as=xml")
	wants(t, out, "<utilizations>", `<capacity node="n1" comment="Original">`, "<cpu>4</cpu>", `<utilization resource="db" node="n1" function="pcmk__finalize_assignment">`)
}

// TestUnfoundInjections: what cannot be injected is named, and the rest is answered.
func TestUnfoundInjections(t *testing.T) {
	for spec, want := range map[string]string{"all:9_monitor_0@n1=1": "Invalid resource name: all:9", "db:0_start_0@n1=1": "Invalid resource name: db:0",
		"db_start_0@n9=1": "Invalid node name: n9", "db": "Invalid operation spec: db."} {
		out, errs, code := call(t, cluster, "-p", "-R", "-i", spec)
		if code != face.OK || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d, %s", spec, code, errs)
		}
		wants(t, out, "* Injecting "+spec+" into the configuration", "Transition Summary:")
		out, _, _ = call(t, cluster, "-p", "-R", "-i", spec, "--output-as=xml")
		wants(t, out, `<status code="0" message="OK">`, "<error>"+want)
	}
	out, _, _ := call(t, cluster, "-p", "-i", "ping:0_monitor_10000@n1=1", "--output-as=xml")
	wants(t, out, `<inject_spec spec="ping:0_monitor_10000@n1=1"/>`, `<inject_attr name="fail-count-ping:0#monitor_10000" value="value++" node_path="/node_state" cib_node="1"/>`)
}

func TestXMLOutput(t *testing.T) {
	out, _, _ := call(t, "", "-x", input, "-S", "--output-as=xml", "-i", "vip_monitor_10000@n1=7")
	wants(t, out, "<cluster_status>", `<inject_spec spec="vip_monitor_10000@n1=7"/>`, `<rsc_action action="recover" resource="vip" source="n1" dest="n2"/>`,
		"<transition>", `<rsc_action resource="vip" op="stop" node="n1"/>`, "<revised_cluster_status>", `<status code="0" message="OK"/>`)
}

func TestGraphToStandardOutput(t *testing.T) {
	out, _, _ := call(t, "", "-x", input, "-RQ", "-G", "-")
	wants(t, out, "<transition_graph", `operation_key="vip_stop_0"`)
}

func TestInPlace(t *testing.T) {
	name := filepath.Join(t.TempDir(), "cib.xml")
	text, err := os.ReadFile(input)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, code := call(t, "", "-x", name, "-X"); code != face.OK {
		t.Fatal(code)
	}
	// Law 8: what was carried out need not be done again.
	out, _, _ := call(t, "", "-x", name, "-R")
	wants(t, out, "Started n2", "Transition Summary:\n")
	if strings.Contains(out[strings.Index(out, "Transition Summary:"):], "*") {
		t.Errorf("there is still something to do:\n%s", out)
	}
}

func TestProfile(t *testing.T) {
	out, _, code := call(t, "", "--profile", filepath.Dir(input), "--repeat", "2")
	if code != face.OK {
		t.Fatal(code)
	}
	wants(t, out, "Timings:", "* Testing ", "standby-moves.xml ... 0.00 secs")
}

func TestBadInput(t *testing.T) {
	dir := t.TempDir()
	put := func(name, text string) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	for _, c := range []struct {
		args []string
		code face.Code
		says string
	}{
		{[]string{"-x", filepath.Join(dir, "none.xml")}, face.NoInput, "none.xml"},
		{[]string{"-x", put("text.xml", "hello")}, face.BadData, "text.xml"},
		{[]string{"-x", put("other.xml", "<other/>")}, face.BadData, "expected <cib>"},
		{[]string{"-x", input, "-t", "soon"}, face.Usage, "--set-datetime"},
		{[]string{"-x", input, "-i", "db_monitor_0@n1=7"}, face.OK, "Invalid resource name: db"},
		{[]string{"-x", input, "-R", "-G", filepath.Join(dir, "no", "graph")}, face.CantCreate, "save"},
		{[]string{"--profile", dir + "/nothing"}, face.NoInput, "no XML files"},
		{[]string{"--what"}, face.Usage, "Unknown option --what"},
	} {
		_, errs, code := call(t, "", c.args...)
		if code != c.code || !strings.Contains(errs, c.says) {
			t.Errorf("%v: code %d, %q; want %d, %q", c.args, code, errs, c.code, c.says)
		}
	}
}

// TestReloadIsRecordedAsStart: the start that came after a failure made up for it, and
// still does when the resource has taken new parameters over.
func TestReloadIsRecordedAsStart(t *testing.T) {
	const none = "f2317cad3d54cec5d7d7aa7d0bf35cf8" // the digest of no parameters
	out, _, code := call(t, `<cib dc-uuid="1" have-quorum="1"><configuration>
		<crm_config><cluster_property_set id="o"><nvpair id="o1" name="fencing-enabled" value="false"/></cluster_property_set></crm_config>
		<nodes><node id="1" uname="n1"/></nodes>
		<resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="p"><nvpair id="p1" name="state" value="/run/x"/></instance_attributes></primitive></resources>
		<constraints/></configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
		<lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
		<lrm_rsc_op id="web_last_0" operation="start" operation_key="web_start_0" interval="0" call-id="3" rc-code="0" op-status="0" transition-key="3:1:0:x" op-digest="old" op-force-restart=" fake " op-restart-digest="`+none+`"/>
		<lrm_rsc_op id="web_last_failure_0" operation="start" operation_key="web_start_0" interval="0" call-id="2" rc-code="1" op-status="0" transition-key="2:1:0:x" op-digest="`+none+`"/>
		</lrm_resource></lrm_resources></lrm></node_state></status></cib>`, "-p", "-S")
	if code != face.OK {
		t.Fatal(code)
	}
	wants(t, out, "Reload     web", "reload-agent on n1", "Revised Cluster Status", "Started n1")
}
