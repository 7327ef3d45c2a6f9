//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// Addresses in the network between the places, and the delay from the first site to the
// second, one way.
const (
	firstSite  = "10.99.0.1"
	secondSite = "10.99.0.2"
	thirdPlace = "10.99.0.3"
	farDelay   = 40 * time.Millisecond
)

// lease is short, so that the tests are.
const lease = 15 * time.Second

// farConf is the configuration of all members; more are lines below the tickets' defaults.
func farConf(more string) string {
	return fmt.Sprintf("site = %s\nsite = %s\narbitrator = %s\nticket = __defaults__\nexpire = %d\ntimeout = 1\nretries = 3\n%s",
		firstSite, secondSite, thirdPlace, int(lease.Seconds()), more)
}

// far is two clusters in different places, and an arbitrator in a third one.
type far struct {
	sites [2]*rig
	space string // network namespace between the places
}

// openFar starts both clusters with a text of configuration each.
func openFar(t *testing.T, conf string, texts [2]string) *far {
	t.Helper()
	f := &far{space: fmt.Sprintf("mainstay-far-%d", os.Getpid())}
	f.ip(t, "netns add %s", f.space)
	t.Cleanup(func() { exec.Command("ip", "netns", "del", f.space).Run() })
	f.ip(t, "-n %s link set lo up", f.space)
	for i, address := range []string{firstSite, secondSite} {
		f.ip(t, "-n %s link add site%d address 02:4d:53:99:00:0%d type bridge", f.space, i, i) // else it changes with its ports
		f.ip(t, "-n %s link set site%d up", f.space, i)
		dir := fmt.Sprintf("%s-site%d", *dir, i+1)
		text := fmt.Sprintf("primitive speaker IPaddr2 params ip=%s cidr_netmask=24 nic=far0 op monitor interval=10\n%s", address, texts[i])
		g := &rig{Room: openIn(t, dir, playground.Options{Plain: true, Engine: "ring", Nodes: 2}), ctx: t.Context()}
		f.sites[i] = g
		for _, n := range g.Nodes() {
			f.plug(t, i, n)
			g.put(t, n, "/etc/booth/booth.conf", conf)
		}
		g.load(t, text)
	}
	line, err := newDelay(f.space, farDelay)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(line.close)
	for i, name := range line.names {
		f.ip(t, "-n %s link set %s master site%d up", f.space, name, i)
	}
	f.arbitrate(t, conf)
	return f
}

// ip runs the system's tool for networks.
func (f *far) ip(t *testing.T, format string, args ...any) {
	t.Helper()
	if out, err := exec.Command("ip", strings.Fields(fmt.Sprintf(format, args...))...).CombinedOutput(); err != nil {
		t.Fatalf("ip "+format+": %v\n%s", append(args, err, out)...)
	}
}

// plug gives a node of a site a cable to the network between the places.
func (f *far) plug(t *testing.T, site int, node string) {
	t.Helper()
	h, err := f.sites[site].HealthOf(node)
	if err != nil {
		t.Fatal(err)
	}
	port := fmt.Sprintf("s%d%s", site, node) // the one that it had went with its power
	f.ip(t, "-n %s link add %s type veth peer name far0 netns %d", f.space, port, h.PID)
	f.ip(t, "-n %s link set %s master site%d up", f.space, port, site)
	f.sites[site].run(t, node, "ip", "link", "set", "far0", "up")
}

// unplug removes the cable of a node that was fenced. Sockets that were still closing keep the
// node's old network namespace alive, and it would answer ARP requests for the site's address.
func (f *far) unplug(t *testing.T, site int, node string) {
	t.Helper()
	out, err := exec.Command("ip", "-n", f.space, "link", "delete", fmt.Sprintf("s%d%s", site, node)).CombinedOutput()
	switch {
	case err == nil:
		t.Logf("the network namespace of %s outlived its power", node)
	case !strings.Contains(string(out), "Cannot find device") && !strings.Contains(string(out), "No such device"):
		t.Fatalf("unplugging %s: %v\n%s", node, err, out)
	}
}

