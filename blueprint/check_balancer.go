package blueprint

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mainstay/conf"
)

// bind is an address and a port that HAProxy listens on.
type bind struct {
	address string
	port    int
}

// proxy is a section of haproxy.cfg.
type proxy struct {
	kind, name string
	line       int
	settings   []setLine
	defaults   *proxy // whose settings count where it has none
}

// setLine is a line of a section.
type setLine struct {
	line int
	word []string
}

// server is one of a section, with what default-server adds.
type server struct {
	setLine
	address string
	port    int
	options []string
}

// unwritten is a word that was to be replaced, blanks and all.
var unwritten = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`<[^>]*>`) })

var proxyBegins = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?m)^\s*(listen|frontend|backend)\s+\S`)
})

func isBalancer(f Source) bool {
	return strings.Contains(f.Path, "haproxy") || !strings.Contains("\n"+f.Text, "\n[") && proxyBegins().MatchString(f.Text)
}

// proxyKinds begin a section.
var proxyKinds = []string{"global", "defaults", "listen", "frontend", "backend", "peers", "resolvers", "userlist", "cache", "program", "ring", "mailers", "http-errors", "fcgi-app"}

// readProxies reads the sections. Each has the defaults before it, or those that it names.
func readProxies(text string) []*proxy {
	var out []*proxy
	var last *proxy
	n := 0
	for l := range strings.Lines(text) {
		n++
		l, _, _ = strings.Cut(l, "#")
		f := strings.Fields(unwritten().ReplaceAllString(l, "<>"))
		switch {
		case len(f) == 0:
		case slices.Contains(proxyKinds, f[0]):
			p := &proxy{kind: f[0], line: n, name: strings.Join(f[1:min(2, len(f))], ""), defaults: last}
			if i := slices.Index(f, "from"); i > 0 && i+1 < len(f) {
				if named := slices.IndexFunc(out, func(d *proxy) bool { return d.kind == "defaults" && d.name == f[i+1] }); named >= 0 {
					p.defaults = out[named]
				}
			}
			if out = append(out, p); p.kind == "defaults" {
				last, p.defaults = p, nil
			}
		case len(out) > 0:
			p := out[len(out)-1]
			p.settings = append(p.settings, setLine{n, f})
		}
	}
	return out
}

// get returns the last line that begins with some words, of the defaults if it has none.
func (p *proxy) get(words ...string) (setLine, bool) {
	for ; p != nil; p = p.defaults {
		for _, s := range slices.Backward(p.settings) {
			if len(s.word) >= len(words) && slices.Equal(s.word[:len(words)], words) {
				return s, true
			}
		}
	}
	return setLine{}, false
}

func (p *proxy) servers() []server {
	var out []server
	common, _ := p.get("default-server")
	for _, s := range p.settings {
		if s.word[0] == "server" && len(s.word) > 2 {
			host, port := cutPort(s.word[2])
			out = append(out, server{s, host, port, slices.Concat(s.word[3:], common.word)})
		}
	}
	return out
}

func (p *proxy) binds() []bind {
	var out []bind
	for _, s := range p.settings {
		if s.word[0] == "bind" && len(s.word) > 1 {
			for _, a := range strings.Split(s.word[1], ",") {
				host, port := cutPort(a)
				out = append(out, bind{host, port})
			}
		}
	}
	return out
}

// cutPort splits "10.0.0.1:80"; without a port it is 0.
func cutPort(text string) (string, int) {
	i := strings.LastIndexByte(text, ':')
	if i < 0 {
		return text, 0
	}
	port, err := strconv.Atoi(text[i+1:])
	if err != nil {
		return text, 0
	}
	return text[:i], port
}

// bound is where the balancer listens with an address of its own.
func (c *checker) bound(port int) *bind {
	i := slices.IndexFunc(c.balanced, func(b bind) bool { return b.port == port })
	if i < 0 {
		return nil
	}
	return &c.balanced[i]
}

// gonePorts are those of services that OpenStack no longer has.
var gonePorts = map[int]string{35357: "Keystone's admin port", 9191: "Glance's registry", 8773: "Nova's EC2 API", 8777: "Ceilometer's API"}

// balancer checks haproxy.cfg.
func (c *checker) balancer(at Source) {
	all := readProxies(at.Text)
	open := slices.DeleteFunc(slices.Clone(all), func(p *proxy) bool {
		return !slices.ContainsFunc(p.binds(), func(b bind) bool { return b.address == "<>" })
	})
	if len(open) > 0 {
		c.say(at, open[0].line, conf.Error, open[0].name, "enter the virtual IP address", "the bind address is still a placeholder in %d sections", len(open))
	}
	c.shared(at, all)
	for _, p := range all {
		servers := p.servers()
		for _, s := range servers {
			if _, err := netip.ParseAddr(s.address); err != nil && dotted().MatchString(s.address) {
				c.say(at, s.line, conf.Error, s.word[1], "correct the address, or HAProxy will fail to start", "invalid address %s", s.address)
			}
		}
		port := 0
		for _, b := range p.binds() {
			port = b.port
			if a, err := netip.ParseAddr(b.address); err == nil && !a.IsUnspecified() {
				c.balanced = append(c.balanced, b)
			}
		}
		if what := gonePorts[port]; what != "" {
			c.say(at, p.line, conf.Warning, p.name, "delete the section", "%s no longer exists, so all servers in this section are permanently down", what)
			continue
		}
		c.reach(at, p, port, servers)
		if port == 3306 || slices.ContainsFunc(servers, func(s server) bool { return s.port == 3306 }) {
			c.writers(at, p, servers)
		}
	}
}

// shared finds sections that listen at the same place. HAProxy lets them.
func (c *checker) shared(at Source, all []*proxy) {
	type taken struct {
		bind
		by *proxy
	}
	everywhere := func(a string) bool { return a == "" || a == "*" || a == "0.0.0.0" || a == "::" }
	var before []taken
	for _, p := range all {
		for _, b := range p.binds() {
			i := slices.IndexFunc(before, func(o taken) bool {
				return b.port > 0 && o.port == b.port && o.by != p && (o.address == b.address || everywhere(o.address) || everywhere(b.address))
			})
			if i >= 0 {
				c.say(at, before[i].by.line, conf.Error, before[i].by.name, "delete one of the two sections", "section %s (line %d) also listens on port %d, so requests are split between the two", p.name, p.line, b.port)
			}
			before = append(before, taken{b, p})
		}
	}
}

// reach judges whether requests reach the right service, and whether somebody looks.
func (c *checker) reach(at Source, p *proxy, port int, servers []server) {
	for _, s := range servers {
		if _, ours := knownPorts()[port]; ours && s.port != port && knownPorts()[s.port] != "" {
			c.say(at, s.line, conf.Error, s.word[1], "use port "+strconv.Itoa(port), "requests to port %d are forwarded to %s", port, knownPorts()[s.port])
		}
		if !slices.Contains(s.options, "check") && !isFallback(p.name) && p.name != chassisProxy {
			c.say(at, s.line, conf.Warning, s.word[1], "add the \"check\" option", "the server has no health check, so it keeps receiving requests after it fails")
		}
	}
}

var dotted = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[0-9.]+$`) })

