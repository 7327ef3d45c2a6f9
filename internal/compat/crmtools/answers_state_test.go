package crmtools

import (
	"fmt"
	"slices"
	"strings"
)

// constraints draws wishes about where and when resources run.
func (c *clusterDraft) constraints() string {
	all := slices.Concat(c.tops, c.singles)
	rsc := func() string { return one(c.draw, all...) }
	score := func() string { return one(c.draw, "INFINITY", "-INFINITY", "100", "-50", "5") }
	role := func(name string) string {
		if c.modern() {
			return c.some(20, ` %s="%s"`, name, one(c.draw, "Promoted", "Started", "Unpromoted"))
		}
		return c.some(20, ` %s="%s"`, name, one(c.draw, "Master", "Started", "Slave"))
	}
	var b strings.Builder
	for range c.IntN(7) {
		id := c.id("c")
		switch c.IntN(9) {
		case 0, 1:
			fmt.Fprintf(&b, `<rsc_location id="%s" rsc="%s" node="%s" score="%s"%s/>`, id, rsc(), one(c.draw, slices.Concat(c.members, c.remotes)...), score(), role("role"))
		case 2:
			fmt.Fprintf(&b, `<rsc_location id="cli-%s-%s" rsc="%s" node="%s" score="-INFINITY"/>`, one(c.draw, "ban", "prefer"), id, rsc(), one(c.draw, c.members...))
		case 3:
			fmt.Fprintf(&b, `<rsc_location id="%s" rsc="%s"><rule id="%s-r" score="%s"%s>%s</rule></rsc_location>`, id, rsc(), id, score(), c.some(20, ` boolean-op="and"`), c.expressions(id))
		case 4, 5:
			fmt.Fprintf(&b, `<rsc_colocation id="%s" rsc="%s" with-rsc="%s" score="%s"%s%s/>`, id, rsc(), rsc(), score(), role("rsc-role"), role("with-rsc-role"))
		case 6:
			fmt.Fprintf(&b, `<rsc_colocation id="%s" score="%s"><resource_set id="%s-1"%s><resource_ref id="%s"/></resource_set><resource_set id="%s-2"><resource_ref id="%s"/></resource_set></rsc_colocation>`,
				id, score(), id, c.some(40, ` sequential="false"`), rsc(), id, rsc())
		case 7:
			fmt.Fprintf(&b, `<rsc_order id="%s" first="%s" then="%s"%s/>`, id, rsc(), rsc(), c.some(50, ` kind="%s"`, one(c.draw, "Optional", "Mandatory", "Serialize")))
		case 8:
			fmt.Fprintf(&b, `<rsc_ticket id="%s" rsc="%s" ticket="%s"%s/>`, id, rsc(), one(c.draw, "siteA", "siteB"), c.some(50, ` loss-policy="stop"`))
		}
	}
	return b.String()
}

// expressions draws the conditions of a rule.
func (c *clusterDraft) expressions(id string) string {
	text := one(c.draw, fmt.Sprintf(`<expression id="%s-e" attribute="color" operation="%s"/>`, id, one(c.draw, "defined", "not_defined")),
		fmt.Sprintf(`<expression id="%s-e" attribute="#uname" operation="%s" value="%s"/>`, id, one(c.draw, "eq", "ne"), one(c.draw, c.members...)),
		fmt.Sprintf(`<date_expression id="%s-e" operation="%s" %s="%s"/>`, id, "gt", "start", one(c.draw, "2020-01-01", "2040-01-01")),
		fmt.Sprintf(`<date_expression id="%s-e" operation="in_range" start="2020-01-01" end="%s"/>`, id, one(c.draw, "2021-01-01", "2040-01-01")),
		fmt.Sprintf(`<date_expression id="%s-e" operation="date_spec"><date_spec id="%s-s" %s/></date_expression>`, id, id, one(c.draw, `hours="9-16"`, `years="2020"`, `years="2000-2100"`)))
	return text + c.some(25, `<expression id="%s-f" attribute="zone" operation="eq" value="far"/>`, id)
}