// arbitrate starts an arbitrator beside the second site.
func (f *far) arbitrate(t *testing.T, conf string) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "booth.conf")
	if err := os.WriteFile(path, []byte(conf), 0o644); err != nil {
		t.Fatal(err)
	}
	f.ip(t, "-n %s addr add %s/24 dev site1", f.space, thirdPlace)
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command("ip", "netns", "exec", f.space, filepath.Join(f.sites[0].Dir(), "bin", "mainstay"), "arbitrator", "--config", path, "--dir", dir)
	c.Stdout, c.Stderr = log, log
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Process.Kill()
		c.Wait()
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("arbitrator:\n%s", text)
		}
		log.Close()
	})
}

// grant gives a ticket to a site, as soon as its members are ready.
func (f *far) grant(t *testing.T, ticket, site string) {
	t.Helper()
	f.sites[0].eventually(t, time.Minute, ticket+" to be granted", func() bool {
		_, err := f.sites[0].Exec(t.Context(), "node1", "mainstay", "ticket", "grant", ticket, site)
		return err == nil
	})
}

var movedIn = regexp.MustCompile(`moved from \S+ to \S+: resources stopped in ([0-9.]+) s, then the ticket had no owner for ([0-9.]+) s`)

// move moves a ticket to a site and returns how long it took.
func (f *far) move(t *testing.T, ticket, to string) time.Duration {
	t.Helper()
	out := f.sites[0].run(t, "node1", "mainstay", "ticket", "move", ticket, to)
	m := movedIn.FindStringSubmatch(out)
	if m == nil {
		t.Fatalf("a move says:\n%s", out)
	}
	t.Log("\n" + out)
	stop, _ := strconv.ParseFloat(m[1], 64)
	free, _ := strconv.ParseFloat(m[2], 64)
	return time.Duration((stop + free) * float64(time.Second))
}

// policies are a resource for each loss-policy, with a ticket of its own; fence is for a
// cluster that can cut its nodes off.
func policies(fence bool) string {
	text := "primitive power stonith:fence_playground op monitor interval=60 timeout=20\n" +
		"primitive r-stop ocf:pacemaker:Dummy op monitor interval=10\nrsc_ticket t-stop t-stop: r-stop loss-policy=stop\n" +
		"primitive r-freeze ocf:pacemaker:Dummy op monitor interval=10\nrsc_ticket t-freeze t-freeze: r-freeze loss-policy=freeze\n" +
		"primitive p-demote ocf:pacemaker:Stateful op monitor interval=10 role=Promoted op monitor interval=11 role=Unpromoted\n" +
		"clone r-demote p-demote meta promotable=true\nrsc_ticket t-demote t-demote: r-demote:Promoted loss-policy=demote\n"
	if fence {
		text += "primitive r-fence ocf:pacemaker:Dummy op monitor interval=10\nrsc_ticket t-fence t-fence: r-fence loss-policy=fence\n"
	}
	return text
}

// promoted names the node with the promoted instance of a clone, "" if there is none.
func promoted(s *ops.Status, clone string) string {
	for _, i := range find(s.Cluster.Resources, clone).Children {
		for _, p := range i.Places {
			if p.Role == "Promoted" || p.Role == "Master" {
				return p.Node
			}
		}
	}
	return ""
}

// TestSites moves services between two clusters 40 ms apart, in order and by the loss of
// one of them, and tells how long that takes.
func TestSites(t *testing.T) {
	tickets := "ticket = t-stop\nticket = t-freeze\nticket = t-demote\nticket = t-fence\nticket = t-check\nbefore-acquire-handler = /bin/sh /etc/booth/ready\n"
	f := openFar(t, farConf(tickets), [2]string{policies(true), policies(true)})
	one, two := f.sites[0], f.sites[1]
	for i, g := range f.sites {
		for _, n := range g.Nodes() {
			g.put(t, n, "/etc/booth/ready", fmt.Sprintf("echo this is site %d; exit %d\n", i+1, i))
		}
	}
	for _, ticket := range []string{"t-stop", "t-freeze", "t-demote", "t-fence", "t-check"} {
		f.grant(t, ticket, firstSite)
	}
	one.cluster(t, time.Minute, "all to run at the first site", func(s *ops.Status) bool {
		return place(s, "r-stop") != "" && place(s, "r-freeze") != "" && place(s, "r-fence") != "" && promoted(s, "r-demote") != ""
	})
	t.Run("move", func(t *testing.T) { f.moves(t, one, two) })
	t.Run("move that is refused", func(t *testing.T) { f.refused(t, one, two) })
	t.Run("all daemons of a site die", func(t *testing.T) { f.daemonsDie(t, two) })
	t.Run("a site is cut off", func(t *testing.T) { f.cutOff(t, one, two) })
	t.Run("loss of a site", func(t *testing.T) { f.siteLost(t, one, two) })
}

