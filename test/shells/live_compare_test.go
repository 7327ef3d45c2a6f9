//go:build e2e

package shells

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

// observation is what a step caused, and the state in which it left the cluster.
type observation struct {
	Step         string
	Exit, Output string // of the step's command
	Error        string // why the step did not end
	Calls        []call
	Monitors     []call // that recur afterwards
	Active       []activeResource
	CIB, Status  string
	Logs         map[string]string `json:",omitempty"`
}

// activeResource is a resource that runs according to its agent.
type activeResource struct {
	Resource, Node string
	State          string // the exit code of a monitor
}

// facts are the comparable parts of an observation, by name.
type facts map[string]string

// compareTraces describes the differences between two runs of a scenario. It stops after a step
// with different actions or results, because what follows is not comparable.
func compareTraces(s scenario, peer, ours []observation) []string {
	var all []string
	for i := range min(len(peer), len(ours), cmp.Or(s.Compared, len(peer))) {
		differences := compareFacts(describeStep(s, peer[i]), describeStep(s, ours[i]))
		if peer[i].Error != "" {
			differences = append(differences, "on Pacemaker, "+peer[i].Error)
		}
		diverged := len(differences) > 0
		if !diverged {
			differences = compareFacts(describeEnvironments(peer[i]), describeEnvironments(ours[i]))
		}
		if len(differences) > 0 {
			all = append(append(all, fmt.Sprintf("step %d: %s", i, peer[i].Step)), differences...)
		}
		if diverged {
			break
		}
	}
	return all
}

func compareFacts(peer, ours facts) []string {
	all := maps.Clone(peer)
	maps.Copy(all, ours)
	var differences []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		a, inPeer := peer[name]
		b, inOurs := ours[name]
		if a != b || inPeer != inOurs {
			differences = append(differences, fmt.Sprintf("%s: Pacemaker %s, Mainstay %s", name, quoteFact(a, inPeer), quoteFact(b, inOurs)))
		}
	}
	return differences
}

func quoteFact(value string, present bool) string {
	if !present {
		return "(none)"
	}
	return fmt.Sprintf("%q", value)
}

func (f facts) add(name, value string) { f[name] = strings.TrimSpace(f[name] + " " + value) }

// describeStep lists everything but the environments of the calls.
func describeStep(s scenario, o observation) facts {
	f := facts{"exit code": o.Exit}
	if o.Error != "" {
		f["did not end"] = "true"
	}
	for _, c := range selectCalls(o.Calls) {
		f.add(fmt.Sprintf("calls of %s on %s", c.Resource, c.Node), describeAction(c))
	}
	for _, pair := range s.Ordered {
		describeOrder(f, o.Calls, pair)
	}
	for _, c := range o.Monitors {
		f["recurring "+c.key()] = c.RC
	}
	for _, a := range o.Active {
		f[fmt.Sprintf("state of %s on %s", a.Resource, a.Node)] = a.State
	}
	if o.Error == "" {
		describeDocument(f, "CIB", o.CIB, describeAttributes)
		describeDocument(f, "status", o.Status, describeStatus)
	}
	return f
}

// selectCalls omits recurring monitors, and the pre-notifications of a transition that was aborted
// before the announced operation. Whether an abort comes before or after them is chance.
func selectCalls(calls []call) []call {
	var selected []call
	for i, c := range calls {
		operation, announces := strings.CutPrefix(describeAction(c), "pre-")
		if announces && c.RC == "0" {
			later := calls[i+1:]
			next := slices.IndexFunc(later, func(n call) bool { return n.Node == c.Node && n.Resource == c.Resource && n.Action != "monitor" })
			if next < 0 || later[next].Action != operation && !strings.HasPrefix(describeAction(later[next]), "post-"+operation) {
				continue
			}
		}
		if !c.recurs() {
			selected = append(selected, c)
		}
	}
	return selected
}

func describeAction(c call) string {
	text := c.Action
	switch text {
	case "monitor":
		text = "probe"
	case "notify":
		text = c.Env["OCF_RESKEY_CRM_meta_notify_type"] + "-" + c.Env["OCF_RESKEY_CRM_meta_notify_operation"]
	}
	if c.RC != "0" {
		text += "=" + c.RC
	}
	return text
}

// describeOrder records which of two ordered resources was started, and stopped, last.
func describeOrder(f facts, calls []call, pair [2]string) {
	for _, action := range []string{"start", "stop"} {
		var order []string
		for _, c := range calls {
			if c.Action == action && slices.Contains(pair[:], c.Resource) {
				order = append(order, c.Resource)
			}
		}
		if len(order) == 2 {
			f[fmt.Sprintf("order of %s for %v", action, pair)] = strings.Join(order, " ")
		}
	}
}

func describeDocument(f facts, name, text string, describe func(facts, *cib.Elem)) {
	root, err := cib.Parse([]byte(text))
	if err != nil {
		f[name] = fmt.Sprintf("%v in %s", err, text)
		return
	}
	describe(f, root)
}

