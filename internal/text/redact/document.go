package redact

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// Learn adds the secret values of a document or fragment, which may be nil.
func (r *Redactor) Learn(root *cib.Elem) {
	if root.Name() == "nvpair" && r.IsSecret(root.Get("name")) {
		r.AddValue(root.Get("value"))
	}
	if holdsWebhook(root) {
		root.Walk(func(e *cib.Elem) bool {
			r.learnURLs(e.Get("value"))
			return true
		})
	}
	if root.Name() == "lrm" { // most of a CIB, and without parameters
		return
	}
	for _, kid := range root.Kids() {
		r.Learn(kid)
	}
}

// Document returns a CIB without secrets, and learns their values.
//
// It also removes the parameter digests of the affected resources. They would allow guessing
// a password offline, and the scheduler would take a masked value for a change and predict a
// restart.
func (r *Redactor) Document(root *cib.Elem) *cib.Elem {
	if root == nil {
		return nil
	}
	r.Learn(root)
	masked := map[string]bool{}
	root = r.maskElement(root, masked)
	if len(masked) == 0 {
		return root
	}
	affected := map[string]bool{}
	for range 2 { // a template may be defined after its users
		findAffected(root.Path("configuration", "resources"), false, masked, affected)
	}
	return dropDigests(root, false, affected)
}

// maskElement masks a subtree, and records the IDs of the elements that contained a secret.
func (r *Redactor) maskElement(e *cib.Elem, masked map[string]bool) *cib.Elem {
	out := mapKids(e, func(kid *cib.Elem) *cib.Elem { return r.maskElement(kid, masked) })
	for _, a := range e.Attrs() {
		value := a.Value
		switch a.Name {
		case "value":
			value = r.Value(e.Get("name"), value)
		case "exit-reason", "exit_reason", "exitreason", "description", "options", "run-command":
			value = r.Text(value)
		}
		if value != a.Value {
			out = out.With(a.Name, value)
		}
	}
	if holdsWebhook(e) {
		out = maskWebhooks(out)
	}
	if text := r.Text(e.Text()); text != e.Text() {
		out = out.WithText(text)
	}
	if out != e && e.ID() != "" {
		masked[e.ID()] = true
	}
	return out
}

// findAffected records the resources with a masked parameter: their own, a parent's, a
// template's, or one that they refer to.
func findAffected(e *cib.Elem, inherited bool, masked, affected map[string]bool) {
	for _, kid := range e.Kids() {
		if kid.Name() == "instance_attributes" || kid.Name() == "operations" {
			inherited = inherited || usesAny(kid, masked)
		}
	}
	if inherited || affected[e.Get("template")] || e.Name() == "bundle" && masked[e.ID()] {
		affected[e.ID()] = true
	}
	for _, kid := range e.Kids() {
		if kid.ID() != "" {
			findAffected(kid, inherited, masked, affected)
		}
	}
}

func usesAny(e *cib.Elem, ids map[string]bool) bool {
	return ids[e.ID()] || ids[e.Get("id-ref")] || slices.ContainsFunc(e.Kids(), func(kid *cib.Elem) bool { return usesAny(kid, ids) })
}

// dropDigests removes the digests of the affected resources, and those of unfencing.
func dropDigests(e *cib.Elem, drop bool, affected map[string]bool) *cib.Elem {
	switch {
	case e.Name() == "configuration":
		return e
	case e.Name() == "nvpair" && IsDigest(e.Get("name")):
		return e.With("value", "")
	case e.Name() == "lrm_resource":
		id, _, _ := strings.Cut(e.ID(), ":")
		bundle, _, _ := strings.Cut(id, "-"+e.Get("type")+"-") // a container is BUNDLE-podman-N
		drop = affected[id] || affected[bundle]
	case drop:
		return e.Without("op-digest").Without("op-restart-digest").Without("op-secure-digest")
	}
	return mapKids(e, func(kid *cib.Elem) *cib.Elem { return dropDigests(kid, drop, affected) })
}

// IsDigest reports whether a node or action attribute is a digest of fence device parameters.
func IsDigest(name string) bool {
	return strings.HasPrefix(name, "#digests-") || strings.HasPrefix(name, "CRM_meta_digests_")
}

// mapKids replaces each child by f's result, and returns e itself if none changes.
func mapKids(e *cib.Elem, f func(*cib.Elem) *cib.Elem) *cib.Elem {
	var kids []*cib.Elem
	for i, kid := range e.Kids() {
		if changed := f(kid); changed != kid {
			if kids == nil {
				kids = slices.Clone(e.Kids())
			}
			kids[i] = changed
		}
	}
	if kids == nil {
		return e
	}
	return e.WithKids(kids)
}
