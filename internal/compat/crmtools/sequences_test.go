package crmtools

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// onCopy returns a directory whose cib.xml is a document of peer/, with pairs of texts replaced.
func onCopy(t *testing.T, name string, replace ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("peer", name))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "cib.xml"), []byte(strings.NewReplacer(replace...).Replace(string(text))), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// says runs one of our tools, which must succeed and print a text. Blanks do not count.
func says(t *testing.T, dir, line, want string) {
	t.Helper()
	out, errs, rc := runOurs(t, dir, split(line))
	if rc != 0 || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		t.Errorf("%s: exit code %d, want %q in\n%s%s", line, rc, want, out, errs)
	}
}

// A part of the CIB has the marks that it has in the whole. The peer marks every part as denied.
func TestAccessOfParts(t *testing.T) {
	dir := onCopy(t, "acl.xml")
	says(t, dir, "cibadmin -Q -U man -S -o resources -n", "vvv---[ READABLE ]---vvv <resources/>")
	says(t, dir, "cibadmin -Q -U man -S -A //nvpair", `vvv---[ WRITABLE ]---vvv <nvpair id="d1-ia-fake"`)
}

// Pacemaker's tools, and so crmsh and pcs, still read a document of an old schema after a move.
func TestPromotedInOldSchema(t *testing.T) {
	needPacemaker(t)
	for _, how := range []string{"--ban", "--move"} {
		dir := onCopy(t, "offline.xml", "pacemaker-3.9", "pacemaker-3.5")
		says(t, dir, "crm_resource -r one -N n2 --promoted "+how, "")
		if out, errs, _ := runPeer(t, dir, split("cibadmin -Q -o constraints")); !strings.Contains(out, `role="Master"`) {
			t.Errorf("after %s the peer says:\n%s%s", how, out, errs)
		}
	}
}

// A simulated outcome is at rest for both programs, until a parameter changes.
func TestOutcomeHasDigests(t *testing.T) {
	needPacemaker(t)
	dir := onCopy(t, "offline.xml")
	says(t, dir, "crm_simulate -LX", "Revised")
	if out, _, rc := runPeer(t, dir, split("crm_simulate -LS")); rc != 0 || strings.Contains(out, "action:") {
		t.Errorf("the peer has more to do (%d):\n%s", rc, out)
	}
	says(t, dir, "crm_simulate -LS", "Executing Cluster Transition: Revised")
	says(t, dir, "crm_resource -r b -p fake -v new", "Set")
	says(t, dir, "crm_simulate -LR", "Restart b:0 ( n1 ) due to resource definition change")
}

// An injected failure of a start counts as on a node.
func TestInjectedStartIsFatal(t *testing.T) {
	dir := onCopy(t, "offline.xml")
	const inject = "crm_simulate -LSc -i a_start_0@n1=1"
	says(t, dir, inject, "exitreason='Simulated action result'")
	says(t, dir, inject, "Stop a:0 ( n1 )")
	says(t, dir, "crm_attribute -n start-failure-is-fatal -v false", "")
	says(t, dir, inject, "Recover a:0 ( n1 )")
}

// Lines that need an environment, an input or a changed document, which the lists in peer/ cannot give.
func TestSurroundingsAsThePeer(t *testing.T) {
	needPacemaker(t)
	for _, c := range []struct{ doc, old, now, line, rc string }{
		{"acl", "", "", "CIB_user=lp crm_resource -r d1 -p fake -v x", "4"},
		{"cib", "", "", "CIB_file=- cibadmin -Q -o nodes <cib.xml", "0"},
		{"cib", "", "", "OCF_RESKEY_state=/nosuch/x crm_resource --validate --class ocf --provider heartbeat --agent Dummy", "2"},
		{"guests", `#feature-set" value="3.16.1`, `#feature-set" value="3.15.1`, "crm_mon -1", "0"},
		{"empty", "<resources/>", `<resources><primitive id="far" class="ocf" provider="pacemaker" type="remote"/><bundle id="box"><podman image="web"/><network control-port="3121"/>` +
			`<meta_attributes id="m"><nvpair id="m-1" name="is-managed" value="false"/></meta_attributes><primitive id="web" class="lsb" type="web"/></bundle></resources>`, "crm_simulate -LsQ", "0"},
		{"guests", `first-action="`, `first-action="no`, "crm_simulate -x cib.xml -S", "78"},
	} {
		text, err := os.ReadFile("peer/" + c.doc + ".xml")
		if err != nil {
			t.Fatal(err)
		}
		var got []answer
		for _, by := range []performer{installed(peerDir), wePerform} {
			a, err := carryOut(t.Context(), t.TempDir(), "peer", []byte(strings.Replace(string(text), c.old, c.now, 1)), strings.Fields(c.line), by)
			if err != nil {
				t.Fatal(err)
			}
			a.out, _, _ = strings.Cut(a.out, "touch: ") // the agent names a file by its process id
			got = append(got, a)
		}
		if peer, ours := got[0], got[1]; ours.rc != c.rc || peer.rc != c.rc || peer.out != ours.out {
			t.Errorf("%s: want exit code %s and equal output\nours, %s: %s%s\npeer's, %s: %s", c.line, c.rc, ours.rc, ours.out, ours.errs, peer.rc, peer.out)
		}
	}
}
