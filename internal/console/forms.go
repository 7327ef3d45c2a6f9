package console

import (
	"bytes"
	"cmp"
	"net/http"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/ops"
)

// usualFields lists the attributes that most people write at an element, in the order in which they
// think of them.
var usualFields = map[string]string{
	"rsc_location": "rsc node score", "rsc_colocation": "rsc with-rsc score", "rsc_order": "first then kind", "rsc_ticket": "ticket rsc loss-policy",
	"resource_set": "sequential require-all role action", "fencing-level": "target index devices",
	"op": "name interval timeout on-fail role", "node": "uname",
	"docker": "image replicas", "podman": "image replicas", "network": "ip-range-start host-interface control-port", "port-mapping": "port",
	"storage-mapping": "source-dir target-dir options",
	"acl_permission":  "kind xpath reference", "alert": "path", "recipient": "value",
	"rule": "score boolean-op", "expression": "attribute operation value", "date_expression": "operation start end", "op_expression": "name interval",
	"resource_ref": "id", "obj_ref": "id", "role": "id", "attribute": "name",
}

// pointsTo says which attributes have the name of something else as their value.
var pointsTo = map[string]string{
	"rsc": "resource", "with-rsc": "resource", "first": "resource", "then": "resource", "reference": "resource",
	"resource_ref id": "resource", "obj_ref id": "resource", "role id": "role", "role_ref id": "role",
	"rsc_location node": "node", "fencing-level target": "node", "devices": "device",
}

// usualValues are those that an attribute usually has.
var usualValues = map[string]string{
	"score": "INFINITY 100 -INFINITY", "rsc_order kind": "Mandatory Optional Serialize", "acl_permission kind": "read write deny",
	"role": roles, "rsc-role": roles, "with-rsc-role": roles, "action": actions, "first-action": actions, "then-action": actions,
	"sequential": truth, "require-all": truth, "symmetrical": truth, "enabled": truth, "record-pending": truth,
	"loss-policy": "stop demote freeze fence", "resource-discovery": "always never exclusive", "influence": truth,
	"on-fail": "restart ignore block stop demote fence standby", "op name": "monitor start stop promote demote migrate_to migrate_from notify",
	"boolean-op": "and or", "expression operation": "eq ne lt gt lte gte defined not_defined", "date_expression operation": "in_range gt lt date_spec",
}

const (
	roles   = "Started Promoted Unpromoted Stopped"
	actions = "start promote demote stop"
	truth   = "true false"
)

// ofElement has a word of one element before that of all elements.
func ofElement(table map[string]string, element, attribute string) string {
	return cmp.Or(table[element+" "+attribute], table[attribute])
}

// forms tells what the objects of a configuration may be made of.
func (s *server) forms(r *http.Request, _ *user) (any, error) {
	out := ops.Forms{Elements: map[string]ops.FormElement{}, Options: map[string][]ops.AgentParameter{
		"cluster": slices.Concat(s.daemon(r, "pacemaker-schedulerd"), s.daemon(r, "pacemaker-controld"), s.daemon(r, "pacemaker-based")),
		"device":  s.daemon(r, "pacemaker-fenced"), "meta": metaOptions(),
	}, Recipes: recipes()}
	var add func(element string)
	add = func(element string) {
		if _, known := out.Elements[element]; known {
			return
		}
		attributes, children := cib.Allowed(element)
		own := slices.Contains(attributes, "id") && !slices.Contains(strings.Fields(usualFields[element]), "id")
		out.Elements[element] = ops.FormElement{ID: own, Fields: fields(element, attributes), Children: append([]string{}, children...)}
		for _, c := range children {
			add(c)
		}
	}
	add("configuration")
	return out, nil
}

// fields describes attributes, the usual ones first. An object's own id is its name, and no field.
func fields(element string, attributes []string) []ops.FormField {
	out := []ops.FormField{}
	first := strings.Fields(usualFields[element])
	for _, a := range slices.Concat(first, attributes) {
		known := slices.ContainsFunc(out, func(f ops.FormField) bool { return f.Name == a })
		if known || a == "id" && !slices.Contains(first, "id") {
			continue
		}
		out = append(out, ops.FormField{Name: a, Usual: len(out) < len(first), Names: ofElement(pointsTo, element, a), Values: append([]string{}, strings.Fields(ofElement(usualValues, element, a))...)})
	}
	return out
}

// daemon lists the options that one of Pacemaker's daemons would describe, but for those that do
// nothing here.
func (s *server) daemon(r *http.Request, name string) []ops.AgentParameter {
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }, Now: s.cfg.Now, Version: s.cfg.Version, Sealed: true}
	s.cfg.Run(r.Context(), env, []string{name, "metadata"})
	m, err := agent.ParseMetadata(out.Bytes())
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(parameters(m), func(p ops.AgentParameter) bool {
		return strings.HasPrefix(p.Short, "accepted for compatibility") || p.Short == "set by the cluster"
	})
}

// metaOptions describes the meta attributes of resources.
func metaOptions() []ops.AgentParameter {
	out := []ops.AgentParameter{}
	for row := range strings.Lines(metaTexts) {
		name, text, _ := strings.Cut(strings.TrimSpace(row), ": ")
		o, _ := cib.MetaOption(name)
		p := ops.AgentParameter{Name: name, Short: text, Options: append([]string{}, o.Choices...)}
		if o.Type == cib.TypeBool {
			p.Type = "boolean"
		}
		out = append(out, p)
	}
	return out
}

const metaTexts = `target-role: Desired state: Started, Stopped, Unpromoted or Promoted
resource-stickiness: Score for staying on the current node
migration-threshold: Number of failures after which the resource moves to another node
failure-timeout: Time after which failures expire
priority: If not all resources can run, those with a higher priority are kept active
is-managed: If false, the cluster does not start or stop the resource
maintenance: If true, the cluster does not manage or monitor the resource
critical: If false, the resource is stopped rather than forcing the resources it is colocated with to move
allow-migrate: Move the resource by live migration
multiple-active: Action to take if the resource is active on more than one node
requires: Condition for starting: quorum, fencing, unfencing or nothing
allow-unhealthy-nodes: If true, the resource can run on nodes that fail their health checks
promotable: Whether clone instances can be promoted
promoted-max: Maximum number of promoted instances
promoted-node-max: Maximum number of promoted instances per node
clone-max: Maximum number of instances
clone-node-max: Maximum number of instances per node
clone-min: Number of instances that must run before dependent resources start
interleave: If true, an instance waits only for the other clone's instance on the same node
ordered: Start instances one at a time
notify: Notify instances before and after other instances start or stop
globally-unique: Whether each instance has a distinct identity
remote-node: Name of the guest node that this resource provides
remote-addr: Address of the guest node
remote-port: Port of the guest node`
