//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// findKeystoneProcess returns the name of Keystone's processes, which depends on the release.
func (p *controlPlane) findKeystoneProcess(t *testing.T) string {
	t.Helper()
	return p.sh(t, p.home(t), "ps -o comm= -u keystone | head -n 1")
}

// TestCloudDebian13 cuts the power of a controller with Debian 13's packages, and restores it.
func TestCloudDebian13(t *testing.T) {
	if *debian13 == "" {
		t.Fatal("this test needs -root, a Debian 13 root file system")
	}
	raise(t, playground.Options{TLS: "public", Root: *debian13}).measureAll(t, powerLosses()[:4])
}

func troubles() []trouble {
	kill := func(comm string) func(*testing.T, *controlPlane) {
		return func(t *testing.T, p *controlPlane) {
			home := p.home(t)
			old := p.Processes(home, comm)
			p.kill(t, home, comm)
			p.eventually(t, 5*time.Minute, comm+" to run again", func() bool {
				now := p.Processes(home, comm)
				return len(now) > 0 && !slices.ContainsFunc(now, func(pid int) bool { return slices.Contains(old, pid) })
			})
			p.whole(t)
		}
	}
	emptied := ""
	out := []trouble{
		{"nothing for 10 s", func(t *testing.T, p *controlPlane) { p.during(t, 10*time.Second, "", func() bool { return true }) }},
		{"300 clients give up on a token", abandonTokenRequests},
		{"the address moved by hand", func(t *testing.T, p *controlPlane) {
			p.mainstay(t, "resource", "move", "vip-public", p.others(p.home(t))[0])
			p.mainstay(t, "resource", "clear", "vip-public")
			p.whole(t)
		}},
		{"its node put into standby", func(t *testing.T, p *controlPlane) {
			emptied = p.home(t)
			p.mainstay(t, "node", "standby", emptied)
			p.cluster(t, 5*time.Minute, "nothing to run there", func(s *ops.Status) bool {
				return calm(s) && slices.ContainsFunc(s.Cluster.Nodes, func(n statusNode) bool { return n.Name == emptied && n.Standby && n.Running == 0 })
			})
		}},
		{"the standby ended", func(t *testing.T, p *controlPlane) {
			p.mainstay(t, "node", "online", emptied)
			p.whole(t)
		}},
		{"a worker of Keystone killed", func(t *testing.T, p *controlPlane) {
			pids := p.Processes(p.home(t), p.findKeystoneProcess(t))
			if err := unix.Kill(pids[len(pids)-1], unix.SIGKILL); err != nil {
				t.Fatal(err)
			}
			p.whole(t)
		}},
		{"Keystone killed", func(t *testing.T, p *controlPlane) { kill(p.findKeystoneProcess(t))(t, p) }},
		{"Glance killed", kill("glance-api")},
		{"memcached killed", kill("memcached")},
		{"the broker killed", kill("beam.smp")},
		{"the database killed", kill("mariadbd")},
		{"a link of the address's node cut", func(t *testing.T, p *controlPlane) {
			home := p.home(t)
			if err := p.Cut(home, 0); err != nil {
				t.Fatal(err)
			}
			p.cluster(t, time.Minute, "the address to leave "+home, func(s *ops.Status) bool { return !slices.Contains([]string{"", home}, place(s, "vip-public")) })
			p.served(t)
		}},
		{"the link healed", func(t *testing.T, p *controlPlane) {
			if err := p.Heal(""); err != nil {
				t.Fatal(err)
			}
			p.whole(t)
		}},
	}
	return slices.Concat(out, stalls(), powerLosses())
}

// powerLoss cuts the power of a node, and then restores it.
func powerLoss(name string, which func(*testing.T, *controlPlane) string) []trouble {
	victim := ""
	return []trouble{
		{"power of " + name + " cut", func(t *testing.T, p *controlPlane) {
			victim = which(t, p)
			p.cutPower(t, victim)
			p.cluster(t, time.Minute, "it to be given up", func(s *ops.Status) bool {
				up := slices.ContainsFunc(s.Cluster.Nodes, func(n statusNode) bool { return n.Name == victim && n.Online })
				return calm(s) && !up && !slices.Contains([]string{"", victim}, place(s, "vip")) && !slices.Contains([]string{"", victim}, place(s, "vip-public"))
			})
		}},
		{"power of " + name + " restored", func(t *testing.T, p *controlPlane) {
			p.forgets(t, victim)
			p.restorePower(t, victim)
			p.whole(t)
		}},
	}
}

