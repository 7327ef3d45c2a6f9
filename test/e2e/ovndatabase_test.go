//go:build e2e && openstack

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

const (
	ovnLimit  = 3 * time.Minute
	ovnNBFile = "/var/lib/ovn/ovnnb_db.db"
	ovnStatus = "ovs-appctl -t /var/run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound"
)

// ovnCluster runs OVN's databases without a cloud, and remembers the changes that they acknowledged.
type ovnCluster struct {
	*rig
	addresses map[string]string
	switches  []string
}

// openOVN starts from the standalone databases that Debian's units and ovn-northd leave behind.
// That of node2 has a logical switch.
func openOVN(t *testing.T) *ovnCluster {
	t.Helper()
	room := openIn(t, *dir+"-"+strings.ToLower(t.Name()), playground.Options{Plain: true, Root: *cloudRoot})
	o := &ovnCluster{rig: &rig{Room: room, ctx: t.Context()}, addresses: map[string]string{}}
	for _, n := range o.Nodes() {
		o.addresses[n] = o.sh(t, n, "ip -4 -o addr show br-mgmt | sed 's/.*inet //; s,/.*,,'")
		o.run(t, n, "mainstay", "install-agents", "/usr/lib/ocf/resource.d")
		o.sh(t, n, "/usr/share/ovn/scripts/ovn-ctl start_northd --no-monitor >/dev/null 2>&1 && ovn-nbctl --timeout=60 --wait=sb sync && ovn-appctl -t ovn-northd exit")
	}
	o.write(t, "node2")
	config := switchboard + "property dc-deadtime=1s\n"
	for _, db := range []string{"nb", "sb"} {
		config += fmt.Sprintf(`primitive ovn-%[1]s ocf:mainstay:ovn-database params database=%[1]s members="%[2]s" \
  op start timeout=600s op stop timeout=20s op monitor interval=3s timeout=30s
clone ovn-%[1]s-clone ovn-%[1]s meta interleave=true
`, db, o.listMembers(o.Nodes()...))
	}
	o.load(t, config)
	return o
}

func (o *ovnCluster) listMembers(nodes ...string) string {
	var members []string
	for _, n := range nodes {
		members = append(members, n+"="+o.addresses[n])
	}
	return strings.Join(members, " ")
}

func (o *ovnCluster) setParam(t *testing.T, name, value string) {
	t.Helper()
	o.mainstay(t, "crm", "resource", "param", "ovn-nb", "set", name, value)
}

// write adds a logical switch through a node's server.
func (o *ovnCluster) write(t *testing.T, node string) {
	t.Helper()
	name := fmt.Sprintf("s%02d", len(o.switches))
	o.says(t, ovnLimit, node, "", "ovn-nbctl --no-leader-only --timeout=8 --may-exist ls-add %s", name)
	o.switches = append(o.switches, name)
}

// expectMembers waits until exactly these nodes form the northbound cluster, and each gives its
// clients every acknowledged change. It then makes another.
func (o *ovnCluster) expectMembers(t *testing.T, nodes ...string) {
	t.Helper()
	var want []string
	for _, n := range nodes {
		want = append(want, o.addresses[n])
	}
	slices.Sort(want)
	for _, n := range nodes {
		o.says(t, ovnLimit, n, strings.Join(want, " "), `%s | sed -n 's/^    .* at tcp:\(.*\):6643).*/\1/p' | sort | xargs`, ovnStatus)
		o.says(t, ovnLimit, n, strings.Join(o.switches, " "),
			"ovn-nbctl --db=tcp:%s:6641 --no-leader-only --timeout=5 --bare --columns=name list Logical_Switch | sort | xargs", o.addresses[n])
	}
	o.write(t, nodes[len(nodes)-1])
}

func (o *ovnCluster) expectHealthy(t *testing.T) {
	t.Helper()
	o.expectMembers(t, o.Nodes()...)
	o.cluster(t, ovnLimit, "both databases to be healthy", func(s *ops.Status) bool {
		return allOnline(s) && calm(s) && started("ovn-nb", 3)(s) && started("ovn-sb", 3)(s) && alarm("degraded", false)(s)
	})
}

