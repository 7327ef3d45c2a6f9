package crmtools

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// draw makes random choices, the same ones from the same seed.
type draw struct{ *rand.Rand }

// one picks one of several things.
func one[T any](d draw, list ...T) T { return list[d.IntN(len(list))] }

// often is true in so many cases of a hundred.
func (d draw) often(percent int) bool { return d.IntN(100) < percent }

// some is a text in so many cases of a hundred, else nothing.
func (d draw) some(percent int, text string, args ...any) string {
	if !d.often(percent) {
		return ""
	}
	return fmt.Sprintf(text, args...)
}

// clusterDraft is a document being drawn.
type clusterDraft struct {
	draw
	members, remotes  []string // names of nodes
	tops, singles     []string // ids of resources
	agents            map[string]string
	promotable        []string
	home              map[string]string // where a service runs
	cloned, inside    map[string]bool   // of a clone, of a bundle
	unique            map[string]bool   // of a clone whose instances go by their numbers
	carrier           map[string]string // the resource by which there is a remote node
	resources, status strings.Builder
	version           string // of the vocabulary
	n                 int    // for ids
}

// modern tells whether the vocabulary is so new that it has the roles' present names, and podman.
func (c *clusterDraft) modern() bool { return c.version >= "pacemaker-3.7" }

// drawCluster draws a configuration of a whole cluster with its state.
func drawCluster(d draw) string {
	c := &clusterDraft{draw: d, agents: map[string]string{}, home: map[string]string{}, cloned: map[string]bool{}, inside: map[string]bool{}, unique: map[string]bool{}, carrier: map[string]string{}, version: one(d, "pacemaker-3.9", "pacemaker-3.9", "pacemaker-3.8", "pacemaker-3.7", "pacemaker-3.0", "pacemaker-2.10")}
	for i := range 1 + d.IntN(4) {
		c.members = append(c.members, fmt.Sprintf("node%d", i+1))
	}
	for range 1 + d.IntN(7) {
		c.resources.WriteString(c.resource())
	}
	c.states()
	return fmt.Sprintf(`<cib crm_feature_set="%s" validate-with="%s" epoch="%d" num_updates="%d" admin_epoch="%d" cib-last-written="Sat Nov 21 11:12:54 2026" update-origin="node1" update-client="cibadmin" update-user="root" have-quorum="%d"%s>
<configuration><crm_config>%s</crm_config><nodes>%s</nodes><resources>%s</resources><constraints>%s</constraints>%s%s</configuration>
<status>%s</status></cib>`, one(d, "3.16.1", "3.16.1", "3.15.1", "3.0.14"), c.version,
		d.IntN(90), d.IntN(30), d.IntN(2), one(d, 1, 1, 1, 0), d.some(85, ` dc-uuid="%d"`, 1+d.IntN(len(c.members))),
		c.options(), c.nodes(), c.resources.String(), c.constraints(), c.extras(), c.defaults(), c.status.String())
}

// id makes an id that nothing else has.
func (c *clusterDraft) id(prefix string) string {
	c.n++
	return fmt.Sprintf("%s%d", prefix, c.n)
}

