package crmtools

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mainstay/cib"
	"mainstay/internal/check/need"
	"mainstay/internal/face"
)

// optionFacts are name, type, default and choices of each option in a daemon's metadata.
func optionFacts(t *testing.T, text string) []string {
	t.Helper()
	root, err := cib.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for p := range root.Child("parameters").Named("parameter") {
		c := p.Child("content")
		facts := []string{p.Get("name"), c.Get("type"), c.Get("default")}
		for o := range c.Named("option") {
			facts = append(facts, o.Get("value"))
		}
		out = append(out, strings.Join(facts, " "))
	}
	slices.Sort(out)
	return out
}

// withKnownDifferences updates the facts of Pacemaker 2.1 where we behave as Pacemaker 3
// does, and removes the placeholder defaults of properties that the cluster sets itself.
func withKnownDifferences(facts []string) []string {
	changes := strings.NewReplacer(
		"concurrent-fencing boolean false", "concurrent-fencing boolean true",
		"fence-reaction string stop", "fence-reaction select stop stop panic",
		"dc-version string none", "dc-version string ",
		"cluster-infrastructure string corosync", "cluster-infrastructure string ",
		"demote suicide", "demote suicide fence")
	for i := range facts {
		facts[i] = changes.Replace(facts[i])
	}
	return facts
}

// crmsh and pcs learn from these which options there are, of what type, and what holds without them.
func TestMetadataAsThePeers(t *testing.T) {
	needPacemaker(t)
	need.Files(t, "pacemaker", "/usr/lib/pacemaker/pacemaker-schedulerd")
	for name := range daemons() {
		peer, err := exec.CommandContext(t.Context(), "/usr/lib/pacemaker/"+name, "metadata").Output()
		if err != nil {
			t.Fatalf("%s metadata: %v", name, err)
		}
		ours, errs, rc := runOurs(t, t.TempDir(), []string{name, "metadata"})
		if rc != 0 || errs != "" {
			t.Errorf("%s: exit code %d, %s", name, rc, errs)
		}
		if d := cmp.Diff(withKnownDifferences(optionFacts(t, string(peer))), optionFacts(t, ours)); d != "" {
			t.Errorf("%s: from the peer's to ours:\n%s", name, d)
		}
		if _, _, rc := runOurs(t, t.TempDir(), []string{name}); rc == 0 {
			t.Errorf("%s runs as a daemon", name)
		}
	}
	if slices.Contains(Names(), "pacemaker-based") {
		t.Error("the daemons' names do not belong among the tools")
	}
}

// crmsh 4 runs this command before most changes, and takes the third word as the version.
func TestControllerVersion(t *testing.T) {
	var out strings.Builder
	code := describeOptions(t.Context(), &face.Env{Name: "pacemaker-controld", Stdout: &out, Stderr: &out}, []string{"version"})
	if words := strings.Fields(out.String()); code != face.OK || len(words) < 3 || words[2] != peerVersion {
		t.Errorf("exit code %d: %s", code, out.String())
	}
}
