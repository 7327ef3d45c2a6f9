//go:build e2e && openstack

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/lab/playground"
)

// instanceHelpers precedes each Python statement of TestInstanceHA.
const instanceHelpers = `import time, openstack
c = openstack.connect(api_timeout=60)
def get(path): return c.compute.get(path, microversion="2.74", raise_exc=True).json()
def wait(condition):
    while True:
        try:
            if condition(): return
        except openstack.exceptions.SDKException as e: print(e)
        time.sleep(1)
def prepare():
    c.create_subnet(c.create_network("shop").id, cidr="192.168.9.0/24")
    c.image.create_image("empty", data=bytes(1 << 20), disk_format="raw", container_format="bare")
    c.create_flavor("tiny", 64, 1, 1, flavorid="1")
def runs(name, host):
    s = get("/servers/detail?name=" + name)["servers"][0]
    assert s["status"] != "ERROR", s
    return s["status"] == "ACTIVE" and s["OS-EXT-SRV-ATTR:host"] == host
def boot(name, host):
    server = dict(name=name, host=host, flavorRef="1", imageRef=c.image.find_image("empty").id, networks=[{"uuid": c.network.find_network("shop").id}])
    response = c.compute.post("/servers", json={"server": server}, microversion="2.74")
    assert response.ok, response.text
    wait(lambda: runs(name, host))
def is_up(host):
    agents = c.network.agents(host=host, binary="neutron-openvswitch-agent")
    return get("/os-services?binary=nova-compute&host=" + host)["services"][0]["state"] == "up" and any(a.is_alive for a in agents)
`

// runOpenStack runs a Python statement as the cloud's administrator.
func (g *rig) runOpenStack(t *testing.T, statement string) {
	t.Helper()
	if out, err := g.ExecInput(g.ctx, "node1", []byte(instanceHelpers+statement), "/bin/sh", "-c", ". /etc/mainstay/openrc; timeout 600 /usr/bin/python3 -"); err != nil {
		t.Fatalf("%s: %v\n%s\n%s", statement, err, out, g.describe())
	}
}

// TestInstanceHA runs the real Nova with one controller and two generated compute nodes. Each
// compute node loses power once, is evacuated, returns and runs instances again.
func TestInstanceHA(t *testing.T) {
	g := openCloud(t, playground.Options{Nodes: 3, Computes: 2, Services: "keystone glance placement neutron nova", TLS: "all"})
	g.checkComputeIsolation(t)
	g.runOpenStack(t, `prepare(); wait(lambda: is_up("node2") and is_up("node3")); boot("till", "node2")`)
	for _, hosts := range [][2]string{{"node2", "node3"}, {"node3", "node2"}} {
		failed, other := hosts[0], hosts[1]
		g.cutPower(t, failed)
		cut := time.Now()
		g.runOpenStack(t, `wait(lambda: runs("till", "`+other+`"))`)
		t.Logf("the instance runs on %s %v after the power cut of %s", other, time.Since(cut).Round(time.Second), failed)
		g.restorePower(t, failed)
		g.runOpenStack(t, `wait(lambda: is_up("`+failed+`"))`)
		t.Logf("%s is in service again %v after the power cut", failed, time.Since(cut).Round(time.Second))
		g.cluster(t, 5*time.Minute, "the cloud to be whole", g.CloudWhole)
		if here, there := g.sh(t, failed, listDomains), g.sh(t, other, listDomains); here != "0" || there != "1" || g.Processes(other, "qemu-system-x86") == nil {
			t.Fatalf("libvirt has %s domains on %s and %s on %s; want one, running on the latter", here, failed, there, other)
		}
		g.says(t, time.Minute, "node1", "0", "cibadmin -Q -o nodes | grep -c 'evacuate\\|nova-forced-down' || true")
	}
	g.runOpenStack(t, `assert [m["status"] for m in get("/os-migrations")["migrations"]] == ["completed"] * 2`)
	g.removeAndAddCompute(t)
	g.runOpenStack(t, `wait(lambda: is_up("node3")); boot("second", "node3")`)

	g.sh(t, "node1", "echo outdated | cibsecret set evacuation password")
	g.says(t, 3*time.Minute, "node1", "reported", "sleep 2; mainstay status | grep -q 'rejected user nova' && echo reported")
	g.says(t, time.Minute, "node1", "0", "cibadmin -Q -o status | grep -c fail-count-evacuation || true")
}

