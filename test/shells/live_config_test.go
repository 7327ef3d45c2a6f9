//go:build e2e

package shells

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// scenario is a configuration and the steps that both cluster managers go through.
type scenario struct {
	Config string // the <configuration> element
	Steps  []liveStep
	// Ordered lists the pairs of primitives whose starts and stops have a mandatory order.
	Ordered [][2]string
	// Compared limits the comparison to that many steps, counting the load of Config; 0 means all.
	Compared int
}

// generator derives a scenario from a seed.
type generator struct {
	*rand.Rand
	scenario
	ids         int
	fencing     bool
	locks       bool // shutdown-lock is set
	tops        []*topResource
	primitives  []*primitive
	constraints strings.Builder
}

// topResource is a primitive, group or clone at the top level of the configuration.
type topResource struct {
	id                string
	clone, promotable bool
	members           []*primitive
}

type primitive struct {
	id       string
	top      *topResource
	migrates bool
}

// baseProperties keep Pacemaker from waiting at startup, from saving its scheduler inputs, and
// from throttling on a busy machine.
func baseProperties() []string {
	return []string{"dc-deadtime=2s", "load-threshold=0%", "node-action-limit=30",
		"pe-input-series-max=0", "pe-warn-series-max=0", "pe-error-series-max=0"}
}

// newScenario generates the scenario of a seed.
func newScenario(seed int) scenario {
	g := &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 46))}
	g.fencing, g.locks = g.chance(88), g.chance(20)
	var resources strings.Builder
	if g.fencing {
		fmt.Fprintf(&resources, `<primitive id="fencer" class="stonith" type="fence_live">%s</primitive>`,
			g.set("instance_attributes", "pcmk_host_list=node1 node2 node3", "login_timeout=40"))
	}
	for range 2 + g.IntN(2) {
		resources.WriteString("\n" + g.resource())
	}
	g.constrain()
	g.Config = fmt.Sprintf("<configuration>\n<crm_config>%s</crm_config>\n<nodes>%s</nodes>\n<resources>%s</resources>\n"+
		"<constraints>%s</constraints>\n<rsc_defaults>%s</rsc_defaults>\n<op_defaults>%s</op_defaults>\n</configuration>",
		g.properties(), `<node id="1" uname="node1"/><node id="2" uname="node2"/><node id="3" uname="node3"/>`,
		&resources, &g.constraints,
		g.set("meta_attributes", "resource-stickiness="+g.pick("0", "1", "100", "100", "INFINITY")),
		g.set("meta_attributes", "timeout=60s", g.maybe(15, "record-pending=false")))
	g.addSteps()
	return g.scenario
}

func (g *generator) chance(percent int) bool { return g.IntN(100) < percent }

