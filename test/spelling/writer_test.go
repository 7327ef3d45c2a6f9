package spelling

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// writer writes a scenario as XML. Without a random source it uses the plainest spelling.
type writer struct {
	rand *rand.Rand
	ids  int

	bootstrap, properties, resources, constraints, tags, defaults string
}

func (w *writer) choose(n int) int {
	if w.rand == nil {
		return 0
	}
	return w.rand.IntN(n)
}

func (w *writer) oneOf(spellings ...string) string { return spellings[w.choose(len(spellings))] }

// element writes an element with a new id.
func (w *writer) element(name, attrs string, children ...string) string {
	w.ids++
	return fmt.Sprintf("<%s id='x%d' %s>%s</%[1]s>", name, w.ids, attrs, strings.Join(children, ""))
}

// lastID is the id of the element that was written last.
func (w *writer) lastID() string { return fmt.Sprint("x", w.ids) }

func (w *writer) pair(name, value string) string {
	synonyms := map[string][]string{
		"true": {"yes", "ON", "1", "y"}, "false": {"No", "off", "0", "n"},
		"120s": {"120", "2min", "PT2M", "120000ms"}, "off": {"OFF", "poweroff"},
		"Stopped": {"stopped", "STOPPED"}, "Started": {"started"}, "fence": {"suicide", "Fence"}, "ignore": {"Ignore"},
	}
	return w.element("nvpair", fmt.Sprintf("name=%q value=%q", name, w.oneOf(append([]string{value}, synonyms[value]...)...)))
}

// dateRule writes a rule that holds now, or one that has expired.
func (w *writer) dateRule(holds bool) string {
	attrs := "operation='lt' end='2020-01-01'"
	if holds {
		attrs = "operation='gt' start='2020-01-01'"
	}
	return w.element("rule", "score='0'", w.element("date_expression", attrs))
}

// sets writes attribute sets in which a setting takes effect and its decoy does not.
func (w *writer) sets(kind string, s setting) string {
	decoy, pair := w.pair(s.name, s.decoy), w.pair(s.name, s.value)
	pairID := w.lastID()
	var winner, loser string
	switch w.choose(4) {
	case 0:
		winner = w.element(kind, "", pair)
	case 1:
		winner, loser = w.element(kind, "score='2'", pair), w.element(kind, "score='1'", decoy)
	case 2:
		winner, loser = w.element(kind, "", w.dateRule(true), pair), w.element(kind, "score='9'", w.dateRule(false), decoy)
	case 3:
		winner, loser = w.element(kind, "", "<nvpair id-ref='"+pairID+"'/>"), w.element(kind, "", w.dateRule(false), pair)
	}
	return w.oneOf(winner+loser, loser+winner)
}

func (w *writer) clusterOption(s setting) {
	alias := strings.Replace(s.name, "fencing-", "stonith-", 1)
	if s.name = w.oneOf(s.name, alias); s.name != alias {
		w.bootstrap += w.oneOf("", w.pair(alias, s.decoy))
	}
	if w.choose(2) == 1 {
		w.properties += w.sets("cluster_property_set", s)
		return
	}
	w.bootstrap += w.pair(s.name, s.value)
	w.properties += w.oneOf("", w.element("cluster_property_set", "score='INFINITY'", w.pair(s.name, s.decoy)))
}

// resource writes a primitive and its constraints.
func (w *writer) resource(r resource) {
	var own, inherited string
	useTemplate := w.choose(2) == 1
	for _, s := range r.meta {
		switch place := w.choose(3); {
		case place == 1:
			rule := w.element("rule", "score='0'", w.element("rsc_expression", r.agent))
			w.defaults += w.element("meta_attributes", "", rule, w.pair(s.name, s.value))
		case place == 2 && useTemplate:
			inherited += w.sets("meta_attributes", s)
		default:
			own += w.sets("meta_attributes", s)
			inherited += w.element("meta_attributes", "", w.pair(s.name, s.decoy))
		}
	}
	agent, names := r.agent, []string{r.id}
	if useTemplate {
		w.resources += w.element("template", agent, inherited)
		agent, names = "template='"+w.lastID()+"'", append(names, w.lastID())
	}
	w.resources += fmt.Sprintf("<primitive id=%q %s>%s</primitive>", r.id, agent, own)
	w.tags += w.element("tag", "", "<obj_ref id='"+r.id+"'/>")
	names = append(names, w.lastID())
	for _, node := range r.banned {
		w.ban(r.id, names, node)
	}
	if r.needsTicket {
		attr, set := w.reference(names)
		w.constraints += fmt.Sprintf("<rsc_ticket id='%s-ticket' ticket='site' %s %s>%s</rsc_ticket>", r.id, attr, w.oneOf("", "loss-policy='stop'"), set)
	}
}

