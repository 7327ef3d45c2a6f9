//go:build e2e

package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const rpmResources = `
primitive far ocf:pacemaker:remote params server=10.107.2.14 op monitor interval=30
primitive app ocf:heartbeat:anything params binfile=/usr/bin/sleep cmdline_options=31536004 op monitor interval=30
clone app-clone app
op_defaults timeout=120
`

// becomeRPMHost leaves a node with one package manager, which the script "packages" runs on the
// repository /srv/repo.
const becomeRPMHost = `set -e; flavor=%s
rm -f /usr/bin/dpkg* /usr/bin/apt* /usr/bin/deb-systemd-* /usr/bin/update-alternatives
rm -f /etc/init.d/pacemaker /etc/init.d/corosync* /etc/init.d/sbd /usr/sbin/pacemakerd /usr/sbin/corosync
rm -f /usr/sbin/pcs /usr/sbin/crm /usr/sbin/dlm_* /lib/systemd/system/pacemaker.service
rm -rf /etc/zypp/repos.d /etc/yum.repos.d
mkdir -p /etc/rpm /etc/zypp/repos.d /etc/yum.repos.d /etc/systemd/system-preset
echo 'disable *' >/etc/systemd/system-preset/99-default.preset
echo '%%_dbpath /var/lib/rpm' >/etc/rpm/macros.database
ln -s /srv/san/$flavor-1 /srv/repo
printf '[vendor]\nname=vendor\nbaseurl=file:///srv/repo\ngpgcheck=0\nmetadata_expire=0\n' >/etc/yum.repos.d/vendor.repo
if [ $flavor = suse ]; then
  rm -r /usr/bin/dnf /etc/dnf; zypper -q addrepo --no-gpgcheck --refresh dir:///srv/repo vendor
  echo 'exec zypper --non-interactive --no-gpg-checks "$@"'
else
  rm /usr/bin/zypper; echo 'exec dnf -y --releasever=9 --setopt=clean_requirements_on_remove=1 "$@"'
fi >/usr/local/bin/packages
chmod +x /usr/local/bin/packages`

// listManager prints what no change of the old packages may affect.
const listManager = `systemctl show -p MainPID,UnitFileState,RefuseManualStop mainstay mainstay-remote
cd /usr/sbin; readlink cibadmin crm_mon sbd dlm_stonith; cat /run/sbd.pid /etc/default/sbd
find /etc/systemd/system -type l -printf '%p %l\n' | sort`

// rpmLife is a cluster whose nodes have the packages of three distributions.
type rpmLife struct {
	*lifecycle
	mainstay, standalone string // package files
}

// TestRPMLifecycle goes from the installation of the RPM to its removal with dnf and zypper, against
// stand-ins for the vendors' packages. node4 is a remote node.
func TestRPMLifecycle(t *testing.T) {
	t.Parallel()
	l := &rpmLife{lifecycle: withSBDDisk(t, "", "")}
	l.start(t)
	const listServices = "pgrep -f '[s]leep 31536004'"
	services, installation := l.collect(t, listServices), l.collect(t, listInstallation)
	l.onAll(t, "packages install "+l.mainstay)
	l.checkUnchanged(t, listInstallation, installation)

	l.expect(t, "node1", 0, "mainstay migrate run --yes")
	l.changePackages(t, `ln -sfn $(readlink /srv/repo | sed s/1$/2/) /srv/repo; packages update
rpm -q pacemaker-cli-2.1.5-2
! rpm -qa | grep -v mainstay | grep -e '-1\.[^.]*$'`)
	l.expect(t, "node2", 0, "mainstay migrate rollback --yes")
	l.checkManager(t, "corosync pacemaker-based")
	l.checkUnchanged(t, listInstallation, installation)
	l.onAll(t, "rpm -Va --noconfig; test ! -e /etc/rpm/macros.zz-mainstay; ! rpm -q mainstay-migrated")

	l.expect(t, "node3", 0, "mainstay migrate run --yes")
	l.eraseOldPackages(t)
	l.checkUnchanged(t, listServices, services)
	for _, n := range []string{"node1", "node2"} {
		l.sh(t, n, requestReboot)
		l.awaitBoot(t, n, "test ! -e /run/before-reboot && "+listServices)
	}
	l.expect(t, "node1", 0,
		"crm_resource --wait && ! crm_mon --output-as=xml --include=fencing | grep -E '<(failure|fence_event) '")
	l.eraseMainstay(t)
}