func powerLosses() (out []trouble) {
	other := func(i int) func(*testing.T, *controlPlane) string {
		return func(t *testing.T, p *controlPlane) string { return p.others(p.home(t))[i] }
	}
	out = append(out, powerLoss("the node with the address", func(t *testing.T, p *controlPlane) string { return p.home(t) })...)
	out = append(out, powerLoss("another node", other(0))...)
	out = append(out, powerLoss("the third node", other(1))...)
	for i := 3; i < *cloudCuts; i++ {
		name, which := "the node with the address", func(t *testing.T, p *controlPlane) string { return p.home(t) }
		if i%3 == 2 {
			name, which = "another node", other(i%2)
		}
		out = append(out, powerLoss(fmt.Sprintf("%s (%d)", name, i+1), which)...)
	}
	for i := range *rounds {
		out = append(out, trouble{fmt.Sprintf("power of all nodes, %d", i+1), func(t *testing.T, p *controlPlane) {
			p.cutPower(t, p.Nodes()...)
			p.restorePower(t, p.Nodes()...)
			p.whole(t)
		}})
	}
	return out
}

// findBroker returns RabbitMQ's process on a node. The command-line tools that monitors run have the same name.
func (p *controlPlane) findBroker(t *testing.T, node string) int {
	t.Helper()
	for _, pid := range p.Processes(node, "beam.smp") {
		args, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		if err == nil && strings.Contains(string(args), "\x00-s\x00rabbit\x00boot\x00") {
			return pid
		}
	}
	t.Fatalf("RabbitMQ does not run on %s", node)
	return 0
}

// pause freezes a node for two seconds, and checks that nothing is fenced or restarted.
func (p *controlPlane) pause(t *testing.T, node string, online []string) {
	t.Helper()
	keystone := p.findKeystoneProcess(t)
	listProcesses := func() (pids []int) {
		for _, n := range online {
			pids = append(pids, p.findBroker(t, n))
			for _, comm := range []string{"mariadbd", "memcached", keystone, "glance-api"} {
				pids = append(pids, p.Processes(n, comm)...)
			}
		}
		return pids
	}
	before, cuts := listProcesses(), p.Cuts()
	if err := p.Freeze(node); err != nil {
		t.Fatal(err)
	}
	p.during(t, 2*time.Second, "", func() bool { return true })
	if err := p.Thaw(node); err != nil {
		t.Fatal(err)
	}
	p.served(t)
	p.post(t)
	// By then, every monitor that could have noticed the pause has completed.
	p.during(t, 45*time.Second, "no node is fenced", func() bool { return p.Cuts() == cuts })
	after := listProcesses()
	if slices.ContainsFunc(before, func(pid int) bool { return !slices.Contains(after, pid) }) {
		t.Errorf("a service was restarted: processes %v became %v\n%s", before, after, p.describe())
	}
	for _, n := range online {
		p.says(t, time.Minute, n, fmt.Sprint(len(online)), `mariadb -NBe "show status like 'wsrep_cluster_size'" | cut -f2`)
	}
}

func stalls() []trouble {
	dead := ""
	down := powerLoss("a node before a pause", func(t *testing.T, p *controlPlane) string {
		dead = p.others(p.home(t))[0]
		return dead
	})
	return []trouble{
		{"the node with the address pauses for 2 s", func(t *testing.T, p *controlPlane) { p.pause(t, p.home(t), p.Nodes()) }},
		down[0],
		{"one of the two others pauses for 2 s", func(t *testing.T, p *controlPlane) { p.pause(t, p.home(t), p.others(dead)) }},
		down[1],
	}
}
