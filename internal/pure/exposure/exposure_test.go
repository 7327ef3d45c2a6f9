package exposure

import (
	"net/netip"
	"strings"
	"testing"
)

func TestPolicy(t *testing.T) {
	p := Policy{Units: []string{"nova-compute"}, Rules: []Rule{
		{Owner: Owner{"mariadb", "mariadbd"}, Address: netip.MustParseAddr("10.0.0.11"), First: 4567, Last: 4568}}}
	const database = "0::/system.slice/mariadb.service\n"
	for _, c := range []struct {
		cgroup, comm, at string
		reported         bool
	}{
		{database, "rsync", "10.0.0.11:4568", false},
		{database, "mariadbd", "[::1]:9", false},
		{database, "mariadbd", "10.0.0.11:4569", true},
		{database, "mariadbd", "0.0.0.0:4567", true},
		{database, "mariadbd", "[::]:4567", true},
		{"0::/system.slice/mainstay.service\n", "mariadbd\n", "203.0.113.5:4567", true},
		{"1:name=systemd:/a.service/nova-compute.service/x\n2:cpu:/a.service\n0::/\n",
			"python3", "10.0.0.11:4567", true},
		{"0::/system.slice/ssh.service\n", "sshd", "0.0.0.0:22", false},
		{"", "", "0.0.0.0:22", false},
	} {
		process := Identify(c.cgroup, c.comm)
		if got := p.Covers(process) && !p.Permits(process, netip.MustParseAddrPort(c.at)); got != c.reported {
			t.Errorf("%+v on %s: reported is %t", process, c.at, got)
		}
	}
}

func FuzzIdentify(f *testing.F) {
	f.Add("0::/system.slice/mariadb.service\n")
	f.Fuzz(func(t *testing.T, cgroup string) {
		if unit := Identify(cgroup, "").Unit; strings.ContainsAny(unit, "/\n") {
			t.Errorf("unit %q", unit)
		}
	})
}
