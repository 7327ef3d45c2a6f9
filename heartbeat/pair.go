package heartbeat

import (
	"fmt"
	"net/netip"
	"strings"
	"time"
)

// Pair is two machines of which one does the work: a compute node, a database, or both. Its
// fields are the options of bm_ft, which set such pairs up with Heartbeat.
type Pair struct {
	Master, Slave Machine
	Device        string
	Port          int
	Dead          time.Duration // 0: the usual time
	Failback      bool
	Log           string

	Service  string // that moves
	Address  string // that moves
	Database *Database
}

// Machine is one of the two.
type Machine struct {
	Name, Address string
	ID            int // of its database
}

// Database is a MariaDB server on each machine, which replicates that of the other one.
type Database struct {
	Name           string
	User, Password string // of the replication
}

// Setup says of a pair what Heartbeat's files would have said.
func (p *Pair) Setup() (*Setup, error) {
	for _, m := range []Machine{p.Master, p.Slave} {
		if !isHostName(m.Name) {
			return nil, fmt.Errorf("invalid host name %q", m.Name)
		}
		if _, err := netip.ParseAddr(m.Address); err != nil {
			return nil, fmt.Errorf("invalid address %q for %s", m.Address, m.Name)
		}
	}
	switch {
	case strings.EqualFold(p.Master.Name, p.Slave.Name) || p.Master.Address == p.Slave.Address:
		return nil, fmt.Errorf("master and slave must be different machines")
	case p.Service == "" && p.Address == "":
		return nil, fmt.Errorf("--nova_compute or --common_ip is required")
	}
	s := &Setup{Cluster: "bm_ft", Nodes: []string{p.Master.Name, p.Slave.Name}, Port: p.Port, Dead: p.Dead, Failback: p.Failback, Log: p.Log, Database: p.Database}
	s.Notes = []Note{{Text: "link"}, {Text: "services"}}
	s.Media = []Medium{{Device: p.Device, Peer: p.Slave.Address}}
	g := Group{Owner: p.Master.Name, note: 1}
	if p.Address != "" {
		if _, err := netip.ParseAddr(strings.Split(p.Address, "/")[0]); err != nil {
			return nil, fmt.Errorf("invalid address %q", p.Address)
		}
		g.Items = append(g.Items, Item{Name: "IPaddr", Args: []string{p.Address}})
	}
	if p.Service != "" {
		if !scriptName().MatchString(p.Service) {
			return nil, fmt.Errorf("invalid service name %q", p.Service)
		}
		g.Items = append(g.Items, Item{Name: p.Service})
	}
	s.Groups = []Group{g}
	return s, nil
}

// Host is the machine as its peer would see it, so that both write the same files.
func (p *Pair) Host(unit func(string) string) Host {
	return Host{Name: p.Master.Name, Addrs: map[string][]string{p.Device: {p.Master.Address}}, Unit: unit}
}

// database writes a server on each node. An address may come once it has what the other one
// had: its unit's start waits for that.
func (w *writer) database() string {
	id := w.name("database")
	both := w.name("databases")
	fmt.Fprintf(w, "primitive %s systemd:mariadb \\\n  op monitor interval=10s timeout=60s op start interval=0 timeout=900s op stop interval=0 timeout=300s\nclone %s %s\n", id, both, id)
	return both
}
