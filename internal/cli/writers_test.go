package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
	"mainstay/ops"
)

const shared = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="0" admin_epoch="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/></resources>
<constraints/></configuration><status/></cib>`

// create is what another administrator does.
func create(id string) ops.Edit {
	dummy := cib.New("primitive", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "class", Value: "ocf"}, cib.Attr{Name: "provider", Value: "heartbeat"}, cib.Attr{Name: "type", Value: "Dummy"})
	return ops.Edit{Edits: []cib.Edit{{Op: cib.OpCreate, Scope: "resources", Elem: dummy}}}
}

// command runs one command line against a cluster.
func runAt(t *testing.T, socket string, args ...string) (said string, code face.Code) {
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: facetest.Now, Socket: socket,
		Getenv: func(name string) string { return map[string]string{"OCF_ROOT": t.TempDir()}[name] }}
	code = Run(t.Context(), env, args)
	return out.String(), code
}

// Whatever somebody else changes between a command's look at the configuration and its
// change stays, and the command does its work all the same.
func TestWhatOthersChangeStays(t *testing.T) {
	file := filepath.Join(t.TempDir(), "more.crm")
	if err := os.WriteFile(file, []byte("property batch-limit=5\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"mainstay pcs property set batch-limit=5":                                                       "//nvpair[@name='batch-limit']",
		"mainstay pcs resource delete db":                                                               "",
		"mainstay pcs constraint colocation add web with db":                                            "//rsc_colocation",
		"mainstay pcs resource meta web is-managed=false":                                               "//nvpair[@name='is-managed']",
		"mainstay crm configure property batch-limit=5":                                                 "//nvpair[@name='batch-limit']",
		"mainstay configure load " + file:                                                               "//nvpair[@name='batch-limit']",
		"mainstay node standby node2":                                                                   "//node[@id='2']//nvpair[@name='standby']",
		"mainstay resource unmanage web":                                                                "//nvpair[@name='is-managed']",
		"mainstay resource ban web node2":                                                               "//rsc_location",
		"crm_attribute -n batch-limit -v 5":                                                             "//nvpair[@name='batch-limit']",
		"crm_attribute -N node2 -n rack -v 5":                                                           "//node[@id='2']//nvpair[@name='rack']",
		"crm_resource -r web -m -p is-managed -v false":                                                 "//nvpair[@name='is-managed']",
		"crm_resource -r web --ban -N node2":                                                            "//rsc_location",
		"crm_resource -r web --move -N node2":                                                           "//rsc_location",
		"cibadmin -C -o constraints -X <rsc_location~id=\"l\"~rsc=\"web\"~node=\"node1\"~score=\"1\"/>": "//rsc_location",
	} {
		root, err := cib.Parse([]byte(shared))
		if err != nil {
			t.Fatal(err)
		}
		c := fake.New(root, "node1", "node2")
		var once sync.Once
		meanwhile := func() {
			once.Do(func() {
				if _, err := c.Do(t.Context(), "", create("theirs")); err != nil {
					t.Error(err)
				}
			})
		}
		c.Looked = meanwhile
		args := strings.Fields(line)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "~", " ")
		}
		said, code := runAt(t, fake.Serve(t, c), args...)
		meanwhile()
		now := c.State().CIB
		if code != face.OK || now.Path("configuration", "resources").ChildID("primitive", "theirs") == nil {
			t.Errorf("%s: exit code %d, and what the other made is there: %t\n%s", line, code, code == face.OK, said)
		}
		if want == "" {
			continue
		}
		if found, err := cib.FindPlaces(now, want); err != nil || len(found) != 1 {
			t.Errorf("%s: %d times %s (%v)\n%s", line, len(found), want, err, said)
		}
	}
}

// Two who change the same are told, and neither loses work without a word.
func TestWhatOthersChangeIsTold(t *testing.T) {
	root, err := cib.Parse([]byte(shared))
	if err != nil {
		t.Fatal(err)
	}
	c := fake.New(root, "node1", "node2")
	var once sync.Once
	c.Looked = func() {
		once.Do(func() {
			if _, err := c.Do(t.Context(), "", create("mine")); err != nil {
				t.Error(err)
			}
		})
	}
	said, code := runAt(t, fake.Serve(t, c), "mainstay", "crm", "configure", "primitive", "mine", "ocf:pacemaker:Stateful")
	if code != face.Error || !strings.Contains(said, "conflicts with a concurrent change") || !strings.Contains(said, "<primitive id=\"mine\">") {
		t.Errorf("exit code %d:\n%s", code, said)
	}
}

// Commands of many people at the same moment all count, in a cluster and in a file.
func TestManyWriters(t *testing.T) {
	root, err := cib.Parse([]byte(shared))
	if err != nil {
		t.Fatal(err)
	}
	c := fake.New(root, "node1", "node2")
	socket := fake.Serve(t, c)
	file := filepath.Join(t.TempDir(), "cib.xml")
	if err := os.WriteFile(file, []byte(shared), 0o600); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for n := range 8 {
		id := strconv.Itoa(n)
		for _, args := range [][]string{
			{"mainstay", "pcs", "resource", "create", "p" + id, "ocf:heartbeat:Dummy", "--force"},
			{"crm_attribute", "-t", "rsc_defaults", "-n", "a" + id, "-v", "1"},
			{"crm_resource", "-r", "web", "-m", "-p", "m" + id, "-v", "1"},
			{"mainstay", "pcs", "-f", file, "resource", "create", "p" + id, "ocf:heartbeat:Dummy", "--force"},
		} {
			all.Go(func() {
				if said, code := runAt(t, socket, args...); code != face.OK {
					t.Errorf("%s: exit code %d\n%s", strings.Join(args, " "), code, said)
				}
			})
		}
	}
	all.Wait()
	saved, err := face.ReadCIB(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range []struct {
		root *cib.Elem
		path string
	}{{c.CIB(), "//primitive[starts-with(@id,'p')]"}, {c.CIB(), "//rsc_defaults//nvpair"}, {c.CIB(), "//primitive[@id='web']//nvpair"}, {saved, "//primitive[starts-with(@id,'p')]"}} {
		if found, err := cib.FindPlaces(w.root, w.path); err != nil || len(found) != 8 {
			t.Errorf("%d of 8 %s are left (%v)", len(found), w.path, err)
		}
	}
}
