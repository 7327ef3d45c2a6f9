package view

import (
	"cmp"
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/status"
)

// target returns a resource's target-role as the configuration spells it, such as "stopped" or "Master".
func (s *screen) target(r *status.Resource) string {
	if s.simulated() {
		return string(r.TargetRole)
	}
	if s.wishes == nil {
		s.wishes = configuredRoles(resolve.New(s.f.CIB, s.f.Now))
	}
	id := orElse(r.BaseID, r.ID)
	if option.ParseRole(s.wishes[id]) == string(r.TargetRole) {
		return s.wishes[id]
	}
	return string(r.TargetRole)
}

// configuredRoles maps resources to their target-role as it is spelled. A collection
// without one has that of its first member.
func configuredRoles(config *resolve.Config) map[string]string {
	roles := map[string]string{}
	for _, r := range slices.Backward(config.Resources()) {
		roles[r.ID] = cmp.Or(option.Raw(option.TargetRole, r.Meta()), roles[firstResource(r.Elem()).ID()])
		for _, id := range r.Implied() {
			roles[id] = roles[r.ID]
		}
	}
	return roles
}

// firstResource is the first resource in a collection, nil if none.
func firstResource(e *cib.Elem) *cib.Elem {
	for _, k := range e.Kids() {
		switch k.Name() {
		case "primitive", "group":
			return k
		}
	}
	return nil
}
