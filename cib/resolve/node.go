package resolve

import (
	"cmp"
	"maps"
	"strconv"

	"mainstay/cib"
	"mainstay/cib/option"
)

// BuiltInAttributes returns the attributes that rules can test on every node. The kind is
// "cluster", "remote" or "container".
func BuiltInAttributes(id, name, kind string, isDC bool, options map[string]string) map[string]string {
	attrs := map[string]string{"#uname": name, "#id": id, "#kind": kind, "#is_dc": strconv.FormatBool(isDC)}
	if cluster := option.ClusterName.Get(options); cluster != "" {
		attrs["#cluster-name"] = cluster
	}
	if site := option.SiteName.Get(options); site != "" {
		attrs["#site-name"] = site
	}
	return attrs
}

// AddPermanentAttributes adds the attributes of a <node> to its built-in ones.
func AddPermanentAttributes(attrs map[string]string, node *cib.Elem, f cib.Facts) {
	f.Node = lookupIn(attrs)
	f.MergeValues(attrs, node, "instance_attributes", "")
	for _, name := range []string{"#site-name", "site-name", "#cluster-name"} {
		if site, ok := attrs[name]; ok {
			attrs["#site-name"] = site
			return
		}
	}
}

// NodeAttributes returns the built-in, permanent and transient attributes of a <node>.
func (c *Config) NodeAttributes(node *cib.Elem) map[string]string {
	id, kind := node.ID(), "cluster"
	if !cib.IsMember(node) {
		kind = "remote"
	}
	attrs := BuiltInAttributes(id, cmp.Or(node.Get("uname"), id), kind, c.root.Get("dc-uuid") == id, c.options)
	AddPermanentAttributes(attrs, node, *c.facts(nil))
	maps.Copy(attrs, c.InstanceAttributes(c.root.Child("status").ChildID("node_state", id).Child("transient_attributes")))
	return attrs
}

// InstanceAttributes returns the instance attributes that an element itself sets.
func (c *Config) InstanceAttributes(e *cib.Elem) map[string]string {
	attrs := map[string]string{}
	c.facts(nil).MergeValues(attrs, e, "instance_attributes", "")
	return attrs
}
