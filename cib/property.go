package cib

import (
	"time"

	"mainstay/cib/option"
)

// BootstrapSet is the id of the property set that Pacemaker's tools write to and
// that wins over all others.
const BootstrapSet = "cib-bootstrap-options"

// Options returns the cluster options in force at a time. Read them with the keys of
// package option, which apply aliases and defaults.
func Options(root *Elem, now time.Time) map[string]string {
	conf := root.Child("configuration")
	return (&Facts{Now: now, Find: Finder(conf)}).Options(conf)
}

// Options returns the cluster options of a <configuration> that are in force.
func (f *Facts) Options(conf *Elem) map[string]string {
	values := map[string]string{}
	f.MergeValues(values, conf.Child("crm_config"), "cluster_property_set", BootstrapSet)
	if v, ok := aclSetting(conf); ok {
		values[string(option.EnableACL)] = v
	}
	return values
}

// aclSetting returns the first enable-acl in the document. For this option alone, Pacemaker
// lets an earlier set override the bootstrap set. Rules are ignored, so that access does
// not depend on a node's clock.
func aclSetting(conf *Elem) (string, bool) {
	for set := range conf.Child("crm_config").Named("cluster_property_set") {
		for nv := range flatten(set).Named("nvpair") {
			if nv.Get("name") == string(option.EnableACL) {
				return nv.Get("value"), true
			}
		}
	}
	return "", false
}

// LastWritten returns the time of the last configuration change, or the Unix epoch if the
// document does not record it. Code that has no clock, or must reach the same result on
// every node, evaluates date rules at this time.
func LastWritten(root *Elem) time.Time {
	t, err := time.Parse(time.ANSIC, root.Get("cib-last-written"))
	if err != nil {
		return time.Unix(0, 0).UTC()
	}
	return t
}

// OptionsAsWritten returns the cluster options in force at LastWritten.
func OptionsAsWritten(root *Elem) map[string]string { return Options(root, LastWritten(root)) }

// Property returns the unparsed value of a cluster option in OptionsAsWritten, or def if it
// is not set. All names of an option give the same result.
func Property(root *Elem, name, def string) string {
	spec, _ := option.Cluster.Find(name)
	if _, value, ok := spec.Lookup(OptionsAsWritten(root)); ok {
		return value
	}
	return def
}

// StoredProperty returns the value stored under exactly this name: in the bootstrap set,
// else in the first set that has it, else def. It is for the properties that the cluster
// writes itself, which every software version in a cluster must read identically.
func StoredProperty(root *Elem, name, def string) string {
	conf := root.Path("configuration", "crm_config")
	value, found := def, false
	for set := range conf.Named("cluster_property_set") {
		for nv := range set.Named("nvpair") {
			if nv.Get("name") != name {
				continue
			}
			if set.ID() == BootstrapSet {
				return nv.Get("value")
			}
			if !found {
				value, found = nv.Get("value"), true
			}
		}
	}
	return value
}
