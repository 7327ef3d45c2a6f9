//go:build e2e && openstack

package e2e

import (
	"bytes"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/lab/playground"
)

// description is a control plane on the playground's nodes.
const description = `address: 10.107.2.100/24
services: keystone glance
nodes {
  node1: 10.107.2.11
  node2: 10.107.2.12
  node3: 10.107.2.13
}
`

// TestCloudFile goes the way of docs/openstack.md from three machines to a token through the
// virtual address, and cuts the power of all. It needs Debian's packages of these services.
func TestCloudFile(t *testing.T) {
	g := &rig{Room: openIn(t, *dir+"-cloudfile", playground.Options{Systemd: true, Plain: true}), ctx: t.Context()}
	g.load(t, "primitive power stonith:fence_playground\n")
	for _, n := range g.Nodes() { // all of them first, as packages are
		g.put(t, n, "/root/cloud.conf", description)
		g.run(t, n, "mainstay", "install-agents", "/usr/lib/ocf/resource.d")
	}
	for _, n := range g.Nodes() {
		g.run(t, n, "mainstay", "openstack", "apply", "/root/cloud.conf")
		if said := g.run(t, n, "mainstay", "openstack", "plan", "/root/cloud.conf"); !strings.Contains(said, "already matches") {
			t.Errorf("%s is not done after apply:\n%s", n, said)
		}
		if said := g.run(t, n, "mainstay", "openstack", "check"); !strings.Contains(said, "no problems found") {
			t.Errorf("the files of %s:\n%s", n, said)
		}
	}
	said, err := g.Exec(g.ctx, "node1", "mainstay", "openstack", "setup", "/root/cloud.conf")
	if err != nil || !strings.Contains(string(said), "OpenStack is available at 10.107.2.100") {
		t.Fatalf("%v\n%s", err, said)
	}
	const ask = `. /etc/mainstay/openrc; openstack token issue -f value -c id`
	token := strings.TrimSpace(g.sh(t, "node2", ask))
	if len(token) < 100 {
		t.Fatalf("no token: %q", token)
	}
	g.cutPower(t, g.Nodes()...)
	g.restorePower(t, g.Nodes()...)
	g.eventually(t, 10*time.Minute, "the image list with the token of before", func() bool {
		_, err := g.Exec(g.ctx, "node3", "curl", "-fsS", "-m", "5", "-H", "X-Auth-Token: "+token, "http://10.107.2.100:9292/v2/images")
		return err == nil
	})
}

// TestCatalogueUnanswered has the step that fills the catalogue ask somebody who takes its
// request and never answers, as happens when the virtual address moves meanwhile: it fails,
// so that setup can try again.
func TestCatalogueUnanswered(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = silent.Close() })
	cloud, problems := blueprint.Parse([]byte(description), "cloud.conf")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	steps := cloud.Setup(blueprint.Secrets{Seed: []byte("seed")})
	step := steps[slices.IndexFunc(steps, func(s blueprint.Step) bool { return s.Title == "create the service users and the service catalog" })]
	c := exec.CommandContext(t.Context(), step.Command[0], step.Command[1:]...)
	c.Env = slices.Concat(os.Environ(), step.Env, []string{"OS_AUTH_URL=http://" + silent.Addr().String() + "/v3", "ANSWER_TIME=1"})
	c.Stdin = strings.NewReader(step.Input)
	if out, err := c.CombinedOutput(); err == nil || !bytes.Contains(out, []byte("timed out")) {
		t.Errorf("%v\n%s", err, out)
	}
}
