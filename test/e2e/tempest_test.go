//go:build e2e && openstack

package e2e

import (
	"context"
	_ "embed"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/lab/playground"
)

var (
	//go:embed testdata/tempest_setup.py
	tempestSetup string
	//go:embed testdata/tempest-exclusions.txt
	tempestExclusions string
)

// recommendedCloud has the storage and the network that the manual recommends.
func recommendedCloud() playground.Options {
	return playground.Options{Services: "keystone barbican glance placement neutron nova cinder", OVN: true, Ceph: true, TLS: "public"}
}

// TestTempest runs Tempest's smoke tests against a healthy cloud.
func TestTempest(t *testing.T) {
	g := openCloud(t, recommendedCloud())
	g.prepareTempest(t, "node2")
	g.runTempest(t, "node2")
}

// TestTempestAfterCut runs them while a controller is off. A secret in Barbican must outlive that
// controller, too.
func TestTempestAfterCut(t *testing.T) {
	const client, victim = "node2", "node1" // the first node is the database's writer
	g := openCloud(t, recommendedCloud())
	g.prepareTempest(t, client)
	secret := g.storeSecret(t, "s3cret")
	g.runLong(t, client, "mainstay resource move vip "+victim+" || true; mainstay resource clear vip")
	g.cutPower(t, victim)
	// Until Nova notices that the host is down, it may choose it for an instance.
	g.runLong(t, client, "until openstack compute service list --service nova-compute --host "+victim+" -f value -c State | grep -q down; do sleep 5; done")
	g.cluster(t, 5*time.Minute, "the cluster to recover", calm)
	g.runTempest(t, client)
	var payload []byte
	if g.callAPI(t, http.MethodGet, "barbican-api", secret+"/payload", nil, &payload); string(payload) != "s3cret" {
		t.Errorf("Barbican returns %q", payload)
	}
}

// runLong runs a shell command as the cloud's administrator, and allows it 40 minutes.
func (g *rig) runLong(t *testing.T, node, command string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, 40*time.Minute)
	defer cancel()
	out, err := g.Exec(ctx, node, "/bin/sh", "-ec", "exec 2>&1; . "+blueprint.Credentials+"; "+command)
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return strings.TrimSpace(string(out))
}

// callAPI sends a request to the API of an agent, with a new token.
func (g *rig) callAPI(t *testing.T, method, agent, path string, body, out any) {
	t.Helper()
	token, err := g.Cloud().Token(g.ctx)
	if err == nil {
		err = g.Cloud().Send(g.ctx, method, uint16(blueprint.FindDaemon(agent).Port), path, token, body, out)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// storeSecret returns the path of a new secret in Barbican.
func (g *rig) storeSecret(t *testing.T, payload string) string {
	t.Helper()
	var created struct {
		Reference string `json:"secret_ref"`
	}
	g.callAPI(t, http.MethodPost, "barbican-api", "/v1/secrets", map[string]string{"payload": payload, "payload_content_type": "text/plain"}, &created)
	path, public := strings.CutPrefix(created.Reference, g.Cloud().URL(uint16(blueprint.FindDaemon("barbican-api").Port)))
	if !public {
		t.Fatalf("the secret's reference %s does not have the public address", created.Reference)
	}
	return path
}

func (g *rig) prepareTempest(t *testing.T, node string) {
	t.Helper()
	g.put(t, node, "/root/tempest_setup.py", tempestSetup)
	g.put(t, node, "/root/exclusions.txt", tempestExclusions)
	g.runLong(t, node, "cd /root; test -e prepared || { tempest init tempest; python3 tempest_setup.py >tempest/etc/tempest.conf; touch prepared; }")
}

func (g *rig) runTempest(t *testing.T, node string) {
	t.Helper()
	out := g.runLong(t, node, `cd /root/tempest; tempest run --concurrency 3 --exclude-list /root/exclusions.txt `+
		`--regex '^tempest\.(api\.(identity|image|network|volume|compute)|scenario)\..*\[.*\bsmoke\b'`)
	if strings.Contains(out, "missing Worker") { // Tempest exits with 0 even so
		t.Error("a worker of Tempest has died")
	}
	for _, api := range []string{"identity", "image", "network", "volume", "compute"} {
		if !regexp.MustCompile(`tempest\.api\.` + api + `\..* ok\n`).MatchString(out) {
			t.Errorf("no %s test has passed", api)
		}
	}
	t.Log(strings.Join(regexp.MustCompile(`(?m)^(Ran: .*| - .*|.*SKIPPED.*)$`).FindAllString(out, -1), "\n"))
}
