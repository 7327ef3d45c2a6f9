//go:build e2e

package e2e

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

// remoteSite has a service that prefers a machine that is no member: its connection has
// the name by which the fence device knows the machine.
const remoteSite = `
primitive power stonith:fence_playground op monitor interval=60 timeout=60
primitive node3 ocf:pacemaker:remote params reconnect_interval=600 op start interval=0 timeout=10 op monitor interval=5 timeout=10
primitive far ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=86399 pidfile=/run/far.pid \
  op monitor interval=3 timeout=30 op start interval=0 timeout=30 op stop interval=0 timeout=30
location far-there far 1000: node3
rsc_defaults resource-stickiness=100
`

// remoteRig is a playground whose node3 is no member but a remote node.
type remoteRig struct {
	*playground.Room
	t *testing.T
}

func openRemote(t *testing.T, site string, begin func(remoteRig)) remoteRig {
	t.Helper()
	r := remoteRig{open(t, playground.Options{Token: time.Second}), t}
	if err := r.StopDaemon("node3"); err != nil {
		t.Fatal(err)
	}
	r.exec("node1", "mainstay node remove node3")
	if err := r.Load(t.Context(), []byte(site)); err != nil {
		t.Fatal(err)
	}
	begin(r)
	return r
}

// serve starts the executor on node3.
func (r remoteRig) serve() {
	r.t.Helper()
	r.exec("node3", "setsid mainstay remote --log /var/log/mainstay/remote.log < /dev/null > /dev/null 2>&1 & echo $! > /run/executor.pid")
}

// join makes node3 a remote node as an operator does.
func (r remoteRig) join() {
	r.t.Helper()
	token := r.exec("node1", "mainstay invite --name node1")
	r.exec("node3", "rm /etc/mainstay/cluster.conf /etc/mainstay/authkey && mainstay join --remote --name node3 "+token)
}

