//go:build e2e && openstack

package e2e

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// TestCloudOnBusyHost deploys the recommended cloud beside two processes that never rest.
func TestCloudOnBusyHost(t *testing.T) {
	if err := lastCloud.close(); err != nil { // a cloud that is already up would prove nothing
		t.Fatal(err)
	}
	for range 2 {
		busy := exec.CommandContext(t.Context(), "sh", "-c", `while kill -0 $PPID; do :; done`)
		busy.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // the kernel may share the CPU by session
		if err := busy.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = busy.Wait() })
	}
	began := time.Now()
	g := openCloud(t, recommendedCloud())
	t.Logf("the cloud is up after %v, at load %s", time.Since(began).Round(time.Second), load())
	g.runOpenStack(t, awaitAPIs)
	if s := g.look(t); len(s.Node.Fencing) > 0 {
		t.Errorf("nodes were fenced: %+v", s.Node.Fencing)
	}
}

const awaitAPIs = `wait(lambda: [list(f()) for f in
    (c.image.images, c.network.networks, c.block_storage.volumes, c.compute.servers)])`

// TestCloudPowerLoss boots the instance's host first, so that it resumes the instance.
func TestCloudPowerLoss(t *testing.T) { testPowerLoss(t, "node1") }

// TestCloudPowerLossLateHost boots the instance's host last, so that the others may fence and evacuate it.
func TestCloudPowerLossLateHost(t *testing.T) { testPowerLoss(t, "node3") }

func testPowerLoss(t *testing.T, host string) {
	g := openCloud(t, recommendedCloud())
	name := "outage-" + host // the cloud may have other tests' objects
	rename := strings.NewReplacer("till", name, "shop", name, "tiny", name, "orders", name,
		`"counter"`, `"`+name+`"`, `id="1"`, `id="`+name+`"`, `Ref="1"`, `Ref="`+name+`"`)
	run := func(statement string) { t.Helper(); g.runOpenStack(t, rename.Replace(cephHelpers+statement)) }
	run(`boot_guest("` + host + `"); await_writes(1); open("/srv/san/till", "w").write(server()["id"])`)

	g.cutPower(t, g.Nodes()...)
	began, stagger := time.Now(), time.NewTicker(30*time.Second)
	defer stagger.Stop()
	for _, node := range g.Nodes() {
		g.restorePower(t, node)
		<-stagger.C
	}
	g.says(t, 5*time.Minute, "node1", "warned", "sleep 2; mainstay doctor | grep -q 'has not started' && echo warned")
	g.cluster(t, 30*time.Minute, "the cloud to be whole", g.CloudWhole)
	run(awaitAPIs)
	t.Logf("the APIs respond after %v", time.Since(began).Round(time.Second))
	run(`await_writes(2); assert read_disk().found > 5; wait(lambda: server()["status"] == "ACTIVE")`)
	t.Logf("the guest writes after %v", time.Since(began).Round(time.Second))
	var hosts []string
	for _, node := range g.Nodes() {
		if g.sh(t, node, "virsh list --uuid | grep -cf /srv/san/%s || true", name) != "0" {
			hosts = append(hosts, node)
		}
	}
	if len(hosts) != 1 {
		t.Fatalf("the guest runs on %q", hosts)
	}
	run(`assert runs("till", "` + hosts[0] + `"); c.delete_server("till", wait=True); c.delete_network("shop")`)
}

// TestCloudSetupResumes kills setup during Glance's first migration, and repeats it on another controller.
func TestCloudSetupResumes(t *testing.T) {
	p := &controlPlane{rig: openCloud(t, playground.Options{TLS: "all"})}
	const setup, stop = "mainstay openstack setup /root/cloud.conf", "mainstay resource stop --wait glance-api-clone; "
	const loseVersion = "mariadb glance -e 'DELETE FROM alembic_version'; "
	p.operate(t, "node1", stop+"mariadb -e 'DROP DATABASE glance'; setsid "+setup+` >/root/setup.log 2>&1 &
until mariadb glance -e 'SELECT 1 FROM images' 2>/dev/null; do kill -0 $!; sleep 0.05; done
kill -STOP -$!; echo $! >/run/setup.pid`)
	if out := p.operate(t, "node2", "! "+setup); !strings.Contains(out, "already running on node1") {
		t.Errorf("a second setup printed:\n%s", out)
	}
	p.sh(t, "node1", "kill -9 $(cat /run/setup.pid)")
	// The signal may have arrived between two revisions.
	if out := p.operate(t, "node2", loseVersion+setup); !strings.Contains(out, "recreated database glance") {
		t.Errorf("setup printed:\n%s", out)
	}
	p.runOpenStack(t, `wait(lambda: c.image.create_image("kept", disk_format="raw", container_format="bare"))`)

	out := p.operate(t, "node3", stop+"mariadb-dump glance alembic_version >/root/version; "+loseVersion+"! "+setup)
	if !strings.Contains(out, "kept database glance") || !strings.Contains(out, "openstack-steps.log") {
		t.Errorf("with data, setup printed:\n%s", out)
	}
	p.operate(t, "node3", "mariadb glance </root/version; "+setup)
	p.runOpenStack(t, `wait(lambda: c.image.find_image("kept"))`)
}

// TestCloudUpgrade upgrades a cloud that the previous release has deployed, and applies its description again.
func TestCloudUpgrade(t *testing.T) {
	_, old := buildCommit(t, previousBuild)
	p := raise(t, playground.Options{Binary: old, TLS: "public"})
	p.lossless = true
	g := &upgradeRig{rig: p.rig}
	g.buildNewPackage(t)
	p.measureAll(t, []trouble{
		{"upgrade of the daemons", func(t *testing.T, p *controlPlane) {
			for _, node := range p.Nodes() {
				p.operate(t, node, g.install("new")+"; mainstay replace-daemon --if-outdated; mainstay wait")
				p.sh(t, node, "cmp /proc/%s/exe /srv/san/mainstay", g.daemon(t, node))
				p.whole(t)
			}
		}},
		{"first apply", func(t *testing.T, p *controlPlane) {
			p.edit(t, "", "")
			p.whole(t)
			plan := p.operate(t, "node1", "mainstay openstack plan --all /root/cloud.conf")
			if !strings.Contains(plan, "already match") {
				t.Errorf("plan after apply:\n%s", plan)
			}
		}},
	})
}