// start runs the cluster under Pacemaker.
func (l *rpmLife) start(t *testing.T) {
	hosts := map[string]struct{ flavor, packages string }{
		"node1": {"suse", "pacemaker booth-site"},
		"node2": {"rhel9", "pacemaker sbd pcs dlm booth-site"},
		"node3": {"rhel8", "pacemaker sbd pcs dlm"},
		"node4": {"rhel8", "pacemaker-remote sbd pcs"},
	}
	l.options.Nodes = len(hosts)
	l.legacyCluster = openLegacyClusterWith(t, l.options, l.limit, func(g legacyCluster, node string) {
		if node == "node1" {
			l.buildPackages(t, g)
		}
		g.expect(t, node, 0, fmt.Sprintf(becomeRPMHost, hosts[node].flavor))
		g.expect(t, node, 0, "packages install base "+hosts[node].packages)
		l.prepareSBD(g, node)
		g.sh(t, node, "rm /usr/sbin/mainstay; install -D -m 640 -g haclient /srv/san/key /etc/pacemaker/authkey")
		g.put(t, node, "/root/.ssh/config", "Host far\nHostName node4\n")
		if node == "node4" {
			g.sh(t, node, "systemctl -q enable sbd_remote pacemaker_remote && systemctl start pacemaker_remote")
		} else {
			g.sh(t, node, "systemctl -q enable sbd")
		}
	})
	l.configure(t, rpmResources+l.device+"\nproperty "+l.properties+"\n")
	l.await(t, "node1", "crm_resource -W -r app-clone | grep -c 'running on' | grep -x 4")
}

func (l *rpmLife) buildPackages(t *testing.T, g legacyCluster) {
	const script = `for flavor in rhel8 rhel9 suse; do for n in 1 2; do
  rpmbuild --quiet -bb -D "flavor $flavor" -D "build_number $n" -D "_topdir $1" -D "_dbpath $1/db" \
    -D "_rpmdir $0/$flavor-$n" testdata/rpm/stand-ins.spec
  createrepo_c --quiet --no-database "$0/$flavor-$n"
done; done
../../packaging/rpm/standalone/build v99.0 "$0"`
	out, err := exec.Command("sh", "-ec", script, filepath.Join(g.Dir(), "san"), t.TempDir()).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	l.mainstay, l.standalone = g.buildPackage(t, "rpm", "v99.0"), "/srv/san/mainstay-standalone-*.rpm"
}

// changePackages runs a command on all nodes that must not affect Mainstay or its tools.
func (l *rpmLife) changePackages(t *testing.T, command string) {
	t.Helper()
	before := l.collect(t, listManager)
	l.onAll(t, command)
	l.checkUnchanged(t, listManager, before)
	l.onAll(t, "/usr/sbin/cibadmin -Q >/dev/null")
}

func (l *rpmLife) eraseOldPackages(t *testing.T) {
	// Before the finish, Mainstay still reads the file of this package. A new installation applies presets.
	l.changePackages(t, "packages remove sbd; test ! -e /usr/sbin/sbd.before-mainstay; packages install sbd")
	out := l.expect(t, "node1", 0, "mainstay migrate finish --yes")
	for _, want := range []string{"zypper remove corosync crmsh pacemaker sbd\n",
		"dnf remove corosync pacemaker pcs sbd\n",
		"dnf remove pacemaker-remote pcs sbd\n", "resource-agents: it contains ocf:heartbeat:anything"} {
		if !strings.Contains(out, want) {
			t.Fatalf("the output lacks %q", want)
		}
	}
	const listKept = `rpm -qa --qf '%{NAME}\n' | grep -vxE 'corosync|crmsh|pacemaker(-remote)?|pcs|sbd' | sort
stat -c '%F %i' /usr/lib/ocf/resource.d/pacemaker/controld`
	kept := l.collect(t, listKept)
	l.changePackages(t, `old=$(mainstay migrate finish --local --dry-run | sed -nE 's/^ *(dnf|zypper) remove//p')
packages remove $(test ! -e /usr/bin/zypper || echo --clean-deps) $old
test ! -e /usr/sbin/pacemakerd -a ! -e /usr/sbin/pacemaker-remoted -a ! -e /usr/sbin/corosync
mainstay migrate finish --local --yes | grep 'None of the old packages'; rpm -Va --nofiles
pcs status; crm status; /usr/libexec/pacemaker/pacemaker-schedulerd metadata >/dev/null`)
	l.checkUnchanged(t, listKept, kept)

	before := l.collect(t, listManager)
	l.expect(t, "node3", 0, "packages install pacemaker corosync && packages remove pacemaker corosync")
	l.checkUnchanged(t, listManager, before)
}

// eraseMainstay also installs it again, as on a host that never had Pacemaker's daemons.
func (l *rpmLife) eraseMainstay(t *testing.T) {
	l.expect(t, "node1", 0, "mainstay cluster stop --all --yes")
	l.onAll(t, `packages remove mainstay
! { rpm -qa 'mainstay*'; find /usr/sbin /usr/libexec /usr/lib/ocf /etc/rpm /run/systemd/system /usr/local/lib/systemd \
  -lname '*mainstay*' -o -name '*mainstay*'; } | grep .`)
	for node, dependents := range map[string]string{"node1": "crmsh libdlm booth-site", "node2": "pcs dlm booth-site"} {
		l.expect(t, node, 0, fmt.Sprintf("packages install %s %s %s && ! rpm -q pacemaker && ! rpm -q corosync",
			l.mainstay, l.standalone, dependents))
	}
}
