package cli

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/face"
	"mainstay/ops"
)

func TestDoctor(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "api.sock")
	expect := func(line string, code face.Code, text string) {
		t.Helper()
		var out bytes.Buffer
		env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: func() time.Time { return time.Unix(2000, 0) },
			Getenv: func(string) string { return "" }, Socket: socket}
		if got := Run(t.Context(), env, strings.Fields("mainstay "+line)); got != code || !strings.Contains(out.String(), text) {
			t.Errorf("%s: exit code %d, want %d and %q in:\n%s", line, got, code, text, &out)
		}
	}
	expect("doctor", 3, "UNKNOWN: ")

	cluster := fake.New(cib.Empty(), "node1")
	listener, err := apiserver.Listen(socket, "")
	if err != nil {
		t.Fatal(err)
	}
	server := apiserver.New(apiserver.Config{Cluster: cluster})
	go server.Serve(listener)
	defer server.Close()
	expect("doctor", 0, "OK: no findings\n")
	expect("doctor -o json", 0, `"findings": []`)
	expect("doctor -o yaml", face.Usage, "text or json")

	finding := func(c doctor.Check) ops.Finding { return c.Finding("node1", "summary of "+string(c), "bad", "repair") }
	cluster.SetFindings(finding(doctor.NodeOffline), finding(doctor.NotChecked), finding(doctor.Unfenceable))
	expect("doctor", 2, "CRITICAL: findings: 1 critical, 1 unknown, 1 warning\n\nunfenceable:node1 (critical)\n")
	expect("status", 0, "Failover Readiness:\n  * critical: summary of unfenceable\n")
	expect("status -o json", 0, `"id": "unfenceable:node1"`)
	expect("doctor ack unfenceable", face.NoSuch, "no finding")
	expect("doctor ack unfenceable:node1 --for soon", face.Usage, "expected a duration")
	expect("doctor ack unfenceable:node1 --reason lab", 0, "")
	expect("doctor", 3, "UNKNOWN: findings: 1 unknown, 1 warning, 1 acknowledged")
	expect("doctor ack not-checked:node1 --for P7D", 0, "")
	expect("doctor --all", 1, "unfenceable:node1, until removed: lab")
	expect("status", 0, "Failover Readiness:\n  * warning: ")
	expect("doctor unack unfenceable:node1", 0, "")
	expect("doctor unack unfenceable:node1", face.NoSuch, "is not acknowledged")
	expect("doctor --refresh", 2, "CRITICAL")
}