// moves has each loss-policy do its work.
func (f *far) moves(t *testing.T, one, two *rig) {
	if out := one.run(t, "node1", "mainstay", "ticket", "move", "t-stop", secondSite, "--dry-run"); !strings.Contains(out, "stop r-stop on") || !strings.Contains(out, "start r-stop on") {
		t.Errorf("the plan of a move says:\n%s", out)
	}
	if took := f.move(t, "t-stop", secondSite); took > 3*time.Second {
		t.Errorf("a planned move took %v", took)
	}
	two.at(t, "r-stop")
	if s := one.look(t); place(s, "r-stop") != "" {
		t.Error("r-stop runs at both sites")
	}
	f.move(t, "t-demote", secondSite)
	two.cluster(t, time.Minute, "r-demote to be promoted at the second site", func(s *ops.Status) bool { return promoted(s, "r-demote") != "" })
	if s := one.look(t); promoted(s, "r-demote") != "" || len(find(s.Cluster.Resources, "r-demote").Children) == 0 {
		t.Error("r-demote is promoted at both sites, or gone from the first")
	}
	f.move(t, "t-freeze", secondSite)
	two.at(t, "r-freeze")
	if s := one.look(t); place(s, "r-freeze") == "" {
		t.Error("r-freeze was not left alone")
	}
}

// refused moves a ticket to a site that cannot run what needs it.
func (f *far) refused(t *testing.T, one, two *rig) {
	out, err := one.Exec(t.Context(), "node1", "mainstay", "ticket", "move", "t-check", secondSite)
	if err == nil || !strings.Contains(err.Error()+string(out), "before-acquire-handler failed") || !strings.Contains(err.Error()+string(out), firstSite+" owns ticket t-check again") {
		t.Errorf("%v\n%s", err, out)
	}
	if out, err := two.Exec(t.Context(), "node1", "mainstay", "ticket", "check", "t-check"); err == nil || !strings.Contains(string(out), "this is site 2") {
		t.Errorf("the check at the second site: %v\n%s", err, out)
	}
}