// extras draws what stands besides services: topology, tags, access lists, alerts.
func (c *clusterDraft) extras() string {
	all := slices.Concat(c.tops, c.singles)
	refs := fmt.Sprintf(`<obj_ref id="%s"/>`, one(c.draw, all...))
	if other := one(c.draw, all...); !strings.Contains(refs, `"`+other+`"`) {
		refs += fmt.Sprintf(`<obj_ref id="%s"/>`, other)
	}
	racks := ""
	if c.modern() { // before, a tag was of things whose ids begin with a letter
		racks = c.some(50, `<tag id="racks"><obj_ref id="1"/></tag>`)
	}
	return c.some(40, `<tags><tag id="pair">%s</tag>%s</tags>`, refs, racks) +
		c.some(25, `<acls><acl_role id="reader"><acl_permission id="reader-p" kind="read" xpath="/cib"/>%s</acl_role><acl_role id="narrow"><acl_permission id="narrow-p" kind="%s" object-type="resources"/></acl_role><acl_target id="games"><role id="reader"/></acl_target><acl_target id="news"><role id="narrow"/></acl_target></acls>`,
			c.some(40, `<acl_permission id="reader-d" kind="deny" object-type="nodes"/>`), one(c.draw, "read", "write")) +
		c.some(20, `<alerts><alert id="al" path="/usr/bin/true"><recipient id="al-r" value="me"/></alert></alerts>`)
}

// defaults draws what holds for all resources and operations.
func (c *clusterDraft) defaults() string {
	var b strings.Builder
	if set := c.pairs("meta_attributes", "", c.some(30, "resource-stickiness=10"), c.some(20, "migration-threshold=3")); set != "" {
		b.WriteString("<rsc_defaults>" + set + "</rsc_defaults>")
	}
	if set := c.pairs("meta_attributes", "", c.some(30, "timeout=30s")); set != "" {
		b.WriteString("<op_defaults>" + set + "</op_defaults>")
	}
	return b.String()
}

// states draws what the nodes did.
func (c *clusterDraft) states() {
	if c.often(6) {
		return
	}
	const up = `in_ccm="true" crmd="online" join="member" expected="member"`
	how, host := map[string]string{}, ""
	for _, n := range c.members {
		how[n] = one(c.draw, up, up, up, up, `in_ccm="false" crmd="offline" join="down" expected="down"`, `in_ccm="false" crmd="offline" join="down" expected="member"`)
		if how[n] == up && host == "" {
			host = n
		}
	}
	for _, r := range c.singles {
		if c.far(r) && c.often(80) { // machines, connections and fence devices run on members only
			c.home[r] = host
		}
	}
	for i, n := range c.members {
		c.state(fmt.Sprintf(`<node_state id="%d" uname="%s" %s crm-debug-origin="x">`, i+1, n, how[n]), fmt.Sprint(i+1), n, how[n] == up)
	}
	for _, n := range c.remotes {
		if c.home[c.carrier[n]] != "" {
			c.state(fmt.Sprintf(`<node_state id="%s" uname="%s" remote_node="true" in_ccm="true">`, n, n), n, n, true)
		}
	}
	if c.often(30) {
		fmt.Fprintf(&c.status, `<tickets><ticket_state id="siteA" granted="%t"%s%s/>%s</tickets>`, c.often(60), c.some(40, ` standby="%t"`, c.often(50)), c.some(60, ` last-granted="1795000000"`),
			c.some(50, `<ticket_state id="siteB" owner="me" granted="false" standby="true"/>`))
	}
}

// far tells whether a resource is a machine, a connection to one, or a fence device.
func (c *clusterDraft) far(r string) bool {
	return strings.Contains(c.agents[r], "remote") || strings.Contains(c.agents[r], "VirtualDomain") || strings.Contains(c.agents[r], "stonith")
}