// reference refers to a resource by one of its names, in an attribute or in a set.
func (w *writer) reference(names []string) (attr, set string) {
	name := w.oneOf(names...)
	if w.choose(2) == 0 {
		return "rsc='" + name + "'", ""
	}
	return "", w.element("resource_set", "", "<resource_ref id='"+name+"'/>")
}

func (w *writer) ban(id string, names []string, node int) {
	attrs, children := w.reference(names)
	if w.choose(3) == 1 {
		attrs, children = "rsc-pattern='^"+id+"$'", ""
	}
	if w.choose(3) == 0 {
		attrs += fmt.Sprintf(" node='n%d' score=%q", node, w.oneOf("-INFINITY", "-1000000"))
	} else {
		test := w.element("expression", fmt.Sprintf(w.oneOf(
			"attribute='#uname' operation='eq' value='N%d'", "attribute='#id' operation='eq' value='%d'",
			"attribute='rack' operation='eq' type='integer' value='0%d'", "attribute='link%d' operation='defined'"), node))
		children += w.element("rule", "score='-INFINITY'", w.oneOf(test, w.element("rule", "score='0'", test), test+w.dateRule(true)))
	}
	w.constraints += fmt.Sprintf("<rsc_location id='%s-not-%d' %s>%s</rsc_location>", id, node, attrs, children)
}

// nodeState writes an online node on which every resource has been probed.
func (w *writer) nodeState(s scenario, node int) string {
	var history string
	for _, r := range s.resources {
		rc := 7
		if r.runsOn == node {
			rc = 0
		}
		history += fmt.Sprintf("<lrm_resource id=%q %s><lrm_rsc_op id='%[1]s_last_0' operation='monitor' interval='0' call-id='1'"+
			" op-status='0' rc-code='%[3]d' transition-key='1:1:%[3]d:x'/></lrm_resource>", r.id, r.agent, rc)
	}
	attrs := w.element("transient_attributes", "", w.element("instance_attributes", "", w.pair(fmt.Sprint("link", node), "up")))
	return fmt.Sprintf("<node_state id='%d' uname='n%[1]d' in_ccm='true' crmd='online' join='member' expected='member'>%s"+
		"<lrm id='%[1]d'><lrm_resources>%[3]s</lrm_resources></lrm></node_state>", node, attrs, history)
}

func (w *writer) document(s scenario) string {
	for _, o := range s.options {
		w.clusterOption(o)
	}
	for _, r := range s.resources {
		w.resource(r)
	}
	var nodes, status string
	for n := 1; n <= nodeCount; n++ {
		nodes += fmt.Sprintf("<node id='%d' uname='n%[1]d'>%s</node>", n, w.sets("instance_attributes", setting{"rack", fmt.Sprint(n), "9"}))
		status += w.nodeState(s, n)
	}
	bootstrap := "<cluster_property_set id='cib-bootstrap-options'>" + w.bootstrap + "</cluster_property_set>"
	return fmt.Sprintf(`<cib validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1" cib-last-written=%q><configuration>
<crm_config>%s</crm_config><nodes>%s</nodes><resources>%s</resources><constraints>%s</constraints><tags>%s</tags>
<rsc_defaults>%s</rsc_defaults></configuration><status>%s</status></cib>`, now().Format(time.ANSIC),
		w.oneOf(bootstrap+w.properties, w.properties+bootstrap), nodes, w.resources, w.constraints, w.tags, w.defaults, status)
}