// daemonsDie kills the daemons of all nodes of a site at once. Its services go on, and it has
// its tickets still.
func (f *far) daemonsDie(t *testing.T, two *rig) {
	home := two.at(t, "r-stop")
	const since = "stat -c %%y /run/Dummy-r-stop.state"
	began := two.sh(t, home, since)
	for _, n := range two.Nodes() {
		two.kill(t, n, "mainstay")
	}
	for _, n := range two.Nodes() {
		if err := two.StartDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	two.cluster(t, time.Minute, "the daemons to be back", func(s *ops.Status) bool { return allOnline(s) && place(s, "r-stop") != "" })
	end := time.Now().Add(lease)
	two.during(t, time.Until(end), "the death of all daemons", func() bool {
		s, err := two.StatusOf(t.Context(), home)
		if err != nil {
			return false
		}
		on := find(s.Cluster.Resources, "r-stop").Places
		return len(on) == 1 && on[0].Node == home
	})
	if now := two.sh(t, home, since); now != began {
		t.Errorf("r-stop was restarted: began %s, then %s", began, now)
	}
}

// cutOff cuts the cable between the places. The first site gives up the ticket that it has
// left, and its loss-policy is to fence; the second one takes it.
func (f *far) cutOff(t *testing.T, one, two *rig) {
	home := one.at(t, "r-fence")
	f.ip(t, "-n %s link set far-a down", f.space)
	cut := time.Now()
	two.at(t, "r-fence")
	took := time.Since(cut)
	t.Logf("a site is cut off: its service runs elsewhere after %.1f s; the lease is %v", took.Seconds(), lease)
	if took > lease+4*time.Second { // two timeouts, and the start
		t.Errorf("it took %v", took)
	}
	if presses := one.Cuts(); presses == 0 {
		t.Errorf("%s had r-fence and was not fenced", home)
	}
	f.unplug(t, 0, home)
	f.ip(t, "-n %s link set far-a up", f.space)
	speaker := one.at(t, "speaker") // on the other node: the fenced one comes back without the cable
	last := ""
	defer func() {
		if t.Failed() {
			t.Logf("mainstay ticket on %s printed:\n%s", speaker, last)
		}
	}()
	one.eventually(t, time.Minute, "the first site to follow the second", func() bool {
		out, err := one.Exec(t.Context(), speaker, "mainstay", "ticket")
		last = fmt.Sprintf("%s%v", out, err)
		return err == nil && strings.Count(string(out), "t-fence: "+secondSite) == 3
	})
}

// siteLost cuts the power of the second site: the first one takes its tickets.
func (f *far) siteLost(t *testing.T, one, two *rig) {
	t.Log("\n" + one.run(t, "node1", "mainstay", "ticket", "simulate", secondSite))
	two.cutPower(t, two.Nodes()...)
	lost := time.Now()
	home := ""
	one.cluster(t, 2*lease, "r-stop to run at the first site", func(s *ops.Status) bool { home = place(s, "r-stop"); return home != "" })
	took := time.Since(lost)
	t.Logf("loss of a site: its service runs elsewhere after %.1f s; the lease is %v", took.Seconds(), lease)
	if took > lease+4*time.Second { // it may just have been renewed; then two timeouts, and the start
		t.Errorf("it took %v, which is more than the lease and 4 s", took)
	}
}

// TestHundredTickets measures what the renewal of a hundred tickets costs the node that
// speaks for their site.
func TestHundredTickets(t *testing.T) {
	const count, span = 100, 60 * time.Second
	names := ""
	for i := range count {
		names += fmt.Sprintf("ticket = t%d\n", i)
	}
	f := openFar(t, strings.Replace(farConf(names), fmt.Sprintf("expire = %d", int(lease.Seconds())), "expire = 60", 1),
		[2]string{"property stonith-enabled=false\n", "property stonith-enabled=false\n"})
	one := f.sites[0]
	speaker := one.at(t, "speaker")
	f.grant(t, "t0", firstSite)
	idle := one.burns(t, speaker, span/3)
	one.sh(t, speaker, "for i in $(seq 1 %d); do mainstay ticket grant t$i %s || exit 1; done", count-1, firstSite)
	busy := one.burns(t, speaker, span)
	t.Logf("the daemon takes %.2f %% of a core with one ticket, %.2f %% with %d, each renewed twice a minute", 100*idle, 100*busy, count)
	if out := one.run(t, speaker, "mainstay", "ticket"); strings.Count(out, "granted by an operator") != count {
		t.Errorf("not all tickets were kept:\n%s", out)
	}
	if busy-idle > 0.01 {
		t.Error("that is more than 1 % for the tickets")
	}
}

// burns measures which part of a core a node's daemon takes.
func (g *rig) burns(t *testing.T, node string, span time.Duration) float64 {
	t.Helper()
	ticks := func() float64 {
		sum := 0.0
		for _, p := range g.Processes(node, "mainstay") {
			text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p))
			if err != nil {
				continue // a tool that has ended
			}
			w := strings.Fields(string(text[strings.LastIndexByte(string(text), ')'):]))
			for _, i := range []int{12, 13} { // utime and stime, of which there are 100 a second
				n, _ := strconv.ParseFloat(w[i], 64)
				sum += n / 100
			}
		}
		return sum
	}
	begin, from := ticks(), time.Now()
	<-time.After(span)
	return (ticks() - begin) / time.Since(from).Seconds()
}
