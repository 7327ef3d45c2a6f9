package sim

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/node"
)

// The host name of a machine on a link is LINK.MACHINE.DOMAIN, in any domain.

// rename has the nodelist give host names for a machine's addresses, as an operator does
// who edits the file and reloads it. A node that cannot look them up refuses that.
func (c *Cluster) rename(by string, m *Machine, domain string) {
	var names []string
	for link := range m.Addrs {
		names = append(names, fmt.Sprintf("link%d.%s.%s", link, m.Name, domain))
	}
	text, err := conf.SetAddress(c.confText, m.Name, names)
	if err != nil {
		panic("sim: " + err.Error())
	}
	if !c.Machine(by).nameless {
		c.confText = text
		c.Ask(by, engine.Reconfigure{Text: string(text)}, func(engine.Reply) {})
	}
}

// nodelist is what a daemon makes of its configuration file, as a real node does.
type nodelist struct {
	c     *Cluster
	m     *Machine
	file  *conf.Config // as it is written
	conf  *conf.Config // in force
	hosts node.Hosts
}

// readNodelist is for a daemon that starts; it does not without all addresses.
func (c *Cluster) readNodelist(m *Machine) (*nodelist, error) {
	l := &nodelist{c: c, m: m, file: m.understood(c.file(m)), hosts: node.Hosts{}}
	if c.confText != nil && !l.lookUp() { // a user's own file may have any names, which stand for themselves
		return nil, errors.New("host names in the nodelist have no address")
	}
	l.conf = l.hosts.Place(l.file, l.file)
	return l, nil
}

// lookUp asks the name server, and tells whether nothing is left to ask.
func (l *nodelist) lookUp() bool {
	names := node.HostNames(l.file)
	if len(names) > 0 && l.m.nameless {
		l.c.struck.add(NamesHang, 1)
		return false
	}
	for _, name := range names {
		label := strings.Split(name, ".")
		l.hosts[name], _, _ = net.SplitHostPort(l.c.Machine(label[1]).Addrs[number(strings.TrimPrefix(label[0], "link"), 0)])
	}
	return true
}

// adopt takes over what the cluster agreed on, at once; host names are looked up later.
func (l *nodelist) adopt(loop *node.Loop, text string) {
	l.m.disk.files[confFile] = []byte(text)
	l.file = l.m.understood(l.c.file(l.m))
	l.configure(loop)
	l.m.unlisted = nil
	for _, o := range l.c.Machines {
		if !slices.ContainsFunc(l.file.Nodes, func(n conf.Node) bool { return n.Name == o.Name }) {
			l.m.unlisted = append(l.m.unlisted, o)
		}
	}
	l.c.tell("%s: the node list is %d nodes long now", l.m.Name, len(l.file.Nodes))
	if len(node.HostNames(l.file)) > 0 {
		l.search(loop, usualLatency)
	}
}

func (l *nodelist) configure(loop *node.Loop) {
	l.conf = l.hosts.Place(l.file, l.conf)
	loop.Configure(l.conf)
}

// search looks up host names after a while, and again as long as that is in vain.
func (l *nodelist) search(loop *node.Loop, after time.Duration) {
	file, life := l.file, l.m.life
	l.m.after(after, func() {
		if l.file != file || l.m.life != life {
			return
		}
		if !l.lookUp() {
			l.search(loop, 5*time.Second)
		}
		l.configure(loop)
		l.m.poke()
	})
}