// describeAttributes records the node attributes, which include the fail counts, and the locks.
func describeAttributes(f facts, root *cib.Elem) {
	record := func(kind, node string, parent *cib.Elem) {
		for set := range parent.Named("instance_attributes") {
			for pair := range set.Named("nvpair") {
				name, value := pair.Get("name"), pair.Get("value")
				if strings.HasPrefix(name, "last-failure-") {
					value = "TIME"
				}
				if strings.HasPrefix(name, "fence-loop-") { // Pacemaker keeps no record of repeated fencing
					continue
				}
				if name != "#feature-set" && (name != "shutdown" || value != "0") {
					f[fmt.Sprintf("%s attribute %s of %s", kind, name, node)] = value
				}
			}
		}
	}
	for node := range root.Child("configuration").Child("nodes").Named("node") {
		record("permanent", node.Get("uname"), node)
	}
	for state := range root.Child("status").Named("node_state") {
		if state.Get("join") == "member" { // Mainstay keeps those of a lost node until it is fenced or boots
			record("transient", state.Get("uname"), state.Child("transient_attributes"))
		}
	}
}

// describeStatus records what crm_mon says about nodes, resources and failed actions.
func describeStatus(f facts, root *cib.Elem) {
	flags := func(e *cib.Elem, names ...string) string {
		return strings.Join(slices.DeleteFunc(names, func(name string) bool { return e.Get(name) != "true" }), ",")
	}
	for node := range root.Child("nodes").Named("node") {
		f["status of "+node.Get("name")] = flags(node, "online", "standby", "standby_onfail", "maintenance", "pending", "unclean", "shutdown")
	}
	instances := map[string][]string{}
	var visit func(parent *cib.Elem)
	visit = func(parent *cib.Elem) {
		for _, e := range parent.Kids() {
			if e.Name() != "resource" {
				visit(e)
				continue
			}
			if e.Get("orphaned") == "true" && e.Get("role") == "Stopped" {
				continue // a clone has a spare instance if a node without one comes last in the status section
			}
			words := []string{e.Get("role"), flags(e, "managed", "failed", "blocked", "orphaned", "failure_ignored"), e.Get("locked_to")}
			for node := range e.Named("node") {
				words = append(words, node.Get("name"))
			}
			slices.Sort(words[3:])
			instances[e.ID()] = append(instances[e.ID()], strings.Join(strings.Fields(strings.Join(words, " ")), " "))
		}
	}
	visit(root.Child("resources"))
	for id, list := range instances {
		slices.Sort(list)
		f["status of "+id] = strings.Join(list, "; ")
	}
	describeFailures(f, root.Child("failures"))
}

// describeFailures records the last failed action of each resource on each node. Mainstay also
// lists a failed monitor that another failure has followed.
func describeFailures(f facts, failures *cib.Elem) {
	latest := map[string]int{}
	for e := range failures.Named("failure") {
		resource, _, _ := strings.Cut(e.Get("op_key"), "_")
		name := fmt.Sprintf("failed action of %s on %s", resource, e.Get("node"))
		if call, _ := strconv.Atoi(e.Get("call")); call >= latest[name] {
			latest[name], f[name] = call, e.Get("op_key")+"="+e.Get("exitcode")
		}
	}
}

// describeEnvironments lists the variables of every call.
func describeEnvironments(o observation) facts {
	f := facts{}
	record := func(prefix string, c call) {
		for name, value := range c.Env {
			if value, compared := normalizeVariable(c, name, value); compared {
				f[prefix+" "+name] = value
			}
		}
	}
	count := map[string]int{}
	for _, c := range selectCalls(o.Calls) {
		name := fmt.Sprintf("%s on %s: %s", c.Resource, c.Node, describeAction(c))
		count[name]++
		record(fmt.Sprintf("%s #%d", name, count[name]), c)
	}
	for _, c := range o.Monitors {
		record(c.key(), c)
	}
	return f
}

// normalizeVariable removes the differences that docs/differences.md lists, and what is arbitrary.
// The instances of an anonymous clone are numbered in the order in which the nodes first appeared
// in the status section, and the notification lists follow that order.
func normalizeVariable(c call, name, value string) (_ string, compared bool) {
	const meta = "OCF_RESKEY_CRM_meta_"
	anonymous := c.Env[meta+"globally_unique"] != "true"
	switch {
	case name == "OCF_RESOURCE_HOSTNAME":
		return "", false
	case name == meta+"notify_inactive_resource" && anonymous && c.Env[meta+"clone_max"] != "3":
		return "", false // it may list the spare instance that describeStatus omits
	case name == "OCF_RESKEY_crm_feature_set", name == meta+"clone" && anonymous:
		return "NUMBER", true
	case !strings.HasPrefix(name, meta+"notify_") || strings.TrimSpace(value) == "":
		return value, true
	}
	list := strings.Split(value, " ")
	if stem, ok := strings.CutSuffix(name, "_resource"); ok {
		nodes := strings.Fields(c.Env[stem+"_uname"]) // agents pair the two lists
		for i := range list {
			if anonymous {
				list[i], _, _ = strings.Cut(list[i], ":")
			}
			if i < len(nodes) {
				list[i] += "@" + nodes[i]
			}
		}
	}
	slices.Sort(list)
	return strings.Join(list, " "), true
}
