package pcs

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

// This file builds the structures of "--output-format=json". Their keys and types are
// those of pcs 0.12, and a list is never null.

// fields returns attributes of an element, with null for those that are missing. A name
// can be preceded by "KEY=" if the key is not the name with underscores, and be followed
// by ":int" or ":bool".
func fields(e *cib.Elem, names ...string) object {
	out := object{}
	for _, name := range names {
		name, kind, _ := strings.Cut(name, ":")
		key, name, renamed := strings.Cut(name, "=")
		if !renamed {
			key, name = strings.ReplaceAll(key, "-", "_"), key
		}
		out[key] = nil
		v, ok := e.Lookup(name)
		if !ok {
			continue
		}
		if strings.HasSuffix(name, "role") {
			v = cib.ModernRole(v)
		}
		out[key] = v
		if n, err := strconv.Atoi(v); kind == "int" && err == nil {
			out[key] = n
		}
		if b, err := cib.ParseBool(v); kind == "bool" && err == nil {
			out[key] = b
		}
	}
	return out
}

// objects converts each element.
func objects(list iter.Seq[*cib.Elem], convert func(*cib.Elem) object) []object {
	out := []object{}
	for e := range list {
		out = append(out, convert(e))
	}
	return out
}

// fieldsOfEach is fields for each element.
func fieldsOfEach(list iter.Seq[*cib.Elem], names ...string) []object {
	return objects(list, func(e *cib.Elem) object { return fields(e, names...) })
}

// idsOf returns the IDs of elements.
func idsOf(list iter.Seq[*cib.Elem]) []string {
	out := []string{}
	for e := range list {
		out = append(out, e.ID())
	}
	return out
}

// optionsJSON returns all attributes except the ID.
func optionsJSON(e *cib.Elem) object {
	out := object{}
	for _, a := range e.Attrs() {
		if a.Name != "id" {
			out[a.Name] = a.Value
		}
	}
	return out
}

// addSets adds an element's sets of name-value pairs, under the name of each kind.
func addSets(to object, e *cib.Elem, kinds ...string) object {
	for _, kind := range kinds {
		to[kind] = objects(e.Named(kind), func(set *cib.Elem) object { return setJSON(set, ruleUnknown) })
	}
	return to
}

// setJSON describes a set of name-value pairs, given the status of its rule.
func setJSON(set *cib.Elem, status string) object {
	nvpairs := slices.SortedStableFunc(set.Named("nvpair"), func(a, b *cib.Elem) int { return strings.Compare(a.Get("name"), b.Get("name")) })
	out := object{"id": set.ID(), "options": optionsJSON(set), "rule": nil, "nvpairs": fieldsOfEach(slices.Values(nvpairs), "id", "name", "value")}
	if rule := set.Child("rule"); rule != nil {
		out["rule"] = ruleJSON(rule, func(*cib.Elem) string { return status })
	}
	return out
}

// ruleJSON describes a rule or one of its expressions.
func ruleJSON(e *cib.Elem, status func(rule *cib.Elem) string) object {
	out := object{"id": e.ID(), "type": strings.ToUpper(e.Name()), "in_effect": ruleUnknown, "options": optionsJSON(e),
		"date_spec": nil, "duration": nil, "expressions": []object{}, "as_string": ruleString(e)}
	if e.Name() == "rule" {
		out["in_effect"] = status(e)
		out["expressions"] = objects(slices.Values(e.Kids()), func(k *cib.Elem) object { return ruleJSON(k, status) })
		return out
	}
	for _, k := range e.Kids() {
		out[k.Name()] = object{"id": k.ID(), "options": optionsJSON(k)}
	}
	return out
}

// resourcesJSON describes resources and their members.
func resourcesJSON(list []*cib.Elem) any {
	out := map[string][]object{"primitives": {}, "groups": {}, "clones": {}, "bundles": {}}
	for _, e := range withMembers(list) {
		o := addSets(fields(e, "id", "description"), e, "meta_attributes", "instance_attributes")
		members := idsOf(slices.Values(inner(e)))
		kind := strings.Replace(e.Name(), "master", "clone", 1)
		switch kind {
		case "primitive":
			o["agent_name"] = fields(e, "standard=class", "provider", "type")
			o["operations"] = objects(e.Child("operations").Named("op"), operationJSON)
			addSets(o, e, "utilization")
		case "group":
			o["member_ids"] = members
		default:
			if o["member_id"] = nil; len(members) > 0 {
				o["member_id"] = members[0]
			}
		}
		if kind == "bundle" {
			addBundleParts(o, e)
		}
		out[kind+"s"] = append(out[kind+"s"], o)
	}
	return out
}

// withMembers returns resources and all that they contain, each once.
func withMembers(list []*cib.Elem) []*cib.Elem {
	var out []*cib.Elem
	seen := map[*cib.Elem]bool{}
	for _, e := range list {
		for _, k := range append([]*cib.Elem{e}, withMembers(inner(e))...) {
			if !seen[k] {
				seen[k], out = true, append(out, k)
			}
		}
	}
	return out
}

func operationJSON(op *cib.Elem) object {
	o := fields(op, "id", "name", "interval", "description", "start-delay", "interval-origin", "timeout", "enabled:bool", "record-pending:bool", "role", "on-fail")
	return addSets(o, op, "meta_attributes", "instance_attributes")
}

