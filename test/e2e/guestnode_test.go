//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// guestNode is a machine within the machine: processes, network and /run of its own. The end
// of its first process is the end of all that runs in it.
const guestNode = `#!/bin/sh
# The kernel removes the devices of a deleted namespace only later.
ip link del guest0 2>/dev/null
ip netns del guest 2>/dev/null
ip netns add guest && ip link add guest0 type veth peer name eth0 netns guest || exit 1
ip addr add 169.254.7.1/30 dev guest0 && ip link set guest0 up
ip -n guest addr add 169.254.7.2/30 dev eth0 && ip -n guest link set eth0 up && ip -n guest link set lo up
unshare --pid --fork --kill-child --mount --mount-proc ip netns exec guest sh -c '
  mount -t tmpfs tmpfs /run && exec mainstay remote --state /run/state --log /var/log/mainstay/guest.log' &
echo $! > /run/vm.power
trap "kill -9 $!" TERM
wait
`

// guestSite has a service that runs in the guest alone.
const guestSite = `
primitive power stonith:fence_playground op monitor interval=60 timeout=60
primitive vm ocf:heartbeat:anything params binfile=/usr/local/sbin/guest pidfile=/run/vm.pid \
  op monitor interval=2 timeout=30 op start interval=0 timeout=30 op stop interval=0 timeout=30 \
  meta remote-node=inner remote-addr=169.254.7.2 remote-connect-timeout=20
primitive far ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=86399 pidfile=/run/far.pid \
  op monitor interval=3 timeout=30 op start interval=0 timeout=30 op stop interval=0 timeout=30
location far-there far inf: inner
location not-1 far -inf: node1
location not-2 far -inf: node2
location not-3 far -inf: node3
rsc_defaults resource-stickiness=100
`

// TestGuestNode runs a service inside of a guest. It is there again, once, when the guest
// has died, when its host has, and when the guest was moved; nobody but the host is fenced.
func TestGuestNode(t *testing.T) {
	r := open(t, playground.Options{Token: time.Second})
	exec := func(node string, command string) string {
		t.Helper()
		out, err := r.Exec(t.Context(), node, "/bin/sh", "-c", command)
		if err != nil {
			t.Fatalf("%s: %s: %v %s", node, command, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	for _, n := range r.Nodes() {
		exec(n, "cat > /usr/local/sbin/guest <<'END'\n"+guestNode+"END\nchmod 755 /usr/local/sbin/guest")
	}
	sleeps := func(node string) []int { return r.Processes(node, "sleep") }
	home := ""
	// runs waits for the guest to run on a host, and for the service in it as one process
	// that was not there before.
	runs := func(what string, on []string, before []int) (now []int) {
		t.Helper()
		if err := r.WaitFor(t.Context(), time.Minute, what, func(s *ops.Status) bool {
			home = place(s, "vm")
			now = sleeps(home)
			return slices.Contains(on, home) && place(s, "far") == "inner" && len(now) == 1 && !slices.Equal(now, before)
		}); err != nil {
			t.Fatal(err)
		}
		return now
	}

	if err := r.Load(t.Context(), []byte(guestSite)); err != nil {
		t.Fatal(err)
	}
	was := runs("the service to run in the guest", r.Nodes(), nil)

	exec(home, "kill -9 $(pgrep -o -x mainstay)")
	exec(home, "until mainstay status > /dev/null 2>&1; do sleep 0.1; done; mainstay wait")
	if now := sleeps(home); !slices.Equal(now, was) {
		t.Errorf("the restart of the daemon started the service in the guest anew: %v, before %v", now, was)
	}

	exec(home, `kill -9 $(cat /run/vm.power)`)
	was = runs("the service to run in the guest again", []string{home}, was)
	if n := r.Cuts(); n != 0 {
		t.Errorf("%d machines were fenced when the guest died", n)
	}

	other := map[string]string{"node1": "node2", "node2": "node3", "node3": "node1"}
	old := home
	exec(home, "mainstay resource move vm "+other[home])
	was = runs("the guest to move", []string{other[home]}, was)
	if n := len(sleeps(old)); n != 0 {
		t.Errorf("the service is left on %s, which the guest left", old)
	}

	dead := home
	if err := r.PowerOff(dead); err != nil {
		t.Fatal(err)
	}
	runs("the guest to run elsewhere after its host's death", slices.DeleteFunc(r.Nodes(), func(n string) bool { return n == dead }), was)
	if n := r.Cuts(); n != 1 {
		t.Errorf("%d fencings for one dead host", n)
	}
}