func (c *clusterDraft) state(open, id, node string, up bool) {
	c.status.WriteString(open)
	var attrs []string
	for _, r := range c.singles {
		attrs = append(attrs, c.some(6, "fail-count-%s#monitor_10000=%s", r, one(c.draw, "1", "3", "INFINITY")), c.some(5, "last-failure-%s#monitor_10000=1795009000", r))
	}
	for _, r := range c.promotable {
		attrs = append(attrs, c.some(60, "master-%s=%d", r, 5*c.IntN(3)))
	}
	attrs = append(attrs, c.some(20, "pingd=%s", one(c.draw, "0", "100", "200")), c.some(5, "standby=on"), c.some(5, "#health-cpu=%s", one(c.draw, "red", "yellow")))
	if set := c.pairs("instance_attributes", "", attrs...); set != "" {
		c.status.WriteString(`<transient_attributes id="` + id + `">` + strings.ReplaceAll(set, "#monitor_10000\" name", "-monitor\" name") + `</transient_attributes>`)
	}
	fmt.Fprintf(&c.status, `<lrm id="%s"><lrm_resources>`, id)
	for _, r := range c.singles {
		if !c.often(80) || c.far(r) && c.home[r] != node || c.inside[r] {
			continue
		}
		if c.home[r] == "" && up && !(slices.Contains(c.remotes, node) && c.often(70)) {
			c.home[r] = node
		}
		// Only clones run in several places, but for a fault.
		c.history(r, node, c.home[r] == node || c.cloned[r] && up || c.often(1))
	}
	for _, n := range c.remotes { // the connection to a guest runs where the guest does
		if vm := c.carrier[n]; vm != n && c.home[vm] == node {
			c.agents[n] = `class="ocf" provider="pacemaker" type="remote"`
			fmt.Fprintf(&c.status, `<lrm_resource id="%s" %s>`, n, c.agents[n])
			c.operation(n, "last_0", "start", node, 50, 0, 0, 0, "")
			c.status.WriteString("</lrm_resource>")
		}
	}
	c.status.WriteString("</lrm_resources></lrm></node_state>")
}

// history draws what a node did for a service.
func (c *clusterDraft) history(r, node string, here bool) {
	agent := c.agents[r]
	if c.unique[r] {
		r += fmt.Sprintf(":%d", slices.Index(slices.Concat(c.members, c.remotes), node))
	}
	fmt.Fprintf(&c.status, `<lrm_resource id="%s" %s>`, r, agent)
	call := c.IntN(40)
	op := func(id, task string, interval, status, rc int, more string) {
		if call++; status < 0 {
			call = -1 // it is under way
		}
		c.operation(r, id, task, node, call, interval, status, rc, more)
	}
	running := here && c.often(80)
	switch {
	case running:
		op("last_0", one(c.draw, "start", "start", "start", "migrate_from"), 0, 0, 0, c.some(20, ` op-secure-params=" passwd " op-force-restart=" state " op-restart-digest="0"`))
		if c.often(60) {
			op("monitor_10000", "monitor", 10000, 0, 0, "")
		}
	case c.often(60):
		op("last_0", "monitor", 0, 0, 7, "")
	default:
		op("last_0", "stop", 0, 0, 0, "")
	}
	if !running {
		if here && c.often(12) {
			op("start_0", "start", 0, -1, 193, "")
		} else if c.often(7) {
			op("last_failure_0", "monitor", 0, one(c.draw, 0, 7), 5, "")
		}
		c.status.WriteString("</lrm_resource>")
		return
	}
	switch c.IntN(14) {
	case 0:
		op("last_failure_0", "monitor", 10000, 0, one(c.draw, 1, 7), c.some(60, ` exit-reason="it is gone"`))
	case 1:
		op("last_failure_0", "start", 0, one(c.draw, 0, 2, 4), 1, c.some(50, ` exit-reason="no license"`))
	case 3:
		op("last_failure_0", "stop", 0, 0, 1, "")
	case 4:
		op("monitor_20000", "monitor", 20000, -1, 193, "")
	}
	c.status.WriteString("</lrm_resource>")
}

// operation writes one operation of a history. One that is under way began so late that no failure-timeout
// has passed since, after which the peer forgets it.
func (c *clusterDraft) operation(r, id, task, node string, call, interval, status, rc int, more string) {
	began := 1795000400 + call*10
	if status < 0 {
		began = 1990000000
	}
	fmt.Fprintf(&c.status, `<lrm_rsc_op id="%s_%s" operation_key="%s_%s_%d" operation="%s" crm_feature_set="3.16.1" transition-key="%d:1:%d:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="%d:%d;%d:1:%d:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="%s" call-id="%d" rc-code="%d" op-status="%d" interval="%d" last-rc-change="%d" exec-time="%d" queue-time="0"%s/>`,
		r, id, r, task, interval, task, abs(call), 0, status, rc, abs(call), 0, node, call, rc, status, interval, began, 7*max(call, 1), more)
}

func abs(n int) int { return max(n, -n) }