func (g *generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

// maybe returns one of the choices with the given probability, and otherwise "".
func (g *generator) maybe(percent int, choices ...string) string {
	if g.chance(percent) {
		return g.pick(choices...)
	}
	return ""
}

func (g *generator) node() string { return g.pick("node1", "node2", "node3") }

func (g *generator) id() string {
	g.ids++
	return fmt.Sprintf("id%d", g.ids)
}

// set writes a set of name=value pairs, omitting the empty ones.
func (g *generator) set(kind string, pairs ...string) string {
	var b strings.Builder
	for _, pair := range pairs {
		if name, value, ok := strings.Cut(pair, "="); ok {
			fmt.Fprintf(&b, `<nvpair id="%s" name="%s" value="%s"/>`, g.id(), name, value)
		}
	}
	return fmt.Sprintf(`<%s id="%s">%s</%[1]s>`, kind, g.id(), &b)
}

func (g *generator) properties() string {
	pairs := append(baseProperties(), fmt.Sprint("stonith-enabled=", g.fencing),
		g.maybe(30, "start-failure-is-fatal=false"), g.maybe(15, "stonith-action=off"),
		g.maybe(30, "no-quorum-policy=freeze", "no-quorum-policy=demote"), g.maybe(15, "node-health-strategy=migrate-on-red"))
	if g.locks {
		pairs = append(pairs, "shutdown-lock=true")
	}
	return strings.Replace(g.set("cluster_property_set", pairs...), fmt.Sprintf(`"id%d"`, g.ids), `"cib-bootstrap-options"`, 1)
}

// resource adds a top-level resource and returns its XML.
func (g *generator) resource() string {
	top := &topResource{}
	g.tops = append(g.tops, top)
	kind := g.pick("primitive", "primitive", "primitive", "group", "group", "clone", "clone", "promotable", "promotable", "promotable")
	top.clone, top.promotable = kind == "clone" || kind == "promotable", kind == "promotable"
	text := g.primitive(top)
	top.id = top.members[0].id
	if kind == "group" || kind == "clone" && g.chance(20) {
		text += g.primitive(top)
		top.id = "g" + top.id
		text = fmt.Sprintf(`<group id="%s">%s</group>`, top.id, text)
		if !top.clone {
			g.Ordered = append(g.Ordered, [2]string{top.members[0].id, top.members[1].id})
		}
	}
	if !top.clone {
		return text
	}
	top.id += "-clone"
	meta := []string{g.maybe(60, "notify=true"), g.maybe(50, "interleave=true"), g.maybe(25, "clone-max=2")}
	if top.promotable {
		meta = append(meta, "promotable=true", g.maybe(10, "promoted-max=2"))
	} else {
		meta = append(meta, g.maybe(15, "ordered=true"), g.maybe(12, "globally-unique=true"))
	}
	return fmt.Sprintf(`<clone id="%s">%s%s</clone>`, top.id, g.set("meta_attributes", meta...), text)
}

// primitive adds a primitive to a top-level resource and returns its XML.
func (g *generator) primitive(top *topResource) string {
	p := &primitive{id: string(rune('a' + len(g.primitives))), top: top, migrates: !top.clone && g.chance(35)}
	g.primitives, top.members = append(g.primitives, p), append(top.members, p)
	params := []string{"fixed=1", g.maybe(80, "tunable=1"), g.maybe(30, "password=two words")}
	meta := []string{g.maybe(45, "migration-threshold=1", "migration-threshold=2"), g.maybe(10, "priority=10"),
		g.maybe(10, "custom-note=x"), g.maybe(15, "multiple-active=stop_only", "multiple-active=block", "multiple-active=stop_unexpected")}
	if p.migrates {
		meta = append(meta, "allow-migrate=true")
	}
	onFail := func(percent int, choices ...string) string {
		if choice := g.maybe(percent, choices...); choice != "" && (g.fencing || choice != "fence") {
			return ` on-fail="` + choice + `"`
		}
		return ""
	}
	op := func(name, interval, more string) string {
		return fmt.Sprintf(`<op id="%s-%s-%s" name="%[2]s" interval="%[3]s"%s/>`, p.id, name, interval, more)
	}
	ops := op("start", "0", ` timeout="12s"`+onFail(15, "block", "stop", "fence", "standby")) + op("stop", "0", onFail(20, "block", "fence"))
	recovery := onFail(45, "restart", "ignore", "block", "stop", "fence", "standby")
	if top.promotable {
		params = append(params, "favorite="+g.pick("0", "1", "2"))
		ops += op("monitor", "1s", ` role="Unpromoted"`+recovery) + op("monitor", "900ms", ` role="Promoted"`+onFail(40, "demote", "demote", "fence", "stop"))
	} else {
		ops += op("monitor", "1s", recovery+g.maybe(15, ` timeout="45s"`))
	}
	return fmt.Sprintf(`<primitive id="%s" class="ocf" provider="live" type="%s">%s%s<operations>%s</operations></primitive>`,
		p.id, g.pick("modern", "modern", "legacy"), g.set("instance_attributes", params...), g.set("meta_attributes", meta...), ops)
}

// constrain adds constraints. Resources depend only on earlier ones, so there are no cycles.
func (g *generator) constrain() {
	add := func(kind, format string, args ...any) {
		fmt.Fprintf(&g.constraints, "\n<%s id=\"%s\" %s", kind, g.id(), fmt.Sprintf(format, args...))
	}
	for i, top := range g.tops {
		if g.chance(40) {
			add("rsc_location", `rsc="%s" node="%s" score="%s"/>`, top.id, g.node(), g.pick("50", "500", "INFINITY", "-INFINITY"))
		}
		if g.chance(25) {
			add("rsc_location", `rsc="%s"><rule id="%s" score="-INFINITY"><expression id="%s" attribute="link" operation="eq" value="down"/></rule></rsc_location>`,
				top.id, g.id(), g.id())
		}
		if i == 0 {
			continue
		}
		first := g.tops[g.IntN(i)]
		role, action := "", ""
		if first.promotable && !top.clone {
			role, action = ` with-rsc-role="Promoted"`, ` first-action="promote" then-action="start"`
		}
		if g.chance(45) && (first.clone || !top.clone) {
			add("rsc_colocation", `rsc="%s" with-rsc="%s" score="%s"%s/>`, top.id, first.id, g.pick("INFINITY", "INFINITY", "200", "-INFINITY"), role)
		}
		if g.chance(45) {
			kind := g.pick("Mandatory", "Mandatory", "Optional")
			add("rsc_order", `first="%s" then="%s" kind="%s"%s/>`, first.id, top.id, kind, action)
			if kind == "Mandatory" && !first.clone && !top.clone {
				g.Ordered = append(g.Ordered, [2]string{first.members[0].id, top.members[0].id})
			}
		}
	}
}
