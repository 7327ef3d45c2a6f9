//go:build e2e

package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// TestReleasedState starts this build on what each release left on the disks of three nodes
// at a power cut. The last acknowledged changes are only in the journal.
func TestReleasedState(t *testing.T) {
	t.Run("83e0ed4", func(t *testing.T) { startFromRelease(t, "83e0ed4") })
	t.Run("7658b07d", func(t *testing.T) {
		b := startFromRelease(t, "7658b07d")
		checkSecretAndAccount(b, "mainstay configure load --missing-agents -", "crm_attribute -n counter -v 12")
		checkTransitions(b, "node3-1", "node3-2", "node3-3", "node3-4")
	})
	audited := []string{"mainstay configure load --wait -", "crm_attribute -N node1 -n counter -v 12", "mainstay resource move g node3 --wait"}
	for _, r := range []struct{ commit, period string }{
		{"0ea84470", "--from 2026-12-30T04:57:00Z --to 2026-12-30T04:58:00Z"},
		{"0d68f958", "--from 2027-01-01T23:17:00Z --to 2027-01-01T23:18:00Z"},
	} {
		t.Run(r.commit, func(t *testing.T) {
			b := startFromRelease(t, r.commit)
			checkSecretAndAccount(b, audited...)
			checkTransitions(b, "node1-1", "node1-2", "node1-3", "node1-4", "node1-5", "node1-6", "node1-7", "node1-8")
			checkRecords(b, string(readReleased(t, r.commit, "history.txt")), r.period)
		})
		t.Run(r.commit+" backup", func(t *testing.T) {
			archive := string(readReleased(t, r.commit, "backup.tar.bz2"))
			restore := func(b bare, node string) { b.run(node, archive, "mainstay", "restore", "--force", "-") }
			checkSecretAndAccount(startFromFiles(t, r.commit, restore), audited...)
		})
	}
}

// checkSecretAndAccount checks the sample secret and console account, and that the audit log has
// some commands.
func checkSecretAndAccount(b bare, commands ...string) {
	for _, n := range b.Nodes() {
		if got := b.run(n, "", "cibsecret", "get", "d3", "fake"); strings.TrimSpace(got) != "sample-value" {
			b.t.Errorf("%s: the secret is %q", n, got)
		}
	}
	web := logInWithPassword(b, "sample", "sample-password-1")
	var audit []ops.Deed
	if code := web.ask("GET", "/v1/log", nil, &audit); code != http.StatusOK {
		b.t.Fatalf("reading the audit log: status %d", code)
	}
	for _, command := range commands {
		if !slices.ContainsFunc(audit, func(d ops.Deed) bool { return d.Did == command }) {
			b.t.Errorf("the audit log has no entry for %q: %+v", command, audit)
		}
	}
}

// checkTransitions checks that every node lists some transitions, and that the input of the last
// one was kept.
func checkTransitions(b bare, keys ...string) {
	for _, n := range b.Nodes() {
		history := b.run(n, "", "mainstay", "history") // it merges the records of all members
		for _, key := range keys {
			if !strings.Contains(history, key+" ") {
				b.t.Errorf("%s: the history has no transition %s:\n%s", n, key, history)
			}
		}
	}
	last := keys[len(keys)-1]
	if input := b.run("node1", "", "mainstay", "history", last, "--input"); !strings.Contains(input, `id="d3"`) {
		b.t.Errorf("the saved input of %s is incomplete:\n%s", last, input)
	}
}

// checkRecords checks that the configuration versions, outages and fencings that a release printed
// are still shown.
func checkRecords(b bare, printed, period string) {
	for _, c := range []struct{ command, lines string }{
		{"configure versions --limit 100", `(?m)^ +\d+  \d{4}-.*$`},
		{"availability " + period, `\w+ was down for [\d.]+ s`},
		{"fence history", `reboot of node3 by power on node1`},
	} {
		got := b.run("node1", "", "sh", "-c", "TZ=UTC mainstay "+c.command)
		want := regexp.MustCompile(c.lines).FindAllString(printed, -1)
		if len(want) == 0 {
			b.t.Errorf("the release printed nothing that matches %s", c.lines)
		}
		for _, line := range want {
			if !strings.Contains(got, line) {
				b.t.Errorf("mainstay %s lacks %q:\n%s", c.command, line, got)
			}
		}
	}
}

func readReleased(t *testing.T, release, name string) []byte {
	data, err := os.ReadFile(filepath.Join("testdata", "released", release, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// startFromRelease starts a cluster from the disks that a release left.
func startFromRelease(t *testing.T, release string) bare {
	return startFromFiles(t, release, func(b bare, node string) {
		b.run(node, string(readReleased(t, release, node+".tgz")), "tar", "xz", "-C", "/")
	})
}

// startFromFiles replaces the files of all nodes, starts the cluster, and checks that every node
// has the configuration that the release acknowledged last.
func startFromFiles(t *testing.T, release string, install func(b bare, node string)) bare {
	b := newBare(t, playground.Options{Token: time.Second})
	for _, n := range b.Nodes() {
		if err := b.StopDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range b.Nodes() {
		b.run(n, "", "rm", "-rf", "/var/lib/mainstay", "/etc/mainstay")
		install(b, n)
	}
	for _, n := range b.Nodes() {
		if err := b.StartDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	const stack = `name="cluster-infrastructure" value=`
	answered := string(readReleased(t, release, "answered.xml"))
	want := configurationLines(t, []byte(strings.Replace(answered, stack+`"mainstay"`, stack+`"corosync"`, 1)))
	for _, n := range b.Nodes() {
		b.await(n, "all members", members(3, true))
		if got := configurationLines(t, []byte(b.run(n, "", "cibadmin", "-Q"))); !slices.Equal(got, want) {
			t.Errorf("%s has\n%s\nwant\n%s", n, strings.Join(got, ""), strings.Join(want, ""))
		}
	}
	return b
}

// configurationLines returns a CIB's configuration without dc-version, which names the build.
func configurationLines(t *testing.T, xml []byte) []string {
	root, err := cib.Parse(xml)
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.Collect(strings.Lines(string(root.Child("configuration").AppendXML(nil, true))))
	return slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, `name="dc-version"`) })
}

// logInWithPassword opens a console session on node1.
func logInWithPassword(b bare, user, password string) *browser {
	at, _, _ := strings.Cut(strings.TrimSpace(b.run("node1", "", "mainstay", "console", "open")), "/#/")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(b.run("node1", "", "mainstay", "console", "ca")))
	jar, err := cookiejar.New(nil)
	if err != nil {
		b.t.Fatal(err)
	}
	transport := &http.Transport{DialContext: b.Dial, TLSClientConfig: &tls.Config{RootCAs: roots}}
	web := &browser{t: b.t, at: at, Client: http.Client{Jar: jar, Timeout: time.Minute, Transport: transport}}
	b.t.Cleanup(web.CloseIdleConnections)
	var session ops.Session
	if code := web.ask("POST", "/v1/session", ops.LogIn{User: user, Password: password}, &session); code != http.StatusOK || session.User != user {
		b.t.Fatalf("logging in as %s: status %d, session %+v", user, code, session)
	}
	return web
}