func (r remoteRig) exec(node string, command string) string {
	r.t.Helper()
	out, err := r.Exec(r.t.Context(), node, "/bin/sh", "-c", command)
	if err != nil {
		r.t.Fatalf("%s: %s: %v %s", node, command, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (r remoteRig) wait(what string, ok func(*ops.Status) bool) {
	r.t.Helper()
	if err := r.WaitFor(r.t.Context(), time.Minute, what, ok); err != nil {
		r.t.Fatal(err)
	}
}

// holder is the member that has the connection, and the other member.
func (r remoteRig) holder() (holder, other string) {
	r.t.Helper()
	status, err := r.Look(r.t.Context())
	if err != nil {
		r.t.Fatal(err)
	}
	holder = place(status, "node3")
	return holder, map[string]string{"node1": "node2", "node2": "node1"}[holder]
}

// TestRemote runs a service on a remote node. The cluster does not notice that its executor is
// started anew. The service goes on when the member dies that has the connection. The node leaves
// in order and comes back; when it dies, it is fenced once and the service starts on a member.
func TestRemote(t *testing.T) {
	r := openRemote(t, remoteSite, remoteRig.serve)
	sleeps := func(node string) string {
		return r.exec(node, `for p in /proc/[0-9]*; do tr '\0' ' ' < $p/cmdline 2>/dev/null | grep -q '^/bin/sleep 86399' && echo ${p#/proc/}; done; true`)
	}
	r.wait("the service to run on the remote node", func(s *ops.Status) bool { return place(s, "far") == "node3" })
	before := sleeps("node3")
	if before == "" {
		t.Fatal("the service does not run")
	}
	locked := r.exec("node3", "awk '/^VmLck/ { print $2 }' /proc/$(cat /run/executor.pid)/status")
	if os.Geteuid() != 0 {
		t.Log("the memory lock is not checked, because an ordinary user may not lock that much")
	} else if locked == "0" {
		t.Error("the remote daemon is not locked in memory, so a slow disk could get its node fenced")
	}

	r.exec("node3", "kill -KILL $(cat /run/executor.pid)")
	r.serve()
	r.exec("node3", "kill -9 "+before)
	r.wait("the dead service to be noticed", func(s *ops.Status) bool { return place(s, "far") == "node3" && sleeps("node3") != "" })
	if probes := r.exec("node1", "grep -h '\"key\":\"far_monitor_0\"' /var/log/mainstay/mainstay.log | grep -c node3; true"); probes != "1" {
		t.Errorf("the cluster looked %s times whether the service runs on node3", probes)
	}
	before = sleeps("node3")

	holder, other := r.holder()
	if err := r.PowerOff(holder); err != nil {
		t.Fatal(err)
	}
	r.wait("the connection to move to "+other, func(s *ops.Status) bool { return place(s, "node3") == other && place(s, "far") == "node3" })
	if now := sleeps("node3"); now != before {
		t.Errorf("the service was process %s, now %s", before, now)
	}
	if err := r.PowerOn(holder); err != nil {
		t.Fatal(err)
	}

	cuts := r.Cuts()
	r.exec("node3", "pid=$(cat /run/executor.pid); kill $pid; timeout 60 tail -s 0.1 --pid $pid -f /dev/null")
	if left := sleeps("node3"); left != "" {
		t.Errorf("the remote node has left with process %s", left)
	}
	r.wait("the service to move to a member", func(s *ops.Status) bool { return place(s, "node3") == "" && place(s, "far") != "" })
	r.serve()
	r.wait("the service to be back, and no failure", func(s *ops.Status) bool {
		return place(s, "far") == "node3" && !strings.Contains(r.exec(other, "cibadmin -Q"), "node3_last_failure")
	})

	if err := r.PowerOff("node3"); err != nil {
		t.Fatal(err)
	}
	r.wait("the service to run on a member", func(s *ops.Status) bool { return slices.Contains([]string{"node1", "node2"}, place(s, "far")) })
	if n := r.Cuts() - cuts; n != 1 {
		t.Errorf("the remote node was fenced %d times", n)
	}
}

// remoteDatabase is replicated, and its agent says by crm_master which instance is the best:
// that on the remote node.
const remoteDatabase = `
primitive power stonith:fence_playground op monitor interval=60 timeout=60
primitive node3 ocf:pacemaker:remote params reconnect_interval=600 op start interval=0 timeout=10 op monitor interval=5 timeout=10
primitive db ocf:pacemaker:Stateful op monitor interval=5 role=Promoted timeout=20 op monitor interval=6 role=Unpromoted timeout=20
clone dbs db meta promotable=true notify=true clone-max=2
location there dbs 1000: node3
location first dbs rule $role=Promoted 100: #uname eq node3
`

// TestRemoteTools has a replicated database promoted on a remote node, where its agent and
// the operator use the cluster's tools as on members, also after the connection moved.
func TestRemoteTools(t *testing.T) {
	r := openRemote(t, remoteDatabase, remoteRig.join)
	promoted := func(s *ops.Status) bool {
		c := find(s.Cluster.Resources, "dbs")
		return c != nil && slices.ContainsFunc(c.Children, func(i *status.Resource) bool {
			return len(i.Places) == 1 && i.Places[0].Node == "node3" && i.Places[0].Role == "Promoted" && i.Pending == ""
		})
	}
	r.wait("the database to be promoted on the remote node", promoted)
	check := func(when string) {
		t.Helper()
		for _, c := range []struct{ command, want string }{
			{"crm_node -n", "node3"},
			{"/run/mainstay/tools/pacemakerd --version", "Provided by Mainstay"},
			{"crm_attribute -p db -G -q -N node3", "10"},
			{"crm_attribute -l reboot -n colour -v red && crm_attribute -l reboot -n colour -G -q", "red"},
			{"attrd_updater -n colour -Q", `host="node3"`},
			{"crm_resource -W -r dbs", "node3 Promoted"},
			{"crm_mon -1", "RemoteOnline: [ node3 ]"},
			{"mainstay status", "RemoteOnline: [ node3 ]"},
			{"mainstay explain dbs", "node3"},
			{"cibadmin -Q -o resources", `type="Stateful"`},
			{"stat -c %G:%a /run/mainstay/api.sock", ":660"},
		} {
			if got := r.exec("node3", c.command); !strings.Contains(got, c.want) {
				t.Errorf("%s, %s says %q, want %q", when, c.command, got, c.want)
			}
		}
	}
	check("at first")
	r.exec("node1", "mainstay cluster rekey")
	if key := "sha256sum /etc/mainstay/authkey"; r.exec("node3", key) != r.exec("node1", key) {
		t.Errorf("the new key did not reach the remote node: it has %s", r.exec("node3", key))
	}
	r.wait("the remote node to forget the old key", func(*ops.Status) bool { // the command does not wait for that
		_, err := r.Exec(t.Context(), "node3", "test", "!", "-e", "/etc/mainstay/authkey.old")
		return err == nil
	})
	holder, other := r.holder()
	if err := r.PowerOff(holder); err != nil {
		t.Fatal(err)
	}
	r.wait("the connection to move to "+other, func(s *ops.Status) bool { return place(s, "node3") == other && promoted(s) })
	check("after " + holder + " died")
	for _, value := range []string{"sesame-1", "sesame-2"} { // only the first comes with an operation
		r.exec(other, "cibsecret set db passwd "+value)
		r.wait("the secret to reach the remote node", func(s *ops.Status) bool {
			return promoted(s) && r.exec("node3", "cat /var/lib/pacemaker/lrm/secrets/db/passwd || true") == value
		})
	}
}
