package pcs

import "mainstay/cib"

// WithoutResources returns root after "resource delete", and also without the references to what that
// deletes in passing, such as a constraint on an emptied tag.
func WithoutResources(root *cib.Elem, ids []string) *cib.Elem {
	s := &shell{base: root, root: root}
	for _, id := range ids {
		if p := s.exact(id); p != nil {
			resources{s}.removeOne(p)
		}
	}
	for tag := range root.Path("configuration", "tags").Named("tag") {
		if s.conf("tags").ChildID("tag", tag.ID()) == nil {
			s.forget(tag.ID())
		}
	}
	original := &shell{root: root}
	s.conf("acls").Walk(func(permission *cib.Elem) bool {
		if id := permission.Get("reference"); id != "" && !s.taken(id) && original.taken(id) {
			s.forgetPermissions(id)
		}
		return true
	})
	return s.root
}