func (o *ovnCluster) findLeader(t *testing.T) (leader string) {
	t.Helper()
	o.eventually(t, ovnLimit, "a leader", func() bool {
		return slices.ContainsFunc(o.Nodes(), func(n string) bool {
			out, _ := o.Exec(o.ctx, n, "/bin/sh", "-c", ovnStatus)
			leader = n
			return strings.Contains(string(out), "Role: leader")
		})
	})
	return leader
}

// whileStopped runs a shell command on nodes in standby.
func (o *ovnCluster) whileStopped(t *testing.T, command string, nodes ...string) {
	t.Helper()
	for _, n := range nodes {
		o.sh(t, n, "crm_standby -l reboot -v on")
	}
	for _, n := range nodes {
		o.says(t, ovnLimit, n, "", "pgrep -f '^ovsdb-server' || true")
		o.sh(t, n, "%s", command)
	}
	for _, n := range nodes {
		o.sh(t, n, "crm_standby -l reboot -v off")
	}
}

func (o *ovnCluster) expectProblem(t *testing.T, text string) {
	t.Helper()
	o.says(t, ovnLimit, "node1", "", "mainstay status | grep -q '%s'", text)
}

// TestOVNDatabase takes the clustered databases through their life. Each step builds on the last.
func TestOVNDatabase(t *testing.T) {
	o := openOVN(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"formation", o.checkFormation},
		{"leader loses power", o.cutLeader},
		{"all lose power", o.cutAll},
		{"wiped member", o.wipeMember},
		{"corrupt file", o.corruptFile},
		{"interrupted join", o.interruptJoin},
		{"member dropped while down", o.dropAbsentMember},
		{"shrink to one and grow", o.shrinkAndGrow},
		{"second failure", o.cutLeader},
		{"stalled and hanging leader", o.freezeLeader},
		{"upgrade", o.upgrade},
		{"lost majority", o.loseMajority},
	} {
		if !t.Run(step.name, func(t *testing.T) { step.run(t); o.expectHealthy(t) }) {
			return
		}
	}
}

func (o *ovnCluster) checkFormation(t *testing.T) {
	o.expectHealthy(t)
	for _, n := range o.Nodes() {
		o.sh(t, n, "ovsdb-tool db-is-standalone %s.*-1", ovnNBFile)
		o.says(t, ovnLimit, n, "1", "ovn-sbctl --db=tcp:%s:6642 --no-leader-only --timeout=5 --columns=_uuid list SB_Global | wc -l", o.addresses[n])
	}
}

func (o *ovnCluster) cutLeader(t *testing.T) {
	leader := o.findLeader(t)
	o.cutPower(t, leader)
	o.write(t, o.others(leader)[0])
	o.restorePower(t, leader)
}

// cutAll leaves the last change on two nodes, of which one returns late.
func (o *ovnCluster) cutAll(t *testing.T) {
	o.cutPower(t, "node1")
	o.write(t, "node2")
	o.cutPower(t, "node2", "node3")
	o.restorePower(t, "node1", "node3")
	o.write(t, "node1")
	o.restorePower(t, "node2")
}

// wipeMember chooses the node that would create a new cluster.
func (o *ovnCluster) wipeMember(t *testing.T) {
	o.whileStopped(t, "rm -r /var/lib/ovn", "node1")
}

func (o *ovnCluster) corruptFile(t *testing.T) {
	o.whileStopped(t, "sed -i '4s/term/tarm/' "+ovnNBFile, "node2")
	o.says(t, ovnLimit, "node2", "", "test -s %s.damaged-1", ovnNBFile)
}

// interruptJoin leaves a file that ovsdb-server refuses: it has the data, but not its own admission.
func (o *ovnCluster) interruptJoin(t *testing.T) {
	o.whileStopped(t, fmt.Sprintf("sed -i '3,$d' %[1]s && ! head -2 %[1]s | grep -q \"$(ovsdb-tool db-sid %[1]s)\\\":\"", ovnNBFile), "node2")
	o.says(t, ovnLimit, "node2", "", "test -s %s.joining-1", ovnNBFile)
}