func addBundleParts(o object, bundle *cib.Elem) {
	o["container_type"], o["container_options"], o["network"] = nil, nil, nil
	if box := boxOf(bundle); box != nil {
		o["container_type"] = box.Name()
		o["container_options"] = fields(box, "image", "replicas:int", "replicas-per-host:int", "promoted-max:int", "run-command", "network", "options")
	}
	network := bundle.Child("network")
	if network != nil {
		o["network"] = fields(network, "ip-range-start", "control-port:int", "host-interface", "host-netmask:int", "add-host:bool")
	}
	o["port_mappings"] = fieldsOfEach(network.Named("port-mapping"), "id", "port:int", "internal-port:int", "range")
	o["storage_mappings"] = fieldsOfEach(bundle.Child("storage").Named("storage-mapping"), "id", "source-dir", "source-dir-root", "target-dir", "options")
}

// constraintKinds are the kinds of constraints, in the order of "--output-format=cmd".
var constraintKinds = []string{"location", "colocation", "order", "ticket"}

// constraintsJSON describes constraints.
func (s *shell) constraintsJSON(list []*cib.Elem) any {
	out := map[string][]object{}
	for _, kind := range constraintKinds {
		out[kind], out[kind+"_set"] = []object{}, []object{}
	}
	rules := func(owner *cib.Elem) []object {
		return objects(owner.Named("rule"), func(rule *cib.Elem) object { return ruleJSON(rule, s.ruleStatus) })
	}
	for _, c := range list {
		var o, attributes object
		kind := strings.TrimPrefix(c.Name(), "rsc_")
		switch kind {
		case "location":
			o = fields(c, "resource_id=rsc", "resource_pattern=rsc-pattern", "role")
			attributes = fields(c, "score", "node", "resource-discovery")
			attributes["rules"], attributes["lifetime"] = rules(c), rules(c.Child("lifetime"))
		case "colocation":
			o = fields(c, "resource_id=rsc", "with_resource_id=with-rsc", "node-attribute", "resource_role=rsc-role", "with_resource_role=with-rsc-role",
				"resource_instance=rsc-instance:int", "with_resource_instance=with-rsc-instance:int")
			attributes = fields(c, "score", "influence")
			attributes["lifetime"] = rules(c.Child("lifetime"))
		case "order":
			o = fields(c, "first_resource_id=first", "then_resource_id=then", "first-action", "then-action",
				"first_resource_instance=first-instance:int", "then_resource_instance=then-instance:int")
			attributes = fields(c, "symmetrical:bool", "require-all:bool", "score", "kind")
		default:
			o, attributes = fields(c, "resource_id=rsc", "role=rsc-role"), fields(c, "ticket", "loss-policy")
		}
		if c.Child("resource_set") != nil {
			o, kind = object{"resource_sets": objects(c.Named("resource_set"), resourceSetJSON)}, kind+"_set"
		}
		attributes["constraint_id"], o["attributes"] = c.ID(), attributes
		out[kind] = append(out[kind], o)
	}
	return out
}

func resourceSetJSON(set *cib.Elem) object {
	o := fields(set, "set_id=id", "sequential:bool", "require-all:bool", "ordering", "action", "role", "score", "kind")
	o["resources_ids"] = idsOf(set.Named("resource_ref"))
	return o
}

// levelsJSON describes the fencing levels.
func (s *shell) levelsJSON() any {
	out := map[string][]object{"target_node": {}, "target_regex": {}, "target_attribute": {}}
	keys := map[string]string{"target": "target_node", "target-pattern": "target_regex", "target-attribute": "target_attribute"}
	for e := range s.conf("fencing-topology").Named("fencing-level") {
		names, target := []string{"id", "index:int"}, levelOf(e).attrs
		for _, p := range target {
			names = append(names, p.name)
		}
		o := fields(e, names...)
		o["devices"] = strings.Split(e.Get("devices"), ",")
		out[keys[target[0].name]] = append(out[keys[target[0].name]], o)
	}
	return out
}

func tagJSON(tag *cib.Elem) object {
	return object{"id": tag.ID(), "idref_list": idsOf(tag.Named("obj_ref"))}
}

func alertJSON(alert *cib.Elem) object {
	o := addSets(fields(alert, "id", "path", "description"), alert, "meta_attributes", "instance_attributes")
	o["recipients"] = objects(alert.Named("recipient"), func(r *cib.Elem) object {
		return addSets(fields(r, "id", "value", "description"), r, "meta_attributes", "instance_attributes")
	})
	o["select"] = nil
	if selection := alert.Child("select"); selection != nil {
		events := object{"attributes_select": fieldsOfEach(selection.Child("select_attributes").Named("attribute"), "id", "name")}
		for _, kind := range []string{"nodes", "fencing", "resources", "attributes"} {
			events[kind] = selection.Child("select_"+kind) != nil
		}
		o["select"] = events
	}
	return o
}

func nodeJSON(node *cib.Elem) object {
	return addSets(fields(node, "id", "uname", "description", "score", "type"), node, "instance_attributes", "utilization")
}
