//go:build e2e

package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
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
		for _, n := range b.Nodes() {
			if got := b.run(n, "", "cibsecret", "get", "d3", "fake"); strings.TrimSpace(got) != "sample-value" {
				t.Errorf("%s: the secret is %q", n, got)
			}
			// The history merges the records of all members.
			history := b.run(n, "", "mainstay", "history")
			for _, key := range []string{"node3-1 ", "node3-2 ", "node3-3 ", "node3-4 "} {
				if !strings.Contains(history, key) {
					t.Errorf("%s: the history has no transition %s:\n%s", n, key, history)
				}
			}
		}
		if input := b.run("node1", "", "mainstay", "history", "node3-4", "--input"); !strings.Contains(input, `id="d3"`) {
			t.Errorf("the saved input of node3-4 is incomplete:\n%s", input)
		}

		web := logInWithPassword(b, "sample", "sample-password-1")
		var audit []ops.Deed
		if code := web.ask("GET", "/v1/log", nil, &audit); code != http.StatusOK {
			t.Fatalf("reading the audit log: status %d", code)
		}
		for _, command := range []string{"mainstay configure load --missing-agents -", "crm_attribute -n counter -v 12"} {
			if !slices.ContainsFunc(audit, func(d ops.Deed) bool { return d.Did == command }) {
				t.Errorf("the audit log has no entry for %q: %+v", command, audit)
			}
		}
	})
}

// startFromRelease restores a release's disks, starts the cluster, and checks that every node
// has the configuration that the release acknowledged last.
func startFromRelease(t *testing.T, release string) bare {
	read := func(name string) []byte {
		data, err := os.ReadFile(filepath.Join("testdata", "released", release, name))
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	b := newBare(t, playground.Options{Token: time.Second})
	for _, n := range b.Nodes() {
		if err := b.StopDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range b.Nodes() {
		b.run(n, string(read(n+".tgz")), "sh", "-ec", "rm -rf /var/lib/mainstay /etc/mainstay; tar xz -C /")
	}
	for _, n := range b.Nodes() {
		if err := b.StartDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	want := configurationLines(t, read("answered.xml"))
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