func (o *ovnCluster) dropAbsentMember(t *testing.T) {
	before := o.sh(t, "node1", "cat /var/run/ovn/ovnnb_db.pid")
	o.cutPower(t, "node3")
	o.setParam(t, "members", o.listMembers("node1", "node2"))
	o.expectMembers(t, "node1", "node2")
	o.setParam(t, "members", o.listMembers(o.Nodes()...))
	o.restorePower(t, "node3")
	o.says(t, ovnLimit, "node3", "", "test -s %s.member-1", ovnNBFile)
	if after := o.sh(t, "node1", "cat /var/run/ovn/ovnnb_db.pid"); after != before {
		t.Errorf("changing members restarted the server: process %s, then %s", before, after)
	}
}

// shrinkAndGrow drops two running members, of which one is the leader.
func (o *ovnCluster) shrinkAndGrow(t *testing.T) {
	last := o.others(o.findLeader(t))[0]
	o.setParam(t, "members", "node1")
	o.expectProblem(t, "invalid members")
	o.setParam(t, "members", o.listMembers(last))
	o.expectMembers(t, last)
	o.expectProblem(t, "is not listed in members")
	o.whileStopped(t, "true", last)
	o.expectMembers(t, last)
	o.setParam(t, "members", o.listMembers(o.Nodes()...))
}

func (o *ovnCluster) freezeLeader(t *testing.T) {
	const pid = "$(cat /var/run/ovn/ovnnb_db.pid)"
	leader := o.findLeader(t)
	term := o.sh(t, leader, "%s | grep ^Term", ovnStatus)
	o.sh(t, leader, "kill -STOP %[1]s; sleep 2; kill -CONT %[1]s", pid)
	o.write(t, leader)
	if now := o.sh(t, leader, "%s | grep ^Term", ovnStatus); now != term {
		t.Errorf("a stall of 2 s caused an election: %s, then %s", term, now)
	}
	cuts := o.Cuts()
	o.sh(t, leader, "kill -STOP %s", pid)
	o.write(t, o.others(leader)[0])
	o.failed(t, "ovn-nb", leader)
	o.expectHealthy(t)
	if o.Cuts() != cuts {
		t.Error("a node was fenced because its server hung")
	}
}

// upgrade installs a later schema on a follower, and changes the other reloadable parameters.
func (o *ovnCluster) upgrade(t *testing.T) {
	leader := o.findLeader(t)
	follower := o.others(leader)[0]
	o.sh(t, follower, `sed -i 's/"version": "[0-9.]*"/"version": "99.0.0"/' /usr/share/ovn/ovn-nb.ovsschema`)
	o.says(t, ovnLimit, leader, "99.0.0", "ovsdb-client get-schema-version unix:/var/run/ovn/ovnnb_db.sock OVN_Northbound")
	o.sh(t, follower, "ovsdb-tool db-is-standalone %s.before-99.0.0", ovnNBFile)

	o.setParam(t, "inactivity_probe", "90000")
	o.setParam(t, "election_timer", "30000")
	o.says(t, ovnLimit, follower, "Election timer: 30000", "%s | grep '^Election timer'", ovnStatus)
	o.says(t, ovnLimit, follower, "", "grep -q 90000 /var/run/ovn/ovnnb_db.json")
	leader = o.findLeader(t)
	o.sh(t, leader, "crm_standby -l reboot -v on")
	o.says(t, ovnLimit, leader, "", "! pgrep -f '^ovsdb-server' && tail -4 %s | grep -q 'because this server is shutting down'", ovnNBFile)
	o.write(t, o.others(leader)[0])
	o.sh(t, leader, "crm_standby -l reboot -v off")
	o.setParam(t, "election_timer", "4000")
	o.says(t, ovnLimit, leader, "Election timer: 4000", "%s | grep '^Election timer'", ovnStatus)
}

// loseMajority wipes two members, which must not start afresh, and then follows the remedy.
func (o *ovnCluster) loseMajority(t *testing.T) {
	o.whileStopped(t, "rm "+ovnNBFile, "node1", "node2")
	o.expectProblem(t, "ovsdb-tool cluster-to-standalone")
	o.sh(t, "node1", "test ! -e %s", ovnNBFile)
	o.whileStopped(t, fmt.Sprintf("if test -e %[1]s; then mv %[1]s %[1]s.old && ovsdb-tool cluster-to-standalone %[1]s %[1]s.old; fi", ovnNBFile), o.Nodes()...)
}