const listDomains = "find /etc/libvirt/qemu -maxdepth 1 -name 'instance-*.xml' | wc -l"

// checkComputeIsolation verifies that compute nodes have none of the controllers' secrets or resources.
func (g *rig) checkComputeIsolation(t *testing.T) {
	t.Helper()
	admin := g.sh(t, "node1", ". /etc/mainstay/openrc; echo $OS_PASSWORD")
	database := g.sh(t, "node1",
		`sed -n 's|^connection = mysql.*://nova:\(.*\)@[^/]*/nova\b.*|\1|p' /etc/nova/nova.conf`)
	if found := g.sh(t, "node2", "grep -rlF -e '%s' -e '%s' /etc/nova /etc/neutron /etc/haproxy /etc/mainstay /var/lib/mainstay; ls /var/lib/pacemaker/lrm/secrets 2>/dev/null; true", admin, database); found != "" {
		t.Errorf("the compute node has secrets of the controllers: %s", found)
	}
	configuration := g.sh(t, "node1", "cibadmin -Q")
	if password := g.sh(t, "node1", "cibsecret get evacuation password"); strings.Contains(configuration, password) {
		t.Error("the evacuation's password is in the CIB")
	}
	var known []string
	root, err := cib.Parse([]byte(configuration))
	if err != nil {
		t.Fatal(err)
	}
	for state := range root.Child("status").Named("node_state") {
		for r := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			if state.Get("uname") == "node2" {
				known = append(known, r.ID())
			}
		}
	}
	if slices.Sort(known); !slices.Equal(known, []string{"compute-haproxy", "compute-health", "compute-openvswitch-agent", "nova-compute"}) {
		t.Errorf("the cluster has run or probed these resources on a compute node: %q", known)
	}
}

// removeAndAddCompute removes the empty node3 and adds it again through ssh. No service on the
// other nodes may restart.
func (g *rig) removeAndAddCompute(t *testing.T) {
	t.Helper()
	listProcesses := func() (out string) {
		for _, n := range []string{"node1", "node2"} {
			out += g.sh(t, n, "systemctl show -p Id,MainPID 'nova-*' 'neutron-*' haproxy keystone rabbitmq-server | paste - - - | sort")
		}
		return out
	}
	before := listProcesses()
	g.startSSH(t)
	g.sh(t, "node1", "cd /root; grep -v node2: cloud.conf >without2.conf; grep -v node3: cloud.conf >without3.conf")
	g.expectOutput(t, "node1", "mainstay openstack apply --all --prune /root/without2.conf", false, "node2 still has 1 instance")
	g.expectOutput(t, "node1", "mainstay openstack apply --all --prune /root/without3.conf", true, "stop and remove the compute hosts node3")
	if left := g.sh(t, "node1", "mainstay configure show | grep node3; true") + g.sh(t, "node3", "pgrep -x nova-compute; true"); left != "" {
		t.Errorf("node3 was not removed:\n%s", left)
	}
	g.expectOutput(t, "node1", "mainstay openstack apply --all /root/cloud.conf", true, "node3: installed the settings")
	g.cluster(t, 5*time.Minute, "the cloud to be whole", g.CloudWhole)
	g.expectOutput(t, "node1", "mainstay openstack plan --all /root/cloud.conf", true, "already match")
	if after := listProcesses(); after != before {
		t.Errorf("services were restarted; before:\n%s\nafter:\n%s", before, after)
	}
}