// pairs writes a set of name=value pairs, nothing if there are none.
func (c *clusterDraft) pairs(tag, attrs string, pairs ...string) string {
	id := c.id("set")
	var b strings.Builder
	for _, p := range pairs {
		if name, value, ok := strings.Cut(p, "="); ok {
			fmt.Fprintf(&b, `<nvpair id="%s-%s" name="%s" value="%s"/>`, id, strings.TrimLeft(name, "#"), name, value)
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return fmt.Sprintf(`<%s id="%s"%s>%s</%s>`, tag, id, attrs, b.String(), tag)
}

func (c *clusterDraft) options() string {
	return c.pairs("cluster_property_set", "", c.some(60, "cluster-name=shop"), c.some(50, "stonith-enabled=%s", one(c.draw, "true", "false")),
		c.some(70, "dc-version=2.1.5-a3f44794f94"), c.some(70, "cluster-infrastructure=corosync"),
		c.some(15, "maintenance-mode=true"), c.some(7, "stop-all-resources=true"), c.some(25, "no-quorum-policy=%s", one(c.draw, "ignore", "freeze", "stop", "demote", "suicide")),
		c.some(15, "symmetric-cluster=false"), c.some(20, "node-health-strategy=%s", one(c.draw, "custom", "only-green", "migrate-on-red", "progressive")),
		c.some(15, "placement-strategy=%s", one(c.draw, "utilization", "balanced", "minimal")), c.some(20, "enable-acl=true"),
		c.some(15, "stonith-timeout=%s", one(c.draw, "90", "2min", "500ms")), c.some(10, "priority-fencing-delay=15s")) +
		c.some(15, `<cluster_property_set id="more" score="%d"><nvpair id="more-cn" name="cluster-name" value="other"/></cluster_property_set>`, c.IntN(9))
}

func (c *clusterDraft) nodes() string {
	var b strings.Builder
	attributes := func() string {
		return c.pairs("instance_attributes", "", c.some(30, "color=%s", one(c.draw, "red", "blue")), c.some(12, "standby=%s", one(c.draw, "on", "off")),
			c.some(10, "maintenance=true"), c.some(10, "#health-disk=%s", one(c.draw, "red", "yellow", "green")), c.some(10, "zone=far")) +
			c.pairs("utilization", "", c.some(25, "cpu=%d", 1+c.IntN(8)), c.some(10, "memory=2048"))
	}
	for i, n := range c.members {
		fmt.Fprintf(&b, `<node id="%d" uname="%s"%s>%s</node>`, i+1, n, c.some(20, ` type="member"`), attributes())
	}
	for _, n := range c.remotes {
		b.WriteString(c.some(60, `<node id="%s" uname="%s" type="remote">%s</node>`, n, n, attributes()))
	}
	return b.String()
}

// primitive draws one service.
func (c *clusterDraft) primitive(kind string) string {
	id := c.id(one(c.draw, "web", "db", "vip", "fs", "a"))
	c.singles = append(c.singles, id)
	agent := kind
	if agent == "" {
		agent = one(c.draw, `class="ocf" provider="pacemaker" type="Dummy"`, `class="ocf" provider="heartbeat" type="Dummy"`, `class="ocf" provider="heartbeat" type="IPaddr2"`,
			`class="systemd" type="mariadb"`, `class="lsb" type="cron"`, `class="ocf" provider="pacemaker" type="ping"`)
	}
	hosts := ""
	if strings.Contains(agent, `"ping"`) {
		hosts = "host_list=192.0.2.1 192.0.2.2"
	}
	c.agents[id] = agent
	ops := ""
	for _, op := range []string{c.some(60, "monitor 10s"), c.some(15, "monitor 20s"), c.some(15, "start 0"), c.some(10, "stop 0s")} {
		if name, every, ok := strings.Cut(op, " "); ok {
			ops += fmt.Sprintf(`<op id="%s-%s-%s" name="%s" interval="%s"%s%s/>`, id, name, every, name, every, c.some(40, ` timeout="30s"`),
				c.some(15, ` on-fail="%s"`, one(c.draw, "ignore", "block", "restart", "standby")))
		}
	}
	if ops != "" {
		ops = "<operations>" + ops + "</operations>"
	}
	return fmt.Sprintf(`<primitive id="%s" %s>%s%s%s%s</primitive>`, id, agent,
		c.pairs("instance_attributes", c.some(10, ` score="%d"`, c.IntN(20)), c.some(30, "fake=one two"), c.some(20, "state=/run/x"), c.some(10, "passwd=secret"),
			hosts, c.some(10, "multiplier=100"), c.some(15, "ip=192.0.2.10")),
		c.meta(), c.pairs("utilization", "", c.some(12, "cpu=%d", 1+c.IntN(4))), ops)
}

// meta draws the meta attributes of a resource.
func (c *clusterDraft) meta(more ...string) string {
	return c.pairs("meta_attributes", "", append([]string{c.some(13, "target-role=%s", one(c.draw, "Stopped", "Started", "Unpromoted", "Slave")),
		c.some(10, "is-managed=%s", one(c.draw, "false", "true")), c.some(7, "maintenance=true"), c.some(15, "resource-stickiness=%d", c.IntN(200)),
		c.some(12, "migration-threshold=%d", 1+c.IntN(4)), c.some(10, "priority=%d", c.IntN(10)), c.some(8, "failure-timeout=60s"), c.some(5, "critical=false")}, more...)...)
}

// resource draws a service, or a collection of services.
func (c *clusterDraft) resource() string {
	switch kind := c.IntN(11); kind {
	case 0, 1:
		return c.group()
	case 2, 3, 4:
		id := c.id("clone")
		c.tops = append(c.tops, id)
		inner, promotable := "", c.often(40)
		unique := c.often(20)
		before := len(c.singles)
		defer func() {
			for _, r := range c.singles[before:] {
				c.cloned[r], c.unique[r] = true, unique
			}
		}()
		switch {
		case promotable:
			inner = c.primitive(`class="ocf" provider="pacemaker" type="Stateful"`)
			c.promotable = append(c.promotable, c.singles[len(c.singles)-1])
		case c.often(25):
			inner = c.group()
		default:
			inner = c.primitive("")
		}
		return fmt.Sprintf(`<clone id="%s">%s%s</clone>`, id, c.meta(c.some(100, "promotable=%t", promotable), c.some(map[bool]int{true: 100}[unique], "globally-unique=true"),
			c.some(25, "clone-max=%d", 1+c.IntN(4)), c.some(20, "interleave=true"), c.some(15, "notify=true")), inner)
	case 5:
		return c.bundle()
	case 6:
		id := c.id("far")
		c.remotes, c.tops, c.singles = append(c.remotes, id), append(c.tops, id), append(c.singles, id)
		c.agents[id], c.carrier[id] = `class="ocf" provider="pacemaker" type="remote"`, id
		return fmt.Sprintf(`<primitive id="%s" %s/>`, id, c.agents[id])
	case 7:
		id, guest := c.id("vm"), c.id("guest")
		c.remotes, c.tops, c.singles = append(c.remotes, guest), append(c.tops, id), append(c.singles, id)
		c.agents[id], c.carrier[guest] = `class="ocf" provider="heartbeat" type="VirtualDomain"`, id
		return fmt.Sprintf(`<primitive id="%s" %s>%s</primitive>`, id, c.agents[id], c.pairs("meta_attributes", "", "remote-node="+guest, c.some(40, "allow-migrate=true")))
	case 8:
		id, template := c.id("t"), c.id("template")
		c.tops, c.singles = append(c.tops, id), append(c.singles, id)
		c.agents[id] = `class="ocf" provider="pacemaker" type="Dummy"`
		return fmt.Sprintf(`<template id="%s" %s>%s<operations><op id="%s-m" name="monitor" interval="15s"/></operations></template><primitive id="%s" template="%s">%s</primitive>`,
			template, c.agents[id], c.pairs("instance_attributes", "", "fake=template"), template, id, template, c.pairs("instance_attributes", "", c.some(50, "fake=own")))
	case 9:
		id := c.id("fence")
		c.tops, c.singles = append(c.tops, id), append(c.singles, id)
		c.agents[id] = `class="stonith" type="fence_xvm"`
		return fmt.Sprintf(`<primitive id="%s" %s>%s</primitive>`, id, c.agents[id], c.pairs("instance_attributes", "", "pcmk_host_list="+strings.Join(c.members, " ")))
	}
	text := c.primitive("")
	c.tops = append(c.tops, c.singles[len(c.singles)-1])
	return text
}

func (c *clusterDraft) group() string {
	id := c.id("group")
	c.tops = append(c.tops, id)
	var b strings.Builder
	for range 1 + c.IntN(3) {
		b.WriteString(c.primitive(""))
	}
	return fmt.Sprintf(`<group id="%s">%s%s</group>`, id, c.meta(), b.String())
}

func (c *clusterDraft) bundle() string {
	id := c.id("bundle")
	c.tops = append(c.tops, id)
	inner, kind, most := "", "docker", "masters"
	if c.modern() {
		kind, most = one(c.draw, "podman", "docker"), "promoted-max"
	}
	if c.often(60) {
		inner = c.primitive(`class="ocf" provider="pacemaker" type="Dummy"`)
		c.inside[c.singles[len(c.singles)-1]] = true
	}
	return fmt.Sprintf(`<bundle id="%s">%s<%s image="httpd:latest" replicas="%d"%s/><network ip-range-start="192.0.2.100"><port-mapping id="%s-port" port="80"/></network>%s</bundle>`,
		id, c.meta(), kind, 1+c.IntN(3), c.some(20, ` %s="1"`, most), id, inner)
}