// knownPorts tells whose a port is.
func knownPorts() map[int]string {
	out := map[int]string{}
	for _, s := range services() {
		for _, p := range s.ports() {
			out[p.number] = p.name
		}
	}
	return out
}

// writers judges the section of the database.
func (c *checker) writers(at Source, p *proxy, servers []server) {
	active := 0
	for _, s := range servers {
		c.servers = append(c.servers, s.address)
		if !slices.Contains(s.options, "backup") {
			active++
		}
	}
	if _, sticks := p.get("stick", "on", "int(1)"); active > 1 && !sticks { // all clients stick to one
		c.say(at, p.line, conf.Error, p.name, "add the \"backup\" option to every server except the first", "%d Galera servers receive writes at the same time, which causes transaction conflicts that services see as deadlocks", active)
	}
	if len(servers) > 0 && !slices.Contains(servers[0].options, "shutdown-sessions") {
		c.say(at, p.line, conf.Warning, p.name, "add on-marked-down shutdown-sessions to default-server", "existing sessions stay connected to a server that is no longer synced")
	}
	for _, side := range []string{"client", "server"} {
		t, ok := p.get("timeout", side)
		if ok && len(t.word) > 2 && span(t.word[2]) < time.Hour {
			c.say(at, t.line, conf.Error, "timeout "+side, "add timeout "+side+" 2h to section "+p.name,
				"HAProxy closes idle database connections after %s, but services reuse them for an hour, so the next request fails", t.word[2])
		}
	}
	for _, s := range servers {
		if i := slices.Index(s.options, "port"); i >= 0 && i+1 < len(s.options) && s.options[i+1] == "9200" {
			c.say(at, s.line, conf.Warning, s.word[1], "run \"systemctl enable --now mainstay-galera-health\" on each server",
				"the health check uses port 9200, which MariaDB itself does not serve")
			break
		}
	}
}

// span reads a time of HAProxy: milliseconds without a unit.
func span(s string) time.Duration {
	n, err := strconv.Atoi(s)
	if err == nil {
		return time.Duration(n) * time.Millisecond
	}
	if days, ok := strings.CutSuffix(s, "d"); ok {
		if n, err = strconv.Atoi(days); err == nil {
			return time.Duration(n) * 24 * time.Hour
		}
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return time.Hour // HAProxy itself complains
	}
	return d
}
