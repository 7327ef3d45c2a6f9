//go:build e2e

package e2e

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// buildPackage builds a "deb" or "rpm" of the program under test, and returns its path on the nodes.
func (g *rig) buildPackage(t *testing.T, format, version string) string {
	t.Helper()
	var errs bytes.Buffer
	c := exec.Command("../../packaging/"+format+"/build", filepath.Join(g.Dir(), "bin", "mainstay"), version, filepath.Join(g.Dir(), "san"))
	c.Stderr = &errs
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, &errs)
	}
	return "/srv/san/" + filepath.Base(strings.TrimSpace(string(out)))
}

const playbook = `
- hosts: mainstay
  gather_facts: false
  become: true
  remote_user: deputy
  roles: [mainstay]
  vars:
    ansible_python_interpreter: /usr/bin/python3
    mainstay_cluster_name: shop
    mainstay_configuration: |
      property stonith-enabled=false
      primitive board stonith:fence_ipmilan params ip=10.107.2.99 username=admin password="{{ secret }}" meta target-role=Stopped
      primitive {{ resource | default('db') }} ocf:heartbeat:Dummy {{ more | default('') }}
`

// TestAnsibleRole forms and extends a cluster of bare nodes with the shipped role.
func TestAnsibleRole(t *testing.T) {
	g := installed.open(t)
	deb := g.buildPackage(t, "deb", "v99.0")
	g.startSSH(t)
	g.addAdmin(t)
	g.dissolve(t)
	for _, n := range g.Nodes() {
		g.sh(t, n, "rm -f /usr/sbin/mainstay /lib/systemd/system/mainstay.service /var/lib/man-db/auto-update; systemctl daemon-reload")
	}
	if err := os.CopyFS(filepath.Join(g.Dir(), "san", "play"), os.DirFS("../../packaging/ansible")); err != nil {
		t.Fatal(err)
	}
	g.put(t, "node1", "/srv/san/play/site.yml", playbook)
	g.put(t, "node1", "/srv/san/play/ansible.cfg", "[defaults]\ninventory=hosts\ntimeout=120\n[ssh_connection]\npipelining=true\n")
	g.put(t, "node1", "/srv/san/play/hosts", "[mainstay]\nnode1\nnode2\n")
	g.put(t, "node1", "/srv/san/play/secret.yml", "secret: Sesame-1\n")
	play := func(flags string, succeeds, changes bool, texts ...string) {
		t.Helper()
		out := g.expectOutput(t, "node1", "cd /srv/san/play; LC_ALL=C.UTF-8 ANSIBLE_CONFIG=ansible.cfg ansible-playbook -vvv --diff site.yml "+
			"-e @secret.yml -e mainstay_package="+deb+" "+flags+" </dev/null", succeeds, texts...)
		if regexp.MustCompile(`changed=[1-9]`).MatchString(out) != changes {
			t.Fatalf("%q: want changes: %t\n%s", flags, changes, out)
		}
		if leak := regexp.MustCompile(`.*(Sesame|mainstay1-\w).*`).FindString(out); leak != "" {
			t.Errorf("%q printed a secret: %s", flags, leak)
		}
	}

	play("--check", true, true, "node1 would create the cluster", "node2 would join the cluster")
	g.expectOutput(t, "node1", "test -e /usr/sbin/mainstay", false)
	play("", true, true)
	g.members(t, "node1", "node2")
	g.says(t, time.Minute, "node2", "1", "crm_resource -W -r db | grep -c 'running on'")
	play("", true, false)

	g.put(t, "node1", "/srv/san/play/secret.yml", "secret: Sesame-2\n")
	play("--limit node2 --check -e resource=web", true, true, "+primitive web", "password=", "Start web")
	g.expectOutput(t, "node1", "mainstay configure show | grep -e web -e Sesame-2", false)
	play("--limit node2 -e more=nonsense", false, false, "nonsense")

	// A run that is limited to the new node must not create a second cluster.
	g.put(t, "node1", "/srv/san/play/hosts", "[mainstay]\nnode3\nnode1\nnode2\n")
	play("--limit node3 -e '{mainstay_addresses: [10.107.2.13]}'", false, true, "Report the error without the token", "the cluster has 2 links")
	play("--limit node3", true, true)
	g.members(t, "node1", "node2", "node3")
	g.expectOutput(t, "node3", "mainstay configure show board", true, "Sesame-2")
}

// TestRPM installs, upgrades and erases the RPM with Debian's rpm, on nodes that have Pacemaker's tools.
func TestRPM(t *testing.T) {
	g := &installation{rig: installed.open(t)}
	older, newer := g.buildPackage(t, "rpm", "v99.0"), g.buildPackage(t, "rpm", "v99.0-1-gabc")
	const rpm = "rpm --force-debian --nodeps " // the host's packages are not in rpm's database
	for path := range strings.FieldsSeq(g.sh(t, "node1", "rpm -qlp %s", newer)) {
		if !strings.Contains(path, "mainstay") {
			t.Errorf("%s may belong to another package", path)
		}
	}
	installed.whole(t, g.rig)
	home := g.at(t, "top")

	idle := g.others(home)[0]
	g.sh(t, idle, "systemctl disable -q --now mainstay; rm -f /usr/sbin/mainstay /usr/sbin/corosync-*; rm /usr/sbin/crm_mon; echo theirs >/usr/sbin/crm_mon")
	g.expectOutput(t, idle, rpm+"-i "+older+" && rpm -V --nodeps mainstay", true)
	g.expectOutput(t, idle, "systemctl is-active mainstay; systemctl is-enabled mainstay; cat /usr/sbin/crm_mon; readlink /usr/sbin/corosync-cfgtool", true,
		"inactive\ndisabled\ntheirs\n/usr/sbin/mainstay")
	g.expectOutput(t, idle, "mainstay cluster start", true)

	g.stays(t, func(node string) {
		g.expectOutput(t, node, rpm+"-i "+older, true)
		installed.whole(t, g.rig)
		daemon := g.unit(t, node, "mainstay", "MainPID")
		g.expectOutput(t, node, rpm+"-U "+newer+" && rpm -q mainstay && systemctl is-enabled mainstay", true, "99.0+1+gabc")
		if g.unit(t, node, "mainstay", "MainPID") == daemon {
			t.Error("the old daemon still runs")
		}
	})
	g.wanders(t, func(node string) {
		g.expectOutput(t, node, rpm+"-e mainstay && test -e /etc/mainstay/cluster.conf", true)
		if left := g.sh(t, node, "find /usr/sbin /usr/lib/ocf /usr/lib/mainstay -lname /usr/sbin/mainstay -o -path '*/lib/mainstay*' 2>/dev/null || true"); left != "" {
			t.Errorf("left behind: %s", left)
		}
		g.expectOutput(t, node, rpm+"-i "+newer+" && mainstay cluster start", true)
	})
}
