package blueprint

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// parseFor reads a description for a release, as a new cloud.
func parseFor(t *testing.T, release Release, text string) *Cloud {
	t.Helper()
	c, problems := Parse([]byte(text), "cloud.conf")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	c.Release = release
	c.ApplyDefaults(c.NewDefaults())
	c.ChooseReplyQueues(false, "")
	return c
}

// generateOver returns the files of the first node after an apply over existing ones.
func generateOver(c *Cloud, m Machine, existing map[string]string) map[string]string {
	out := map[string]string{}
	for _, f := range c.Files(c.Nodes[0], Secrets{Seed: []byte("seed")}, m) {
		if have, exists := existing[f.Path]; !f.Obsolete && (exists || !f.Optional) {
			out[f.Path] = f.Text(have)
		}
	}
	return out
}

func TestFindReleases(t *testing.T) {
	for names, want := range map[string]string{
		"keystone-22.0.2.egg-info neutron-21.0.0.egg-info nova nova-26.2.2.egg-info neutron_lib-3.1.0.egg-info": "[Zed]",
		"keystone-27.0.0.egg-info glance-30.0.0.egg-info cinder-26.0.0.egg-info neutron-26.0.3.egg-info":        "[2025.1]",
		"neutron-27.0.0.dist-info keystone-27.0.0.egg-info keystone-x.egg-info":                                 "[2025.1 2025.2]",
		"keystoneauth1-5.10.0.egg-info": "[]",
	} {
		if got := fmt.Sprint(FindReleases(strings.Fields(names))); got != want {
			t.Errorf("%s: got %s, want %s", names, got, want)
		}
	}
}

func TestSettingsForControllerFailures(t *testing.T) {
	files := generateOver(parseFor(t, Epoxy, Example+"\nnetwork: ovn\nhyperconverged: yes\n"), Machine{}, nil)
	for _, c := range [][4]string{
		{novaComputeConf, "DEFAULT", "vif_plugging_is_fatal", "false"},
		{novaConf, "cinder", "username", "nova"},
		{glanceConf, "DEFAULT", "worker_self_reference_url", "http://10.0.0.11:9292"},
	} {
		if got, _ := ReadOption(files[c[0]], c[1], c[2]); got != c[3] {
			t.Errorf("%v: got %q", c, got)
		}
	}
}

// TestNeutronUpgrade checks that an upgraded node keeps nothing of the launchers.
func TestNeutronUpgrade(t *testing.T) {
	zed, newer := parseFor(t, Zed, Example), parseFor(t, Epoxy+1, Example)
	old := generateOver(zed, Machine{}, nil)
	upgraded := generateOver(newer, Machine{}, old)
	for _, f := range newer.Files(newer.Nodes[0], Secrets{}, Machine{}) {
		if f.Obsolete {
			delete(old, f.Path)
		}
	}
	for path := range old {
		if text, kept := upgraded[path]; !kept || strings.Contains(text, launcherDir+"neutron-") {
			t.Errorf("%s is left over: %s", path, text)
		}
	}
	if text := upgraded["/etc/default/neutron-server"]; !strings.Contains(text, "--http-socket 10.0.0.11:9696 --ini /etc/neutron/neutron-api-uwsgi.ini") || strings.Contains(text, "PYARGV") {
		t.Errorf("the API does not run in uWSGI:\n%s", text)
	}
	if strings.Contains(zed.Cluster(true), "periodic") || !strings.Contains(newer.Cluster(true), "clone neutron-periodic-workers-clone") {
		t.Error("only the newer release needs separate periodic workers")
	}
	isLauncher := func(s string) bool { return strings.Contains(s, "launcher") }
	if !slices.ContainsFunc(zed.Workarounds(), isLauncher) || slices.ContainsFunc(newer.Workarounds(), isLauncher) {
		t.Errorf("workarounds: %q and %q", zed.Workarounds(), newer.Workarounds())
	}
}

// Neutron 26 has the same defects in its HA routers as Neutron 21.
func TestL3LauncherMatchesRelease(t *testing.T) {
	if text := generateOver(parseFor(t, Epoxy, Example), Machine{}, nil)[launcherDir+"neutron-l3-agent"]; !strings.Contains(text, "/neutron-26.*") {
		t.Errorf("the launcher would not patch Neutron 26:\n%s", text)
	}
}

func TestDetachUnit(t *testing.T) {
	const (
		debian12 = "[Unit]\nAfter=mysql.service keystone.service\n"
		debian13 = debian12 + "Wants=postgresql.service mysql.service \\\n keystone.service ntp.service \nRequires=rabbitmq-server.service\n"
		detached = debian12 + "Wants=ntp.service\n"
	)
	for _, c := range []struct{ name, packaged, replacement, want string }{
		{"nothing to remove", debian12, "", "unneeded"},
		{"packaged", debian13, "", unitCopy + detached},
		{"package upgraded", debian13 + "# new\n", unitCopy + detached, unitCopy + detached + "# new\n"},
		{"package corrected", debian12, unitCopy + detached, "obsolete"},
		{"operator's own", debian13, "# mine\n" + debian13, "# mine\n" + detached},
		{"operator's own, correct", debian13, detached, "unneeded"},
	} {
		f, needed := DetachUnit("glance-api", c.packaged, c.replacement)
		got := f.Text(c.replacement)
		if !needed {
			got = "unneeded"
		} else if f.Obsolete {
			got = "obsolete"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func FuzzDropDependencies(f *testing.F) {
	f.Add("[Unit]\nWants=mysql.service \\\n a.service\nAfter=mysql.service")
	f.Fuzz(func(t *testing.T, text string) {
		if got := dropDependencies(text, nil); got != text {
			t.Errorf("got %q", got)
		}
		dropDependencies(text, []string{"mysql"})
	})
}
